package dev.hone.model.head;

import module java.base;
import dev.hone.text.encode.Encoded;

/** Groups rows of similar length into packed batches, so that attention needs only one product per batch. */
final class LengthBatches {
    private LengthBatches() {}

    /**
     * Applies {@code read} to all rows in batches. The results have the order of the rows.
     *
     * @param most maximum tokens in a batch; a longer row gets a separate batch
     */
    static <R> List<R> read(List<Encoded> rows, int most, Function<List<Encoded>, List<R>> read) {
        Map<Integer, R> answers = new TreeMap<>();
        for (List<Integer> batch : of(rows, most)) {
            List<R> some = read.apply(batch.stream().map(rows::get).toList());
            for (int i = 0; i < batch.size(); i++) { answers.put(batch.get(i), some.get(i)); }
        }
        return List.copyOf(answers.values());
    }

    /** The row indices of each batch. */
    private static List<List<Integer>> of(List<Encoded> rows, int most) {
        List<Integer> byLength = IntStream.range(0, rows.size()).boxed()
                .sorted(Comparator.comparingInt(row -> rows.get(row).length())).toList();
        List<List<Integer>> batches = new ArrayList<>();
        int tokens = most;
        for (int row : byLength) {
            if (batches.isEmpty() || tokens + rows.get(row).length() > most) {
                batches.add(new ArrayList<>());
                tokens = 0;
            }
            batches.getLast().add(row);
            tokens += rows.get(row).length();
        }
        return batches;
    }
}
