package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.Setting;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile;
import dev.hone.config.YamlFile.Section;
import dev.hone.hub.Hub;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelineSettings.Part;
import dev.hone.pipeline.stage.Gate;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.Stage.Makes;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.reward.judge.ModelReward;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.run.InputDigests;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.task.DataCheck;

/** The stages of a file in their order, with validated settings. */
public final class PipelinePlan {
    /** The folder of the result. */
    public static final String MODEL = "model";
    private static final String STAGE = "stage ";
    private static final String BEFORE = "before";
    private static final String TEMPLATE = "chat_template";
    /** Keys that can refer to the model of an earlier stage. */
    private static final List<String> POLICIES = List.of(BEFORE, "model", "model_name_or_path", "ref_model",
            "teacher_model", "rival", "update_base");
    private static final List<String> SCORERS = List.of("reward_model", "reward_model_path", "value_model",
            "cost_model", "cost_value_model");
    private static final List<String> MODELS = Stream.of(POLICIES, SCORERS, List.of(CompareStage.CANDIDATES))
            .flatMap(List::stream).toList();

    private final PipelineFile file;
    private final List<Stage> kinds;
    private final Path out;
    private final String writtenOut;
    private final Section common;
    private final List<String> results;
    private final Overrides overrides;
    private final Map<String, StageRanks> ranks = new HashMap<>();
    private final List<PipelineStage> stages = new ArrayList<>();
    private final Map<String, Made> made = new LinkedHashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    public PipelinePlan(Path file, List<Stage> kinds, Overrides flags) { this(new PipelineFile(file), kinds, flags); }

