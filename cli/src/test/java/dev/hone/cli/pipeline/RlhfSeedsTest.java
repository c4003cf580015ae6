package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.eval.statistics.Comparison;
import dev.hone.pipeline.io.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs {@code hone rlhf} on a toy task with three seeds, or {@code -Dhone.seeds=10}. Half of the prompts need a colour,
 * the others an animal. A rule rates the model's own answers, with a tenth of the pairs flipped. The reward model
 * chooses the result.
 */
@Tag("slow")
class RlhfSeedsTest {
    private static final List<String> WORDS = List.of("red.", "blue.", "pink.", "cat.", "bird.", "fish.");
    /** The last rate can ruin the policy, so the last stage is not always the best one. */
    private static final List<String> RATES = List.of("1e-3", "3e-4", "5e-2");
    private static final int PROMPTS = 400;

    @TempDir
    Path folder;

    private static String prompt(int i) { return i / 2 + (i % 2 == 0 ? " Say:" : " Hit:"); }

    private static int score(int prompt, String answer) {
        return WORDS.subList(prompt % 2 * 3, prompt % 2 * 3 + 3).contains(answer.strip()) ? 1 : 0;
    }

    private Path write(String name, Stream<Map<String, Object>> rows) {
        Results.replaceRows(folder.resolve(name), rows);
        return folder.resolve(name);
    }

    private static Cli hone(String command, Object... values) {
        Cli cli = Cli.run((String.join(" ", command, "--chat_template none --dtype fp32 --threads 1").formatted(values))
                .split(" "));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    private List<String> answers(Path model, int first, int seed) {
        Path prompts = write("prompts.jsonl",
                IntStream.range(first, first + PROMPTS).mapToObj(i -> Results.row("prompt", prompt(i))));
        Path answers = folder.resolve("answers.jsonl");
        hone("generate --model %s --data %s --out %s --seed %s --temperature 1 --max_new_tokens 8", model, prompts,
                answers,
                seed);
        return Results.rows(answers, PROMPTS).stream().map(row -> row.path("completion").asString("")).toList();
    }

    private double[] scores(Path model, int seed) {
        List<String> answers = answers(model, PROMPTS, seed);
        return IntStream.range(0, PROMPTS).mapToDouble(i -> score(i, answers.get(i))).toArray();
    }

    private Path pairs(Path model, int seed) {
        List<List<String>> answers = List.of(answers(model, 0, 2 * seed), answers(model, 0, 2 * seed + 1));
        SplittableRandom random = new SplittableRandom(seed);
        return write("pairs.jsonl", IntStream.range(0, PROMPTS).boxed().flatMap(i -> {
            List<String> two = answers.stream().map(each -> each.get(i)).toList();
            int lead = (score(i, two.get(0)) - score(i, two.get(1))) * (random.nextInt(10) == 0 ? -1 : 1);
            return Stream.of(Results.row("prompt", prompt(i), "chosen", two.get(lead > 0 ? 0 : 1), "rejected",
                    two.get(lead > 0 ? 1 : 0))).filter(_ -> lead != 0 && two.stream().noneMatch(String::isBlank));
        }));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.HOURS)
    void theDeliveredModelIsSeldomClearlyBehindADroppedOne() {
        SplittableRandom random = new SplittableRandom(0);
        Path careless = write("careless.jsonl", IntStream.range(0, 4 * PROMPTS).mapToObj(i -> Results.row("prompt",
                prompt(i), "completion",
                " " + WORDS.get(random.nextInt(4) == 0 ? i % 2 * 3 + random.nextInt(3) : random.nextInt(6)))));
        hone("sft --model %s --data %s --out %s --learning_rate 5e-3 --max_steps 200 --verdict false", Cli.MODEL,
                careless,
                folder.resolve("input"));
        Path input = folder.resolve("input/model");
        int seeds = Integer.getInteger("hone.seeds", 3);
        int behind = 0;
        int gained = 0;
        for (int seed = 0; seed < seeds; seed++) {
            Path out = folder.resolve("seed-" + seed);
            Cli cli = hone(
                    "rlhf --model %s --preferences %s --out %s --seed %s --grpo.learning_rate %s --sft.max_steps 10"
                            + " --reward.learning_rate 3e-3 --reward.max_steps 60 --stop_on_collapse false"
                            + " --answer_temperature 1 --grpo.max_steps 12 --tensorboard false",
                    input, pairs(input, seed), out, seed,
                    RATES.get(seed % RATES.size()));
            double[] delivered = scores(out.resolve("model"), seed);
            List<double[]> all = List.of(scores(input, seed), scores(out.resolve("sft/model"), seed),
                    scores(out.resolve("grpo/model"), seed));
            assertThat(Comparison.of(delivered, all.getFirst()).verdict()).isNotEqualTo(Comparison.Verdict.WORSE);
            if (Comparison.of(delivered, all.getFirst()).verdict() == Comparison.Verdict.BETTER) { gained++; }
            if (all.stream().anyMatch(each -> Comparison.of(delivered, each).verdict() == Comparison.Verdict.WORSE)) {
                behind++;
            }
            System.out.println("seed " + seed + ": good answers of input, sft and grpo "
                    + all.stream().map(each -> Arrays.stream(each).sum() / PROMPTS).toList() + "\n"
                    + cli.out().lines().filter(line -> line.matches("(verdict|model|  comparison):.*"))
                            .collect(Collectors.joining("\n")));
        }
        assertThat(behind).isLessThanOrEqualTo(Math.ceilDiv(seeds, 10));
        assertThat(gained).as("the seeds with a clear gain").isPositive();
    }
}
