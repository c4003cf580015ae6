package dev.hone.train.spoiled;

import module java.base;

import dev.hone.train.spoiled.SpoiledAnswers.Answer;

/**
 * Finds the answer to the most similar other prompt, by the share of common words (Jaccard). Such an answer fits the
 * prompt except for a few details. The results depend only on the answers and the seed.
 */
public final class SimilarPrompts {
    /** A prompt is compared within its block of rows, so that the time grows linearly with the rows. */
    private static final int BLOCK = 4096;
    /** The end of a prompt that is compared. */
    private static final int CHARACTERS = 2000;
    /** Prompts with a smaller share of common words differ in more than details. */
    private static final double NEAR = 0.2;
    /** The first alternative and the lookahead spare ASCII text the slow tests for scripts. */
    private static final Pattern WORD = Pattern.compile("[a-z0-9]++(?!\\P{ASCII})|(?=[a-z0-9\\P{ASCII}])(?:["
            + SpoiledAnswers.UNSPACED + "]|[\\p{L}\\p{M}\\p{N}&&[^" + SpoiledAnswers.UNSPACED + "]]++)");

    private final List<Answer> answers;
    private final long seed;
    private final Predicate<Answer> general;
    private int first = -1;
    private List<Answer> block = List.of();
    private List<Set<String>> words = List.of();
    private final Map<String, List<Integer>> rowsByWord = new HashMap<>();

    /** @param general whether an answer suits many prompts; such an answer is never returned */
    public SimilarPrompts(List<Answer> answers, long seed, Predicate<Answer> general) {
        this.answers = answers;
        this.seed = seed;
        this.general = general;
    }

    /**
     * The answer of the most similar prompt, with the blanks of the row's own answer. Ask in the order of the rows.
     *
     * @return empty if no other prompt has a common word and another answer
     */
    public Optional<String> answer(int index) {
        read(index / BLOCK * BLOCK);
        int row = index - first;
        Answer own = block.get(row);
        double[] shares = shares(row);
        Set<String> fitting = fitting(row);
        List<String> best = new ArrayList<>();
        double most = Double.MIN_VALUE;
        for (int other = 0; other < shares.length && !own.text().isBlank(); other++) {
            double share = shares[other];
            String text = share >= most ? block.get(other).text().strip() : "";
            if (text.isEmpty() || fitting.contains(text)) { continue; }
            if (share > most) { best.clear(); }
            most = share;
            best.add(text);
        }
        return best.isEmpty()
                ? Optional.empty()
                : Optional.of(own.replaced(best.get(new SplittableRandom(seed + index).nextInt(best.size()))));
    }

    /** One row for each of the most similar other prompts that have other answers. Ask in the order of the rows. */
    List<Integer> nearest(int index, int count) {
        read(index / BLOCK * BLOCK);

        double[] shares = shares(index - first);
        Set<String> fitting = fitting(index - first);
        Set<String> seen = new HashSet<>();
        return IntStream.range(0, shares.length).filter(other -> shares[other] >= NEAR).boxed()
                .sorted(Comparator.comparingDouble(other -> -shares[other]))
                .filter(other -> !fitting.contains(block.get(other).text().strip())
                        && seen.add(block.get(other).prompt()))
                .limit(count).map(other -> first + other).toList();
    }

    /** The word that is most frequent in a row's prompt and rare in the others (TF-IDF). Ask in the order of the rows. */
    Optional<String> keyword(int index) {
        read(index / BLOCK * BLOCK);
        Map<String, Double> weights = new LinkedHashMap<>();
        words(end(block.get(index - first).prompt())).forEach(word -> weights.merge(word,
                Math.log((double) block.size() / Math.max(1, rowsByWord.getOrDefault(word, List.of()).size())),
                Double::sum));
        return weights.keySet().stream().max(Comparator.comparingDouble(weights::get));
    }

    /** The share of common words with each prompt of the block. */
    private double[] shares(int row) {
        double[] common = new double[block.size()];
        words.get(row).forEach(word -> rowsByWord.getOrDefault(word, List.of()).forEach(other -> common[other]++));
        Arrays.setAll(common,
                other -> common[other] / (words.get(row).size() + words.get(other).size() - common[other]));
        return common;
    }

    /** All answers to a row's prompt, also in another spelling or order of its words. */
    private Set<String> fitting(int row) {
        return IntStream.range(0, block.size()).filter(other -> words.get(other).equals(words.get(row)))
                .mapToObj(other -> block.get(other).text().strip()).collect(Collectors.toSet());
    }

    private void read(int from) {
        if (from == first) { return; }
        first = from;
        block = List.copyOf(answers.subList(from, Math.min(answers.size(), from + BLOCK)));
        words = block.stream().map(answer -> words(end(answer.prompt())).collect(Collectors.toSet())).toList();
        rowsByWord.clear();
        for (int row = 0; row < block.size(); row++) {
            if (general.test(block.get(row))) { continue; }
            for (String word : words.get(row)) { rowsByWord.computeIfAbsent(word, _ -> new ArrayList<>()).add(row); }
        }
    }

    private static String end(String prompt) { return prompt.substring(Math.max(0, prompt.length() - CHARACTERS)); }

    /** The words in lower case. In a script without blanks, each character is a word. */
    static Stream<String> words(String text) {
        return WORD.matcher(text.toLowerCase(Locale.ROOT)).results().map(MatchResult::group);
    }
}
