package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.hub.HubException;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.Pipeline;
import dev.hone.pipeline.PipelineProgress;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.plan.ChosenSettings;
import dev.hone.pipeline.plan.Overrides;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.plan.PipelineFile;
import dev.hone.pipeline.plan.PipelineFit;
import dev.hone.pipeline.plan.PipelinePlan;
import dev.hone.pipeline.plan.PipelineSettings;
import dev.hone.pipeline.plan.PipelineSite;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.plan.RemainingPlan;
import dev.hone.pipeline.plan.StandIns;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.pipeline.result.PipelineRun;
import dev.hone.pipeline.resume.Discarded;
import dev.hone.pipeline.resume.PipelineState;
import dev.hone.pipeline.resume.StageDecision;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.pipeline.stage.Stage;
import dev.hone.stored.StoredJob;
import dev.hone.stored.StoredPipeline;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.train.checkpoint.FileDigest;
import dev.hone.train.checkpoint.OutFiles;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.report.RunListener;
import dev.hone.train.report.TimeAccount;
import dev.hone.train.run.InputDigests;
import dev.hone.train.task.DataCheck;
import dev.hone.train.task.TaskReader;

/** Writes a pipeline of SFT, a reward model, its test and reinforcement learning, and runs it. */
public final class Rlhf {
    static final String FILE = "pipeline.yaml";
    static final String DATA = "data";
    /** The rows are here until they replace those in {@link #DATA}. */
    private static final String NEW_DATA = "data.tmp";

    private final Config named;
    private final RlhfSettings settings;
    private final Overrides overrides;
    private final List<Stage> kinds;
    private final Consumer<String> notes;
    /** The methods whose stages accept the user's flags. */
    private final List<Method> methods;
    private Optional<Cluster> cluster = Optional.empty();

    /** For a Java program. */
    public Rlhf(Config named, Overrides overrides, RlhfFunctions functions, Consumer<String> notes) {
        this(named, overrides, functions, functions.kinds(named.get(RlhfSettings.class)), notes);
    }

    /**
     * @param named has the {@link RlhfSettings}, in which hub names are not yet replaced
     * @param kinds the commands that the file can have
     * @param notes receives the messages about the data and the chosen settings
     * @throws ConfigException with the mistakes in the settings and the overrides
     */
    public Rlhf(Config named, Overrides overrides, List<Stage> kinds, Consumer<String> notes) {
        this(named, overrides, RlhfFunctions.NONE, kinds, notes);
    }

