package dev.hone.eval;

import module java.base;

/**
 * The rows of each distinct question. Copies of a question are not independent evidence, so their mean counts once.
 *
 * @param rows indices, in the order of the first copies
 */
record Copies(List<List<Integer>> rows) {
    static Copies none(int questions) { return new Copies(IntStream.range(0, questions).mapToObj(List::of).toList()); }

    static Copies among(List<Question> questions) { return of(questions.stream().map(Question::key).toList()); }

    static Copies of(List<PromptKey> prompts) {
        Map<PromptKey, List<Integer>> rows = IntStream.range(0, prompts.size()).boxed().collect(
                Collectors.groupingBy(i -> prompts.get(i).normalised(), LinkedHashMap::new, Collectors.toList()));
        return new Copies(List.copyOf(rows.values()));
    }

    /** Keeps only these rows, and the questions that have one of them. */
    Copies only(Predicate<Integer> kept) {
        return new Copies(rows.stream().map(copies -> copies.stream().filter(kept).toList())
                .filter(copies -> !copies.isEmpty()).toList());
    }

    /** The mean value of each question. */
    double[] means(ToDoubleFunction<Integer> value) {
        return rows.stream().mapToDouble(copies -> copies.stream().mapToDouble(value).average().orElseThrow())
                .toArray();
    }

    /** The mean counts of each question. */
    List<double[]> meanCounts(List<Optional<double[]>> counts) {
        List<double[]> means = new ArrayList<>();
        for (List<Integer> copies : rows) {
            double[] sums = new double[counts.get(copies.getFirst()).orElseThrow().length];
            for (int row : copies) { Arrays.setAll(sums, k -> sums[k] + counts.get(row).orElseThrow()[k]); }
            means.add(Arrays.stream(sums).map(sum -> sum / copies.size()).toArray());
        }
        return means;
    }
}
