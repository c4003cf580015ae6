package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Commands;
import dev.hone.cli.StageCommand.Makes;
import dev.hone.cli.StageCommand;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.YamlFile;
import dev.hone.hub.Hub;
import dev.hone.model.hub.Models;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.settings.ModelSettings;

/** The stages of a file in their order, with validated settings. */
final class PipelinePlan {
    private static final String STAGE = "stage ";
    private static final String BEFORE = "before";
    private static final List<String> MODELS = Stream.of(PipelineStage.POLICIES, PipelineStage.REWARD_MODELS)
            .flatMap(List::stream).toList();

    private final Commands commands;
    private final Path out;
    private final Section shared;
    private final List<PipelineStage> stages = new ArrayList<>();
    private final Map<String, Made> made = new LinkedHashMap<>();
    private final List<Problem> problems = new ArrayList<>();

    PipelinePlan(Path file, Commands commands) {
        YamlFile.Staged staged = YamlFile.staged(file, "stages");
        this.commands = commands;
        this.out = Path.of(staged.shared().text("out").orElse("."));
        this.shared = staged.shared().without("out");
        if (staged.shared().text("out").isEmpty()) {
            problems.add(staged.shared().problem("out", "the folder of the pipeline",
                    "Write out: runs/NAME at the top."));
        }
        Set<String> known = new HashSet<>();
        staged.sections().forEach(section -> stage(section, known));
        shared.keys().stream().filter(key -> !known.contains(key)).forEach(key -> problems.add(shared.problem(key,
                "a key of at least one stage",
                "No stage has a setting of this name; hone help COMMAND lists the settings of a command.")));
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    Path out() { return out; }

    List<PipelineStage> stages() { return List.copyOf(stages); }

    List<String> names() { return stages.stream().map(PipelineStage::name).toList(); }

    /**
     * The model of a stage, which later stages refer to as {@code previous} or {@code stage NAME}, and its initial
     * model.
     */
    private record Made(Makes makes, Path model, Optional<Path> start) {}

    /** @param known receives the shared keys that the stage uses */
    private void stage(Section section, Set<String> known) {
        Optional<StageCommand> command = section.text("command").flatMap(commands::find)
                .filter(StageCommand.class::isInstance).map(StageCommand.class::cast);
        String name = section.text("name").or(() -> section.text("command")).orElse("");
        if (command.isEmpty()) {
            problems.add(section.problem("command", "the command of the stage: " + commands.all().stream()
                    .filter(StageCommand.class::isInstance).map(each -> each.name())
                    .collect(Collectors.joining(", ")), "Begin each stage with - command: NAME."));
        } else if (!name.matches("[A-Za-z0-9][A-Za-z0-9._+-]*")) {
            problems.add(section.problem("name", "letters, digits, dots and hyphens", "The stage's folder has this"
                    + " name."));
        } else if (made.containsKey(name)) {
            problems.add(section.problem("name", "a unique name",
                    "There already is a stage " + name + ": add name: another."));
        } else {
            Reading reading = new Reading(name, command.get(), section);
            shared.keys().stream().filter(reading.reader::knows).forEach(known::add);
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
        private final StageCommand command;
        private final ConfigReader reader;
        private final List<Problem> own = new ArrayList<>();
        private final Set<String> uses = new LinkedHashSet<>();
        /** Models that will exist when the stage runs. */
        private final Set<Path> there = new HashSet<>();
        private Section section;

        Reading(String name, StageCommand command, Section given) {
            this.name = name;
            this.command = command;
            this.reader = command.reader();
            PipelineStage.DECIDED.stream().filter(given.keys()::contains)
                    .forEach(key -> own.add(given.problem(key, "nothing", "The pipeline sets this value.")));
            this.section = given.without("command", "name", "out", "resume", "overwrite");
        }

        void read() {
            models();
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
            own.forEach(problem -> problems.add(new Problem(STAGE + name + ": " + problem.key(), problem.found(),
                    problem.expected(), problem.where().isEmpty() ? section.place() : problem.where(),
                    problem.advice())));
        }

        private Optional<Config> bound() {
            try {
                Config config = reader.bind(section, shared);
                command.require(config);
                own.addAll(ReadFiles.writtenOver(config.toMap()));
                return Optional.of(own.isEmpty()
                        ? Models.names(System.err::println).resolve(config)
                        : config);
            } catch (ConfigException refused) {
                own.addAll(refused.problems());
                return Optional.empty();
            }
        }

        /** By default, the model of the last stage with a policy is compared with that stage's initial model. */
        private void models() {
            List<String> keys = section.keys();
            PipelineStage.POLICIES.stream().filter(keys::contains).forEach(key -> model(key, Makes.POLICY));
            PipelineStage.REWARD_MODELS.stream().filter(keys::contains).forEach(key -> model(key, Makes.REWARD_MODEL));
            List<String> policies = makers(each -> each.makes() == Makes.POLICY);
            if (reader.knows("model") && !keys.contains("model") && !keys.contains("model_name_or_path")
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

        private void model(String key, Makes wanted) {
            String text = section.text(key).orElse("");
            boolean previous = text.equals("previous");
            if (!previous && !text.startsWith(STAGE)) { return; }
            List<String> makers = makers(each -> previous ? each.makes() == wanted : each.makes() != Makes.NOTHING);
            String stage = previous && !makers.isEmpty() ? makers.getLast() : text.replaceFirst(STAGE, "").strip();
            if (makers.contains(stage)) {
                use(key, stage);
                return;
            }
            own.add(section.problem(key, previous
                    ? "a folder, because no earlier stage creates a "
                            + (wanted == Makes.POLICY ? "policy" : "reward model")
                    : "an earlier stage with a model: " + String.join(", ", makers),
                    "A stage can only use the results of earlier stages."));
            section = section.with(key, "none"); // do not report it as missing too
            there.add(Path.of("none"));
        }

        private void use(String key, String stage) {
            Path model = out.resolve(stage).resolve("model");
            section = section.with(key, model.toString());
            uses.add(stage);
            there.add(model);
        }

        /** Paths that do not exist, except models of other stages. */
        private void missing(Section in) {
            Stream.concat(PipelineStage.DATA.stream(), Stream.of("dataset_name", "dataset")).forEach(key -> in
                    .texts(key).stream()
                    .filter(text -> !PipelineStage.GLOB.matcher(text).find() && !Files.exists(Path.of(text))
                            && !Hub.isName(text))
                    .forEach(text -> own.add(in.problem(key, "existing files", "There is no " + text + "."))));
            MODELS.forEach(key -> in.texts(key).stream().map(Path::of)
                    .filter(folder -> !there.contains(folder) && !Files.isDirectory(folder)
                            && !Hub.isName(folder.toString()))
                    .forEach(folder -> own.add(in.problem(key,
                            "a model folder in Hugging Face format, previous, or stage NAME",
                            "There is no folder " + folder + "."))));
        }
    }
}
