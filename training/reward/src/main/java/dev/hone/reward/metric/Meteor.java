package dev.hone.reward.metric;

import module java.base;

/**
 * METEOR (Banerjee and Lavie 2005; Lavie and Agarwal 2007) as in NLTK, in [0, 1]. Words match exactly, then by their
 * stems, then as synonyms if a dictionary is given. Case is ignored. A text scores slightly less than 1 against itself.
 *
 * @param words how texts are split
 * @param synonyms returns the synonyms of a word's stem; empty = match only exactly or by stem
 */
public record Meteor(Words words, Optional<Function<String, Set<String>>> synonyms) {
    /** Weight of recall in the weighted mean of precision and recall. */
    private static final double ALPHA = 0.9;
    /** Exponent and maximum of the penalty for scattered matches. */
    private static final double BETA = 3;
    private static final double GAMMA = 0.5;

    /** How texts are split into words. */
    public enum Words {
        /** Splits at blanks, so punctuation remains part of a word. */
        BLANKS,
        /**
         * As in the Penn Treebank, with punctuation marks as words; used by the {@code evaluate} library and RL4LMs.
         */
        TREEBANK
    }

    /** Positions of equal words in the text and in the reference. */
    record Match(int candidate, int other) {}

    /** METEOR as RL4LMs and the {@code evaluate} library compute it: punctuation marks are words, synonyms match. */
    public static Meteor withWordNet() { return new Meteor(Words.TREEBANK, Optional.of(WordNet::synonyms)); }

    /** The score against one reference, split at blanks, without synonyms. */
    static double score(String text, String reference) {
        return new Meteor(Words.BLANKS, Optional.empty()).score(text, List.of(reference));
    }

    /** The metric for a set of answers: the mean of their scores. */
    public SetMetric metric() {
        return SetMetric.mean("tok:" + words.name().toLowerCase(Locale.ROOT) + "|synonyms:"
                + (synonyms.isPresent() ? "yes" : "no") + "|version:" + Bleu.version(), this::score);
    }

    /** The best score against any reference. */
    public double score(String text, List<String> references) {
        List<String> candidate = split(text);
        return references.stream().mapToDouble(reference -> score(candidate, split(reference))).max().orElse(0);
    }

    List<String> split(String text) {
        return (words == Words.BLANKS ? NGrams.words(text) : EnglishText.words(text)).stream()
                .map(word -> word.toLowerCase(Locale.ROOT)).toList();
    }

    private double score(List<String> candidate, List<String> other) {
        List<Match> matches = matches(candidate, other);
        if (matches.isEmpty()) { return 0; }
        double precision = (double) matches.size() / candidate.size();
        double recall = (double) matches.size() / other.size();
        double mean = precision * recall / (ALPHA * precision + (1 - ALPHA) * recall);
        return (1 - GAMMA * Math.pow((double) chunks(matches) / matches.size(), BETA)) * mean;
    }

    /** Aligns the words, in the order of the text. */
    List<Match> matches(List<String> candidate, List<String> other) {
        List<Match> matches = new ArrayList<>();
        match(candidate, other, Object::equals, matches);
        List<String> stems = candidate.stream().map(PorterStemmer::stem).toList();
        List<String> otherStems = other.stream().map(PorterStemmer::stem).toList();
        match(stems, otherStems, Object::equals, matches);
        synonyms.ifPresent(dictionary -> match(stems, otherStems, meaning(dictionary), matches));
        matches.sort(Comparator.comparingInt(Match::candidate));
        return matches;
    }

    private static BiPredicate<String, String> meaning(Function<String, Set<String>> dictionary) {
        Map<String, Set<String>> known = new HashMap<>();
        return (stem, other) -> stem.equals(other) || known.computeIfAbsent(stem, dictionary).contains(other);
    }

    /** Adds matches between unmatched words, starting at the end of the text. */
    private static void match(List<String> candidate, List<String> other, BiPredicate<String, String> same,
            List<Match> matches) {
        boolean[] takenCandidate = new boolean[candidate.size()];
        boolean[] taken = new boolean[other.size()];
        matches.forEach(match -> {
            takenCandidate[match.candidate()] = true;
            taken[match.other()] = true;
        });
        for (int i = candidate.size() - 1; i >= 0; i--) {
            for (int j = other.size() - 1; j >= 0 && !takenCandidate[i]; j--) {
                if (!taken[j] && same.test(candidate.get(i), other.get(j))) {
                    matches.add(new Match(i, j));
                    takenCandidate[i] = true;
                    taken[j] = true;
                }
            }
        }
    }

    /** Counts the runs of matches that are adjacent in both texts. */
    static int chunks(List<Match> matches) {
        int chunks = matches.isEmpty() ? 0 : 1;
        for (int i = 1; i < matches.size(); i++) {
            Match before = matches.get(i - 1);
            Match here = matches.get(i);
            chunks += here.candidate() == before.candidate() + 1 && here.other() == before.other() + 1 ? 0 : 1;
        }
        return chunks;
    }
}
