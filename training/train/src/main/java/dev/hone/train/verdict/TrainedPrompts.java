package dev.hone.train.verdict;

import module java.base;
import dev.hone.config.io.AtomicFiles;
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
    private static Stream<Path> runs(Path model) {
        if (!TrainingRecord.isIn(model)) { return Stream.empty(); }
        Path parent = AtomicFiles.folderOf(model);
        return Files.exists(parent.resolve(StoredManifest.PIPELINE))
                ? AtomicFiles.names(parent).stream().map(parent::resolve)
                : Stream.of(parent);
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
}
