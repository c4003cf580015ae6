package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.train.report.RunVerdict;

/** A {@code hone rlhf} of four steps in each stage, with its own copy of the model. */
record TinyRlhf(Path base, Path pairs) {
    static final List<String> TRAININGS = List.of("sft", "reward", "grpo");
    private static final String FLAGS = "--chat_template none --dtype fp32 --tensorboard false --max_steps 4"
            + " --per_device_train_batch_size 8 --num_generations 4 --max_completion_length 4 --gate_accuracy 1e-9"
            + " --fail_if_length_suffices false --lr_scheduler_type constant --rehearsal_rows 0 --comparisons 12"
            + " --verbose true";

    static TinyRlhf in(Path folder) throws IOException {
        return new TinyRlhf(copy(Cli.MODEL, folder.resolve("base")), Files.write(folder.resolve("pairs.jsonl"),
                IntStream.range(0, 60)
                        .mapToObj(
                                "{\"prompt\": \"Say %d:\", \"chosen\": \" red.\", \"rejected\": \" cat.\"}"::formatted)
                        .toList()));
    }

    /** @param flags replace the usual ones of the same name */
    List<String> words(Path out, String flags) {
        Stream<String> usual = Stream.of(FLAGS.split(" (?=--)"))
                .filter(flag -> !flags.contains(flag.split(" ")[0] + " "));
        return Stream.concat(
                Stream.of("rlhf", "--model", base.toString(), "--preferences", pairs.toString(), "--out",
                        out.toString()),
                Stream.of((usual.collect(Collectors.joining(" ")) + " " + flags).split(" +"))).toList();
    }

    Cli run(Path out, String flags) { return Cli.run(words(out, flags).toArray(String[]::new)); }

    /** @return the log */
    String finish(Path out, String flags) {
        Cli cli = run(out, flags);
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli.err();
    }

    static List<Path> files(Path folder) throws IOException {
        try (Stream<Path> all = Files.walk(folder)) {
            return all.filter(Files::isRegularFile).sorted().toList();
        }
    }

    static Path copy(Path from, Path to) throws IOException {
        for (Path file : files(from)) {
            Path target = to.resolve(from.relativize(file));
            Files.createDirectories(target.getParent());
            Files.write(target, Files.readAllBytes(file));
        }
        return to;
    }

    /** Compares the weights of all stages and of the result, and the verdicts. A tolerance of 0 requires equal bits. */
    static void assertSameResult(Path run, Path unbroken, float tolerance) throws IOException {
        for (String stage : List.of("sft", "reward", "grpo", "")) {
            String weights = "model/model.safetensors";
            assertSameWeights(run.resolve(stage).resolve(weights), unbroken.resolve(stage).resolve(weights), tolerance);
            RunVerdict found = RunVerdict.read(run.resolve(stage)).orElseThrow();
            RunVerdict expected = RunVerdict.read(unbroken.resolve(stage)).orElseThrow();
            assertThat(found.verdict()).isEqualTo(expected.verdict());
            assertThat(found.findings()).isEqualTo(expected.findings());
            if (tolerance == 0) {
                assertThat(found.lines().toString().replace(run.toString(), unbroken.toString()))
                        .isEqualTo(expected.lines().toString());
            }
        }
    }

    static void assertSameWeights(Path found, Path expected, float tolerance) throws IOException {
        float[] values = floats(found);
        float[] others = floats(expected);
        assertThat(values.length).isEqualTo(others.length);
        assertThat(
                IntStream.range(0, values.length).mapToDouble(i -> Math.abs(values[i] - others[i])).max().orElseThrow())
                .as("%s", found).isCloseTo(0, within((double) tolerance));
    }

    private static float[] floats(Path safetensors) throws IOException {
        ByteBuffer bytes = ByteBuffer.wrap(Files.readAllBytes(safetensors)).order(ByteOrder.LITTLE_ENDIAN);
        FloatBuffer values = bytes.position(Long.BYTES + (int) bytes.getLong(0)).asFloatBuffer();
        float[] all = new float[values.remaining()];
        values.get(all);
        return all;
    }
}
