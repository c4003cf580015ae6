package dev.hone.train.task;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.objective.ClassObjective;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.RowCache;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;

/**
 * Replaces large training data by a sample, so that only the run itself encodes all rows. Small data, mixtures and
 * classes stay whole. If the sample is refused, all rows decide, and they give the message.
 */
public final class DataSample {
    private static final int DRAWN = 1000;
    private static final int LONGEST = 100;

    private final JobSettings job;
    private final Function<List<Sample>, IntStream> further;
    private double scale = 1;

    private DataSample(JobSettings job, Function<List<Sample>, IntStream> further) {
        this.job = job;
        this.further = further;
    }

    /** Random rows. */
    public static DataSample forPlan(JobSettings job) { return new DataSample(job, _ -> IntStream.empty()); }

    /** Also the rows that a run is likeliest to refuse: the longest ones, and the first of each form. */
    public static DataSample forCheck(JobSettings job) { return new DataSample(job, DataSample::unusual); }

    /** Runs a task that reads the job's data. */
    public <T> T during(Supplier<T> work) {
        try {
            return RowCache.withSelection(this::select, work);
        } catch (DataException | ConfigException refused) {
            if (scale == 1) { throw refused; }
            scale = 1;
            return work.get();
        }
    }

    /** Estimates the training rows of the whole data from their number in the sample. */
    public int training(int sampled) { return (int) Math.round(scale * sampled); }

    /** As {@link #training}, for held-out rows. Only a share of the data grows with it. */
    public int heldOut(int sampled) {
        return job.data().evalData().isEmpty() && job.data().evalSplit() < 1 ? training(sampled) : sampled;
    }

    private Dataset select(List<String> inputs, Dataset rows) {
        DataSettings data = job.data();
        int heldOut = data.evalData().isEmpty() ? (int) data.evalSplit() : 0;
        if (rows.size() - heldOut <= RowCache.LARGE || job.objective() instanceof ClassObjective
                || !data.parts().stream().allMatch(DataPart::isWhole)
                || !inputs.equals(DataFolder.forTraining(data.inputs())) || inputs.equals(data.evalInputs())) {
            return rows;
        }
        IntStream drawn = new SplittableRandom(0).ints(0, rows.size()).distinct().limit((long) DRAWN + heldOut);
        int[] places = IntStream.concat(drawn, further.apply(rows.samples())).distinct().sorted().toArray();
        scale = (rows.size() - heldOut) / (double) (places.length - heldOut);
        return rows.part(places);
    }

    private static IntStream unusual(List<Sample> rows) {
        Map<List<?>, Integer> firsts = new ConcurrentHashMap<>();
        int[] bytes = new int[rows.size()];
        IntStream.range(0, rows.size()).parallel().forEach(i -> {
            Sample row = rows.get(i);
            List<Passage> parts = Stream.concat(Stream.of(row.prompt()), row.answers().stream()).toList();
            firsts.merge(List.of(parts.stream().map(DataSample::form).toList(), row.numbers().keySet(),
                    Set.copyOf(row.fields().keySet()), row.expected().isEmpty()), i, Math::min);
            bytes[i] = parts.stream().mapToInt(DataSample::bytes).max().orElseThrow();
        });
        return Stream.concat(firsts.values().stream(), IntStream.range(0, bytes.length).boxed()
                .sorted(Comparator.comparingInt(i -> -bytes[i])).limit(LONGEST)).mapToInt(i -> i);
    }

    /** Bytes predict tokens better than characters do. The text of a dialogue's record has its tools and calls. */
    private static int bytes(Passage part) { return part.toString().getBytes(StandardCharsets.UTF_8).length; }

    /** The properties for which a chat template or an encoder can refuse a passage. */
    private static List<?> form(Passage part) {
        if (!(part instanceof Passage.Dialogue dialogue)) { return form(part.text()); }
        return List.of(dialogue.tools().isEmpty(), dialogue.variables().keySet(),
                dialogue.messages().stream().map(DataSample::form).toList());
    }

    private static List<?> form(Message turn) {
        int calls = turn.extras().get("tool_calls") instanceof List<?> list ? list.size() : 0;
        return List.of(turn.role(), turn.extras().keySet(), calls, form(turn.content()));
    }

    private static List<?> form(String text) { return List.of(text.isBlank(), Image.occursIn(text)); }
}
