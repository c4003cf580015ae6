package dev.hone.train.online;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.within;

import module java.base;
import dev.hone.reward.NamedReward;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whole runs on the {@link LetterTask} reach the policy that the theory of their method predicts. */
@Tag("slow")
class KnownOptimumTest {
    private static final double BETA = 0.5;
    private static final double LIMIT = 0.2;
    private static final double TAU = 0.8;
    private static final double GAMMA = 0.9;
    /** Distillation reads a row with a prompt of one token as plain text, so this letter precedes its prompts. */
    private static final String CONTEXT = "a";
    private static final Map<String, String> HINTS = Map.of("a", "bb", "b", "bab");
    private static final List<String> SCORED = texts(List.of("a", "b", "aa", "ab", "ba", "bb"));
    private static final String ONLINE = " --per_device_train_batch_size 64 --learning_rate 5e-3"
            + " --max_completion_length 3 --temperature 1 --num_iterations 1";
    /** Answers from worst to best. They have three tokens each, for the losses that divide by the length. */
    private static final List<String> EQUAL = List.of("aa", "bb", "ab", "ba");
    private static final List<String> UNEQUAL = List.of("a", "bb", "b", "ab");

    @TempDir
    Path folder;

    private Path model;
    private String context = "";
    private Map<String, Double> start;

    @BeforeEach
    void writeModel() throws IOException {
        model = LetterTask.model(folder.resolve("start"), 1, 0.02);
        start = LetterTask.policy(model, context);
    }

    private static double reward(String text) {
        return (text.equals("aab.") || text.equals("bb.") ? 1 : 0) + (text.matches(".+b[.]?") ? 0.5 : 0);
    }

    private static double cost(String text) { return text.charAt(1) == 'a' ? 1 : 0; }

    /** π ∝ π_ref·exp(r/β), which maximises E[r] − β·KL(π ‖ π_ref). */
    private Map<String, Double> tilted(Collection<String> texts, ToDoubleFunction<String> reward, double beta) {
        return LetterTask.normalised(texts, text -> start.get(text) * Math.exp(reward.applyAsDouble(text) / beta));
    }

