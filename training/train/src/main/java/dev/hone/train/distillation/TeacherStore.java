package dev.hone.train.distillation;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.train.data.RowColumns;
import dev.hone.train.offline.ReferenceStore;

/**
 * Finds the stored log-probs of a served teacher. Its address and name do not show which model answers. So each store has
 * the log-probs of a trial row, and another model gets another store.
 */
record TeacherStore(ServedTeacher teacher, Consumer<String> notes) {
    /** Stored trials depend on this text. */
    private static final String TRIAL = "The river runs through the old town, and 12 bridges cross it.";
    /** The mean difference of log-probs that a server's rounding can cause. */
    private static final double NOISE = 0.05;

    /**
     * The columns that a reader takes from the teacher's store. The trial waits until the first rows need them.
     *
     * @param rows of the training. One of them is read again if a store has no trial row.
     */
    RowColumns columns(Path cache, List<Example> rows, Function<ReferenceStore, RowColumns> reader) {
        return new RowColumns() {
            private Optional<RowColumns> opened = Optional.empty();

            @Override public synchronized List<Example> fill(List<Example> some) {
                opened = opened.or(() -> Optional.of(reader.apply(open(cache, rows))));
                return opened.orElseThrow().fill(some);
            }
        };
    }

    private ReferenceStore open(Path cache, List<Example> rows) {
        int[] ids = teacher.tokenizer().encode(TRIAL);
        Example trial = Example.of(Arrays.copyOf(ids, 1), List.of(Arrays.copyOfRange(ids, 1, ids.length)));
        float[] now = read(trial);
        String form = teacher.settings().teacherUrl() + " " + teacher.settings().teacherName() + " " + teacher.best();
        for (int version = 1;; version++) {
            ReferenceStore store = new ReferenceStore(cache, version == 1 ? form : form + " " + version);
            boolean same = store.isEmpty() || store.get(trial.packed()).map(stored -> agree(stored, now))
                    .or(() -> rows.stream().filter(row -> store.get(row.packed()).isPresent()).findFirst()
                            .map(row -> agree(store.get(row.packed()).orElseThrow(), read(row))))
                    .orElse(false);
            if (!same) { continue; }
            if (version > 1 && store.isEmpty()) {
                notes.accept("the teacher's model has changed, so its former log-probs in " + cache + " do not count");
            }
            store.put(trial.packed(), now);
            return store;
        }
    }

    private float[] read(Example row) {
        return teacher.of(List.of(row), Collective.ALONE, notes).getFirst().column(Column.TEACHER);
    }

    /** Compares the log-probs of the rows' own tokens, because the order of the others can change by rounding. */
    private boolean agree(float[] stored, float[] now) {
        int width = 2 * teacher.events();
        return stored.length == now.length
                && IntStream.range(0, now.length / width).map(i -> i * width + teacher.events())
                        .mapToDouble(i -> Math.abs(stored[i] - now[i])).average().orElse(0) <= NOISE;
    }
}
