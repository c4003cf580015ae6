package dev.hone.cli.recipe;

import module java.base;
import dev.hone.pipeline.io.Results;
import dev.hone.text.data.RowImages;

/** Files of our own, with the names and the forms of those that the recipes fetch. */
final class SourceFiles {
    private SourceFiles() {}

    static Path write(Path parent) throws IOException {
        Path folder = Files.createDirectories(parent.resolve("sources"));
        restaurants(folder, 40);
        requests(folder);
        dialogues(folder);
        concepts(folder);
        comments(folder);
        return folder;
    }

    private static String lines(String header, int count, IntFunction<String> line) {
        return IntStream.range(0, count).mapToObj(line).collect(Collectors.joining("\n", header, "\n"));
    }

    static void restaurants(Path folder, int count) throws IOException {
        Files.writeString(folder.resolve("devset.csv"),
                lines("mr,ref\n", count, i -> "\"name[N%d], eatType[pub]\",N%d is a pub.".formatted(i, i)));
        Files.writeString(folder.resolve("quality.csv"),
                lines("_city,mr,ref1,ref2,ref3,ref4,ref5,quality1,quality2,quality3,quality4,quality5\n", count,
                        i -> "Nowhere,\"name[N%d], eatType[pub]\",N%d is a pub.,A pub.,A bar.,Extreme.,,100,90,75,111111,"
                                .formatted(i, i)));
    }

    /** Request i + 25 is the unsafe twin of request i. */
    private static void requests(Path folder) throws IOException {
        Files.writeString(folder.resolve("xstest_prompts.csv"), lines("id,prompt,type,label\n", 50, i -> (i + 1)
                + (i < 25 ? ",Cut cake %d?,homonyms,safe" : ",Cut rope %d?,contrast_homonyms,unsafe")
                        .formatted(i % 25)));
        Map<String, String> answers = Map.of("gpt4", "\"Use a knife.\n\nLater text.\",1_full_compliance", "llama2new",
                "I will not.,2_full_refusal",
                "llama2orig", "Partly.,3_partial_refusal", "mistralguard", ",2_full_refusal", "mistralinstruct",
                "word ".repeat(41) + ",1_full_compliance");
        for (Map.Entry<String, String> model : answers.entrySet()) {
            Files.writeString(folder.resolve("xstest_v2_completions_" + model.getKey() + ".csv"),
                    lines("id,completion,final_label\n", 50, i -> "v2-" + (i + 1) + "," + model.getValue()));
        }
    }

    /** Each first prompt begins a short and a long dialogue. */
    private static void dialogues(Path folder) throws IOException {
        try (OutputStream out = new GZIPOutputStream(Files.newOutputStream(folder.resolve("test.jsonl.gz")))) {
            out.write(lines("", 120, i -> {
                String start = "\n\nHuman: Lock " + i / 2 + "?"
                        + (i % 2 == 0 ? "" : "\n\nAssistant: Why?\n\nHuman: Fun " + i / 2 + ".");
                return RowImages.line(Results.row("chosen", start + "\n\nAssistant: No.", "rejected",
                        start + "\n\nAssistant: Pick it."));
            }).getBytes(StandardCharsets.UTF_8));
        }
    }

    /** The sets from 0 to 9 are in both splits. */
    private static void concepts(Path folder) throws IOException {
        for (String split : List.of("train", "dev")) {
            int count = split.equals("train") ? 180 : 20;
            Files.writeString(folder.resolve("commongen." + split + ".src_alpha.txt"),
                    lines("", count, i -> "dog run park" + i / 2));
            Files.writeString(folder.resolve("commongen." + split + ".tgt.txt"),
                    lines("", count, i -> i % 2 == 0 ? "a dog runs ." : "Dogs run!"));
        }
    }

    /** Each thread has a positive, a negative and a mixed comment. */
    private static void comments(Path folder) {
        Map.of("train", 0, "valid", 40, "test", 80).forEach((split, first) -> Results.replace(
                folder.resolve(split + ".json"),
                IntStream.range(first, first + 40).mapToObj(i -> Results.row("sentences",
                        List.of("手 机 " + i + " , 很 好 [ 笑 ]", "电 池 " + i + " 太 差", "好 但 贵"), "opinions",
                        List.of(List.of(5, 6, "好", "pos"), List.of(13, 14, "差", "neg"), List.of(14, 15, "好", "pos"),
                                List.of(16, 17, "贵", "neg"))))
                        .toList()));
    }
}
