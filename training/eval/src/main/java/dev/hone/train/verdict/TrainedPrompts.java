package dev.hone.train.verdict;

import module java.base;

import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.TryParse;
import dev.hone.model.HubFolder;
import dev.hone.model.StoredManifest;
import dev.hone.model.TrainingRecord;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.Role;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.data.PromptGroups;

/**
 * The rows that a model has learned. A run stores 8 bytes of each prompt's digest next to its verdict, and not in the
 * model's folder, because users publish that folder.
 *
 * @param guessed whether the model has no such file, so that only the file of a row decides
 */
public record TrainedPrompts(Predicate<Sample> has, boolean guessed) {
    private static final int MOST_ROWS = 1_000_000;

    /** Stores the prompts of a run, and the prompts that its initial model has learned. */
    static void write(Path run, List<Sample> rows, Path initial) {
        Path file = new RunFolder(run).trainedPrompts();
        if (rows.isEmpty() || rows.size() > MOST_ROWS) { return; }
        long[] digests = LongStream
                .concat(rows.stream().mapToLong(TrainedPrompts::digest), LongStream.of(stored(initial)))
                .sorted().toArray();
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES * digests.length);
        bytes.asLongBuffer().put(digests);
        AtomicFiles.replace(file, bytes.array());
    }

    /** @param training the rows of the new run */
    public static TrainedPrompts of(Path model, List<Sample> training) {
        long[] stored = stored(model);
        if (stored.length > 0) {
            return new TrainedPrompts(row -> Arrays.binarySearch(stored, digest(row)) >= 0, false);
        }
        if (!TrainingRecord.isIn(model) && TextClassifier.classes(model).isEmpty()) { // a published language model
            return new TrainedPrompts(_ -> false, false);
        }
        Set<String> listed = runs(model).flatMap(run -> StoredManifest.read(run).digests().keySet().stream())
                .map(path -> new File(path).getName()).collect(Collectors.toSet());
        Set<Path> older = training.stream().map(row -> row.origin().file()).distinct()
                .filter(file -> !new AnnotationFolder(AtomicFiles.folderOf(file)).isRecorded())
                .filter(file -> listed.isEmpty() || listed.contains(DataFiles.onDisk(file).toFile().getName()))
                .collect(Collectors.toSet());
        return new TrainedPrompts(row -> older.contains(row.origin().file()), true);
    }

    /** The folder of a model's run. The model of a pipeline has the folders of all stages. */
    static Stream<Path> runs(Path model) {
        if (!TrainingRecord.isIn(model)) { return Stream.empty(); }
        Path parent = AtomicFiles.folderOf(model);
        return Files.exists(parent.resolve(StoredManifest.PIPELINE))
                ? AtomicFiles.names(parent).stream().map(parent::resolve)
                : Stream.of(parent);
    }

    /** The share of common prompts among those that the runs of two models have trained, relative to the smaller run. */
    static double common(Path one, Path other) {
        Set<Long> first = own(one);
        Set<Long> second = own(other);
        return (double) first.stream().filter(second::contains).count()
                / Math.max(1, Math.min(first.size(), second.size()));
    }

    /** Leaves out what the model's base has learned. */
    private static Set<Long> own(Path model) {
        Map<Long, Integer> counts = new HashMap<>();
        for (long digest : stored(model)) { counts.merge(digest, 1, Integer::sum); }
        TryParse.path(StoredManifest.read(AtomicFiles.folderOf(model)).text("model")).stream()
                .flatMapToLong(base -> LongStream.of(stored(base)))
                .forEach(digest -> counts.computeIfPresent(digest, (_, count) -> count > 1 ? count - 1 : null));
        return counts.keySet();
    }

    /** Whether two folders have the same weights. */
    static boolean areSame(Path one, Path other) {
        List<Path> weights = AtomicFiles.childrenIfReadable(one).stream()
                .filter(file -> file.toString().endsWith(".safetensors")).toList();
        return !weights.isEmpty() && weights.stream().allMatch(file -> {
            Path copy = other.resolve(file.getFileName());
            try {
                return Files.exists(copy) && Files.mismatch(file, copy) < 0;
            } catch (IOException e) {
                throw AtomicFiles.unreadable(copy, e);
            }
        });
    }

    /** In ascending order; empty if the model has no run. */
    private static long[] stored(Path model) {
        return runs(model).map(run -> new RunFolder(run).trainedPrompts()).filter(Files::isReadable)
                .map(file -> ByteBuffer.wrap(AtomicFiles.read(file)).asLongBuffer())
                .flatMapToLong(digests -> IntStream.range(0, digests.limit()).mapToLong(digests::get)).sorted()
                .toArray();
    }

    /** Ignores the system prompt, which a service records and a table lacks. */
    private static long digest(Sample row) {
        Passage prompt = PromptGroups.key(row)
                .orElseGet(() -> row.answers().isEmpty() ? row.prompt() : row.answers().getFirst());
        return PromptGroups.digest(prompt instanceof Passage.Dialogue dialogue
                ? dialogue.with(dialogue.messages().stream().filter(turn -> turn.role() != Role.SYSTEM).toList())
                : prompt).getMostSignificantBits();
    }

    /** Gives the folder of a derived model the files that tell how its source was trained. */
    public static void copy(Path run, Path folder) {
        Stream.of(new RunFolder(run).trainedPrompts(), new RunFolder(run).manifest())
                .forEach(file -> HubFolder.copy(run, folder, String.valueOf(file.getFileName())));
    }
}
