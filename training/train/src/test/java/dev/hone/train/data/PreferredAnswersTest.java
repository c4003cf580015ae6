package dev.hone.train.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.model.TrainingRecord;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.StopReason;
import dev.hone.testkit.Golden;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyFormat;
import dev.hone.train.online.collect.OutlierPenalty;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PreferredAnswersTest {
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function", Map.of("name", "find")));

    private final ModelText text = ModelText.open(Golden.path("runs", "init"), "chatml");

    /** A preferred answer as a file has it, and as a policy writes it. */
    private record Preferred(Sample row, RewardInput completion) {}

    private static String words(Random random, int count) {
        return random.ints(count, 0, 50_000).mapToObj(i -> Integer.toString(i, 36)).collect(Collectors.joining(" "));
    }

    private static Preferred preferred(String prompt, String reasoning, String answer, String query, Random random) {
        String written = (reasoning.isEmpty() ? "" : "<think>\n" + reasoning + "\n</think>\n\n") + answer
                + (query.isEmpty()
                        ? ""
                        : "\n<tool_call>\n{\"name\": \"find\", \"arguments\": {\"q\": \"" + query
                                + "\"}}\n</tool_call>");
        Message fields = Message.assistant(answer).withReasoning(reasoning)
                .withToolCalls(
                        query.isEmpty() ? List.of() : List.of(new Message.Call("7", "find", Map.of("q", query))));
        List<?> tools = random.nextBoolean() ? TOOLS : List.of();
        List<Message> asked = List.of(Message.user(prompt));
        return new Preferred(
                Sample.pair(new Passage.Dialogue(asked, tools),
                        random.nextBoolean() ? Passage.assistant(written) : new Passage.Dialogue(List.of(fields)),
                        Passage.assistant("No.")),
                new RewardInput(asked, prompt, written, new int[0], new float[0], StopReason.END_TOKEN, Map.of(), 0, "",
                        ReplyFormat.DEFAULT.withTools(tools).read("", written)));
    }

    /** Lengths have long tails. Some answers repeat themselves, and some copy their prompt. */
    private static List<Preferred> ofKind(boolean reasons, boolean speaks, boolean calls, Random random) {
        int usual = random.nextInt(1, 20);
        double repeating = random.nextDouble(0.3);
        int copying = random.nextInt(1, 40);
        return IntStream.rangeClosed(1, random.nextInt(random.nextBoolean() ? 4 : 60)).mapToObj(i -> {
            String prompt = words(random, 9);
            String own = words(random, 1 + (int) (usual * Math.exp(random.nextGaussian())));
            String said = i % copying == 0 ? prompt : random.nextDouble() < repeating ? own + ". " + own : own;
            return preferred(prompt, reasons ? words(random, 60) : "", speaks ? said : "", calls ? said : "", random);
        }).toList();
    }

    private AnswerRange range(Stream<Preferred> answers) {
        return PreferredAnswers.range(answers.map(Preferred::row).toList(), text);
    }

    private static long paying(AnswerRange range, List<Preferred> answers) {
        return new OutlierPenalty(range).scoreAll(answers.stream().map(Preferred::completion).toList()).stream()
                .filter(score -> score.total() < 0).count();
    }

    @Test
    void atMostATenthOfEachKindPaysThePenalty() {
        Random random = new Random(1);
        for (int draw = 0; draw < 30; draw++) {
            List<List<Preferred>> kinds = IntStream.range(0, 6)
                    .mapToObj(kind -> ofKind(kind < 3, kind % 3 < 2, kind % 3 > 0, random)).toList();
            AnswerRange range = range(kinds.stream().flatMap(List::stream));

            assertThat(kinds).as("draw " + draw)
                    .allSatisfy(kind -> assertThat(paying(range, kind)).isLessThanOrEqualTo(kind.size() / 10));
        }
    }

    @Test
    void aSingleCallAmongManyTextsIsFreeAndUnusualAnswersPay() {
        Random random = new Random(2);
        List<Preferred> texts = Stream
                .generate(() -> preferred("Hi", "", words(random, random.nextInt(2, 9)), "", random))
                .limit(5000).toList();
        List<Preferred> call = List.of(preferred("Hi", "", "", words(random, 30), random));
        AnswerRange range = range(Stream.concat(texts.stream(), call.stream()));

        assertThat(paying(range, texts)).isBetween(1L, 500L);
        assertThat(paying(range, call)).isZero();
        assertThat(paying(range, List.of(preferred("Hi", words(random, 5), "", "", random),
                preferred("Hi", "", words(random, 30), "", random),
                preferred("Hi", "", "", words(random, 90), random))))
                .isEqualTo(3);
    }

    @Test
    void frequentCopiesPayOnlyOnRequest(@TempDir Path model) {
        Random random = new Random(3);
        List<Preferred> answers = IntStream.range(0, 40).mapToObj(i -> {
            String prompt = words(random, 9);
            return preferred(prompt, "", i < 10 ? prompt : words(random, 12), "", random);
        }).toList();
        TrainingRecord.of(Map.of(AnswerRange.KEY, range(answers.stream()).toMap()), Optional.empty()).write(model);
        AnswerRange stored = AnswerRange.read(model).orElseThrow();
        assertThat(paying(stored, answers.subList(0, 10))).isZero();
        assertThat(paying(stored.withPenaltyForCopies(), answers.subList(0, 10))).isEqualTo(10);
    }

    @Test
    void withoutARangeOfCallsACallIsFree() {
        AnswerRange stored = new AnswerRange(8, 17, 0, 0, 0, Optional.empty(), false);
        List<Preferred> call = List.of(preferred("Hi", "", "", "lamp", new Random(0)));

        assertThat(paying(stored, call)).isZero();
    }
}
