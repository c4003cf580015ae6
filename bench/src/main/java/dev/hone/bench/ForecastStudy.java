package dev.hone.bench;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.train.memory.Forecast;
import dev.hone.train.memory.ForecastSpeed;
import dev.hone.train.settings.ForecastSettings;
import tools.jackson.databind.json.JsonMapper;

/**
 * Compares the estimates of {@code hone plan} with measured memory. {@code ForecastStudy WORK [CASE…]} runs a few steps
 * of each case in a separate process. It prints the estimate and the peak resident set of that process. All rows have
 * exactly the planned lengths.
 */
public final class ForecastStudy {
    private static final String CHILD = "child";
    private static final JsonMapper JSON = new JsonMapper();
    private static final int ROWS = 8;
    private static final String STEPS = "3";
    private static final String COMMON = """
            "vocab_size": 4096, "hidden_size": 384, "num_hidden_layers": 8, "num_attention_heads": 6, "head_dim": 64,
            "num_key_value_heads": 2, "max_position_embeddings": 2048, "bos_token_id": 0, "eos_token_id": 0, "pad_token_id": 0""";
    /** Models with random weights and one token for each byte. */
    private static final Map<String, String> RANDOM = Map.of("dense", """
            "model_type": "llama", "intermediate_size": 1536""", "experts", """
            "model_type": "mixtral", "intermediate_size": 512, "num_local_experts": 8, "num_experts_per_tok": 2""",
            "mixed",
            """
                    "model_type": "qwen3_5_text", "intermediate_size": 1024, "linear_num_key_heads": 3, "linear_num_value_heads": 6,
                    "linear_key_head_dim": 64, "linear_value_head_dim": 64""");

    /**
     * A case.
     *
     * @param model one of the random models
     * @param shape settings for both the plan and the run, by the plan's keys
     * @param run settings only for the run
     */
    private record Case(String name, String model, String objective, String shape, String run) {
        boolean online() { return Objectives.find(objective).orElseThrow().kind().isOnline(); }
    }

    private static final List<Case> CASES = List.of(
            new Case("raft", "dense", "raft", "rows=32 max_length=256 max_completion_length=16",
                    "reward=length(200,unit=characters)"),
            new Case("online-dpo", "dense", "online-dpo", "rows=8 max_length=256 max_completion_length=16",
                    "reward=length(200,unit=characters)"),
            new Case("online-dpo-lora", "experts", "online-dpo",
                    "rows=4 max_length=256 max_completion_length=16 train_mode=lora",
                    "reward=length(200,unit=characters)"),
            new Case("sft-experts", "experts", "sft", "rows=4 max_length=256 max_completion_length=1", ""),
            new Case("sft-mixed", "mixed", "sft", "rows=4 max_length=256 max_completion_length=1", ""));

