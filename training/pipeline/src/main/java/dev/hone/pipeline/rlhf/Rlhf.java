package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigWriter;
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
import dev.hone.pipeline.plan.CommandHeading;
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

/** Writes a pipeline of SFT, a reward model, its test and reinforcement learning, and runs it. */
public final class Rlhf {
    private static final String FILE = "pipeline.yaml";
    private static final String DATA = "data";
    /** The rows are here until they replace those in {@link #DATA}. */
    private static final String NEW_DATA = "data.tmp";
    private static final List<String> DATA_SETS = List.of("preferences", "demonstrations", "prompts");
    private static final List<String> MODEL_FILES = List.of("model", "reward_base", "reward_model", "chat_template");

    private final Config named;
    private final RlhfSettings settings;
    private final Overrides overrides;
    private final List<Stage> kinds;
    private final Consumer<String> notes;
    /** The methods whose stages accept the user's flags. */
    private final List<Method> methods;
    private Method method;
    private Optional<Cluster> cluster = Optional.empty();
    private Optional<String> obstacle = Optional.empty();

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
        this.method = methods.getFirst();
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
        if (!Files.exists(file())) { // the pipeline checks this too, but only after the planning
            RlhfStages.kinds(settings, method)
                    .forEach((stage, kind) -> OutFolder.require(settings.out().resolve(stage), kind.writes()));
        }
        return OutFolder.claim(settings.out(), notes, OutFiles.RLHF, OutFiles.PIPELINE);
    }

    private Path file() { return settings.out().resolve(FILE); }

    /** The arguments that determine the pipeline. They are the first line of its file. */
    private List<String> words(Method with) {
        Map<String, Object> values = ConfigWriter.toMap(named.with(Map.of("method", with)).get(RlhfSettings.class));
        values.keySet().removeAll(RlhfSettings.OF_CALL);
        values.values().removeAll(List.of("", false, List.of(), Map.of()));
        return Stream.of(List.of("rlhf"), TrainingChoice.flags(values), overrides.words()).flatMap(List::stream)
                .toList();
    }

    /**
     * Writes the rows of the stages and the pipeline file. If the folder has a pipeline for the same task, its rows and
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

    private Rlhf writeFiles() {
        refuseOwnModels(named, overrides);
        RlhfSettings local = located(config -> DataCheck.resolve(config, Models.names(notes)));
        try (OutFolder _ = claim()) {
            try {
                if (!Files.exists(file()) || settings.overwrite()) {
                    create(local);
                } else if (!continues(local)) { throw otherTask(local); }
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

    /** @param receiver is told which model the reward model starts from */
    private RlhfDraft.Writer writer(RlhfSettings local, RlhfData data, PipelineSite site, Consumer<String> receiver) {
        return new RewardEncoder(local, data, overrides).folder(site.files(), receiver)
                .map(folder -> new RlhfDraft.Writer(Config.with(settings, Map.of("reward_base", RewardEncoder.NAME)),
                        Config.with(local, Map.of("reward_base", folder)), data, overrides, kinds))
                .orElseGet(() -> new RlhfDraft.Writer(settings, local, data, overrides, kinds));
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
            RlhfDraft.Writer writer = task.writer(local, data, site, notes);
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

    private void create(RlhfSettings local) {
        ReadFiles.requireApart(named.inputs(), settings.out(), OutFiles.RLHF);
        AtomicFiles.childrenIfReadable(settings.out().resolve(AnnotationFolder.ROUNDS)).forEach(OutFolder::requireIdle);
        Map<String, String> digests = InputDigests.of(List.of(local));
        RlhfData data = writeRows(local, methods, notes);
        method = data.method();
        noteObstacle(data.obstacle());
        RlhfDraft draft = fittingDraft(writer(local, data, site(), notes));
        unusedRatings(data, () -> discarded(draft.content()))
                .ifPresent(loss -> Notice.warning("ratings", "this change " + loss).sendTo(notes));
        RlhfInputs.remove(settings.out()); // after a crash, it must not describe other rows
        Path kept = settings.out().resolve(DATA);
        RunFiles.createFolder(kept);
        Stream.of(StageRows.EARLIER, StageRows.heldOut(StageRows.EARLIER)) // the next round would read stale ones
                .forEach(rows -> RunFiles.remove(kept.resolve(StageRows.file(rows))));
        for (String name : files(data)) {
            Path target = kept.resolve(name);
            AtomicFiles.writing(target, () -> AtomicFiles.install(newRows().resolve(name), target));
        }
        draft.chosen().write(settings.out());
        PipelineProgress.plan(settings.out(), draft.estimate().seconds());
        writeFile(draft.content().yaml()
                .replace(PipelineFile.FOLDER + "/" + NEW_DATA, PipelineFile.FOLDER + "/" + DATA));
        new RlhfInputs(digests, obstacle).write(settings.out());
    }

    private static List<String> files(RlhfData data) {
        return data.rows().names().stream().map(StageRows::file).toList();
    }

    private void noteObstacle(Optional<String> found) {
        obstacle = found;
        obstacle.ifPresent(reason -> Notice.warning("data", "only SFT will run: " + reason).sendTo(notes));
    }

    private Optional<String> unusedRatings(RlhfData data, Supplier<Discarded> cost) {
        return new RatedRun(settings.out()).unusedRatings(settings, data.rows(), () -> !cost.get().isEmpty());
    }

    /** Keeps the user's comments. */
    private void updateFile(PipelineFile.Content content) {
        writeFile(Results.text(file()).lines().skip(1).filter(line -> line.startsWith("#"))
                .map(comment -> comment + "\n").collect(Collectors.joining()) + content.yaml());
    }

    private void add(ImitationStage stage) {
        RlhfSettings local = located(config -> DataCheck.resolve(config, Models.names(notes)));
        try (OutFolder _ = claim()) {
            try {
                RlhfDraft draft = writer(local, writeRows(local, List.of(method), _ -> {}), site(), _ -> {})
                        .on(site());
                draft.chosen().addTo(settings.out(), stage.name());
                updateFile(stage.addTo(file(), draft.content()));
            } finally {
                HubFolder.remove(newRows());
            }
        }
        PipelineEstimate
                .summary("plan: the new stage " + stage.name() + " learns the written and the preferred answers")
                .sendTo(notes);
    }

    private void writeFile(String text) {
        AtomicFiles.replace(file(), (CommandHeading.of(words(method)).line() + "\n" + UrlKeys.masked(text))
                .getBytes(StandardCharsets.UTF_8));
    }

    /** The flags that differ from those of the folder's pipeline, apart from the paths of the folder and the data. */
    private Set<String> changedFlags(CommandHeading began, Method with) {
        Set<String> flags = began.differences(CommandHeading.of(words(with)));
        flags.removeIf(flag -> flag.equals("out")
                || DATA_SETS.contains(flag) && began.value(flag).isPresent() && named.inputs().containsKey(flag));
        return flags;
    }

    /** Whether the folder's pipeline can continue with these arguments. If so, its files get the changed ones. */
    private boolean continues(RlhfSettings local) {
        CommandHeading began = CommandHeading.read(file());
        method = methods.stream().filter(each -> !changedFlags(began, each).contains("method")).findFirst()
                .orElse(method);
        Set<String> flags = changedFlags(began, method);
        Map<String, String> digests = InputDigests.of(List.of(local));
        Optional<RlhfInputs> stored = RlhfInputs.read(settings.out());
        Map<String, String> moved = new HashMap<>();
        for (String key : MODEL_FILES) {
            List<String> path = named.inputs().get(key);
            // Without stored digests, the stages that have begun compare the files.
            if (path != null && began.value(key).isPresent()
                    && stored.map(inputs -> inputs.hasSame(List.of(key), digests))
                            .orElseGet(() -> Files.exists(settings.out().resolve(PipelineState.FILE)))
                    && flags.remove(key)) {
                moved.put(began.value(key).orElseThrow(), PipelineFile.nameIn(settings.out(), path.getFirst()));
            }
        }
        // The previous run may have moved, if it gives the same rows.
        boolean derives = began.value("previous").isPresent() && settings.previous().isPresent()
                && flags.remove("previous");
        if (!Collections.disjoint(flags, Config.declarations(settings).keySet())) { return false; }
        Optional<RlhfInputs> inputs = stored.filter(each -> !derives && each.hasSame(DATA_SETS, digests))
                .or(() -> derive(local, digests));
        if (inputs.isEmpty()) { return false; }
        if (!flags.isEmpty() || !moved.isEmpty()) {
            Optional<PipelineFile.Content> content = new FileUpdate(RlhfStages.kinds(settings, method), overrides,
                    flags, moved).content(file());
            if (content.isEmpty() || !discarded(content.get()).isEmpty()) { return false; }
            updateFile(content.get());
        }
        if (!inputs.equals(stored)) { inputs.get().write(settings.out()); }
        notes.accept("the pipeline keeps the rows with which it began; --overwrite true reads the judgements anew");
        noteObstacle(inputs.get().obstacle());
        return true;
    }

    /** Empty if the inputs give other rows than those in the folder. */
    private Optional<RlhfInputs> derive(RlhfSettings local, Map<String, String> digests) {
        try {
            RlhfData data = writeRows(local, List.of(method), _ -> {});
            Path kept = settings.out().resolve(DATA);
            return Optional.of(new RlhfInputs(digests, data.obstacle()))
                    .filter(_ -> files(data).stream()
                            .allMatch(name -> isSame(newRows().resolve(name), kept.resolve(name))));
        } catch (DataException | ConfigException | HubException different) {
            return Optional.empty();
        }
    }

    /** Plans the pipeline that {@code overwrite} would write, to name the stages that it would cost. */
    private ConfigException otherTask(RlhfSettings local) {
        Set<String> flags = changedFlags(CommandHeading.read(file()), method);
        RlhfData data = writeRows(local, methods, _ -> {});
        Discarded cost = discarded(writer(local, data, site(), _ -> {}).on(site()).content());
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
        ImitationStage.missing(settings).ifPresent(this::add);
        PipelineSettings selection = PipelineSettings.of(file(), settings.resume(), settings.overwrite());
        List<String> words = words(method);
        return new Pipeline(selection, new PipelinePlan(file(), kinds, Overrides.ofUrlKeys(words)), words, notes)
                .on(cluster).run(listener, stop,
                        run -> {
                            obstacle.ifPresent(
                                    reason -> run.endEarly("reinforcement learning has not started: " + reason));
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
