package dev.hone.cli.sweep;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.Models;
import dev.hone.objective.Objective;
import dev.hone.pipeline.plan.PipelineStage;
import dev.hone.pipeline.stage.Stage;
import dev.hone.pipeline.stage.TrainingStage;
import dev.hone.train.checkpoint.ReadFiles;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.Methods;
import dev.hone.train.settings.RolloutSettings;
import dev.hone.train.settings.RunSettings;

/**
 * The trials of a sweep; each one is a stage with validated settings.
 *
 * @param base common settings of all trials
 * @param run folder, and whether to resume
 * @param trials swept values by stage
 * @param metrics candidates for the deciding metric, in order of preference
 */
record SweepPlan(SweepCommand.Settings settings, Section base, RunSettings run,
        Map<PipelineStage, Map<String, String>> trials, List<String> metrics) {
    /** Prefix of a trial's folder, followed by its number from 1. */
    static final String TRIAL = "trial-";

    /** The setting that ends a part of the run. */
    static final String STOP_AT = "stop_at";

    private static final String COMMAND = "command";
    private static final List<String> REWARDS = List.of("eval_reward", "reward");
    private static final List<String> ACCURACIES = List.of("eval_rewards/accuracies", "eval_accuracy",
            "eval_mean_token_accuracy");
    private static final Set<String> HELD_OUT_KEYS = Set.of("eval_split", "dataset_text_field", "messages_field",
            "prompt_field", "completion_field", "prompt_tokens", "dialogue_format", "chat_template", "max_length",
            "truncation_mode", "completion_only_loss", "assistant_only_loss");

    /** @throws ConfigException with the mistakes of all trials, before the first one runs */
    static SweepPlan read(Command.Call call, Terminal terminal) {
        List<String> words = call.words().subList(1, call.words().size());
        ConfigReader sweepReader = ConfigReader.of(SweepCommand.Settings.class);
        Optional<String> first = words.stream().findFirst().filter(word -> !word.matches("-.*|.*\\.ya?ml"));
        List<String> rest = words.subList(first.isPresent() ? 1 : 0, words.size());
        String name = first.or(() -> sweepReader.given(rest, List.of("config")).text(COMMAND))
                .orElseThrow(() -> new ConfigException(new Problem("sweep", "no method", "a command that trains", "",
                        "For example: hone sweep sft --model …, or command: sft in the file.")));
        Command command = call.commands().require(name).meant(rest, call.commands(), "hone sweep", terminal::note);
        if (!(command.stage().orElse(null) instanceof TrainingStage method)) {
            throw new ConfigException(
                    new Problem("sweep", name, "a command that trains", "", "For example sft or dpo."));
        }
        ConfigReader reader = Methods
                .reader(Stream.concat(method.settings().stream(), Stream.of(SweepCommand.Settings.class)).toList());
        Section given = reader.given(rest, command.bare(rest)).without(COMMAND);
        SweepCommand.Settings settings = sweepReader.pick(given).get(SweepCommand.Settings.class);
        Section base = given.without(sweepReader.keys().toArray(String[]::new));
        if (base.keys().contains(STOP_AT)) {
            throw new ConfigException(base.problem(STOP_AT, "nothing", "The sweep sets this value: see"
                    + " reduction_factor."));
        }
        SweepSpace space = SweepSpace.of(base, method.reader());
        Section shared = base.without(space.keys().toArray(String[]::new));
        RunSettings run = ConfigReader.of(RunSettings.class).pick(shared).get(RunSettings.class);
        // The trials of a resumed sweep are already trained.
        if (settings.metric().isEmpty() && !(run.resume() && Files.exists(run.out()))) {
            requireComparable(base, space);
        }
        Section common = base.without("out", "resume", "overwrite");
        return new SweepPlan(settings, common, run,
                new Trials(method, common, run).read(space.trials(settings.nTrials(), settings.sweepSeed()), settings),
                metrics(method, settings, space.keys()));
    }

    private static void requireComparable(Section base, SweepSpace space) {
        for (String key : space.keys()) {
            if (HELD_OUT_KEYS.contains(key)) {
                throw new ConfigException(base.problem(key,
                        "one value, because it changes the held-out rows or their tokens",
                        "The trial with the easiest tokens would win. Compare such runs with hone evaluate, or name a"
                                + " --metric that does not depend on them."));
            }
        }
    }

    private static List<String> metrics(Stage method, SweepCommand.Settings settings, List<String> swept) {
        if (!settings.metric().isEmpty()) { return List.of(settings.metric()); }
        List<Class<? extends Record>> objective = method.settings().stream().filter(Objective.class::isAssignableFrom)
                .toList();
        boolean otherLosses = ConfigReader.of(objective).keys().stream().anyMatch(swept::contains);
        return Stream.of(method.settings().contains(RolloutSettings.class) ? REWARDS : List.<String>of(),
                otherLosses ? ACCURACIES : List.<String>of(), List.of("eval_loss")).flatMap(List::stream).toList();
    }

    /** Creates a stage for each trial. */
    private record Trials(Stage method, Section base, RunSettings run) {
        Map<PipelineStage, Map<String, String>> read(List<Map<String, String>> values, SweepCommand.Settings settings) {
            Set<Problem> problems = new LinkedHashSet<>();
            Map<PipelineStage, Map<String, String>> stages = new LinkedHashMap<>();
            for (Map<String, String> each : values) {
                String name = TRIAL + (stages.size() + 1);
                Section section = base.with("out", run.out().resolve(name).toString());
                for (Map.Entry<String, String> value : each.entrySet()) {
                    section = section.with(value.getKey(), value.getValue());
                }
                if (!section.keys().contains("samples")) { section = section.with("samples", "0"); }
                Section nothing = section.without(section.keys().toArray(String[]::new));
                try {
                    Config config = method.reader().bind(section, nothing);
                    method.require(config);
                    ReadFiles.requireApart(config.toMap());
                    requireHeldOut(config, settings);
                    stages.put(new PipelineStage(name, method, section, nothing, List.of(), run.out().resolve(name),
                            Models.names(System.err::println)
                                    .resuming(StoredManifest.read(run.out().resolve(name)).settingsByWord())
                                    .resolve(config)),
                            each);
                } catch (ConfigException refused) {
                    problems.addAll(refused.problems());
                }
            }
            if (!problems.isEmpty()) { throw new ConfigException(List.copyOf(problems)); }
            return stages;
        }

        private void requireHeldOut(Config config, SweepCommand.Settings settings) {
            DataSettings data = config.get(DataSettings.class);
            boolean measured = method.settings().contains(RolloutSettings.class)
                    || !settings.metric().isEmpty() && !settings.metric().startsWith("eval_");
            if (!measured && data.evalData().isEmpty() && data.evalSplit() == 0) {
                throw new ConfigException(new Problem("eval_split", "0", "held-out rows to compare the trials", "",
                        "Set eval_split 0.1, or other files as eval_data: on training rows, the trial that"
                                + " memorises them best would win."));
            }
        }
    }

    List<PipelineStage> stages() { return List.copyOf(trials.keySet()); }

    /** The parts of the run after which trials are compared, as shares; the last one is 1. */
    List<Double> parts() {
        List<Double> parts = new ArrayList<>(List.of(1.0));
        int factor = settings.reductionFactor();
        for (int left = trials.size() / factor; factor > 1 && left > 0; left /= factor) {
            parts.addFirst(parts.getFirst() / factor);
        }
        return parts;
    }
}
