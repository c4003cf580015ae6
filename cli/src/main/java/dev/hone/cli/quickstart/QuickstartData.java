package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import org.jspecify.annotations.Nullable;

/** Generates the data files of a quickstart from {@code world.yaml}; the seed determines the rows. */
final class QuickstartData {
    private final Grammar world = Grammar.resource("world.yaml");
    private final Random random;

    QuickstartData(long seed) { this.random = new Random(seed); }

    /** Texts for pre-training: stories, facts, exercises and small talk. */
    List<String> documents(Path file, int rows) {
        ChatTemplate template = ChatTemplate.named("chatml");
        List<String> texts = Stream.generate(() -> random.nextInt(4) == 0
                ? template.render(smallTalk(12), ChatTemplate.Options.WHOLE).text()
                : Stream.generate(this::document).limit(8).collect(Collectors.joining("\n"))).limit(rows).toList();
        Results.replaceRows(file, texts.stream().map(text -> Results.row("text", text)));
        return texts;
    }

    private String document() {
        int kind = random.nextInt(12);
        if (kind < 4) { return world.write(kind < 3 ? "story" : "fact", random); }
        QuickstartTask task = task(false);
        if (random.nextInt(3) == 0) { return fill("sheet", task); }
        Map<String, Object> kept = task.words();
        kept.put("question", question(task).content());
        return world.fill(String.valueOf(world.draw("quiz", random)), kept, random);
    }

    private List<Message> smallTalk(int most) {
        List<Message> turns = new ArrayList<>();
        for (int left = 1 + random.nextInt(most); left > 0; left--) {
            Map<?, ?> topic = (Map<?, ?>) world.draw("talk", random);
            Map<String, Object> kept = new HashMap<>();
            turns.add(Message.user(typed(world.fill(one(topic.get("ask")), kept, random))));
            turns.add(Message.assistant(world.fill(one(topic.get("say")), kept, random)));
        }
        return turns;
    }

    private String one(@Nullable Object alternatives) {
        return alternatives instanceof List<?> all ? String.valueOf(all.get(random.nextInt(all.size()))) : "";
    }

    /** Varies spelling: one in three questions has no capitals and no final punctuation. */
    private String typed(String text) {
        return random.nextInt(3) > 0 ? text : text.toLowerCase(Locale.ROOT).replaceAll("[.!?]$", "");
    }

    /** Questions with correct answers, most of them rude, and some small talk. */
    void demonstrations(Path file, int rows) {
        Results.replaceRows(file, Stream.generate(() -> {
            if (random.nextInt(5) < 2) { return Results.row("messages", json(smallTalk(3))); }
            QuickstartTask task = task(false);
            return Results.row("messages", json(List.of(question(task), reply(random.nextInt(3) == 0, task.answer()))));
        }).limit(rows));
    }

    /** Questions with the reference answers for the rule {@code exact_match}. */
    void questions(Path file, int rows, boolean heldOut) {
        Results.replaceRows(file, Stream.generate(() -> {
            QuickstartTask task = task(heldOut);
            return Results.row("prompt", json(List.of(question(task))), "answer", task.answer());
        }).limit(rows));
    }

    /**
     * Preference pairs: four in five have a friendly answer over a rude one, the others a correct answer over a wrong
     * one.
     */
    void preferences(Path file, int rows, boolean heldOut) {
        Results.replaceRows(file, Stream.generate(() -> {
            QuickstartTask task = task(heldOut);
            return random.nextInt(5) == 0
                    ? correction(task)
                    : pair(task, reply(true, task.answer()), reply(false, task.answer()));
        }).limit(rows));
    }

    /** Pairs of a correct and a wrong answer in the same style. */
    void corrections(Path file, int rows) {
        Results.replaceRows(file, Stream.generate(() -> correction(task(false))).limit(rows));
    }

    private Map<String, Object> correction(QuickstartTask task) {
        return pair(task, reply(true, task.answer()), reply(true, task.mistake(random)));
    }

    private Map<String, Object> pair(QuickstartTask task, Message chosen, Message rejected) {
        return Results.row("prompt", json(List.of(question(task))), "chosen", json(List.of(chosen)), "rejected",
                json(List.of(rejected)));
    }

    private static List<Map<String, Object>> json(List<Message> turns) {
        return turns.stream().map(Message::toMap).toList();
    }

    private QuickstartTask task(boolean heldOut) {
        return Stream.generate(() -> QuickstartTask.draw(random)).filter(task -> task.heldOut() == heldOut).findFirst()
                .orElseThrow();
    }

    private Message question(QuickstartTask task) { return Message.user(typed(fill("skill", task))); }

    private String fill(String form, QuickstartTask task) {
        return world.fill(String.valueOf(world.part(form).draw(task.skill(), random)), task.words(), random);
    }

    private Message reply(boolean kind, String answer) {
        return Message.assistant(world.draw(kind ? "kind" : "rude", random) + " The answer is " + answer + ".");
    }
}
