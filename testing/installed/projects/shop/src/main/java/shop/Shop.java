package shop;

import dev.hone.*;
import java.nio.file.Path;
import java.sql.*;

/** Trains a model on the tickets and orders in an embedded database. */
public class Shop {
    record Ticket(String question, String answer) {}

    record Order(int id, String question) {}

    public static void main(String[] args) throws SQLException {
        try (Connection database = DriverManager.getConnection("jdbc:h2:mem:;INIT=runscript from 'shop.sql'")) {
            var tickets = Query.of(database, "select question, answer from tickets order by id")
                    .map(row -> new Ticket(row.getString(1), row.getString(2)));
            Trained sft = Hone.sft(Path.of("model")).chatTemplate("chatml").records(tickets)
                    .lora(lora -> lora.rank(4)).maxSteps(2).out(Path.of("runs/sft")).run();
            var orders = Query.of(database, "select id, question from orders order by id")
                    .map(row -> new Order(row.getInt(1), row.getString(2)));
            Trained tuned = Hone.grpo(sft).prompts(orders, Order::question)
                    .reward((order, reply) -> reply.text().contains("" + order.id()) ? 1 : 0).reward("brief")
                    .maxCompletionLength(8).maxSteps(2).out(Path.of("runs/grpo")).run();
            System.out.println(tuned);
        }
    }
}
