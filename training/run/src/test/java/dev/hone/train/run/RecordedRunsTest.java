package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.testkit.Golden;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.loop.RecipeRuns;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Short runs of every method, compared with those that an earlier version recorded on the same machine: metrics, answers and
 * weights are equal to the last bit, and its stopped runs resume. {@code -Dhone.recorded=FOLDER} names the records; what is
 * missing there is recorded. {@code -Dhone.recorded.only=REGEX} chooses among the runs.
 */
@Tag("recorded")
@EnabledIfSystemProperty(named = "hone.recorded", matches = ".+")
@Tag("slow")
class RecordedRunsTest {
    private static final Set<String> TEACHERS = Set.of("gkd", "gold", "minillm", "sdft", "opd");
    private static final Pattern TIMES = Pattern.compile("time|.*(second|runtime|time/|ranks/|_time|wait|sent_mb).*");
    private static final Predicate<String> WANTED = Pattern.compile(System.getProperty("hone.recorded.only", ""))
            .asPredicate();
    private static final int STOPPED = 3;

    @TempDir
    Path folder;

    static Stream<String> runs() {
        return Stream.concat(Objectives.commands().stream()
                .map(Objectives.Entry::name),
                Stream.of("sft --packing true --max_length 64", "sft --train_mode lora --lora_dropout 0.1",
                        "sft --disable_dropout true --train_mode lora", "sft --neftune_noise_alpha 5",
                        "dpo --train_mode lora", "dpo --train_mode lora --lora_dropout 0", "dpo --loss_type aot",
                        "dpo --sync_ref_model true --ref_model_sync_steps 2", "kto --train_mode lora",
                        "bco --train_mode lora --lora_dropout 0", "reward --train_mode lora --normalise_scores true",
                        "gkd --teacher_top_k 4 --lmbda 0", "gkd --seq_kd true --lmbda 0.5", "gkd --train_mode lora",
                        "grpo --train_mode lora --beta 0.04", "grpo --train_mode lora --lora_dropout 0 --beta 0.04",
                        "grpo --replay_buffer_size 3 --num_generations 2 --max_completion_length 1",
                        "grpo --ptx_coef 0.5 --ptx_data {ptx}", "grpo --dynamic_sampling true --entropy_coef 0.01",
                        "ppo --critic shared --kl_target 0.5", "ppo --train_mode lora --ptx_data {ptx}",
                        "ppo --model_placement policy,critic --sharding zero3 {ranks}",
                        "sft --sharding zero3 {ranks}", "dpo --sharding zero3 {ranks}",
                        "dpo --loss_type aot --sharding zero1 {ranks}", "grpo --sharding zero3 --beta 0.04 {ranks}",
                        "gkd --sharding zero3 {ranks}", "grpo --tensor_parallel_size 2 {ranks}"))
                .filter(WANTED);
    }

    static Stream<String> stopped() {
        return Stream.of("sft", "dpo", "dpo --sync_ref_model true --ref_model_sync_steps 2", "kto", "bco", "reward",
                "ilql", "dpo --train_mode lora", "gkd --lmbda 1", "sdft", "grpo --beta 0.04 --num_iterations 2",
                "ppo --ptx_data {ptx}",
                "ppo-lag", "nlpo --top_mask 0.6 --target_update_iterations 2", "sdpo", "a2po", "online-dpo", "nash-md",
                "rft", "grpo --replay_buffer_size 3 --num_generations 2 --max_completion_length 1").filter(WANTED);
    }

    @ParameterizedTest
    @MethodSource("runs")
    void equalsTheRecord(String line) throws Exception {
        run(line, "run", () -> false);
        compare(line, record("run"));
    }

    /** The record has the folder of the stopped run and the end of the unbroken one. */
    @ParameterizedTest
    @MethodSource("stopped")
    void aStoppedRunOfTheRecordEndsAsTheUnbrokenOne(String line) throws Exception {
        Path former = file("stopped " + line);
        if (!Files.exists(former)) {
            AtomicInteger steps = new AtomicInteger();
            run(line, "stopped", () -> steps.incrementAndGet() == STOPPED);
            copy(folder.resolve("stopped"), former);
            run(line, "run", () -> false);
        } else {
            copy(former, folder.resolve("run"));
            run(line + " --resume true", "run", () -> false);
        }
        compare("resumed " + line, record("run"));
    }

