package dev.hone.eval;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import dev.hone.config.io.AtomicFiles;
import dev.hone.objective.registry.Objectives;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.tensor.collective.Collective;
import dev.hone.testkit.Golden;
import dev.hone.text.data.file.JsonText;
import dev.hone.train.report.RunVerdict;
import dev.hone.train.report.RunVerdict.Outcome;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.RunSummary;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;

/** Starts runs from a tiny model that has learned 16 facts and short sentences. */
class PlantedRuns {
    static final List<String> WORDS = List
            .of("red blue green black cat dog bird fish sun moon rain snow tea milk rice salt".split(" "));
    static final String ONLINE = "--max_completion_length 24 --num_generations 4 --kl_samples 0 ";

    @TempDir
    static Path folder;
    static Path base;
    static Path facts;
    static int files;
    final ByteArrayOutputStream log = new ByteArrayOutputStream();

    @BeforeAll
    static void trainTheBase() throws IOException {
        base = Golden.path("runs", "init");
        facts = write(0, 16, PlantedRuns::fact);
        base = new PlantedRuns().run("sft", i -> i % 2 == 0 ? fact(i / 2) : row("Say " + i + ":", words(i)),
                "--learning_rate 1e-2 --max_steps 200 --samples 0").model();
    }

    static Map<String, Object> row(String prompt, String completion) {
        return Map.of("prompt", prompt, "completion", completion);
    }

    static Map<String, Object> fact(int i) { return row("After " + WORDS.get(i % 16), " " + WORDS.get((i + 5) % 16)); }

    static String words(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        return random.ints(1 + random.nextInt(3), 0, 16).mapToObj(i -> " " + WORDS.get(i))
                .collect(Collectors.joining());
    }

    static boolean coin(int i) { return new SplittableRandom(~i).nextBoolean(); }

    static Map<String, Object> label(int i, boolean shuffled) {
        return row("Item " + i + (i % 2 == 0 ? " cat" : " sun"), (shuffled ? coin(i) : i % 2 == 0) ? " yes" : " no");
    }

    static Map<String, Object> pair(int i, boolean shuffled) {
        boolean swapped = shuffled && coin(i);
        return Map.of("prompt", "Say " + i + ":", swapped ? "rejected" : "chosen", words(i) + " " + WORDS.get(i % 4),
                swapped ? "chosen" : "rejected", words(i) + " " + WORDS.get(4 + i % 11));
    }

    static Map<String, Object> prompt(int i) { return Map.of("prompt", "Say " + i + ":"); }

    static Path write(int from, int to, IntFunction<Map<String, Object>> rows) throws IOException {
        return Files.write(folder.resolve("rows" + files++ + ".jsonl"),
                IntStream.range(from, to).mapToObj(rows).map(JsonText.MAPPER::writeValueAsString).toList());
    }

    /** Trains on 256 rows and holds out 64. A later flag replaces an earlier one. */
    RunSummary run(String method, IntFunction<Map<String, Object>> rows, String flags,
            RewardFunction... rewards) throws IOException {
        return run(settings(method, rows, flags), Collective.ALONE, rewards);
    }

    static JobSettings settings(String method, IntFunction<Map<String, Object>> rows, String flags)
            throws IOException {
        String[] words = ("--model " + base + " --data " + write(164, 420, rows) + " --eval_data "
                + write(100, 164, rows) + " --out "
                + folder.resolve("run" + files) + " --chat_template none --dtype fp32 --tensorboard false"
                + " --eval_strategy no --per_device_train_batch_size 16 " + flags).split(" +", -1);
        Map<String, String> given = new LinkedHashMap<>();
        for (int i = 0; i + 1 < words.length; i += 2) { given.put(words[i], words[i] + "=" + words[i + 1]); }
        Objectives.Entry entry = Objectives.commands().stream().filter(each -> each.name().equals(method)).findFirst()
                .orElseThrow();
        return JobSettings.of(Methods.reader(entry).parse(List.copyOf(given.values())), Methods.settings(entry));
    }

    RunSummary run(JobSettings settings, Collective ranks, RewardFunction... rewards) {
        return Recipes.job(settings,
                new TrainingJob.RunContext(List.of(), new PrintStream(log, true, StandardCharsets.UTF_8), () -> false,
                        ranks),
                Stream.of(rewards).map(each -> NamedReward.of("planted", each)).toList(), List.of()).run();
    }

    static void expect(RunSummary run, Outcome outcome, String... findings) {
        assertThat(run.verdict().verdict()).as("%s", run.verdict().lines()).isEqualTo(outcome);
        assertThat(run.verdict().findings()).as("%s", run.verdict().lines()).containsExactlyInAnyOrder(findings);
        assertThat(RunVerdict.read(AtomicFiles.folderOf(run.report()))).contains(run.verdict());
        assertThat(run.model()).isNotEmptyDirectory();
    }

    /** Noise changes some answers, and their number decides whether the interval is within the margin. */
    static void expectNoChange(RunSummary run, String... findings) {
        expect(run, run.verdict().verdict() == Outcome.SAME ? Outcome.SAME : Outcome.UNCHECKED, findings);
    }

    static Score length(RewardInput input) { return Score.of(input.completion().length()); }
}
