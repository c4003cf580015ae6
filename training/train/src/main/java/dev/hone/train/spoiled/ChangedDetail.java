package dev.hone.train.spoiled;

import module java.base;

/**
 * Changes one detail of a prompt, as one of the similar prompts has it. An answer to the prompt then lacks a fact, adds one
 * or gets one wrong. If the change only paraphrases, a pair from it is harmless: it orders no two answers to a prompt.
 */
final class ChangedDetail {
    /** A word or a sign, with the blanks before it. In a script without blanks, each character is a word. */
    private static final Pattern PIECE = Pattern
            .compile("\\s*+(?:[\\p{L}\\p{M}\\p{N}&&[^" + SpoiledAnswers.UNSPACED + "]]++|\\X)|\\s++");
    /** The time of a comparison grows with the square of this length. */
    private static final int MOST_PIECES = 256;
    private static final int LONGEST_DETAIL = 10;
    /** An insertion is as likely as the replacement of this many pieces. */
    private static final int INSERTION = 4;

    private ChangedDetail() {}

    /** A range of a prompt's pieces. */
    private record Place(int from, int end) {
        /** Short details come more often, because a reward model overlooks them more easily. */
        double weight() { return 1.0 / (from == end ? INSERTION : end - from); }
    }

    /** Empty if no other prompt has at least half of its pieces in common with this one. */
    static Optional<String> of(String prompt, List<String> similar, RandomGenerator random) {
        List<String> own = pieces(prompt);
        Map<Place, List<String>> changes = new LinkedHashMap<>();
        for (String other : similar) {
            differences(own, pieces(other))
                    .forEach((place, text) -> changes.computeIfAbsent(place, _ -> new ArrayList<>()).add(text));
        }
        double left = random.nextDouble() * changes.keySet().stream().mapToDouble(Place::weight).sum();
        for (Place place : changes.keySet()) {
            left -= place.weight();
            if (left > 0) { continue; }
            List<String> texts = changes.get(place).stream().distinct().toList();
            return Optional.of(String.join("", own.subList(0, place.from)) + texts.get(random.nextInt(texts.size()))
                    + String.join("", own.subList(place.end, own.size())));
        }
        return Optional.empty();
    }

    /** Empty for a text that is too long. */
    private static List<String> pieces(String text) {
        List<String> pieces = PIECE.matcher(text).results().limit(MOST_PIECES + 1).map(MatchResult::group).toList();
        return pieces.size() > MOST_PIECES ? List.of() : pieces;
    }

    /** The other text at each short place outside the longest common subsequence. */
    private static Map<Place, String> differences(List<String> own, List<String> other) {
        int[][] common = new int[own.size() + 1][other.size() + 1];
        for (int i = own.size() - 1; i >= 0; i--) {
            for (int j = other.size() - 1; j >= 0; j--) {
                common[i][j] = own.get(i).equals(other.get(j))
                        ? common[i + 1][j + 1] + 1
                        : Math.max(common[i + 1][j], common[i][j + 1]);
            }
        }
        Map<Place, String> found = new LinkedHashMap<>();
        if (2 * common[0][0] < Math.max(own.size(), other.size())) { return found; }
        for (int i = 0, j = 0; i < own.size() || j < other.size(); i++, j++) {
            int from = i;
            int otherFrom = j;
            while (i < own.size() && j < other.size() && !own.get(i).equals(other.get(j))) {
                if (common[i + 1][j] >= common[i][j + 1]) {
                    i++;
                } else {
                    j++;
                }
            }
            if (i == own.size() || j == other.size()) {
                i = own.size();
                j = other.size();
            }
            String text = String.join("", other.subList(otherFrom, j));
            if (Math.max(i - from, j - otherFrom) <= LONGEST_DETAIL
                    && !words(text).equals(words(String.join("", own.subList(from, i))))) {
                found.put(new Place(from, i), text);
            }
        }
        return found;
    }

    private static List<String> words(String text) { return SimilarPrompts.words(text).toList(); }
}
