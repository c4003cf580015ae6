package dev.hone.serve.jobs;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.AtomicFiles;
import dev.hone.objective.registry.Objectives;
import dev.hone.serve.Json;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RolloutSettings;
import tools.jackson.databind.JsonNode;

/**
 * The configuration of a job's run, stored in {@code run.json} for its process.
 *
 * @param method name of the Hone command
 * @param settings of this command by name
 * @param grader scores answers in a reinforcement job
 * @param schema for the answers of a reinforcement job
 * @param judges available to the grader
 */
record JobPlan(String method, Map<String, Object> settings, Optional<JsonNode> grader, Optional<JsonNode> schema,
        JudgeSettings judges) {
    static final String RUN = "run";
    static final String TRAINING = "training.jsonl";
    static final String VALIDATION = "validation.jsonl";
    private static final String FILE = "run.json";
    /** Required settings, which each job sets. */
    private static final List<String> REQUIRED = List.of("model", "data", "out");
    private static final int CHECKPOINTS = 3;
    /** Three epochs are the default if they contain {@code FEW} to {@code MANY} rows in total. */
    private static final int FEW = 100;
    private static final int MANY = 25_000;
    private static final int MOST_EPOCHS = 25;

    /** By reasoning effort, the factor for the maximum length of answers. */
    private static final Map<String, Double> LENGTH_FACTORS = Map.of("low", 0.5, "high", 2.0);
    private static final int GENERATIONS = 8;
    private static final double ADAPTER_RATE = 10;
    private static final int DIGITS = 12;
    private static final Pattern SETTING = Pattern
            .compile("(?<![\\w/.-])(?:--)?([a-z]+(?:_[a-z0-9]+)+)(?![\\w/]|\\.\\w)");
    /** The hyperparameters of requests by the settings that they determine. */
    private static final Map<String, String> HYPERPARAMETERS = Map.of("num_train_epochs", "n_epochs",
            "per_device_train_batch_size", "batch_size", "learning_rate", "learning_rate_multiplier", "eval_data",
            "validation_file", "num_generations", "compute_multiplier");

    /** The name of the uploaded file, which is stored next to the converted one. */
    static String source(String name) { return "uploaded-" + name; }

    /** Returns the hyperparameters from the request, with defaults that depend on the number of rows. */
    static Map<String, Double> hyperparameters(JobRequest request, int rows) {
        Map<String, Double> all = new LinkedHashMap<>();
        int epochs = 3;
        if (epochs * rows < FEW) { epochs = Math.clamp(FEW / Math.max(1, rows), 1, MOST_EPOCHS); }
        if ((long) epochs * rows > MANY) { epochs = Math.max(1, MANY / rows); }
        all.put("n_epochs", (double) epochs);
        all.put("batch_size", (double) Math.clamp(rows / 10, 1, 8));
        all.put("learning_rate_multiplier", 1.0);
        if (request.method() == Method.DPO) { all.put("beta", 0.1); }
        if (request.method() == Method.REINFORCEMENT) {
            all.put("compute_multiplier", 1.0);
            all.put("eval_samples", 1.0);
        }
        all.putAll(request.hyperparameters());
        return all;
    }

    /**
     * Creates the run of a job.
     *
     * @param model folder or name of the model to train
     * @param numbers see {@link #hyperparameters}
     * @param plain whether rows are texts to continue, not dialogues
     */
    static JobPlan of(JobRequest request, FineTuningSettings server, JudgeSettings judges, Path folder, String model,
            Map<String, Double> numbers, boolean plain) {
        String method = request.method().command();
        Map<String, Object> all = new LinkedHashMap<>(serverSettings(server, method));
        all.put("model", model);
        all.put("data", List.of(folder.resolve(TRAINING).toString()));
        if (request.validationFile().isPresent()) {
            all.put("eval_data", Collections.nCopies(numbers.getOrDefault("eval_samples", 1.0).intValue(),
                    folder.resolve(VALIDATION).toString())); // each copy of a prompt gets its own answer
        }
        all.put("out", folder.resolve(RUN).toString());
        all.put("resume", true);
        all.put("image_sources", "embedded"); // the rows come from a client
        all.put("seed", request.seed());
        all.put("num_train_epochs", number(numbers, "n_epochs"));
        int rows = (int) number(numbers, "batch_size");
        if (request.method() == Method.REINFORCEMENT) {
            int answers = Math.max(2, (int) Math.round(GENERATIONS * number(numbers, "compute_multiplier")));
            all.put("num_generations", answers);
            all.put("per_device_train_batch_size", answers * rows);
            request.effort().map(LENGTH_FACTORS::get).ifPresent(factor -> all.put("max_completion_length",
                    Math.max(1, (int) (factor * longest(method, all)))));
            if (numbers.containsKey("eval_interval")) {
                all.put("eval_strategy", "steps");
                all.put("eval_steps", number(numbers, "eval_interval"));
            }
        } else {
            all.put("per_device_train_batch_size", rows);
        }
        if (request.method() == Method.DPO) { all.put("beta", number(numbers, "beta")); }
        if (plain) { all.put("chat_template", "none"); }
        all.put("save_strategy", "epoch");
        all.put("learning_rate", BigDecimal.valueOf(number(numbers, "learning_rate_multiplier") * rate(method, all))
                .round(new MathContext(DIGITS)).doubleValue()); // avoids 9.999999999999999e-6
        return new JobPlan(method, all, request.grader(), request.schema(), judges);
    }

    private static double number(Map<String, Double> numbers, String key) {
        return Objects.requireNonNull(numbers.get(key), key);
    }

    private static int longest(String method, Map<String, Object> all) {
        return Methods.settings(method, all).find(RolloutSettings.class).orElseThrow().maxCompletionLength();
    }

    /** Returns the learning rate for multiplier 1. Adapters use a higher one than full fine-tuning. */
    private static double rate(String method, Map<String, Object> all) {
        JobSettings settings = Methods.settings(method, all);
        double usual = settings.learning().learningRate();
        // The default of LoRA is already higher.
        return all.containsKey("learning_rate") || !settings.adapter().trainMode().virtual()
                ? usual
                : ADAPTER_RATE * usual;
    }

    /** Combines the default settings of jobs with the operator's. */
    private static Map<String, Object> serverSettings(FineTuningSettings server, String method) {
        Map<String, Object> all = new LinkedHashMap<>();
        all.put("train_mode", "lora");

        all.put("save_total_limit", CHECKPOINTS);
        all.put("logging_steps", 0.01); // 100 events in total
        all.put("load_best_model_at_end", false); // clients expect the final weights
        all.put("eval_on_start", false);
        all.putAll(given(server, method));
        return all;
    }

    /** Parses the operator's settings that this method supports, like those of a command line. */
    private static Map<String, Object> given(FineTuningSettings server, String method) {
        List<String> words = new ArrayList<>(REQUIRED.stream().map(key -> "--" + key + "=any").toList());
        server.jobSettings()
                .forEach((key, value) -> { if (knows(method, key)) { words.add("--" + key + "=" + value); } });
        Map<String, Object> given = Methods.reader(Objectives.find(method).orElseThrow()).parse(words).given();
        REQUIRED.forEach(given::remove);
        return given;
    }

    /** Whether a method has a setting. Ignores aliases from other tools, which the regular reader accepts. */
    private static boolean knows(String method, String key) {
        return ConfigReader.of(JobSettings.types(Methods.settings(Objectives.find(method).orElseThrow()))).knows(key);
    }

    /** Replaces settings in a message by the fields of requests, and says who can change the other settings. */
    static String inClientTerms(Method method, String message) {
        Set<String> others = new LinkedHashSet<>();
        String text = SETTING.matcher(message).replaceAll(match -> {
            String key = match.group(1);
            if (!HYPERPARAMETERS.containsKey(key) && knows(method.command(), key)) { others.add(key); }
            return HYPERPARAMETERS.getOrDefault(key, key);
        });
        return others.isEmpty()
                ? text
                : text + " (Only the server's operator can set " + String.join(", ", others) + ", in job_settings.)";
    }

    /**
     * Validates the operator's settings at the start of the server.
     *
     * @throws dev.hone.config.ConfigException for unknown names and invalid values
     */
    static void require(FineTuningSettings server) {
        Checks checks = new Checks();
        server.jobSettings().keySet().stream().sorted().forEach(key -> checks.require(
                Arrays.stream(Method.values()).anyMatch(method -> knows(method.command(), key)), "job_settings", key,
                "the name of a training setting", "docs/settings.md lists them."));
        checks.done();
        for (Method method : Method.values()) { given(server, method.command()); }
    }

    void write(Path folder) {
        Map<String, Object> all = new LinkedHashMap<>(Map.of("method", method, "settings", settings, "judges",
                ConfigWriter.toMap(judges)));
        grader.ifPresent(each -> all.put("grader", each));
        schema.ifPresent(each -> all.put("schema", each));
        AtomicFiles.replace(folder.resolve(FILE), Json.MAPPER.writeValueAsBytes(all));
    }

    static JobPlan read(Path folder) {
        JsonNode plan = Json.MAPPER.readTree(AtomicFiles.read(folder.resolve(FILE)));
        return new JobPlan(plan.path("method").stringValue(), values(plan.path("settings")),
                Optional.ofNullable(plan.get("grader")), Optional.ofNullable(plan.get("schema")),
                ConfigReader.record(JudgeSettings.class, values(plan.path("judges"))));
    }

    private static Map<String, Object> values(JsonNode object) {
        Map<String, Object> values = new LinkedHashMap<>();
        object.properties().forEach(entry -> values.put(entry.getKey(), Json.plain(entry.getValue())));
        return values;
    }
}