    private ForecastStudy() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        if (args[0].equals(CHILD)) {
            int code = Main.run(Arrays.asList(args).subList(1, args.length), System.in, System.err, System.err);
            System.out.println(Machine.peakResident());
            System.exit(code);
        }
        Path work = Path.of(args[0]);
        List<String> wanted = Arrays.asList(args).subList(1, args.length);
        Files.createDirectories(work);
        System.out.println("| case | forecast MB | measured MB | forecast / measured | most is needed |");
        System.out.println("|---|---|---|---|---|");
        for (Case each : CASES) {
            if (wanted.isEmpty() || wanted.contains(each.name())) {
                writeRandom(each.model(), work);
                System.out.println(compared(each, work));
            }
        }
    }

    private static String compared(Case study, Path work) throws IOException, InterruptedException {
        Forecast.Moment forecast = forecast(study, work).peak();
        forecast.parts().forEach(
                part -> System.err
                        .println(String.format(Locale.ROOT, "%8.0f MB  %s", part.bytes() / 1e6, part.name())));
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-XX:+UseSerialGC", "-Xmx900m",
                "--enable-native-access=ALL-UNNAMED", "--sun-misc-unsafe-memory-access=allow",
                "--add-modules=jdk.incubator.vector", "-cp", System.getProperty("java.class.path"),
                ForecastStudy.class.getName(), CHILD));
        Optional.ofNullable(System.getProperty("hone.threads"))
                .ifPresent(threads -> command.add(1, "-Dhone.threads=" + threads));
        command.addAll(run(study, work));
        Path log = work.resolve(study.name() + ".log");
        Process child = new ProcessBuilder(command).redirectError(log.toFile()).start();
        String peak = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
        if (child.waitFor() != 0) { return "| " + study.name() + " | failed: see " + log + " |"; }
        double measured = Long.parseLong(peak) / 1e6;
        return String.format(Locale.ROOT, "| %s | %,.0f | %,.0f | %.2f | %s |", study.name(), forecast.total() / 1e6,
                measured, forecast.total() / 1e6 / measured, forecast.name());
    }

    private static Forecast forecast(Case study, Path work) {
        List<String> words = new ArrayList<>(List.of("--model", work.resolve(study.model()).toString(),
                "--objective", study.objective(), "--checkpoints", "false"));
        shape(study).forEach(pair -> words.addAll(List.of("--" + pair[0], pair[1])));
        ForecastSettings settings = ConfigReader.of(List.of(ForecastSettings.class)).parse(words)
                .get(ForecastSettings.class);
        return Forecast.of(settings, ForecastSpeed.of(settings));
    }

    private static List<String> run(Case study, Path work) {
        String data = work.resolve(study.online() ? "prompts.jsonl" : "texts.jsonl").toString();
        List<String> words = new ArrayList<>(List.of(study.objective(), "--model",
                work.resolve(study.model()).toString(), "--data", data, "--out",
                work.resolve(study.name()).toString(), "--overwrite", "true", "--max_steps", STEPS, "--samples", "0",
                "--lr_scheduler_type", "constant", "--learning_rate", "1e-6", "--tensorboard", "false",
                "--chat_template", "none", "--logging_steps", "1", "--gradient_checkpointing", "off", "--save_steps",
                "0"));
        shape(study).flatMap(pair -> word(study, pair).stream()).forEach(words::add);
        Stream.of(study.run().split(" ")).filter(word -> !word.isEmpty()).map(word -> word.split("=", 2))
                .forEach(pair -> words.addAll(List.of("--" + pair[0], pair[1])));
        return words;
    }

    private static Stream<String[]> shape(Case study) {
        return Stream.of(study.shape().split(" ")).map(word -> word.split("=", 2));
    }

    /** Converts a key of the plan to a flag of the run. */
    private static List<String> word(Case study, String[] pair) {
        return switch (pair[0]) {
            case "rows" -> List.of("--per_device_train_batch_size", pair[1]);
            case "max_length" -> study.online() ? List.of() : List.of("--max_length", pair[1]);
            case "max_completion_length" -> study.online()
                    ? List.of("--max_completion_length", pair[1], "--min_new_tokens", pair[1])
                    : List.of();
            default -> List.of("--" + pair[0], pair[1]);
        };
    }

    /** Writes a random model, long texts, and prompts of 240 tokens. */
    private static void writeRandom(String model, Path work) throws IOException {
        Random random = new Random(1);
        IntFunction<String> letters = count -> new String(random.ints(count, 'a', 'z' + 1).toArray(), 0, count);
        write(work.resolve("texts.jsonl"),
                Stream.generate(() -> Map.of("text", letters.apply(1024))).limit(ROWS).toList());
        write(work.resolve("prompts.jsonl"),
                Stream.generate(() -> Map.of("prompt", letters.apply(240))).limit(ROWS).toList());
        Path folder = work.resolve(model);
        if (Files.exists(folder)) { return; }
        int code = Main.run(List.of("new", "--out", folder.toString(), "--tokenizer_data",
                work.resolve("texts.jsonl").toString(),
                "--vocab_size", "259", "--hidden_size", "32", "--num_hidden_layers", "1", "--num_attention_heads", "2"),
                System.in, System.err, System.err);
        if (code != 0) { throw new IOException("hone new has not written a tokenizer to " + folder); }
        HubConfig config = HubConfig.parse("{" + COMMON + ", " + RANDOM.get(model) + "}");
        try (Decoder weights = Decoder.random(config, 1, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(weights, folder, ModelFolder.Format.of(DType.BFLOAT16));
        }
    }

    private static void write(Path file, List<Map<String, String>> rows) throws IOException {
        Files.write(file, rows.stream().map(JSON::writeValueAsString).toList());
    }
}
