package dev.hone.train.data;

import module java.base;

import dev.hone.rollout.ModelText;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;
import dev.hone.train.spoiled.SpoiledPairs;
import java.util.Optional;

/** Finds the {@link AnswerRange} that contains nine in ten of the preferred answers of each kind. */
public final class PreferredAnswers {
    /** The most answers of one kind that are measured. */
    private static final int SAMPLE = 4000;
    private static final int PERCENT_OUTSIDE = 10;
    /** For a sample: four standard errors less. */
    private static final int SAMPLED_PERCENT_OUTSIDE = 8;

    private PreferredAnswers() {}

    private record Kind(boolean reasoning, boolean text, boolean calls) {}

    private record Measures(int length, double repetition, boolean copies) {}

    /** @param rows at least one; the first answer of each is the preferred one */
    public static AnswerRange range(List<Sample> rows, ModelText text) {
        Map<Kind, List<Answer>> kinds = sampled(rows, ExampleEncoder.forScores(text.tokenizer(), text.template(),
                EncodeOptions.of(Integer.MAX_VALUE),
                ScorerInput.PLAIN.with(ScorerInput.REASONING, ScorerInput.Reasoning.ALWAYS)));
        Map<Boolean, List<List<Answer>>> byCalls = kinds.keySet().stream()
                .collect(Collectors.partitioningBy(Kind::calls, Collectors.mapping(kinds::get, Collectors.toList())));
        Optional<AnswerRange> calls = byCalls.getOrDefault(true, List.of()).stream()
                .map(answers -> narrowest(answers, _ -> false)).reduce(AnswerRange::with);
        List<List<Answer>> texts = Optional.ofNullable(byCalls.get(false)).filter(each -> !each.isEmpty())
                .orElseGet(() -> List.copyOf(kinds.values()));
        AnswerRange shares = AnswerRange.withPrompts(texts.stream().flatMap(List::stream).toList());
        Predicate<Answer> copies = each -> shares.copying(each.prompt(), each.text()) > 0;
        boolean freeCopies = texts.stream()
                .anyMatch(answers -> answers.stream().filter(copies).count() > allowed(answers));
        AnswerRange usual = texts.stream()
                .map(answers -> narrowest(answers, freeCopies ? _ -> false : copies))
                .reduce(AnswerRange::with).orElseThrow();
        return new AnswerRange(usual.shortest(), usual.longest(), usual.repetition(), shares.copies(),
                shares.excerpts(), calls, freeCopies);
    }

    /** Reads all rows, so that a rare kind is found, and keeps a random sample of each kind. */
    private static Map<Kind, List<Answer>> sampled(List<Sample> rows, ExampleEncoder encoder) {
        Map<Kind, List<Answer>> kinds = new HashMap<>();
        Map<Kind, Integer> counts = new HashMap<>();
        Random random = new Random(0);
        for (Sample given : rows) {
            if (SpoiledPairs.isAdded(given)) { continue; }
            Sample row = encoder.scored(given.withAnswers(given.answers().subList(0, 1)));
            ReplyParts reply = AnswerRange.measured(ReplyParts.of(lastReply(row.answers().getFirst())));
            boolean calls = !reply.calls().isEmpty();
            // An empty answer is an unusual text. As a kind, a single one would make empty answers free.
            Kind kind = new Kind(ScorerInput.hasReasoning(row), !calls || !reply.text().isEmpty(), calls);
            List<Answer> answers = kinds.computeIfAbsent(kind, _ -> new ArrayList<>());
            Answer answer = new Answer(given.prompt().text(), reply.answerWithCalls());
            int place = random.nextInt(counts.merge(kind, 1, Integer::sum));
            if (answers.size() < SAMPLE) {
                answers.add(answer);
            } else if (place < SAMPLE) { answers.set(place, answer); }
        }
        return kinds;
    }

    private static Message lastReply(Passage answer) {
        return answer.messages().reversed().stream().filter(turn -> turn.role() == Role.ASSISTANT).findFirst()
                .orElseGet(() -> Message.assistant(answer.text()));
    }

    /** The number of answers that may be outside the range. */
    private static int allowed(List<Answer> answers) {
        return answers.size() * (answers.size() < SAMPLE ? PERCENT_OUTSIDE : SAMPLED_PERCENT_OUTSIDE) / 100;
    }

    /** Widens all limits together, until few enough answers break any of them. */
    private static AnswerRange narrowest(List<Answer> answers, Predicate<Answer> copies) {
        List<Measures> all = answers.stream().map(each -> new Measures(AnswerRange.length(each.text()),
                AnswerRange.repetition(each.text()), copies.test(each))).toList();
        int allowed = allowed(answers);
        int[] lengths = all.stream().mapToInt(Measures::length).sorted().toArray();
        double[] repetitions = all.stream().mapToDouble(Measures::repetition).sorted().toArray();
        for (int tail = allowed;; tail--) {
            int last = all.size() - 1 - tail;
            AnswerRange range = new AnswerRange(lengths[tail] / 2, Math.max(1, lengths[last]),
                    Math.ceil(1000 * repetitions[last]) / 1000, 1, 1, Optional.empty(), false);
            long outside = all.stream().filter(each -> each.length < range.shortest() || each.length > range.longest()
                    || each.repetition > range.repetition() || each.copies).count();
            if (outside <= allowed || tail == 0) { return range; }
        }
    }
}