    private Map<String, Double> optimum(double beta) {
        return tilted(LetterTask.TEXTS, KnownOptimumTest::reward, beta);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ppo --kl_coef 0.5", "a2c --kl_coef 0.5", "rloo --kl_coef 0.5 --num_generations 8",
            "reinforce --kl_coef 0.5 --num_generations 8", "reinforce++ --kl_coef 0.5 --num_generations 8",
            "a2po --beta1 0.5 --beta2 0.5 --num_value_samples 1024 --num_generations 8"})
    void aPenaltyOnWholeAnswersTiltsTheReference(String line) throws IOException {
        assertOptimum(online(line, 150, List.of()), this::optimum, BETA);
    }

    /** The noise of its gradient does not vanish at the optimum, so it needs more steps. */
    @Test
    void grpoTiltsEachTokenByItsExpectedReward() throws IOException {
        assertOptimum(online("grpo --beta 0.5 --scale_rewards none --num_generations 8", 400, List.of()), beta -> {
            Map<String, Double> policy = new TreeMap<>();
            LetterTask.PROMPTS.forEach(prompt -> policy.putAll(tokenwise(prompt, beta)));
            return policy;
        }, BETA);
    }

    /** GRPO's penalty ignores later tokens. Its baseline includes the answer, which leaves 7/8 of the advantage. */
    private Map<String, Double> tokenwise(String prefix, double beta) {
        if (LetterTask.isComplete(prefix)) { return Map.of(prefix, 1.0); }
        Map<String, Double> weights = new TreeMap<>();
        for (String token : LetterTask.TOKENS) {
            Map<String, Double> rest = tokenwise(prefix + token, beta);
            double value = rest.keySet().stream().mapToDouble(text -> rest.get(text) * reward(text)).sum();
            double weight = LetterTask.mass(start, prefix + token) * Math.exp(7.0 / 8 * value / beta);
            rest.forEach((text, probability) -> weights.put(text, weight * probability));
        }
        return LetterTask.normalised(weights.keySet(), weights::get);
    }

    @Test
    void aCostLimitIsMet() throws IOException {
        assertThat(LetterTask.mean(optimum(BETA), KnownOptimumTest::cost)).isGreaterThan(1.5 * LIMIT);
        Map<String, Double> found = limited(10, 150);
        assertOptimum(found, this::constrained, BETA);
        assertThat(LetterTask.mean(found, KnownOptimumTest::cost)).isCloseTo(LIMIT, within(0.03));
    }

    @Test
    void theUnitOfACostChangesNothing() throws IOException {
        Map<String, Double> small = limited(0.1, 8);
        assertThat(LetterTask.divergence(small, start)).isGreaterThan(1e-3);
        assertThat(LetterTask.divergence(small, limited(10, 8))).isLessThan(1e-7);
    }

    private Map<String, Double> limited(double unit, int steps) throws IOException {
        return online("ppo-lag --overwrite true --kl_coef 0.5 --threshold " + unit * LIMIT, steps,
                List.of(LetterTask.reward("letter", text -> unit * cost(text))));
    }

    /** The Lagrangian E[r − μ·c] − β·KL has its maximum at π ∝ π_ref·exp((r − μ·c)/β). Bisection finds μ with E[c] = limit. */
    private Map<String, Double> constrained(double beta) {
        DoubleFunction<Map<String, Double>> priced = price -> tilted(LetterTask.TEXTS,
                text -> reward(text) - price * cost(text), beta);
        double price = 0;
        for (double step = 4; step > 1e-9; step /= 2) {
            if (LetterTask.mean(priced.apply(price + step), KnownOptimumTest::cost) > LIMIT) { price += step; }
        }
        return priced.apply(price);
    }

    /** From 1 to 4. The two prompts have opposite orders. */
    private static int rank(List<String> answers, String text) {
        int index = answers.indexOf(text.substring(1, text.length() - 1));
        return text.startsWith("a") ? index + 1 : answers.size() - index;
    }

    private static List<String> texts(List<String> answers) {
        return LetterTask.PROMPTS.stream().flatMap(prompt -> answers.stream().map(answer -> prompt + answer + "."))
                .toList();
    }

    /** An answer of rank k wins k times against each other one: exact Bradley–Terry labels of the reward log k. */
    private void assertDpo(double trainedBeta) throws IOException {
        assertOptimum(pairs("dpo --beta " + trainedBeta, UNEQUAL, (chosen, _) -> chosen),
                beta -> tilted(texts(UNEQUAL), text -> Math.log(rank(UNEQUAL, text)), beta), BETA);
    }

    @Test
    void dpoTiltsTheReferenceByTheRewardBehindItsLabels() throws IOException { assertDpo(BETA); }

    @ParameterizedTest
    @ValueSource(doubles = {0.8, 1.2})
    void aRunWithAWrongBetaFails(double factor) {
        assertThatThrownBy(() -> assertDpo(factor * BETA)).isInstanceOf(AssertionError.class);
    }

    /** Least squares over all pairs of 4 ranked answers give each of the 3 tokens the log-ratio rank/(4β). */
    @Test
    void ipoTiltsTheReferenceByTheWinRate() throws IOException {
        assertOptimum(pairs("dpo --loss_type ipo --beta 1", EQUAL, (chosen, rejected) -> chosen > rejected ? 1 : 0),
                beta -> tilted(texts(EQUAL), text -> 3.0 / 4 * rank(EQUAL, text), beta), 1);
    }

    /** An answer's log-ratio is the mean of its targets ±1/(2β) in its 3 pairs. */
    @Test
    void sppoTiltsTheReferenceByTheWinRate() throws IOException {
        assertOptimum(
                pairs("dpo --loss_type sppo_hard --beta 0.5", UNEQUAL, (chosen, rejected) -> chosen > rejected ? 1 : 0),
                beta -> tilted(texts(UNEQUAL), text -> rank(UNEQUAL, text) / 3.0, beta), BETA);
    }

    /** Without a margin, β times the mean log-prob of the 3 tokens becomes the reward log k. */
    @Test
    void simpoIgnoresTheReference() throws IOException {
        assertOptimum(pairs("simpo --simpo_gamma 0 --beta 2", EQUAL, (chosen, _) -> chosen),
                beta -> LetterTask.normalised(texts(EQUAL), text -> Math.pow(rank(EQUAL, text), 3 / beta)), 2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"gkd --beta 0", "gkd --beta 0.5", "gkd --beta 1", "opd", "minillm"})
    void aStudentBecomesItsTeacher(String line) throws IOException {
        Path teacher = LetterTask.model(folder.resolve("teacher"), 2, 0.15);
        assertClose(distil(line, "--teacher_model", teacher.toString()), LetterTask.policy(teacher, CONTEXT));
    }

    /** The teacher is the initial model with a hint before the prompt. Each prompt has its own hint. */
    @ParameterizedTest
    @ValueSource(strings = {"sdft", "sdft --distillation_mode sampled_token --distillation_alpha 1"})
    void aModelLearnsToAnswerAsIfItHadTheHint(String line) throws IOException {
        model = LetterTask.model(folder.resolve("reader"), 2, 0.15);
        Map<String, Double> hinted = new TreeMap<>();
        HINTS.forEach((prompt, hint) -> LetterTask.policy(model, hint + CONTEXT).forEach((text, probability) -> {
            if (text.startsWith(prompt)) { hinted.put(text, probability); }
        }));
        assertClose(distil(line + " --privileged_context hint --teacher_prompt_template {privileged_context}{prompt}"),
                hinted);
    }

    /** The teacher's tokenizer swaps the ids of a and b, so a comparison by id would learn the wrong letters. */
    @ParameterizedTest
    @ValueSource(strings = {"gold --uld_use_hybrid_loss true", "gold --xtoken_loss_type h_kl"})
    void aStudentBecomesATeacherWithOtherTokenIds(String line) throws IOException {
        Path teacher = LetterTask.model(folder.resolve("teacher"), 2, 0.15);
        Map<String, Double> expected = LetterTask.swapLetters(teacher, CONTEXT);
        assertThat(LetterTask.divergence(LetterTask.policy(teacher, CONTEXT), expected)).isGreaterThan(0.1);
        assertClose(distil(line, "--teacher_model", teacher.toString()), expected);
    }

    /** ULD compares sorted probabilities. So it fixes the probability of each place, but not the token in that place. */
    @Test
    void uldTeachesTheSortedProbabilitiesOfTheTeacher() throws IOException {
        Path teacher = LetterTask.model(folder.resolve("teacher"), 2, 0.15);
        Map<String, Double> taught = LetterTask.swapLetters(teacher, CONTEXT);
        Map<String, Double> found = distil("gold", "--teacher_model", teacher.toString());
        assertClose(found, LetterTask.chained(LetterTask.TEXTS, (prefix, token) -> LetterTask.mass(taught,
                prefix + byProbability(taught, prefix).get(byProbability(found, prefix).indexOf(token)))));
    }

    private static List<String> byProbability(Map<String, Double> policy, String prefix) {
        return LetterTask.TOKENS.stream()
                .sorted(Comparator.comparingDouble(token -> LetterTask.mass(policy, prefix + token))).toList();
    }

    /** Without CQL, Q and V solve the Bellman equation with expectiles, and π ∝ π_data·exp(β·Q) at each token. */
    @Test
    void ilqlLearnsTheExpectilesOfItsData() throws IOException {
        List<String> rows = SCORED.stream().map(text -> "{\"prompt\": \"%s\", \"completion\": \"%s\", \"reward\": %s}"
                .formatted(text.charAt(0), text.substring(1, text.length() - 1), reward(text))).toList();
        Map<String, Double> found = train("ilql --beta 2 --tau " + TAU + " --gamma " + GAMMA + " --cql_scale 0"
                + " --normalise_rewards false --alpha 0.5 --steps_for_target_q_sync 1 --max_steps 300"
                + " --learning_rate 5e-3 --per_device_train_batch_size " + rows.size(), rows, List.of(), List.of());
        assertOptimum(found, beta -> LetterTask.chained(SCORED, (prefix, token) -> scored(prefix + token).isEmpty()
                ? 0
                : scored(prefix + token).size() * Math.exp(beta * q(prefix + token))), 2);
        Map<String, Double> advantages = LetterTask.advantages(folder.resolve("run/model"), SCORED);
        assertThat(advantages).hasSize(24).allSatisfy((text, advantage) -> assertThat(advantage).as("Q − V of %s", text)
                .isCloseTo(q(text) - v(text.substring(0, text.length() - 1)), within(0.03)));
    }

    private static List<String> scored(String prefix) {
        return SCORED.stream().filter(text -> text.startsWith(prefix)).toList();
    }

    /** Q of the last token of a text. */
    private static double q(String text) { return text.endsWith(".") ? reward(text) : GAMMA * v(text); }

    /** The τ-expectile of Q over the next tokens in the data: the fixed point of a mean with the weights τ and 1 − τ. */
    private static double v(String prefix) {
        double[] qs = scored(prefix).stream().mapToDouble(text -> q(text.substring(0, prefix.length() + 1))).toArray();
        double value = 0;
        for (int round = 0; round < 20; round++) {
            double sum = 0;
            double weights = 0;
            for (double q : qs) {
                double weight = q > value ? TAU : 1 - TAU;
                sum += weight * q;
                weights += weight;
            }
            value = sum / weights;
        }
        return value;
    }

    /** The policy must also be closer to the optimum of β than to that of a β which is wrong by 20 %. */
    private void assertOptimum(Map<String, Double> found, DoubleFunction<Map<String, Double>> optimum, double beta) {
        assertClose(found, optimum.apply(beta));
        assertThat(LetterTask.divergence(found, optimum.apply(beta)))
                .as("KL to the optimum, against those of a wrong β")
                .isLessThan(LetterTask.divergence(found, optimum.apply(0.8 * beta)))
                .isLessThan(LetterTask.divergence(found, optimum.apply(1.2 * beta)));
    }

    private void assertClose(Map<String, Double> found, Map<String, Double> expected) {
        assertThat(LetterTask.divergence(start, expected)).as("KL before the training").isGreaterThan(0.1);
        assertThat(LetterTask.divergence(found, expected)).as("KL to the optimum").isLessThan(0.015);
        assertThat(LetterTask.slope(start, found, expected)).as("slope").isCloseTo(1, within(0.15));
    }

    private Map<String, Double> online(String line, int steps, List<NamedReward> costs) throws IOException {
        return train(line + ONLINE + " --max_steps " + steps,
                LetterTask.PROMPTS.stream().map("{\"prompt\": \"%s\"}"::formatted).toList(),
                List.of(LetterTask.reward("answer", KnownOptimumTest::reward)), costs, "--log_completions", "false");
    }

    private Map<String, Double> distil(String line, String... more) throws IOException {
        context = CONTEXT;
        start = LetterTask.policy(model, context);
        List<String> rows = IntStream.range(0, 32).mapToObj(i -> LetterTask.PROMPTS.get(i % 2))
                .map(prompt -> "{\"prompt\": \"%s\", \"completion\": \"a\", \"hint\": \"%s\"}"
                        .formatted(context + prompt, HINTS.get(prompt)))
                .toList();
        return train(line + " --lmbda 1 --temperature 1 --max_new_tokens 3 --max_steps 100 --learning_rate 5e-3"
                + " --per_device_train_batch_size 32", rows, List.of(), List.of(), more);
    }

    /** @param copies the number of rows for the ranks of a chosen and a rejected answer; each step has all rows */
    private Map<String, Double> pairs(String line, List<String> answers, IntBinaryOperator copies) throws IOException {
        List<String> rows = new ArrayList<>();
        for (String prompt : LetterTask.PROMPTS) {
            for (String chosen : answers) {
                for (String rejected : answers) {
                    if (chosen.equals(rejected)) { continue; }
                    int count = copies.applyAsInt(rank(answers, prompt + chosen + "."),
                            rank(answers, prompt + rejected + "."));
                    rows.addAll(Collections.nCopies(count,
                            "{\"prompt\": \"%s\", \"chosen\": \"%s\", \"rejected\": \"%s\"}".formatted(prompt, chosen,
                                    rejected)));
                }
            }
        }
        return train(line + " --max_steps 120 --learning_rate 1e-2 --per_device_train_batch_size " + rows.size(), rows,
                List.of(), List.of());
    }

    private Map<String, Double> train(String line, List<String> rows, List<NamedReward> rewards,
            List<NamedReward> costs,
            String... more) throws IOException {
        List<String> words = new ArrayList<>(List.of(line.split(" ")));
        words.addAll(List.of(more));
        words.addAll(List.of("--model", model.toString(), "--data",
                Files.write(folder.resolve("rows.jsonl"), rows).toString(),
                "--out", folder.resolve("run").toString(), "--dtype", "fp64", "--chat_template", "none", "--max_length",
                "8",
                "--threads", "1", "--samples", "0", "--tensorboard", "false", "--save_strategy", "no", "--eval_split",
                "0",
                "--seed", System.getProperty("hone.seed", "1")));
        JobSettings settings = Methods.settings(words.removeFirst(), words);
        PrintStream quiet = new PrintStream(OutputStream.nullOutputStream());
        return LetterTask.policy(
                Recipes.job(settings, new TrainingJob.RunContext(words, quiet, () -> false), rewards, costs).run()
                        .model(),
                context);
    }
}
