package dev.hone.cli.pipeline;

import module java.base;

import dev.hone.cli.Failure;
import dev.hone.cli.Heartbeat;
import dev.hone.cli.RankProcess;
import dev.hone.cli.Terminal;
import dev.hone.cli.TextTable;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notices;
import dev.hone.eval.GateException;
import dev.hone.model.ModelException;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.PipelineProgress;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.result.StageResult;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.stage.Stage;
import dev.hone.tensor.collective.Collective;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.report.Interrupts;
import dev.hone.train.report.MessageStream;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.Verdict;

/** Runs a pipeline in a terminal. It ends with the verdict, or with the cause and the command that continues. */
public final class PipelineOutput implements Pipeline.Listener {
    /** The exit code of a run that waits for people's ratings. */
    public static final int WAITING = 5;

    private final Terminal terminal;
    private final JobView view;
    private final Path out;
    private final List<String> words;
    private final boolean verbose;
    private String title = "";
    private Optional<PipelineStage> failed = Optional.empty();
    private boolean refusedByGate;

    /** @param words the command's name and its arguments */
    PipelineOutput(Terminal terminal, Path out, List<String> words, boolean verbose) {
        this.terminal = terminal;
        this.view = new JobView(terminal, out, verbose);
        this.out = out;
        this.words = words;
        this.verbose = verbose;
    }

    /** Runs a pipeline's file with its whole log, until its end or Ctrl-C, and returns the exit code. */
    public static int run(PipelineSettings settings, PipelinePlan plan, List<String> words, Terminal terminal) {
        PipelineOutput output = new PipelineOutput(terminal, plan.out(), words, true);
        return output.inFirstProcess(cluster -> {
            Pipeline pipeline = new Pipeline(settings, plan, words, output.notes()).on(cluster);
            return output.run(stop -> pipeline.run(output, stop, PipelineRun::save), _ -> Map.of());
        });
    }

    Notices notes() { return view; }

    @Override public void starts(PipelineProgress progress) { view.start(progress); }

    @Override public PrintStream begins(PipelineStage stage, String number, String how) {
        title = number;
        view.accept("\n" + title + how);
        return verbose ? terminal.err() : new MessageStream(view);
    }

    @Override public List<RunListener> ofStages() { return List.of(view.summaries()); }

    @Override public void ended(StageResult result) { view.ended(title, result); }

    @Override public void failed(PipelineStage stage, Throwable failure) {
        failed = Optional.of(stage);
        refusedByGate = (failure instanceof GateException || failure instanceof ModelException)
                && Files.exists(stage.folder().resolve("gate.json"));
        view.show(title + ": failed");
    }

    @Override public Stage.Outcome onRanks(Supplier<Stage.Outcome> work) {
        return verbose ? Heartbeat.pausedDuring(terminal, work) : work.get();
    }

    /** If a scheduler has started this command several times, only the first process runs it. The others follow. */
    int inFirstProcess(ToIntFunction<Optional<Cluster>> command) {
        RankProcess process = RankProcess.here();
        try (Collective group = process.join(1)) {
            Optional<Cluster> cluster = process.rank().map(rank -> new Cluster(rank, group))
                    .filter(each -> each.agreesOn(words));
            if (cluster.isPresent()) { return group.isFirst() ? lead(cluster.get(), command) : follow(cluster.get()); }
        }
        return command.applyAsInt(Optional.empty());
    }

    private int lead(Cluster cluster, ToIntFunction<Optional<Cluster>> command) {
        cluster.requireShared(out);
        int code;
        try {
            code = command.applyAsInt(Optional.of(cluster));
        } catch (RuntimeException | Error failure) {
            code = new Failure(failure).report(terminal.err(), System.getenv());
        }
        terminal.out().flush(); // Slurm kills this process as soon as another one exits
        cluster.exit(code);
        return code;
    }

