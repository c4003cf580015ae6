package dev.hone.bench;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.environment.Environment;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.Observation;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.Score;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.train.report.RunListener;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;

/**
 * Measures the time until GRPO reaches a mean reward in an environment that answers slowly:
 * {@code StalenessBench FOLDER STALENESS [WAIT_MS [SEED]]}. Each of two replies waits for its answer. The reward is the
 * share of letters from the first half of the alphabet. The model has 80,000 random weights and starts at about 0.5.
 * Prints JSON; {@code bench/online/staleness.sh} compares several values of {@code max_staleness}.
 */
public final class StalenessBench {
    private static final double TARGET = 0.9;
    /** Steps whose mean reward must reach the target. */
    private static final int WINDOW = 5;
    private static final int MOST_STEPS = 300;

    private StalenessBench() {}

    /** Answers after a time. */
    static final class SlowPartner implements Environment {
        private final Duration wait;
        private final StringBuilder transcript = new StringBuilder();
        private int replies;

        SlowPartner(Duration wait) { this.wait = wait; }

        @Override public Observation call(ToolCall call) { throw new IllegalStateException("there are no tools"); }

        @Override public Observation reply(String text) throws InterruptedException {
            transcript.append(text);
            Thread.sleep(wait);
            return ++replies == 2 ? Observation.end() : Observation.of("more");
        }

        @Override public Optional<Score> reward() {
            int[] letters = transcript.chars().filter(Character::isLetter).map(Character::toLowerCase).toArray();
            return Optional.of(Score.of(letters.length == 0
                    ? 0
                    : Arrays.stream(letters).filter(letter -> letter <= 'm').count() / (double) letters.length));
        }
    }

    /** Ends the run when the mean reward of the last steps has reached the target. */
    private static final class Progress implements RunListener {
        private final Deque<Double> rewards = new ArrayDeque<>();
        private long begun;
        private long steps;
        private double waited;
        private double ratio;

        @Override
        public void started(dev.hone.train.report.RunManifest run, long totalSteps) { begun = System.nanoTime(); }

        @Override public void metrics(long step, Map<String, Double> values) {
            steps = step;
            waited += values.getOrDefault("time/rollout", 0.0);
            ratio = values.getOrDefault("sampling/importance_sampling_ratio/mean", 1.0);
            rewards.add(values.getOrDefault("reward", 0.0));
            if (rewards.size() > WINDOW) { rewards.remove(); }
        }

        double reward() { return rewards.stream().mapToDouble(Double::doubleValue).average().orElse(0); }

        boolean isDone() { return rewards.size() == WINDOW && reward() >= TARGET; }

        String line(int staleness) {
            double seconds = (System.nanoTime() - begun) / 1e9;
            return String.format(Locale.ROOT, "{\"max_staleness\": %d, \"reached\": %b, \"seconds\": %.1f,"
                    + " \"steps\": %d, \"step_s\": %.3f, \"waited_s\": %.1f, \"reward\": %.3f, \"ratio\": %.3f}",
                    staleness, isDone(), seconds, steps, seconds / steps, waited, reward(), ratio);
        }
    }

    public static void main(String[] args) throws IOException {
        if (args.length < 2 || args.length > 4) {
            throw new IllegalArgumentException("expected FOLDER STALENESS [WAIT_MS [SEED]]");
        }
        Path folder = Path.of(args[0]);
        int staleness = Integer.parseInt(args[1]);
        Duration wait = Duration.ofMillis(args.length > 2 ? Integer.parseInt(args[2]) : 500);
        String seed = args.length > 3 ? args[3] : "1";
        Path out = folder.resolve("run");
        List<String> words = List.of("--model", model(folder.resolve("start"), 64, 2).toString(), "--data",
                tasks(folder.resolve("tasks.jsonl")).toString(), "--out", out.toString(), "--overwrite", "true",
                "--max_staleness", String.valueOf(staleness), "--seed", seed, "--max_steps", String.valueOf(MOST_STEPS),
                "--per_device_train_batch_size", "64", "--num_generations", "8", "--max_completion_length", "48",
                "--stop_strings", "e,o,t", "--learning_rate", "2e-3", "--lr_scheduler_type", "constant",
                "--logging_steps", "1", "--save_steps", "0", "--samples", "0", "--dtype", "fp32");
        List<Class<? extends Record>> own = Methods.settings(Objectives.find("grpo").orElseThrow());
        JobSettings settings = JobSettings.of(ConfigReader.of(JobSettings.types(own)).parse(words), own);
        Progress progress = new Progress();
        Recipes.job(settings, new TrainingJob.RunContext(words, new PrintStream(OutputStream.nullOutputStream()),
                progress::isDone).with(progress).with(new EpisodePlayer((task, number) -> new SlowPartner(wait))),
                List.of()).run();
        System.out.println(progress.line(staleness));
    }

    static Path tasks(Path file) throws IOException {
        return Files.write(file, IntStream.range(0, 64).mapToObj(i -> "{\"prompt\": \"Say word " + i + "\"}").toList());
    }

    static Path model(Path folder, int width, int layers) {
        if (Files.exists(folder)) { return folder; }
        HubConfig config = HubConfig.parse("""
                {"model_type": "llama", "vocab_size": 400, "hidden_size": %d, "intermediate_size": %d,
                 "num_hidden_layers": %d, "num_attention_heads": 2, "num_key_value_heads": 2,
                 "max_position_embeddings": 512, "initializer_range": 0.08, "rms_norm_eps": 1e-6,
                 "tie_word_embeddings": true, "eos_token_id": 399}"""
                .formatted(width, 2 * width, layers));
        try (Decoder model = Decoder.random(config, 1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
        Random random = new Random(1);
        List<String> texts = IntStream.range(0, 2000)
                .mapToObj(i -> random.ints(8, 'a', 'z' + 1).mapToObj(Character::toString).collect(Collectors.joining()))
                .toList();
        new BpeTrainer(BpeSettings.chat(400, 512, ChatTemplate.named("chatml").source())).train(texts).write(folder);
        return folder;
    }
}
