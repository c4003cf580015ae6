package dev.hone.serve.board;

import module java.base;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;

/**
 * Stands for the program in tests: writes a run with two steps, or fails if the model's name is "org/missing". With
 * "org/booting", it ends like a JVM that gets a signal while it boots, and fails when it is resumed. With
 * "org/rated", it waits for ratings until it is resumed.
 */
public final class FakeHone {
    private FakeHone() {}

    public static void main(String[] args) throws IOException {
        List<String> words = List.of(args);
        if (words.get(words.indexOf("--model") + 1).equals("org/missing")) {
            System.err.println("hone: there is no such model");
            System.exit(2);
        }
        if (words.contains("org/booting")) {
            System.out.println(words.contains("--resume=true") ? "hone: the disk is full" : """
                    Error occurred during initialization of VM
                    java.lang.InternalError: Bad level: 2
                    \tat jdk.internal.misc.VM.initLevel(java.base/VM.java:64)
                    \tat java.lang.System.initPhase2(java.base/System.java:1941)
                    """);
            System.exit(1);
        }
        Path out = Path.of(words.get(words.indexOf("--out") + 1));
        if (words.contains("org/rated") && !words.contains("--resume=true")) {
            new RatingFolder(out.resolve("ratings/rate"))
                    .ask(List.of(AnswerSet.of(Item.of(List.of(Message.user("q")), List.of("a", "b"), ""))));
            System.exit(1);
        }
        RunFixtures.run(out, 2, 0.5);
    }
}
