package dev.hone.bench;

import module java.base;
import dev.hone.environment.EpisodePlayer;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.Methods;

/**
 * Measures the time per step of GRPO with a sampler and the slow environment of {@link StalenessBench}, at 0, 1 and 4
 * versions behind, in turn: {@code SamplerBench FOLDER [ROUNDS [WAIT_MS]]}. The sampler is {@code hone serve} in another
 * process. Both processes compute with one thread. Prints a line of JSON for each run. {@code HONE_API_KEY} must be set.
 */
public final class SamplerBench {
    /** Steps before the measurement, in which the queue of generations fills. */
    private static final int SKIPPED = 4;
    private static final int MEASURED = 8;
    private static final Pattern ADDRESS = Pattern.compile(" at (http://\\S+)/v1");

    private SamplerBench() {}

    /** Sums the times of the measured steps. */
    private static final class Times implements RunListener {
        private final Map<String, Double> sums = new HashMap<>();
        private long steps;
        private long begun;
        private long ended;

        @Override public void step(long step, Map<String, Double> values) {
            steps = step;
            ended = System.nanoTime();
            if (step <= SKIPPED) {
                begun = ended;
            } else {
                values.forEach((name, value) -> sums.merge(name, value, Double::sum));
            }
        }

        private double mean(String... names) {
            return Stream.of(names).mapToDouble(name -> sums.getOrDefault(name, 0.0)).sum() / MEASURED;
        }

        String line(int staleness) {
            String place = staleness == 0 ? "time/" : "background/";
            return String.format(Locale.ROOT,
                    "{\"max_staleness\": %d, \"step_s\": %.3f, \"generation_s\": %.3f, \"training_s\": %.3f}",
                    staleness,
                    (ended - begun) / 1e9 / MEASURED, mean(place + "rollout", place + "reward"),
                    mean("step_seconds", "time/experience", "time/weights"));
        }
    }

    public static void main(String[] args) throws IOException {
        if (args.length < 1 || args.length > 3) {
            throw new IllegalArgumentException("expected FOLDER [ROUNDS [WAIT_MS]]");
        }
        Path folder = Path.of(args[0]).toAbsolutePath();
        int rounds = args.length > 1 ? Integer.parseInt(args[1]) : 2;
        Duration wait = Duration.ofMillis(args.length > 2 ? Integer.parseInt(args[2]) : 100);
        StalenessBench.model(folder.resolve("start"), 128, 4);
        StalenessBench.tasks(folder.resolve("tasks.jsonl"));
        Process sampler = serve(folder);
        try {
            String url = sampler.inputReader().lines().flatMap(line -> ADDRESS.matcher(line).results()).findFirst()
                    .orElseThrow(() -> new IllegalStateException("hone serve has not started: set HONE_API_KEY"))
                    .group(1);
            run(folder, url, 1, Duration.ZERO); // warms up both processes
            for (int round = 0; round < rounds; round++) {
                for (int staleness : List.of(0, 1, 4)) { System.out.println(run(folder, url, staleness, wait)); }
            }
        } finally {
            sampler.destroyForcibly();
        }
    }

    private static Process serve(Path folder) throws IOException {
        return new ProcessBuilder(Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "--enable-native-access=ALL-UNNAMED", "--add-modules=jdk.incubator.vector", "-cp",
                System.getProperty("java.class.path"), "dev.hone.cli.main.Main", "serve", "--model",
                folder.resolve("start").toString(), "--port", "0", "--dtype", "fp32", "--threads", "1",
                "--sampler_weights", folder.toString()).redirectErrorStream(true).start();
    }

    private static String run(Path folder, String url, int staleness, Duration wait) {
        List<String> words = List.of("--model", folder.resolve("start").toString(), "--data",
                folder.resolve("tasks.jsonl").toString(), "--out", folder.resolve("run").toString(), "--overwrite",
                "true",
                "--samplers", url, "--sampler_token_env", "HONE_API_KEY", "--max_staleness", String.valueOf(staleness),
                "--max_steps", "100", "--per_device_train_batch_size", "64", "--num_generations", "8",
                "--max_completion_length", "48", "--stop_strings", "e,o,t", "--learning_rate", "1e-5", "--save_steps",
                "0",
                "--samples", "0", "--dtype", "fp32", "--threads", "1");
        Times times = new Times();
        Recipes.job(Methods.settings("grpo", words),
                new TrainingJob.RunContext(words, new PrintStream(OutputStream.nullOutputStream()),
                        () -> times.steps == SKIPPED + MEASURED).with(times)
                        .with(new EpisodePlayer((task, number) -> new StalenessBench.SlowPartner(wait))))
                .run();
        return times.line(staleness);
    }
}
