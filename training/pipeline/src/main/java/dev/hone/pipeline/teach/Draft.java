package dev.hone.pipeline.teach;

import dev.hone.reward.metric.Scripts;
import java.text.BreakIterator;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A reply that is made of a model's samples for one prompt. A small model seldom keeps all guidelines at once, but often one of
 * them in one sentence. So a sample can end early, or its first sentence can be followed by sentences of other samples.
 */
final class Draft {
    /** The most sentences of a sample that can be cut off or moved. It bounds the number of checks. */
    private static final int MOST_SENTENCES = 12;

    private final Function<List<String>, double[]> scores;
    private final Set<String> asked;
    private final Map<String, Set<String>> shared;
    private final Set<String> sentences = new LinkedHashSet<>();
    private final Set<String> openings = new LinkedHashSet<>();

    private record Scored(String text, double score) {}

    /**
     * @param scores of some texts: 1 at most, and NaN for a failed check
     * @param shared the sentences that have helped any draft, each with the words that it has from its prompt
     */
    Draft(String prompt, Function<List<String>, double[]> scores, Map<String, Set<String>> shared) {
        this.asked = words(prompt);
        this.scores = scores;
        this.shared = shared;
    }

    private static Set<String> words(String text) { return Set.copyOf(Scripts.plainWords(text)); }

    /** The places after the sentences of a text. */
    private static List<Integer> ends(String text) {
        BreakIterator breaks = BreakIterator.getSentenceInstance(Locale.ROOT);
        breaks.setText(text);
        return IntStream.iterate(breaks.next(), end -> end != BreakIterator.DONE, _ -> breaks.next()).boxed().toList();
    }

    /** A text that was cut off, without its last sentence. */
    static String finished(String text) {
        List<Integer> ends = ends(text);
        return ends.size() < 2 ? "" : text.substring(0, ends.get(ends.size() - 2)).strip();
    }

    /** Takes a further sample, and returns the best reply. Among equal ones, that is the nearest to this sample. */
    String add(String sample) {
        List<String> own = new ArrayList<>();
        int start = 0;
        for (int end : ends(sample).stream().limit(MOST_SENTENCES).toList()) {
            sentences.add(sample.substring(start, end).strip());
            own.addFirst(sample.substring(0, end).strip());
            start = end;
        }
        own.addFirst(sample.strip());
        Scored whole = best(own.stream());
        if (whole.score == 1 || sample.isBlank()) { return whole.text; }
        openings.add(own.getLast());
        Scored reply = completed(best(openings.stream()));
        return reply.score > whole.score ? reply.text : whole.text;
    }

    /** Appends the shortest sentences that help. One from another prompt must name nothing that only that prompt has. */
    private Scored completed(Scored reply) {
        if (reply.score == 1) { return reply; }
        Scored longer = best(Stream
                .concat(sentences.stream(),
                        shared.keySet().stream().filter(each -> asked.containsAll(shared.get(each))))
                .sorted(Comparator.comparingInt(String::length)).map(each -> reply.text + " " + each));
        if (!(longer.score > reply.score)) { return reply; }
        String added = longer.text.substring(reply.text.length() + 1);
        shared.putIfAbsent(added, words(added).stream().filter(asked::contains).collect(Collectors.toSet()));
        return completed(longer);
    }

    /** The first text with the highest score. */
    private Scored best(Stream<String> candidates) {
        List<String> texts = candidates.distinct().toList();
        double[] all = scores.apply(texts);
        return IntStream.range(0, all.length).mapToObj(i -> new Scored(texts.get(i), all[i]))
                .reduce((first, other) -> other.score > first.score ? other : first).orElseThrow();
    }
}
