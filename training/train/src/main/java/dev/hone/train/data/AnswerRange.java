package dev.hone.train.data;

import dev.hone.model.TrainingRecord;
import dev.hone.reward.metric.Repetition;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.spoiled.Copying;
import dev.hone.train.spoiled.SpoiledAnswers;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.DoubleSupplier;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The usual length, repetition and copying of some answers. A reward model stores them for its preferred answers, because its
 * scores mean little outside this range.
 *
 * @param shortest in characters, so that models with different tokenizers agree
 * @param repetition the share of an answer that repeats earlier phrases
 * @param copies the share of the answers that copy a sentence of their prompt; 1 if it is not known
 * @param excerpts the share of the answers that consist of phrases of their prompt; 1 if it is not known
 * @param calls the range of the answers with tool calls, which count as lines of JSON; empty if it is not known
 * @param freeCopies whether so many answers copy their prompt that copying has no penalty
 */
public record AnswerRange(int shortest, int longest, double repetition, double copies, double excerpts,
        Optional<AnswerRange> calls, boolean freeCopies) {
    /** The key in a model's {@link TrainingRecord}. */
    public static final String KEY = TrainingRecord.ANSWER_RANGE;
    /** The verdict reports a policy that copies or refuses this much more often than the preferred answers. */
    public static final double LARGE_EXCESS = 0.2;
    private static final String SHORTEST = "shortest";
    private static final String LONGEST = "longest";
    private static final String REPETITION = "repetition";
    private static final String COPIES = "copies";
    private static final String EXCERPTS = "excerpts";
    private static final String FREE_COPIES = "free_copies";
    private static final String CALLS = "calls";
    /** Up to this share, copying has no penalty. */
    private static final double QUOTED = 0.75;
    /** The share of the answers that are unusually long, and of those that repeat unusually much. */
    private static final double TAIL = 0.1;
    /** This much more repetition than usual counts as one unit of {@link #excess}. */
    private static final double REPETITION_UNIT = 0.1;

    public AnswerRange withPenaltyForCopies() {
        return new AnswerRange(shortest, longest, repetition, copies, excerpts, calls, false);
    }

    /** A reply as a range measures it: without reasoning, and with calls even if its prompt lists no tools. */
    public static ReplyParts measured(ReplyParts reply) {
        String answer = ScorerInput.anyReasoning().apply(reply.answer());
        ReplyParts parts = reply.calls().isEmpty()
                ? ReplyFormat.DEFAULT.readAnyCalls(answer)
                : new ReplyParts("", answer, reply.calls(), Optional.empty());
        return new ReplyParts("", parts.text().strip(), parts.calls(), Optional.empty());
    }

    /** @param answers at least one */
    public static AnswerRange of(List<String> answers) {
        return new AnswerRange((int) quantile(answers, AnswerRange::length, TAIL) / 2,
                (int) Math.max(1, quantile(answers, AnswerRange::length, 1 - TAIL)),
                Math.ceil(1000 * quantile(answers, AnswerRange::repetition, 1 - TAIL)) / 1000, 1, 1, Optional.empty(),
                false);
    }

    /** Also measures the copying. */
    public static AnswerRange withPrompts(List<SpoiledAnswers.Answer> answers) {
        AnswerRange range = of(answers.stream().map(SpoiledAnswers.Answer::text).toList());
        long excerpts = answers.stream().filter(answer -> Copying.isExcerpt(answer.prompt(), answer.text())).count();
        return new AnswerRange(range.shortest, range.longest, range.repetition,
                Math.ceil(100 * Copying.share(answers)) / 100, Math.ceil(100.0 * excerpts / answers.size()) / 100,
                Optional.empty(), false);
    }

    private static double quantile(List<String> answers, ToDoubleFunction<String> measure, double share) {
        return answers.stream().mapToDouble(measure).sorted().toArray()[(int) (share * answers.size())];
    }

    static int length(String answer) { return (int) answer.strip().codePoints().count(); }

    static double repetition(String answer) { return Repetition.ofPhrases(answer.toLowerCase(Locale.ROOT)); }

    /** The range that a reward model has stored; empty if it has none, like the models of other programs. */
    public static Optional<AnswerRange> read(Path model) {
        return read(TrainingRecord.read(model).settings().json().path(KEY));
    }

    private static Optional<AnswerRange> read(JsonNode stored) {
        return Optional.of(stored).filter(json -> json.has(LONGEST))
                .map(json -> new AnswerRange(json.path(SHORTEST).asInt(0), Math.max(1, json.path(LONGEST).asInt(1)),
                        json.path(REPETITION).asDouble(0), json.path(COPIES).asDouble(1),
                        json.path(EXCERPTS).asDouble(1), read(json.path(CALLS)),
                        json.path(FREE_COPIES).asBoolean(false)));
    }

    /** The value to store under {@link #KEY}. */
    public Map<String, Object> toMap() {
        Map<String, Object> values = new TreeMap<>(Map.of(SHORTEST, shortest, LONGEST, longest, REPETITION, repetition,
                COPIES, copies, EXCERPTS, excerpts));
        calls.ifPresent(range -> values.put(CALLS, range.toMap()));
        if (freeCopies) { values.put(FREE_COPIES, true); }
        return values;
    }

    /** The smallest range that contains both. */
    public AnswerRange with(AnswerRange other) {
        return new AnswerRange(Math.min(shortest, other.shortest), Math.max(longest, other.longest),
                Math.max(repetition, other.repetition), Math.max(copies, other.copies),
                Math.max(excerpts, other.excerpts),
                Stream.concat(calls.stream(), other.calls.stream()).reduce(AnswerRange::with),
                freeCopies || other.freeCopies);
    }

    /**
     * How far an answer is outside the range; 0 inside it. An answer of twice the longest length, an empty answer and
     * an answer that repeats a sentence each have about 1.
     */
    public double excess(String answer) {
        int length = length(answer);
        double ofLength = length < shortest
                ? 1 - (double) length / shortest
                : Math.log(Math.max(1, (double) length / longest)) / Math.log(2);
        return ofLength + Math.clamp((repetition(answer) - repetition) / REPETITION_UNIT, 0, 1);
    }

    /** Adds up to 1 for a copy or an excerpt of the prompt. */
    public double excess(String prompt, String answer) { return excess(answer) + copying(prompt, answer); }

    /** Compares a reply with the answers of its kind. If no calls are known, only the text beside a call counts. */
    public double excess(String prompt, ReplyParts reply) {
        ReplyParts parts = measured(reply);
        if (parts.calls().isEmpty()) { return excess(prompt, parts.text()); }
        return calls.map(range -> range.excess(parts.answerWithCalls()))
                .orElseGet(() -> new AnswerRange(0, longest, repetition, copies, excerpts, calls, freeCopies)
                        .excess(prompt, parts.text()));
    }

    double copying(String prompt, String answer) {
        if (freeCopies || copies >= Copying.USUAL) { return 0; }
        return Math.max(penalty(() -> Copying.of(prompt, answer), copies / Copying.USUAL),
                penalty(() -> Copying.excerpted(prompt, answer), excerpts / (1 - LARGE_EXCESS)));
    }

    /**
     * @param copied measures the copied share of one answer
     * @param tolerance 0 gives the whole penalty, and 1 gives none
     */
    private static double penalty(DoubleSupplier copied, double tolerance) {
        return tolerance >= 1 ? 0 : (1 - tolerance) * Math.max(0, copied.getAsDouble() - QUOTED) / (1 - QUOTED);
    }
}
