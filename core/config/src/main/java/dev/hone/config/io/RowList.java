package dev.hone.config.io;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * A growing list of immutable rows that need not fit the heap. If the rows take more than an eighth of the heap, they
 * move to a temporary file, and {@link #get} returns equal copies. The file disappears with the list.
 *
 * <p>The static methods derive immutable lists. For ordinary lists they make copies; for rows in a file they make views,
 * which compute an element each time it is read. Several threads can read a list if none adds to it.
 */
public final class RowList<T> extends AbstractList<T> implements RandomAccess {
    /** Every this many rows, one is measured. */
    private static final int MEASURED = 64;
    /** Heap of a row beyond its values: headers of objects, lists and maps. */
    private static final int OVERHEAD = 400;

    private final long limit;
    private final RowCodec codec = new RowCodec();
    private List<T> heap = new ArrayList<>();
    private long heapBytes;
    private @Nullable RowFile file;

    public RowList() { this(Runtime.getRuntime().maxMemory() / 8); }

    /** @param limit estimated bytes of heap above which the rows move to a file */
    public RowList(long limit) { this.limit = limit; }

    /** Like {@link List#copyOf}, but rows in a file stay there. */
    public static <T> List<T> copyOf(List<T> rows) {
        if (rows instanceof View) { return rows; }
        return isLarge(rows) ? new View<>(rows.size(), rows::get) : List.copyOf(rows);
    }

    /** The results of a pure function for all rows. */
    public static <T, R> List<R> map(List<T> rows, Function<? super T, ? extends R> function) {
        return derived(rows.size(), index -> function.apply(rows.get(index)), rows);
    }

    /** At most this number of evenly spaced rows, beginning with the first. */
    public static <T> List<T> spaced(List<T> rows, int most) {
        int count = Math.min(most, rows.size());
        return IntStream.range(0, count).mapToObj(i -> rows.get((int) ((long) i * rows.size() / count))).toList();
    }

    /** The rows with these indices. */
    public static <T> List<T> part(List<T> rows, int[] places) {
        return derived(places.length, index -> rows.get(places[index]), rows);
    }

    /**
     * The results of a pure function for the indices from 0.
     *
     * @param sources the lists that the function reads
     */
    public static <R> List<R> derived(int size, IntFunction<? extends R> element, List<?>... sources) {
        return Stream.of(sources).anyMatch(RowList::isLarge)
                ? new View<>(size, element)
                : IntStream.range(0, size).<R>mapToObj(element).toList();
    }

    private static boolean isLarge(List<?> rows) {
        return rows instanceof View || rows instanceof RowList<?> list && list.file != null;
    }

    @Override public boolean add(T row) {
        if (file != null) {
            file.add(codec.encode(row));
            return true;
        }
        heap.add(row);
        if (heap.size() % MEASURED == 0) { heapBytes += MEASURED * (OVERHEAD + (long) codec.encode(row).length); }
        if (heapBytes > limit) {
            RowFile moved = new RowFile();
            heap.forEach(each -> moved.add(codec.encode(each)));
            file = moved;
            heap = List.of();
        }
        return true;
    }

    @SuppressWarnings("unchecked") // the bytes are those of a T
    @Override public T get(int index) {
        return file == null ? heap.get(index) : (T) Objects.requireNonNull(codec.decode(file.get(index)));
    }

    @Override public int size() { return file == null ? heap.size() : file.size(); }

    private static final class View<T> extends AbstractList<T> implements RandomAccess {
        private final int size;
        private final IntFunction<? extends T> element;

        View(int size, IntFunction<? extends T> element) {
            this.size = size;
            this.element = element;
        }

        @Override public T get(int index) { return element.apply(Objects.checkIndex(index, size)); }

        @Override public int size() { return size; }
    }
}
