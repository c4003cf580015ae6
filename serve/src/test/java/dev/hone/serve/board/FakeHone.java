package dev.hone.serve.board;

import module java.base;

/**
 * Stands for the program in tests: writes a run with two steps, or fails if the model's name is "org/missing". With
 * "org/booting", it ends like a JVM that gets a signal while it boots, and fails when it is resumed.
 */
final class FakeHone {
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
        RunFixtures.run(Path.of(words.get(words.indexOf("--out") + 1)), 2, 0.5);
    }
}
