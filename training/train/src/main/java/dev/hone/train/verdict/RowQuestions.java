package dev.hone.train.verdict;

import dev.hone.reward.RewardInput;
import dev.hone.reward.metric.Scripts;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyParts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The prompts of rows, with the answers that the rows expect. Rows with the same prompt are one question. */
final class RowQuestions {
    private static final int SHORT_WORDS = 24;
    private static final int SHORT_TOKENS = 160;
    private static final int LABEL_WORDS = 4;
    private static final int OPENING_WORDS = 8;

    private final GreedyReplies model;
    private final ReplyDecoder replies;
    private final List<Question> questions = new ArrayList<>();

    /**
     * @param answers accepted answers; empty for a text without a prompt and for a bad answer
     * @param tokens of the row's answer
     */
    private record Question(Sample row, Passage prompt, int[] ids, List<ReplyParts> answers, int tokens) {
        /** Leaves room for other spacing. */
        int room() { return tokens + tokens / 8 + 6; }

        boolean accepts(List<Object> key) { return answers.stream().map(AnswerMatch::key).anyMatch(key::equals); }
    }

    RowQuestions(GreedyReplies model, CheckRows rows, int longestPrompt) {
        this.model = model;
        this.replies = model.text().replies();
        Map<Passage, Question> byPrompt = new LinkedHashMap<>();
        for (Sample row : rows.samples()) {
            if (row.answers().isEmpty()) { continue; }
            boolean document = row.prompt().isBlank();
            Passage prompt = document ? opening(row.answers().getFirst().text()) : row.prompt();
            ReplyParts answer = answer(row.answers().getFirst());
            Question question = byPrompt.computeIfAbsent(prompt, _ -> new Question(row, prompt, model.encode(prompt),
                    new ArrayList<>(), tokens(answer)));
            if (!document && rows.kind() != DataKind.GRADED && !row.numbers(Label.DESIRABLE).contains(0.0)) {
                question.answers().add(answer);
            }
        }
        byPrompt.values().stream().filter(each -> model.fits(each.ids()) && each.ids().length <= longestPrompt)
                .forEach(questions::add);
    }

    private static Passage opening(String text) {
        String words = Stream.of(text.strip().split("(?<=\\s)", OPENING_WORDS + 1)).limit(OPENING_WORDS)
                .collect(Collectors.joining()).strip();
        int length = Math.min(words.codePointCount(0, words.length()), 8 * OPENING_WORDS);
        return new Passage.Plain(words.substring(0, words.offsetByCodePoints(0, length)));
    }

    private ReplyParts answer(Passage answer) {
        if (answer.messages().isEmpty()) { return replies.format().read(answer.text()); }
        Message reply = answer.messages().getFirst();
        return reply.hasToolCalls() || !reply.reasoning().isEmpty()
                ? ReplyParts.of(reply)
                : replies.format().read(reply.content());
    }

    /** A template writes calls with marks and blanks. */
    private int tokens(ReplyParts answer) {
        int tokens = model.text().tokenizer().encode(answer.reasoning() + shown(answer)).length;
        return answer.calls().isEmpty() && answer.reasoning().isEmpty() ? tokens : 3 * tokens / 2 + 16;
    }

    private static String shown(ReplyParts answer) {
        return (answer.isMalformed() ? answer.text() : answer.answerWithCalls()).strip();
    }

    /** Two characters of a script without blanks count as a word. */
    private static int words(ReplyParts answer) {
        return Scripts.spaced(answer.text()).strip().split("\\s+", -1).length
                / (Scripts.occurIn(answer.text()) ? 2 : 1);
    }

    private double share(Predicate<Question> test) {
        return (double) questions.stream().filter(each -> !each.answers().isEmpty()).filter(test).count()
                / Math.max(1, questions.size());
    }

    /** Whether a model can be expected to repeat the answers exactly. */
    boolean areShort() {
        return share(each -> each.tokens() <= SHORT_TOKENS
                && (words(each.answers().getFirst()) <= SHORT_WORDS
                        || AnswerMatch.isStructured(each.answers().getFirst()))) >= 0.9;
    }

    /** Whether all answers are JSON, calls or labels. Labels are short, and each occurs several times. */
    boolean areSpecial() {
        long distinct = questions.stream().map(Question::answers).distinct().count();
        return share(each -> AnswerMatch.isStructured(each.answers().getFirst())) == 1
                || share(each -> words(each.answers().getFirst()) <= LABEL_WORDS) == 1
                        && 2 * distinct <= questions.size();
    }

    /** The mean work of answering a question. */
    double cost(int limit) {
        return questions.stream()
                .mapToDouble(each -> each.ids().length + CheckBudget.GENERATED * Math.min(limit, each.room()))
                .average().orElse(1);
    }

    /** @param exact whether to end a reply as soon as it is too long to be right */
    List<Measurement.Reply> ask(int count, int limit, boolean exact, Runnable guard) {
        List<Question> asked = questions.stream().limit(count).toList();
        List<Rollout> rollouts = model.generate(asked.stream().map(Question::ids).toList(),
                asked.stream().map(each -> Math.min(limit, exact ? Math.max(16, each.room()) : 2 * each.room()))
                        .toList(),
                guard);
        List<Measurement.Reply> all = new ArrayList<>();
        for (Question question : asked) {
            Rollout rollout = rollouts.get(all.size());
            String expected = question.answers().stream().findFirst().map(RowQuestions::shown).orElse("");
            Map<String, String> facts = new HashMap<>(question.row().facts());
            if (!expected.isEmpty()) { facts.putIfAbsent(ExpectedAnswer.FACT, expected); }
            Passage prompt = question.prompt().messages().isEmpty()
                    ? Passage.user(question.prompt().text())
                    : question.prompt();
            all.add(new Measurement.Reply(all.size(), prompt.messages().getLast().content(), expected,
                    rollout.stop() == StopReason.LENGTH && question.room() <= limit,
                    RewardInput.of(prompt, rollout, facts, replies)));
        }
        return all;
    }

    /** Whether each reply is right, and how often the reply to another question would be. */
    Map<Measurement.Metric, double[]> grade(List<Measurement.Reply> answered) {
        List<List<Object>> keys = answered.stream().map(reply -> AnswerMatch.key(reply.input().parts())).toList();
        double[] right = new double[keys.size()];
        double[] guess = new double[keys.size()];
        for (int i = 0; i < right.length; i++) {
            right[i] = questions.get(i).accepts(keys.get(i)) ? 1 : 0;
            int matches = questions.get(i).answers().stream().map(AnswerMatch::key).distinct()
                    .mapToInt(key -> Collections.frequency(keys, key)).sum();
            guess[i] = (matches - right[i]) / Math.max(1, right.length - 1);
        }
        boolean varied = answered.stream().map(Measurement.Reply::expected).distinct().count() > 1;
        return Map.of(Measurement.Metric.EXACT, right, Measurement.Metric.GUESS, varied ? guess : new double[0]);
    }
}