    private void compare(String line, String found) throws IOException {
        Path file = file(line + ".txt");
        if (Files.exists(file)) {
            assertThat(found).isEqualTo(Files.readString(file));
        } else {
            Files.createDirectories(file.getParent());
            Files.writeString(file, found);
        }
    }

    private static Path file(String name) {
        return Path.of(System.getProperty("hone.recorded")).resolve(name.replace(' ', '_'));
    }

    private void run(String line, String out, BooleanSupplier stop) throws Exception {
        String command = line.split(" ")[0];
        boolean labelled = Objectives.all().stream().anyMatch(entry -> entry.name().equals(command));
        List<String> settings = new ArrayList<>(List.of("--max_steps", "6", "--learning_rate", "3e-3", "--eval_split",
                "0.25", "--eval_steps", "3", "--threads", "1", "--microbatch_tokens", labelled ? "60" : "100"));
        switch (command) {
            case "sft" -> settings.addAll(List.of("--prompt_field", "prompt", "--completion_field", "chosen"));
            case "reward-bins" -> settings.addAll(List.of("--reward_bins", "2"));
            case "ppo-lag" -> settings.addAll(List.of("--cost", "length(target=5)"));
            case "sdpo" -> settings.addAll(List.of("--success_reward_threshold", "0.5"));
            case "trpo" -> settings.set(1, "2");
            default -> {
            }
        }
        RecipeRuns files = RecipeRuns.in(folder);
        RecipeRuns inputs = RecipeRuns.in(Files.createDirectories(file("inputs"))); // a resumed run compares their paths
        if (TEACHERS.contains(command)) {
            Path teacher = inputs.withTokenizer(Golden.path("distill", "runs").resolve("teacher"));
            settings.addAll(List.of("--teacher_model", teacher.toString(), "--max_new_tokens", "6"));
            if (!line.contains("--lmbda")) { settings.addAll(List.of("--lmbda", command.equals("opd") ? "1" : "0.5")); }
        }
        String more = line.replace("{ranks}", "").replace("{ptx}", inputs.data("gkd").toString()).strip();
        settings.addAll(List.of(more.split(" ")).subList(1, more.split(" ").length));
        String[] all = settings.toArray(String[]::new);
        OnlineRuns online = OnlineRuns.in(folder);
        List<String> words = labelled
                ? files.words(out, RecipeRuns.POLICY, files.data(command), all)
                : online.words(out, online.prompts(), all);
        RankThreads.run(line.contains("{ranks}") ? 2 : 1,
                ranks -> Recipes
                        .job(RecipeRuns.settings(command, words),
                                new TrainingJob.RunContext(words, new PrintStream(files.told(), true), stop, ranks),
                                labelled ? List.of() : List.of(NamedReward.of("own", OnlineRuns.EVEN)), List.of())
                        .run());
    }

    /** Metrics without times, then a digest of each file of weights and of the answers. */
    private String record(String out) throws Exception {
        StringBuilder text = new StringBuilder();
        for (String line : Files.readAllLines(folder.resolve(out, "metrics.jsonl"))) {
            Map<?, ?> metrics = CheckpointJson.MAPPER.readValue(line, Map.class);
            new TreeMap<>(metrics).forEach((name, value) -> {
                if (!TIMES.matcher(name.toString()).matches()) {
                    text.append(name).append('=').append(value).append(' ');
                }
            });
            text.append('\n');
        }
        try (Stream<Path> files = Files.walk(folder.resolve(out))) {
            for (Path file : files.sorted().toList()) {
                String name = folder.resolve(out).relativize(file).toString();
                if (name.endsWith("model.safetensors") && !name.startsWith("checkpoint")
                        || name.equals("rollouts.jsonl")) {
                    text.append(name).append(' ').append(HexFormat.of().formatHex(
                            MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file)))).append('\n');
                }
            }
        }
        return text.toString();
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to.getParent());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) { Files.copy(file, to.resolve(from.relativize(file).toString())); }
        }
    }
}