    private Rlhf(Config named, Overrides overrides, RlhfFunctions functions, List<Stage> kinds,
            Consumer<String> notes) {
        this.named = named;
        this.kinds = kinds;
        this.settings = named.get(RlhfSettings.class);
        this.overrides = overrides;
        this.notes = notes;
        List<Method> open = settings.method().map(List::of)
                .orElse(settings.raterRewards() ? List.of(Method.GRPO) : List.of(Method.GRPO, Method.PPO_LAG));
        this.methods = open.stream().filter(each -> problems(each).isEmpty()).toList();
        List<Problem> problems = new ArrayList<>(RlhfChecks.problems(settings, functions));
        if (methods.isEmpty()) {
            problems.addAll(open.stream().map(this::problems).min(Comparator.comparingInt(List::size)).orElseThrow());
        }
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    private List<Problem> problems(Method of) {
        return StageDraft.problems(overrides.unread(), RlhfStages.kinds(settings, of));
    }

    /** Chooses the settings for the ranks of a cluster, and trains on them. */
    public Rlhf on(Optional<Cluster> processes) {
        cluster = processes;
        return this;
    }

    /** Claims the folder. Hold it from {@link #write} to the end, so that it stays locked while people rate. */
    public OutFolder claim() {
        stored(Map.of()); // a damaged or a newer folder stays untouched
        StoredPipeline.state(settings.out(), List.of(), PipelineState.class);
        if (!Files.exists(file())) { // the pipeline checks this too, but only after the planning
            RlhfStages.kinds(settings, methods.getFirst())
                    .forEach((stage, kind) -> OutFolder.require(settings.out().resolve(stage), kind.writes()));
        }
        named.inputs(Setting.Names.DATASET::equals).values()
                .forEach(inputs -> OutFolder.keepPrivate(settings.out(), inputs));
        return OutFolder.claim(settings.out(), notes, OutFiles.RLHF, OutFiles.PIPELINE);
    }

    private Path file() { return settings.out().resolve(FILE); }

    private RlhfSettings task(Method method) { return Config.with(settings, Map.of("method", method)); }

    /** The arguments that determine the job. */
    private List<String> words(Method method) {
        return Stream.of(List.of("rlhf"), TrainingChoice.flags(RlhfJob.values(task(method))), overrides.words())
                .flatMap(List::stream).toList();
    }

    /**
     * Writes the job, the rows of its stages and its pipeline file. If the folder has the same job, its rows and
     * settings stay, with the user's edits. Its file gets the flags that may change on resume.
     */
    public Rlhf write() { return TimeAccount.planning(this::writeFiles); }

    /** The settings with local folders. */
    private RlhfSettings located(UnaryOperator<Config> files) {
        RlhfSettings local = files.apply(named).get(RlhfSettings.class);
        HubConfig.requireFolder(local.model());
        local.rewardBase().ifPresent(HubConfig::requireFolder);
        local.rewardModel().ifPresent(HubConfig::requireFolder);
        return local;
    }

    /** @param digests of this call's inputs */
    private Optional<RlhfJob> stored(Map<String, String> digests) {
        Map<String, Object> values = overrides.toMap();
        values.putAll(RlhfJob.values(settings));
        return StoredJob.read(settings.out(),
                new StoredJob.Call(words(methods.getFirst()), UrlKeys.masked(values), digests),
                RlhfJob.class);
    }

    private Rlhf writeFiles() {
        refuseOwnModels(named, overrides);
        RlhfSettings local = located(config -> DataCheck.resolve(config, Models.names(notes)));
        try (OutFolder _ = claim()) {
            try {
                Map<String, String> digests = InputDigests.of(List.of(local));
                Optional<RlhfJob> stored = stored(digests);
                if (!Files.exists(file()) || settings.overwrite()) {
                    create(local, digests, stored);
                } else if (stored.isEmpty() || !continues(stored.get(), local, digests)) {
                    throw otherTask(local, digests, stored);
                }
                new RatingTeam(settings).store(notes);
            } finally {
                HubFolder.remove(newRows());
            }
        }
        notes.accept("the pipeline is in " + file() + "; after editing it, run it with hone pipeline " + file());
        return this;
    }

    /** @throws ConfigException if the pipeline would replace a model that it reads */
    public static void refuseOwnModels(Config named, Overrides overrides) {
        RlhfSettings settings = named.get(RlhfSettings.class);
        Set<String> written = new TreeSet<>(List.of("model", "model-adapter", NEW_DATA));
        Map<String, String> models = new TreeMap<>();
        for (Method each : Method.values()) {
            RlhfStages.kinds(settings, each).forEach((stage, kind) -> {
                written.add(stage);
                Section given = overrides.values(stage, kind.reader(), List.of());
                given.keys().forEach(
                        key -> given.text(key).filter(Rlhf::isModel).ifPresent(model -> models.put(key, model)));
            });
        }
        named.inputs(Setting.Names.MODEL::equals).forEach((key, paths) -> models.put(key, paths.getFirst()));
        List<Problem> problems = new ArrayList<>();
        models.forEach(
                (key, model) -> ReadFiles.modelInside(key, model, settings.out(), written).ifPresent(problems::add));
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    private static boolean isModel(String folder) {
        return Stream.of("config.json", AdapterFolder.CONFIG).anyMatch(name -> new File(folder, name).isFile());
    }

    private Path newRows() { return settings.out().resolve(NEW_DATA); }

    private RlhfData writeRows(RlhfSettings local, List<Method> possible, Consumer<String> receiver) {
        HubFolder.remove(newRows());
        return RlhfData.write(local, possible, newRows(), receiver);
    }

    /** A job for these rows, before the settings of its stages are chosen. */
    private RlhfJob job(RlhfData data, Map<String, String> digests, Optional<RlhfJob> replaced) {
        return new RlhfJob(StoredJob.FORMAT, task(data.method()), overrides.toMap(), digests,
                new RlhfJob.Rows(data.rows().counts(), data.longestAnswer(), data.plain(), data.obstacle()),
                ChosenSettings.ofBase(false, false), Rounds.of(settings, replaced.map(RlhfJob::rounds)));
    }

    /** @param receiver is told which model the reward model starts from */
    private RlhfDraft.Writer writer(RlhfJob job, RlhfSettings local, RlhfData data, PipelineSite site,
            Consumer<String> receiver) {
        RewardEncoder choice = new RewardEncoder(local, data, overrides);
        boolean replaced = job.chosen().baseReplaced().isPresent() || choice.isBlind(receiver);
        Optional<Path> chosen = replaced ? Optional.empty() : choice.folder(site.files(), receiver);
        ChosenSettings base = chosen.isPresent()
                ? ChosenSettings.ofEncoder(RewardEncoder.NAME)
                : ChosenSettings.ofBase(!replaced && local.rewardBase().filter(TaskReader::isEncoder).isPresent(),
                        replaced);
        return new RlhfDraft.Writer(job.with(base, job.rounds()),
                chosen.map(folder -> Config.with(local, Map.of("reward_base", folder))).orElse(local), data.rows(),
                overrides, kinds);
    }

    private PipelineSite site() { return PipelineSite.local(Models.names(notes)::resolve, settings.out(), cluster); }

    /**
     * Plans a task without its weights. The rows of the stages are in a temporary folder until the receiver returns.
     *
     * @throws ConfigException as for a run
     */
    public static void plan(Config named, Overrides overrides, List<Stage> kinds, PipelineSite site,
            Consumer<String> notes, Consumer<PipelineFit> receiver) {
        Path out = StandIns.temporaryFolder();
        try {
            Rlhf task = new Rlhf(named.with(Map.of("out", out.toString())), overrides, kinds, notes);
            RlhfSettings local = task.located(site.files());
            RlhfData data = task.writeRows(local, task.methods, notes);
            task.noteObstacle(data.obstacle());
            RlhfDraft.Writer writer = task.writer(task.job(data, Map.of(), Optional.empty()), local, data, site, notes);
            RlhfDraft draft = writer.on(site);
            draft.notices().forEach(notice -> notice.sendTo(notes));
            RemainingPlan.advice(draft.estimate()).ifPresent(notice -> notice.sendTo(notes));
            receiver.accept(writer.fit(draft));
        } finally {
            HubFolder.remove(out.resolve(NEW_DATA));
            HubFolder.remove(out);
        }
    }

    /** Reports the choices and the plan. A pipeline that is only written may be meant for another machine. */
    private RlhfDraft fittingDraft(RlhfDraft.Writer writer) {
        RlhfDraft draft = writer.on(site());
        PipelineEstimate remaining = draft.estimate().without(finishedStages(draft.content()));
        remaining.notices().forEach(notice -> notice.sendTo(notes));
        draft.notices().forEach(notice -> notice.sendTo(notes));
        RemainingPlan.advice(remaining).ifPresent(notice -> notice.sendTo(notes));
        if (settings.writeOnly()) {
            writer.fit(draft).problem().ifPresent(problem -> Notice.warning("memory", problem).sendTo(notes));
        } else {
            writer.fit(draft).require();
        }
        return draft;
    }

    /** The stages whose results stay from an earlier run in the folder. */
    private Set<String> finishedStages(PipelineFile.Content content) {
        if (!Files.exists(settings.out().resolve(PipelineState.FILE))) { return Set.of(); }
        PipelineSettings all = PipelineSettings.of(file(), false, true);
        PipelinePlan plan = plan(settings.out(), content, kinds).fetch(all, notes);
        return StageDecision.all(all, plan, PipelineState.of(plan)).stream().filter(each -> !each.runs())
                .map(each -> each.stage().name()).collect(Collectors.toSet());
    }

    private void create(RlhfSettings local, Map<String, String> digests, Optional<RlhfJob> replaced) {
        ReadFiles.requireApart(named.inputs(), settings.out(), OutFiles.RLHF);
        AtomicFiles.childrenIfReadable(settings.out().resolve(AnnotationFolder.ROUNDS)).forEach(OutFolder::requireIdle);
        RlhfData data = writeRows(local, methods, notes);
        noteObstacle(data.obstacle());
        RlhfDraft draft = fittingDraft(writer(job(data, digests, replaced), local, data, site(), notes));
        unusedRatings(data, () -> discarded(draft.content()))
                .ifPresent(loss -> Notice.warning("ratings", "this change " + loss).sendTo(notes));
        PipelineFile.Content stages = draft.job().stages();
        replaced.ifPresent(job -> job.write(settings.out()));
        RunFiles.remove(file()); // it comes last, so after a crash the next call writes everything again
        Path kept = settings.out().resolve(DATA);
        AtomicFiles.createFolder(kept);
        Stream.of(StageRows.EARLIER, StageRows.heldOut(StageRows.EARLIER)) // the next round would read stale ones
                .forEach(rows -> RunFiles.remove(kept.resolve(StageRows.file(rows))));
        for (String name : data.rows().files()) {
            Path target = kept.resolve(name);
            AtomicFiles.writing(target, () -> AtomicFiles.install(newRows().resolve(name), target));
        }
        draft.job().write(settings.out());
        PipelineProgress.plan(settings.out(), draft.estimate().seconds());
        writeFile(draft.job(), stages);
    }

    private void noteObstacle(Optional<String> obstacle) {
        obstacle.ifPresent(reason -> Notice.warning("data", "only SFT will run: " + reason).sendTo(notes));
    }

    private Optional<String> unusedRatings(RlhfData data, Supplier<Discarded> cost) {
        return new RatedRun(settings.out()).unusedRatings(settings, data.rows(), () -> !cost.get().isEmpty());
    }

    /** Keeps the user's comments. The first one shows the command to readers. */
    private void writeFile(RlhfJob job, PipelineFile.Content content) {
        String command = Results.commandLine(words(job.method())).replaceAll("[\\p{Cc}\\p{Zl}\\p{Zp}]", " ");
        String comments = Results.text(file()).lines().skip(1).filter(line -> line.startsWith("#"))
                .map(comment -> comment + "\n").collect(Collectors.joining());
        AtomicFiles.replace(file(),
                UrlKeys.masked("# hone " + command + "\n" + comments + content.yaml())
                        .getBytes(StandardCharsets.UTF_8));
    }

    /** Adds the SFT on a round's best answers, and chooses its settings. */
    private void imitate(RlhfJob job, int round) {
        String stage = RlhfStages.name(RlhfStages.IMITATE, round);
        RlhfJob longer = job.with(job.chosen(), job.rounds().imitating(round));
        change(job, longer, chosen -> job.chosen().with(stage, chosen.of(stage)));
        PipelineEstimate.summary("plan: the new stage " + stage + " learns the written and the preferred answers")
                .sendTo(notes);
    }

    /**
     * Changes the folder's job while it runs, and keeps the user's edits.
     *
     * @param taken gives the next job's choices, from the choices of a new job
     */
    private void change(RlhfJob job, RlhfJob changed, UnaryOperator<ChosenSettings> taken) {
        RlhfSettings local = located(config -> DataCheck.resolve(config, Models.names(notes)));
        try (OutFolder _ = claim()) {
            try {
                RlhfData data = writeRows(local, List.of(job.method()), _ -> {});
                RlhfJob drafted = job(data, job.digests(), Optional.of(changed));
                ChosenSettings chosen = writer(drafted.with(changed.chosen(), drafted.rounds()), local, data, site(),
                        _ -> {}).on(site()).job().chosen();
                RlhfJob next = changed.with(taken.apply(chosen), changed.rounds());
                writeFile(next, new Edits(new PipelineFile(file()).content(Map.of()), job.stages(), Set.of())
                        .over(next.stages()));
                next.write(settings.out());
            } finally {
                HubFolder.remove(newRows());
            }
        }
    }

    /** The first ratings and the first gate are the trial of Hone's encoder. If it fails, the language model takes its place. */
    private void replaceEncoder(RlhfJob job) {
        Map<String, Map<String, Object>> stages = new HashMap<>(job.chosen().stages());
        change(job, job.with(ChosenSettings.ofBase(false, true), job.rounds()), chosen -> {
            chosen.stages().keySet().stream().filter(stage -> stage.startsWith(RlhfStages.REWARD))
                    .forEach(stage -> stages.put(stage, chosen.of(stage)));
            return chosen.with(stages, job.chosen().quantised());
        });
    }

    /** The stored job with the arguments of this call. */
    private RlhfJob called(RlhfJob stored, Map<String, String> digests) {
        return stored.with(task(methods.contains(stored.method()) ? stored.method() : methods.getFirst()),
                overrides.toMap(), digests);
    }

    /** Whether the folder's job can continue with these arguments. If so, it gets the changed ones. */
    private boolean continues(RlhfJob stored, RlhfSettings local, Map<String, String> digests) {
        RlhfJob next = called(stored, digests);
        if (!stored.changedSettings(next).isEmpty() || !stored.hasSameInputs(next) && !hasSameRows(local, next)) {
            return false;
        }
        Set<String> flags = RlhfJob.differences(stored.flags(), next.flags());
        if (!flags.isEmpty() || !stored.moved(next).isEmpty()) {
            PipelineFile.Content edited = new PipelineFile(file()).content(stored.moved(next));
            PipelineFile.Content content = new Edits(edited,
                    next.with(next.settings(), stored.flags(), digests).stages(),
                    flags).over(next.stages());
            if (!keepsChoices(edited, content) || !discarded(content).isEmpty()) { return false; }
            writeFile(next, content);
        }
        next.write(settings.out());
        notes.accept("the pipeline keeps the rows with which it began; --overwrite true reads the judgements anew");
        noteObstacle(next.rows().obstacle());
        return true;
    }

    private boolean keepsChoices(PipelineFile.Content before, PipelineFile.Content after) {
        return RlhfJob.differences(before.shared(), after.shared()).isEmpty()
                && plan(settings.out(), after, kinds).stages().stream()
                        .allMatch(stage -> RlhfJob.differences(before.stage(stage.name()), after.stage(stage.name()))
                                .stream().allMatch(key -> ChosenSettings.holdAfter(key, stage)));
    }

    /** Whether the inputs give the rows that the folder has. */
    private boolean hasSameRows(RlhfSettings local, RlhfJob job) {
        try {
            return writeRows(local, List.of(job.method()), _ -> {}).rows().files().stream()
                    .allMatch(name -> isSame(newRows().resolve(name), settings.out().resolve(DATA).resolve(name)));
        } catch (DataException | ConfigException | HubException different) {
            return false;
        }
    }

    /** Plans the pipeline that {@code overwrite} would write, to name the stages that it would cost. */
    private ConfigException otherTask(RlhfSettings local, Map<String, String> digests, Optional<RlhfJob> stored) {
        Set<String> flags = new TreeSet<>();
        stored.ifPresent(job -> {
            flags.addAll(job.changedSettings(called(job, digests)));
            flags.addAll(RlhfJob.differences(job.flags(), called(job, digests).flags()));
        });
        RlhfData data = writeRows(local, methods, _ -> {});
        Discarded cost = discarded(
                writer(job(data, digests, stored), local, data, site(), _ -> {}).on(site()).content());
        return new ConfigException(new Problem("out", "a pipeline for other arguments or rows",
                flags.isEmpty() ? "the same rows" : "the same rows and the earlier " + String.join(", ", flags),
                settings.out().toString(),
                "Continue it with hone pipeline " + file() + " --resume, or choose another --out."
                        + " --overwrite true replaces it, and discards " + cost.text()
                        + unusedRatings(data, () -> cost).map(". It "::concat).orElse("") + "."));
    }

    static PipelinePlan plan(Path out, PipelineFile.Content content, List<Stage> kinds) {
        return new PipelinePlan(new PipelineFile(out.resolve(FILE), content), kinds, Overrides.of(Map.of()));
    }

    private Discarded discarded(PipelineFile.Content content) {
        return Discarded.by(PipelineSettings.of(file(), true, false), plan(settings.out(), content, kinds));
    }

    private static boolean isSame(Path file, Path other) {
        return Files.isRegularFile(other) && FileDigest.of(file).sha256().equals(FileDigest.of(other).sha256());
    }

    /** Runs the pipeline for a program. The listeners receive the notices and the metrics of all stages. */
    public PipelineRun run(List<RunListener> listeners, BooleanSupplier stop) {
        return run(new Logged(notes, listeners), stop);
    }

    /** Runs the pipeline that {@link #write} has written, and saves its result. */
    public PipelineRun run(Pipeline.Listener listener, BooleanSupplier stop) {
        RlhfJob job = RlhfJob.read(settings.out()).orElseThrow();
        job.rounds().unimitated(job.settings()).ifPresent(round -> imitate(job, round));
        // Another reward model would discard a policy that has begun.
        boolean onTrial = job.chosen().encoder() && job.settings().rewardBase().isEmpty()
                && !Files.exists(settings.out().resolve(RlhfStages.name(job.method().command(), 1)));
        try {
            return run(job, PipelineSettings.of(file(), settings.resume(), settings.overwrite()), onTrial, listener,
                    stop);
        } catch (Pipeline.FailedTrial failed) {
            Notice.warning("model",
                    "the encoder has failed its trial, so the reward model starts again from the language model: "
                            + failed.getMessage())
                    .sendTo(notes);
            replaceEncoder(RlhfJob.read(settings.out()).orElseThrow());
            return run(job, PipelineSettings.of(file(), false, true), false, listener, stop);
        }
    }

    private PipelineRun run(RlhfJob job, PipelineSettings selection, boolean onTrial, Pipeline.Listener listener,
            BooleanSupplier stop) {
        List<String> words = words(job.method());
        Pipeline pipeline = new Pipeline(selection, new PipelinePlan(file(), kinds, Overrides.ofUrlKeys(words)), words,
                notes).on(cluster);
        if (onTrial) { pipeline.trying(Set.of(RlhfStages.GATE), stage -> RewardEncoder.unseenRatings(job, stage)); }
        return pipeline.run(listener, stop, run -> {
            job.rows().obstacle()
                    .ifPresent(reason -> run.endEarly("reinforcement learning has not started: " + reason));
            return run.save();
        });
    }

    private record Logged(Consumer<String> notes, List<RunListener> ofStages) implements Pipeline.Listener {
        @Override public PrintStream begins(PipelineStage stage, String title, String how) {
            notes.accept(title + how);
            return new PrintStream(OutputStream.nullOutputStream());
        }
    }
}
