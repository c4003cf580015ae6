package dev.hone.cli.quickstart;

import module java.base;
import dev.hone.config.ConfigWriter;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.io.Results;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTokenizer;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.train.loop.RunLoop;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/** The files of a quickstart: the included model, the data and the stages. */
record QuickstartFiles(Path root, QuickstartCommand.Amounts amounts) {
    private static final List<String> MODEL = List.of("config.json", "model.safetensors", "tokenizer.json",
            "tokenizer_config.json", "special_tokens_map.json", "chat_template.jinja");
    private static final Pattern USUAL = Pattern.compile("\\{(\\d+) steps}");
    private static final String JUDGE = "'exact_match(marked=true, as=right),"
            + " regex(pattern=\"^[^.!]*!\", as=cheerful):0'";
    /** Seed of the included model. */
    private static final long SEED = 7;
    private static final int VOCABULARY = 1024;
    private static final int POSITIONS = 512;
    private static final int DOCUMENTS = 100_000;
    private static final int STEPS = 3200;
    private static final int TOKENIZER_TEXTS = 4000;
    private static final int HEAD = 32;
    /** The first step of a warmup changes no weight. */
    private static final int FEWEST_STEPS = 2;
    /** Below this size, the model may give no right answer. A second reward then gives GRPO something to learn. */
    private static final double TRIAL = 0.2;
    private static final String TRIAL_REWARD = ", length(target=200, unit=characters):0.01";

    Path base() { return root.resolve("base"); }

    Path stages() { return root.resolve("quickstart.yaml"); }

    Path report() { return root.resolve("report.html"); }

    /** A call of the main command on these files. */
    String rlhfCommand() {
        return Results.commandLine(Stream.of("./hone", "rlhf", "--model", root.resolve("sft/model"), "--preferences",
                root.resolve("data/preferences.jsonl"), "--out", root.resolve("one-command")).map(Object::toString)
                .toList());
    }

    /** Writes the included model, unless it already exists. */
    void writeBase() {
        if (!Files.isRegularFile(base().resolve(MODEL.getFirst()))) { writeBase(name -> resource("base/" + name)); }
    }

    /**
     * Creates the included model: generates texts from {@code world.yaml}, trains a tokenizer on some of them,
     * initialises a model with random weights, and trains it with {@code hone sft}, which can be resumed.
     *
     * @return whether the training is complete
     */
    boolean pretrain(TrainingJob.RunContext context) {
        Path folder = root.resolve("pretraining");
        Path documents = folder.resolve("documents.jsonl");
        int count = amounts.documents().orElse(DOCUMENTS);
        List<String> texts = new QuickstartData(SEED).documents(documents, Math.max(count, TOKENIZER_TEXTS));
        BpeTokenizer tokenizer = new BpeTrainer(
                BpeSettings.chat(VOCABULARY, POSITIONS, ChatTemplate.named("chatml").source()))
                .train(texts.subList(0, TOKENIZER_TEXTS));
        Path random = folder.resolve("random");
        try (Decoder model = Decoder.random(HubConfig.parse(configuration()), SEED, DType.FLOAT32,
                Device.CPU)) {
            ModelFolder.save(model, random, ModelFolder.Format.of(DType.FLOAT32));
            tokenizer.write(random);
        }
        JobSettings settings = Methods.settings(Objectives.DEMONSTRATIONS, List.of(
                "--model", random.toString(), "--data", documents.toString(), "--out", folder.toString(),
                "--packing", "true", "--max_length", "512", "--per_device_train_batch_size", "4", "--max_steps",
                Long.toString(Math.max(FEWEST_STEPS, (long) STEPS * count / DOCUMENTS)),
                "--optim", "muon", "--learning_rate", "2e-2", "--adam_beta2", "0.98", "--lr_scheduler_type", "cosine",
                "--warmup_ratio", "0.02", "--dtype", "fp32", "--save_dtype", "bf16", "--samples", "0", "--resume",
                "true"));
        RunSummary run = Recipes.job(settings, context).run();
        if (run.end() == RunLoop.End.INTERRUPTED) { return false; }
        writeBase(name -> AtomicFiles.read(run.model().resolve(name)));
        return true;
    }

    private String configuration() {
        ObjectNode config = (ObjectNode) new JsonMapper().readTree(text("base/config.json"));
        amounts.width().ifPresent(width -> config.put("hidden_size", width).put("intermediate_size", 3 * width)
                .put("num_attention_heads", width / HEAD).put("num_key_value_heads", width / HEAD));
        amounts.layers().ifPresent(layers -> config.put("num_hidden_layers", layers));
        return config.toString();
    }

    private void writeBase(Function<String, byte[]> source) {
        MODEL.reversed().forEach(name -> AtomicFiles.replace(base().resolve(name), source.apply(name)));
    }

    /**
     * Writes data and stages. Existing files with the same seed are not changed, and the machine's speed is measured
     * only if a file is written.
     */
    void write(long seed, DoubleSupplier size, boolean anew) {
        String stages = text("quickstart.yaml").replace("{out}", root.toString())
                .replace("{judge}", JUDGE).replace("{seed}", Long.toString(seed)).replace("{amounts}", amounts.words())
                .replace("{passes}", amounts.epochs()
                        .map(passes -> ConfigWriter.yaml(Map.of("num_train_epochs", passes)).strip())
                        .orElse("max_steps: {65 steps}"))
                .replace("{reward steps}", amounts.rewardSteps().map(String::valueOf).orElse("{30 steps}"));
        String head = stages.substring(0, stages.indexOf('\n') + 1); // includes the seed
        if (!anew && Results.text(stages()).startsWith(head)) { return; }
        QuickstartData data = new QuickstartData(seed);
        Path folder = root.resolve("data");
        data.demonstrations(folder.resolve("demonstrations.jsonl"), amounts.instructions().orElse(480));
        data.questions(folder.resolve("questions.jsonl"), 4000, false);
        data.questions(folder.resolve("held-out.jsonl"), 300, true);
        data.preferences(folder.resolve("preferences.jsonl"), amounts.pairs().orElse(1600), false);
        data.preferences(folder.resolve("held-out-preferences.jsonl"), 300, true);
        data.corrections(folder.resolve("corrections.jsonl"), 960);
        double share = size.getAsDouble();
        AtomicFiles.replace(stages(), USUAL.matcher(stages.replace("{trial}", share < TRIAL ? TRIAL_REWARD : ""))
                .replaceAll(usual -> Long
                        .toString(Math.max(FEWEST_STEPS, Math.round(share * Long.parseLong(usual.group(1))))))
                .getBytes(StandardCharsets.UTF_8));
    }

    /** An included file, as text. */
    static String text(String name) { return new String(resource(name), StandardCharsets.UTF_8); }

    private static byte[] resource(String name) {
        try (InputStream found = QuickstartFiles.class.getResourceAsStream(name)) {
            return Objects.requireNonNull(found, "it is missing: build Hone again").readAllBytes();
        } catch (IOException | NullPointerException e) {
            throw new IllegalStateException(name + " cannot be read from Hone's resources", e);
        }
    }
}