    private int follow(Cluster cluster) {
        try (Interrupts interrupts = Interrupts.listen(_ -> {})) {
            int code = cluster.follow(interrupts::requested, terminal::note);
            return interrupts.exitCode().orElse(code);
        }
    }

    /** @param commands by their labels, for a run that has reached its end */
    int run(Function<BooleanSupplier, PipelineRun> pipeline,
            Function<PipelineRun, Map<String, List<String>>> commands) {
        String remedy = "resume";
        try (Interrupts interrupts = terminal.listen()) {
            PipelineRun run = Log.divertedTo(view, () -> pipeline.apply(interrupts::requested));
            view.result("");
            TextTable.lines(run.table(), _ -> true, Integer.MAX_VALUE).forEach(view::detail);
            run.timeLine().ifPresent(view::detail);
            view.detail("all metrics: " + out.resolve(PipelineState.FILE));
            if (run.stopped().isPresent()) {
                terminal.note(run.waiting().orElse("stopped in the stage " + run.stopped().get().name()));
                advise(run.waiting().isPresent() ? "after the ratings, continue" : "continue", run.stopped(),
                        Map.of(remedy, true));
                return interrupts.exitCode().orElse(run.waiting().isPresent() ? WAITING : 1);
            }
            printResult(run);
            remedy = "overwrite"; // the remedies for an early end change the data or the settings
            commands.apply(run.requireComplete()).forEach((label, command) -> print(label, typed(command)));
            return interrupts.exitCode().orElse(0);
        } catch (RuntimeException | Error failure) {
            if (title.isEmpty() || failure instanceof Terminal.ClosedException) { throw failure; }
            view.log("hone: " + failure.getMessage());
            int code = new Failure(failure).report(terminal.err(), System.getenv());
            advise("after correcting that, continue", failed, Map.of(refusedByGate ? "overwrite" : remedy, true));
            failed.filter(_ -> refusedByGate).map(PipelineStage::name).ifPresent(gate -> advise(
                    "or accept this reward model", failed, Map.of("resume", true, gate + ".gate_accuracy", "0.001",
                            gate + ".fail_if_length_suffices", false, gate + ".fail_if_exploitable", false)));
            return code;
        }
    }

    /** The error of an early end has its cause, so the short output leaves out that verdict. */
    private void printResult(PipelineRun run) {
        Verdict verdict = run.verdict();
        run.guidelines().lines().forEach(view::result);
        verdict.lines().forEach(view::detail);
        if (!verbose && run.isComplete()) { verdict.shortLines()
                .forEach(line -> terminal.result(view.wrapped(line))); }
        run.origin().ifPresent(origin -> print("model", run.model() + " (" + origin + ")"));
        print("report", run.report());
        if (!verbose) { print("log", view.file()); }
    }

    private void print(String label, Object value) { view.result("%-13s%s".formatted(label + ":", value)); }

    /** Prints the user's command with further flags, and without the flags that apply to one start. */
    private void advise(String label, Optional<PipelineStage> stage, Map<String, Object> flags) {
        Map<String, Object> added = new TreeMap<>(flags);
        List<String> command = new ArrayList<>();
        for (int i = 0; i < words.size(); i++) {
            String word = words.get(i);
            String key = word.startsWith("--") ? word.substring(2).split("=", 2)[0] : "";
            if (key.equals("from")) { stage.ifPresent(each -> added.put(key, each.name())); }
            if (!added.containsKey(key) && !key.matches("from|enough.ratings|(.*\\.)?stop.at")) {
                command.add(word);
            } else if (!word.contains("=") && i + 1 < words.size()
                    && words.get(i + 1).matches(key.equals("from") ? ".*" : "true|false|[\\d.][\\d.e-]*")) {
                i++;
            }
        }
        command.addAll(TrainingChoice.flags(added));
        terminal.note(label + " with: " + typed(command));
    }

    private static String typed(List<String> command) {
        return "hone " + Results.commandLine(command.stream().map(UrlKeys::masked).toList());
    }
}
