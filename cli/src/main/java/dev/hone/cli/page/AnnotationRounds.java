package dev.hone.cli.page;

import module java.base;
import dev.hone.config.io.Notice;
import dev.hone.pipeline.io.Results;
import dev.hone.serve.annotate.Annotation;
import dev.hone.serve.annotate.AnswerWriter;
import dev.hone.serve.annotate.Task;
import dev.hone.serve.board.RunStarter;

/**
 * Trains on the annotations after each round, and lets the trained model write the answers of the next one. Each
 * training begins with the original model and uses all annotations so far. The rounds are folders, so that the command
 * continues after a restart.
 */
final class AnnotationRounds implements AutoCloseable {
    private static final String ROUND = "round-";
    private static final Duration LOOK = Duration.ofMillis(500);

    private final AnnotateCommand.Settings settings;
    private final Path folder;
    private final RunStarter starter;
    private final Function<Path, ModelAnswers> opener;
    private final Consumer<String> notes;
    private final AtomicReference<Optional<ModelAnswers>> writer = new AtomicReference<>(Optional.empty());
    private volatile boolean closing;
    private Optional<Thread> thread = Optional.empty();
    private int rounds;

    AnnotationRounds(AnnotateCommand.Settings settings, Path folder, String main, Function<Path, ModelAnswers> opener,
            Consumer<String> notes) {
        this.settings = settings;
        this.folder = folder;
        this.opener = opener;
        this.notes = notes;
        this.starter = new RunStarter(folder, main, Results::commandLine);
        while (settings.train().isPresent() && Files.isDirectory(model(rounds + 1))) { rounds++; }
        settings.model().ifPresent(original -> writer.set(Optional.of(
                opener.apply(rounds == 0 ? original : model(rounds)))));
    }

    private Path round(int number) { return folder.resolve(ROUND + number); }

    private Path model(int number) { return round(number).resolve("model"); }

    Optional<AnswerWriter> writer() { return writer.get().map(each -> each); }

    /** The command that trains on the annotations of a task. */
    static List<String> words(Task task, Path folder, Optional<Path> model) {
        String file = switch (task) {
            case RANK -> "pairs";
            case WRITE, TREE -> "demonstrations";
            case YES_NO -> "labels";
            case SCALE -> "scores";
            case REVIEW -> throw new IllegalArgumentException("reviews have no file of rows");
        };
        String method = switch (task) {
            case RANK, SCALE -> "dpo";
            case WRITE, TREE, REVIEW -> "sft";
            case YES_NO -> "kto";
        };
        return List.of("hone", method, "--model", model.map(Path::toString).orElse("MODEL"), "--data",
                folder.resolve(file + ".jsonl").toString(), "--out", folder.resolve("run").toString());
    }

    /** Starts a training whenever there are enough new annotations. */
    void follow(Annotation annotation) {
        if (settings.train().isEmpty()) { return; }
        thread = Optional.of(Thread.ofPlatform().name("rounds").daemon().start(() -> {
            try {
                while (!closing) {
                    if (annotation.done() >= (rounds + 1) * settings.trainAfter()) { train(annotation); }
                    Thread.sleep(LOOK);
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            } catch (IOException | RuntimeException failure) {
                annotation.announce("Training cannot continue: " + failure.getMessage());
                Notice.warning("annotation", String.valueOf(failure.getMessage())).sendTo(notes);
            }
        }));
    }

    private void train(Annotation annotation) throws IOException, InterruptedException {
        int next = rounds + 1;
        annotation.save();
        List<String> words = new ArrayList<>(words(annotation.task(), folder, settings.model()));
        words.removeFirst();
        words.set(0, settings.train().orElseThrow());
        words.set(words.indexOf("--out") + 1, round(next).toString());
        settings.trainSettings().forEach((key, value) -> words.addAll(List.of("--" + key + "=" + value)));
        words.add("--overwrite=true"); // of a round that was not finished
        Files.createDirectories(round(next));
        notes.accept("training: hone " + Results.commandLine(words));
        annotation.announce("The model is training on the annotations. You can continue to annotate.");
        Path log = round(next).resolve("run-log.txt");
        Process process = starter.start(words, log);
        try {
            process.waitFor();
        } catch (InterruptedException closed) {
            process.destroy();
            throw closed;
        }
        if (process.exitValue() != 0 || !Files.isDirectory(model(next))) {
            throw new IOException("the training failed; " + log + " has the reason");
        }
        ModelAnswers trained = opener.apply(model(next));
        Optional<ModelAnswers> former = writer.getAndSet(Optional.of(trained));
        annotation.change(trained);
        former.ifPresent(ModelAnswers::close);
        rounds = next;
        annotation.announce("");
        notes.accept("round " + next + ": " + model(next) + " writes the answers now");
    }

    @Override public void close() {
        closing = true;
        thread.ifPresent(each -> {
            each.interrupt();
            try {
                each.join();
            } catch (InterruptedException hurry) {
                Thread.currentThread().interrupt();
            }
        });
        writer.getAndSet(Optional.empty()).ifPresent(ModelAnswers::close);
    }
}