    /** Reads no model and no data; see {@link #fetch}. */
    public PipelinePlan(PipelineFile file, List<Stage> kinds, Overrides overrides) {
        YamlFile.Staged staged = file.resolved();
        this.writtenOut = overrides.take("out").isPresent() ? "" : file.out();
        this.file = file;
        this.kinds = kinds;
        this.overrides = overrides;
        Optional<String> folder = overrides.take("out").or(() -> staged.shared().text("out"));
        this.out = Path.of(folder.orElse("."));
        this.common = staged.shared().without("out", PipelineFile.RESULT);
        this.results = staged.shared().texts(PipelineFile.RESULT);
        if (folder.isEmpty()) {
            problems.add(staged.shared().problem("out", "the folder of the pipeline",
                    "Write out: runs/NAME at the top."));
        }
        Set<String> known = new HashSet<>(StageRanks.KEYS);
        staged.sections().forEach(section -> stage(section, known));
        common.keys().stream().filter(key -> !known.contains(key)).forEach(key -> problems.add(common.problem(key,
                "a key of at least one stage",
                "No stage has a setting of this name; hone help COMMAND lists the settings of a command.")));
        List<String> models = makers(each -> each.makes().isModel());
        if (delivers() && (!models.containsAll(results) || made.containsKey(MODEL))) {
            problems.add(staged.shared().problem(PipelineFile.RESULT,
                    "names of stages with a model: " + String.join(", ", models),
                    "The result goes into the folder model, so no stage can have this name."));
        }
        stages.forEach(this::refuseOwnModels);
        problems.addAll(overrides.problems(made.keySet()));
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    /** A training or a comparison cannot read a model that a later stage or the pipeline's result will replace. */
    private void refuseOwnModels(PipelineStage stage) {
        if (!stage.makesModel() && !(stage.kind() instanceof CompareStage)) { return; }
        List<String> written = new ArrayList<>(names().subList(stages.indexOf(stage) + 1, stages.size()));
        if (delivers()) { written.addAll(List.of(MODEL, "model-adapter")); }
        stage.config().inputs(Setting.Names.MODEL::equals).forEach((key, models) -> models.forEach(model -> ReadFiles
                .modelInside(STAGE + stage.name() + ": " + key, model, out, written).ifPresent(problems::add)));
    }

    /** Downloads the data sets and then the models of all stages, and replaces their names by paths. */
    public PipelinePlan fetch(PipelineSettings selection, Consumer<String> notes) {
        Hub hub = Models.names(notes);
        requireColumns(selection);
        if (downloads(Setting.Names.DATASET)) {
            stages.replaceAll(stage -> stage
                    .with(hub.resuming(StoredManifest.read(stage.folder()).settingsByWord())
                            .resolveData(stage.config())));
            requireColumns(selection);
        }
        stages.replaceAll(stage -> stage.with(hub.resolve(stage.config())));
        return this;
    }

    /** Checks the local files of the selected stages and their columns, if a download would precede the full check. */
    public void requireColumns(PipelineSettings selection) {
        if (!downloads(Setting.Names.MODEL) && !downloads(Setting.Names.DATASET)) { return; }
        requireData(stages.stream().filter(stage -> selection.part(stage.name(), names()) != Part.STAYS).toList(),
                stage -> DataCheck.require(stage.config()));
    }

    /** Whether an input of this kind names a repository on the hub. */
    private boolean downloads(Setting.Names kind) {
        return stages.stream().flatMap(stage -> stage.config().inputs(kind::equals).values().stream())
                .flatMap(List::stream).map(InputDigests::withoutOptions).anyMatch(Hub::isRemote);
    }

    /** Reports the faults of all these stages together. Data that an earlier stage will write cannot be checked. */
    public void requireData(List<PipelineStage> checked, Consumer<PipelineStage> check) {
        List<String> writers = makers(each -> each.makes() == Makes.DATA);
        List<String> faults = new ArrayList<>();
        for (PipelineStage stage : checked) {
            try {
                if (Collections.disjoint(writers, stage.uses())) { check.accept(stage); }
            } catch (DataException | ConfigException refused) {
                faults.add(STAGE + stage.name() + ": " + refused.getMessage());
            }
        }
        if (!faults.isEmpty()) { throw new DataException(String.join("\n", faults) + "\nNo stage has run."); }
    }

    /** The number of devices that train a stage together. */
    public int devices(PipelineStage stage) { return ranks(stage).devices(); }

    public StageRanks ranks(PipelineStage stage) { return ranks.getOrDefault(stage.name(), StageRanks.ONE); }

    /**
     * The settings of a stage for checks before its inputs exist. The model of each earlier stage is replaced by the
     * model that it starts from, which has the same shape and tokenizer. A chat template that such a stage saves with
     * its model is set explicitly. If a scorer starts from a classifier, one of its labels stands for the new head.
     */
    public Config provisional(PipelineStage stage) {
        Config config = stage.config().map(record -> ConfigReader.renamed(record,
                (names, given) -> List.of(names == Setting.Names.MODEL ? origin(given) : given)));
        for (String use : List.of("reward", "cost")) {
            List<String> labels = maker(text(stage.config(), use + "_model"))
                    .map(each -> Path.of(origin(each.model().toString())))
                    .filter(base -> Files.isRegularFile(base.resolve("config.json"))).map(ModelReward::labels)
                    .orElse(List.of());
            if (labels.size() > 1 && stage.kind().reader().knows(use + "_label")) {
                config = config.with(Map.of(use + "_label", labels.getFirst()));
            }
        }
        return withSavedTemplate(stage, config);
    }

    /** @param config the stage's settings, in which other models replace the results of earlier stages */
    Config withSavedTemplate(PipelineStage stage, Config config) {
        String template = text(config, TEMPLATE);
        Optional<PipelineStage> maker = maker(text(stage.config(), "model"));
        while (template.isEmpty() && maker.isPresent()) {
            template = text(maker.get().config(), TEMPLATE).replaceFirst("^none$", "");
            maker = maker(text(maker.get().config(), "model"));
        }
        return config.with(Map.of(TEMPLATE, template));
    }

    private String origin(String model) {
        return maker(model).map(stage -> origin(text(stage.config(), "model"))).orElse(model);
    }

    private Optional<PipelineStage> maker(String model) {
        return stages.stream().filter(stage -> stage.makesModel() && stage.model().toString().equals(model))
                .filter(stage -> !text(stage.config(), "model").equals(model)).findFirst();
    }

    private static String text(Config config, String key) { return config.toMap().getOrDefault(key, "").toString(); }

    /** Whether a value stands for the result of another stage. */
    static boolean isReference(String value) { return value.equals("previous") || value.startsWith(STAGE); }

    /** The value that refers to the result of a stage. */
    public static String reference(String stage) { return STAGE + stage; }

    /** The same file with further flags. */
    public PipelinePlan with(Map<String, ?> flags) { return new PipelinePlan(file, kinds, overrides.with(flags)); }

    public Path file() { return file.path(); }

    public Path out() { return out; }

    /** The value of {@code out} in the file; empty if a flag replaces it. */
    public String writtenOut() { return writtenOut; }

    /** The stages whose model can become the pipeline's. */
    public List<String> results() { return results; }

    /** The stage that chooses the result. */
    public Optional<PipelineStage> comparison() {
        return stages.reversed().stream().filter(stage -> stage.kind() instanceof CompareStage).findFirst();
    }

    private boolean delivers() { return !results.isEmpty() || comparison().isPresent(); }

    public List<PipelineStage> stages() { return List.copyOf(stages); }

    /** The gate that measures the threshold of a stage. */
    public Optional<PipelineStage> thresholdGate(PipelineStage stage) {
        return stages.stream().filter(other -> other.kind() instanceof Gate && stage.uses().contains(other.name()))
                .findFirst();
    }

    public List<String> names() { return stages.stream().map(PipelineStage::name).toList(); }

    /**
     * The model of a stage, which later stages refer to as {@code previous} or {@code stage NAME}, and its initial
     * model.
     */
    private record Made(Makes makes, Path model, Optional<Path> start) {}

    /** @param known receives the shared keys that the stage uses */
    private void stage(Section section, Set<String> known) {
        Optional<Stage> command = kinds.stream().filter(kind -> kind.name().equals(section.text("command").orElse("")))
                .findFirst();
        String name = section.text("name").or(() -> section.text("command")).orElse("");
        if (command.isEmpty()) {
            problems.add(section.problem("command", "the command of the stage: " + kinds.stream().map(Stage::name)
                    .collect(Collectors.joining(", ")), "Begin each stage with - command: NAME."));
        } else if (!name.matches("[A-Za-z0-9][A-Za-z0-9._+-]*")) {
            problems.add(section.problem("name", "letters, digits, dots and hyphens", "The stage's folder has this"
                    + " name."));
        } else if (made.containsKey(name)) {
            problems.add(section.problem("name", "a unique name",
                    "There already is a stage " + name + ": add name: another."));
        } else {
            Reading reading = new Reading(name, command.get(), section);
            common.keys().stream().filter(reading.reader::knows).forEach(known::add);
            reading.read();
        }
    }

    /** Earlier stages with a suitable model, in their order. */
    private List<String> makers(Predicate<Made> wanted) {
        return made.entrySet().stream().filter(each -> wanted.test(each.getValue())).map(Map.Entry::getKey).toList();
    }

    /** Reads and checks a stage after references to models are replaced. */
    private final class Reading {
        private final String name;
        private final Stage command;
        private final ConfigReader reader;
        private final List<Problem> stageProblems = new ArrayList<>();
        private final Set<String> uses = new LinkedHashSet<>();
        /** Models and data that will exist when the stage runs. */
        private final Set<Path> there = new HashSet<>();
        private final Section shared;
        private Section section;

        Reading(String name, Stage command, Section written) {
            this.name = name;
            this.command = command;
            this.reader = command.reader();
            this.shared = overrides.shared(common, reader);
            Section given = overrides.stage(name, written.mapTexts(text -> UrlKeys.restored(text, overrides.words())),
                    reader);
            PipelineStage.DECIDED.stream().filter(given.keys()::contains)
                    .forEach(key -> stageProblems.add(given.problem(key, "nothing", "The pipeline sets this value.")));
            this.section = given.without("command", "name", "out", "resume", "overwrite");
        }

        void read() {
            devices();
            models();
            PipelineStage.DATA.forEach(this::data);
            section.text(PipelineStage.THRESHOLD).filter(text -> text.startsWith(STAGE)).ifPresent(this::threshold);
            Path folder = out.resolve(name);
            section = section.with("out", folder.toString());
            missing(section);
            if (reader.knows("model") && MODELS.stream().noneMatch(section.keys()::contains)) { missing(shared); }
            Optional<Config> config = bound();
            config.ifPresent(settings -> stages.add(new PipelineStage(name, command, section, shared,
                    List.copyOf(uses), folder, settings)));
            made.put(name, new Made(command.makes(), folder.resolve("model"), config
                    .filter(settings -> command.makes() == Makes.POLICY)
                    .map(settings -> settings.get(ModelSettings.class).model())));
            for (Problem problem : stageProblems) {
                String place = overrides.place(name, problem.key())
                        .orElse(problem.where().isEmpty() ? section.place() : problem.where());
                problems.add(new Problem(STAGE + name + ": " + problem.key(), problem.found(), problem.expected(),
                        place, problem.advice()));
            }
        }

        /** Only training commands run on several devices. */
        private void devices() {
            StageRanks given = StageRanks.of(List.of(section, shared), stageProblems::add);
            if (command instanceof TrainingStage) { ranks.put(name, given); }
            if (given.devices() > 1 && command instanceof TrainingStage training && !training.rewards().isEmpty()) {
                stageProblems.add(section.problem("devices", "1 with the reward functions of a program",
                        "Other processes cannot call them: use a plug-in as the reward."));
            }
            section = StageRanks.removeFrom(section);
        }

        private Optional<Config> bound() {
            try {
                Config config = reader.bind(section, shared);
                command.require(config);
                stageProblems.addAll(ReadFiles.writtenOver(config.toMap()));
                return Optional.of(config);
            } catch (ConfigException refused) {
                stageProblems.addAll(refused.problems());
                return Optional.empty();
            }
        }

        /** By default, the model of the last stage with a policy is compared with that stage's initial model. */
        private void models() {
            List<String> keys = section.keys();
            POLICIES.stream().filter(keys::contains).forEach(key -> model(key, Makes.POLICY));
            SCORERS.stream().filter(keys::contains).forEach(key -> model(key, Makes.REWARD_MODEL));
            List<String> policies = makers(each -> each.makes() == Makes.POLICY);
            if (command instanceof CompareStage) {
                candidates(policies);
            } else if (reader.knows("model") && !keys.contains("model") && !keys.contains("model_name_or_path")
                    && !policies.isEmpty()) {
                use("model", policies.getLast());
            }
            if (reader.knows(BEFORE) && !keys.contains(BEFORE)) {
                Optional<Path> model = section.text("model").map(Path::of);
                made.values().stream().filter(each -> model.equals(Optional.of(each.model()))).findFirst()
                        .flatMap(Made::start).ifPresent(start -> makers(each -> each.model().equals(start)).stream()
                                .findFirst().ifPresentOrElse(stage -> use(BEFORE, stage),
                                        () -> section = section.with(BEFORE, start.toString())));
            }
        }

        /** By default, a comparison has the policies of all earlier stages. */
        private void candidates(List<String> policies) {
            String key = CompareStage.CANDIDATES;
            Section written = section;
            List<String> folders = new ArrayList<>();
            for (String text : written.keys().contains(key)
                    ? written.texts(key)
                    : policies.stream().map(PipelinePlan::reference).toList()) {
                section = written.with(key, text);
                model(key, Makes.POLICY);
                folders.addAll(section.texts(key));
            }
            if (!folders.isEmpty()) {
                section = written.with(key, Section.of(Map.of(key, folders), written.place()), key);
            }
        }

        private void model(String key, Makes wanted) {
            String text = section.text(key).orElse("");
            if (!isReference(text)) { return; }
            boolean previous = text.equals("previous");
            List<String> makers = makers(each -> previous ? each.makes() == wanted : each.makes().isModel());
            String stage = previous && !makers.isEmpty() ? makers.getLast() : text.replaceFirst(STAGE, "").strip();
            if (makers.contains(stage)) {
                use(key, stage);
                return;
            }
            stageProblems.add(section.problem(key, previous
                    ? "a folder, because no earlier stage creates a "
                            + (wanted == Makes.POLICY ? "policy" : "reward model")
                    : "an earlier stage with a model: " + String.join(", ", makers),
                    "A stage can only use the results of earlier stages."));
            section = section.with(key, "none"); // do not report it as missing too
            there.add(Path.of("none"));
        }

        /** Replaces each {@code stage NAME} among the files by the rows of that stage. */
        private void data(String key) {
            if (section.texts(key).stream().noneMatch(text -> text.startsWith(STAGE))) { return; }
            Section only = section
                    .without(section.keys().stream().filter(each -> !each.equals(key)).toArray(String[]::new));
            section = section.with(key, only.mapTexts(text -> rows(key, text)), key);
        }

        /** {@code stage NAME/FILE} selects another file of the stage. */
        private String rows(String key, String given) {
            if (!given.startsWith(STAGE)) { return given; }
            String reference = InputDigests.withoutOptions(given);
            if (Files.exists(Path.of(reference))) { return given; }
            String[] parts = reference.substring(STAGE.length()).strip().split("/", 2);
            String stage = parts[0];
            String file = parts.length == 1 ? Stage.ROWS : parts[1];
            List<String> makers = makers(each -> each.makes() == Makes.DATA);
            if (!makers.contains(stage)) {
                stageProblems.add(section.problem(key, "files, or an earlier stage that writes data"
                        + (makers.isEmpty() ? "" : ": " + String.join(", ", makers)),
                        "Only the commands generate and rate write data."));
            }
            stages.stream().filter(each -> each.name().equals(stage) && !each.kind().files().contains(file))
                    .forEach(each -> stageProblems.add(section.problem(key,
                            "a file of that stage: " + String.join(", ", each.kind().files()), "")));
            Path rows = out.resolve(stage).resolve(file);
            uses.add(stage);
            there.add(rows);
            return rows + given.substring(reference.length());
        }

        /** The pipeline sets the number after the gate has run. */
        private void threshold(String reference) {
            String gate = reference.substring(STAGE.length()).strip();
            if (stages.stream().anyMatch(stage -> stage.name().equals(gate) && Gate.testsCosts(stage.config()))) {
                uses.add(gate);
            } else {
                stageProblems.add(section.problem(PipelineStage.THRESHOLD,
                        "a number, or an earlier gate with cost_model and safety_data", ""));
            }
            if (section.text("cost_probability").filter(Boolean::parseBoolean).isEmpty()) {
                stageProblems.add(section.problem(PipelineStage.THRESHOLD, "a number",
                        "The limit of a gate is a probability, so it needs cost_probability: true."));
            }
            section = section.without(PipelineStage.THRESHOLD);
        }

        private void use(String key, String stage) {
            Path model = out.resolve(stage).resolve("model");
            section = section.with(key, model.toString());
            uses.add(stage);
            there.add(model);
        }

        /** Paths that do not exist, except results of other stages. */
        private void missing(Section in) {
            Stream.concat(PipelineStage.DATA.stream(), Stream.of("dataset_name", "dataset")).forEach(key -> in
                    .texts(key).stream().map(InputDigests::withoutOptions)
                    .filter(text -> !PipelineStage.GLOB.matcher(text).find()
                            && !Files.exists(DataFiles.onDisk(Path.of(text)))
                            && !Files.exists(Path.of(AnnotationFolder.withoutPart(text)))
                            && !there.contains(Path.of(text)) && !Hub.isName(text))
                    .forEach(
                            text -> stageProblems.add(in.problem(key, "existing files", "There is no " + text + "."))));
            MODELS.forEach(key -> in.texts(key).stream().map(Path::of)
                    .filter(folder -> !there.contains(folder) && !Files.isDirectory(folder)
                            && !Hub.isName(folder.toString()))
                    .forEach(folder -> stageProblems.add(in.problem(key,
                            "a model folder in Hugging Face format, previous, or stage NAME",
                            "There is no folder " + folder + "."))));
        }
    }
}
