package dev.hone.serve.board;

import module java.base;

/** Stands for the program in tests: writes a run with two steps, or fails if the model's name is "org/missing". */
final class FakeHone {
    private FakeHone() {}

    public static void main(String[] args) throws IOException {
        List<String> words = List.of(args);
        if (words.get(words.indexOf("--model") + 1).equals("org/missing")) {
            System.err.println("hone: there is no such model");
            System.exit(2);
        }
        RunFixtures.run(Path.of(words.get(words.indexOf("--out") + 1)), 2, 0.5);
    }
}
