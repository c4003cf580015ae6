package dev.hone.cli.command;

import module java.base;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.Results;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.serve.JavaProcess;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Gpu;
import dev.hone.tensor.Machine;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.memory.Hardware;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.ModelSettings;
import tools.jackson.databind.JsonNode;

/** A short real run of {@code hone doctor --report}, on built-in rows. */
enum ReportTrial {
    LORA("LoRA", "loss", "sft --train_mode lora --max_steps 20 --per_device_train_batch_size 4"),
    QLORA("QLoRA", "loss", "sft --train_mode qlora --max_steps 20 --per_device_train_batch_size 4"),
    GRPO("GRPO", "reward", "grpo --train_mode lora --max_steps 3 --per_device_train_batch_size 8 --num_generations 4"
            + " --max_completion_length 16 --reward length(target=200,unit=characters)"),
    GENERATION("generation", "log-prob", ""),
    /** The job of {@link #LORA} on two GPUs. */
    RANKS("LoRA on 2 GPUs", LORA.metric, LORA.command);

    private static final String COMMON = " --chat_template none --learning_rate 3e-4 --lora_dropout 0 --eval_split 0"
            + " --logging_steps 1 --save_steps 0 --samples 0 --verdict false";
    private static final List<String> GOODS = List.of("apples", "lamps", "tickets", "chairs", "books", "candles",
            "bottles", "keys");
    private static final int ROWS = 80;
    private static final int PROMPTS = 8;
    private static final int NEW_TOKENS = 32;
    private static final Duration POLL = Duration.ofMillis(20);

    private final String label;
    private final String metric;
    private final String command;

    ReportTrial(String label, String metric, String command) {
        this.label = label;
        this.metric = metric;
        this.command = command;
    }

    /**
     * The numbers of a trial.
     *
     * @param values of its metric, for each step or prompt
     * @param plannedBytes forecast of the peak memory; 0 if there is none
     * @param usedBytes peak memory; 0 if it was not measured
     */
    record Result(String device, String dtype, List<Double> values, double tokensPerSecond, double plannedBytes,
            double usedBytes) {}

    String label() { return label; }

    String metric() { return metric; }

    /** The trial whose values on a CPU this one should have. */
    ReportTrial reference() { return this == RANKS ? LORA : this; }

    /** Whether another device must give the same values. Rounding changes samples, and so their rewards. */
    boolean isRepeatable() { return this != GRPO; }

    /** Runs the trial in this process. The used memory is right only for the first trial of a process. */
    Result run(ModelSettings model, Path folder) {
        Device device = model.place();
        long before = device.isCpu() ? 0 : Gpu.memoryReserved(device);
        LongAccumulator peak = new LongAccumulator(Math::max, before);
        try (ScheduledExecutorService poller = Executors.newSingleThreadScheduledExecutor()) {
            if (!device.isCpu()) {
                var _ = poller.scheduleWithFixedDelay(() -> peak.accumulate(Gpu.memoryReserved(device)), 0,
                        POLL.toMillis(), TimeUnit.MILLISECONDS);
            }
            Result result = this == GENERATION ? generate(model) : train(model, folder);
            double used = device.isCpu() ? Machine.peakResident() : peak.get() - before;
            return new Result(result.device, result.dtype, result.values, result.tokensPerSecond, result.plannedBytes,
                    this == RANKS ? 0 : used);
        }
    }

    private static String prompt(int row) {
        return "Question: A shop has " + (row + 12) + " " + GOODS.get(row % GOODS.size()) + " and sells "
                + (row % 7 + 2) + ". How many are left?\nAnswer:";
    }

    private static String completion(int row) {
        return " The shop has " + (row + 10 - row % 7) + " " + GOODS.get(row % GOODS.size()) + " left.";
    }

    private Result train(ModelSettings model, Path folder) {
        Path data = folder.resolve("rows.jsonl");
        Results.replaceRows(data, IntStream.range(0, ROWS).mapToObj(row -> this == GRPO
                ? Results.row("prompt", prompt(row))
                : Results.row("prompt", prompt(row), "completion", completion(row))));
        List<String> words = new ArrayList<>(List.of((command + COMMON).split(" ")));
        words.addAll(List.of("--model", model.model().toString(), "--data", data.toString(), "--out",
                folder.resolve("run").toString(), "--device", model.device(), "--dtype", model.dtype().toString()));
        JobSettings settings = Methods.settings(words.getFirst(), words.subList(1, words.size()));
        double planned = RunEstimate.of(RunPlan.of(settings), Hardware.local(model, this == RANKS ? 2 : 1)).memory()
                .total();
        if (this == RANKS) {
            launch(words);
        } else {
            Recipes.job(settings, TrainingJob.RunContext.program()).run();
        }
        List<JsonNode> steps = Results.rows(new RunFolder(settings.run().out()).metrics(), Integer.MAX_VALUE).stream()
                .filter(row -> row.has(metric)).toList();
        double speed = steps.stream().skip(1).mapToDouble(row -> row.path("tokens_per_second").asDouble(0)).average()
                .orElse(0);
        return result(model, steps.stream().map(row -> row.path(metric).asDouble(Double.NaN)).toList(), speed, planned);
    }

    private static void launch(List<String> words) {
        List<String> command = Stream.concat(Stream.of("launch", "--devices", "2"), words.stream()).toList();
        try {
            Path log = Files.createTempFile("hone-ranks", ".log");
            int code = JavaProcess.start(DoctorReport.MAIN, command, log).onExit().join().exitValue();
            String output = DoctorReport.lastLines(log);
            Files.delete(log);
            if (code != 0) { throw new ModelException("hone launch ended with exit code " + code + ":\n" + output); }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The values are those of the best first tokens. The speed is for the usual filters and a penalty. */
    private static Result generate(ModelSettings model) {
        Tokenizer tokenizer = ModelText.open(model.model(), "none").tokenizer();
        List<PromptTokens> prompts = PromptTokens
                .of(IntStream.range(0, PROMPTS).mapToObj(row -> tokenizer.encode(prompt(row))).toList());
        try (Decoder decoder = Models.decoder(model.model(), model.computed(), model.place())) {
            RolloutEngine engine = new RolloutEngine(decoder);
            List<Double> values = engine
                    .generate(prompts, new GenerationConfig(NEW_TOKENS, 1, Sampling.GREEDY, StoppingCriteria.NEVER))
                    .stream().map(rollout -> (double) rollout.policyLogProbs()[0]).toList();
            Sampling usual = Sampling.of(0.7, 1).withTopK(20).withTopP(0.95).withRepetitionPenalty(1.05);
            long begun = System.nanoTime();
            engine.generate(prompts, new GenerationConfig(NEW_TOKENS, 1, usual, StoppingCriteria.NEVER));
            return result(model, values, 1e9 * PROMPTS * NEW_TOKENS / (System.nanoTime() - begun), 0);
        }
    }

    private static Result result(ModelSettings model, List<Double> values, double speed, double planned) {
        return new Result(model.place().toString(), ComputeDType.of(model.computed()).toString(), values, speed,
                planned, 0);
    }
}
