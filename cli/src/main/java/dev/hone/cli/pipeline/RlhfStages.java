package dev.hone.cli.pipeline;

import module java.base;
import dev.hone.cli.Commands;
import dev.hone.config.Config;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.io.Results;
import dev.hone.train.choice.RlhfStage;
import dev.hone.train.choice.RunEstimate;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.task.TaskReader;

/** Chooses the stages of {@code hone rlhf} and their settings, as the content of a pipeline file. */
final class RlhfStages {
    private static final String DEMONSTRATIONS = "demonstrations";
    private static final String SFT = "sft";
    private static final String REWARD = "reward";
    private static final String GATE = "gate";
    private static final String MODEL = "model";
    private static final String DATA = "data";
    private static final String EVAL_DATA = "eval_data";
    private static final String REWARD_MODEL = "reward_model";
    private static final String PTX_DATA = "ptx_data";
    private static final String TEMPLATE = "chat_template";
    /** Keys for the policy's chat template. An encoder reads the texts without one. */
    private static final List<String> OF_TEMPLATE = List.of(TEMPLATE, "chat_template_kwargs", "system_prompt");

    private final RlhfSettings named;
    private final Commands commands;
    /** The user's values for each stage. */
    private final Map<String, Map<String, Object>> given = new LinkedHashMap<>();
    private final Consumer<String> notes;

    /**
     * @param named with the user's names of models
     * @throws ConfigException with the mistakes in the flags for the stages
     */
    RlhfStages(RlhfSettings named, List<String> flags, Commands commands, Consumer<String> notes) {
        this.named = named;
        this.commands = commands;
        this.notes = notes;
        Overrides overrides = new Overrides(flags);
        List<Problem> problems = new ArrayList<>();
        for (String key : List.of(DATA, EVAL_DATA, REWARD_MODEL)) {
            overrides.take(key).ifPresent(value -> problems.add(new Problem(key, value, "no value", "flag --" + key,
                    "hone rlhf takes --preferences, --demonstrations, --prompts and --reward_base.")));
        }
        if (!named.demonstrations().isEmpty()) { given.put(DEMONSTRATIONS, overrides(overrides, DEMONSTRATIONS, SFT)); }
        for (String stage : List.of(SFT, REWARD, GATE, named.method().command())) {
            given.put(stage, overrides(overrides, stage, stage));
        }
        problems.addAll(overrides.problems(given.keySet()));
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
    }

    private Map<String, Object> overrides(Overrides overrides, String stage, String command) {
        return new LinkedHashMap<>(overrides.values(stage, commands.require(command).reader()));
    }

    /**
     * @param local the settings with folders instead of the names of models
     * @param written the folder that has the rows now
     * @param kept the folder in which the stages will find them
     */
    Map<String, Object> choose(RlhfSettings local, RlhfData data, Path written, Path kept) {
        Rows rows = new Rows(data.rows(), written, kept);
        List<Map<String, Object>> stages = new ArrayList<>(sft(local, rows));
        List<String> results = new ArrayList<>(List.of(SFT));
        if (data.obstacle().isEmpty()) {
            stages.addAll(List.of(reward(local, rows), gate(rows), policy(local, rows, data)));
            results.addFirst(named.method().command());
        }
        return Results.row("out", named.out().toString(), PipelineResult.KEY, results, "stages", stages);
    }

    private record Rows(StageRows rows, Path written, Path kept) {
        Data of(String kind) { return new Data(keys(written, kind), keys(kept, kind)); }

        private Map<String, Object> keys(Path folder, String kind) {
            Map<String, Object> keys = Results.row(DATA, files(folder, kind), EVAL_DATA,
                    files(folder, StageRows.heldOut(kind)));
            keys.values().remove(List.of());
            return keys;
        }

        List<String> files(Path folder, String name) {
            return rows.count(name) > 0 ? List.of(folder.resolve(StageRows.file(name)).toString()) : List.of();
        }
    }

    /** The keys for the training and the held-out rows of a stage: where they are now, and where they will be. */
    private record Data(Map<String, Object> written, Map<String, Object> kept) {}

    /** The preferred answers come after the demonstrations, because a model writes like the rows that it saw last. */
    private List<Map<String, Object>> sft(RlhfSettings local, Rows rows) {
        int demonstrations = rows.rows().count(StageRows.DEMONSTRATIONS);
        int preferred = rows.rows().count(StageRows.PREFERRED);
        List<Map<String, Object>> stages = new ArrayList<>();
        RlhfStage kind = new RlhfStage.Sft(demonstrations + preferred);
        String start = named.model().toString();
        if (demonstrations > 0 && preferred > 0) {
            Map<String, Object> values = values(DEMONSTRATIONS);
            values.keySet().removeIf(key -> key.contains("verdict"));
            values.put("verdict", false); // the pipeline's verdict compares with the initial model
            stages.add(training(DEMONSTRATIONS, SFT, kind, values, Map.of(MODEL, local.model()),
                    Results.row(MODEL, start), rows.of(StageRows.DEMONSTRATIONS)));
            start = PipelinePlan.reference(DEMONSTRATIONS);
        }
        if (preferred == 0) { // the stage sft then learns the demonstrations
            given(DEMONSTRATIONS).forEach(given(SFT)::putIfAbsent);
        }
        stages.add(training(SFT, SFT, kind, values(SFT),
                Map.of(MODEL, local.model()), Results.row(MODEL, start),
                rows.of(preferred > 0 ? StageRows.PREFERRED : StageRows.DEMONSTRATIONS)));
        return stages;
    }

    private Map<String, Object> reward(RlhfSettings local, Rows rows) {
        Map<String, Object> values = values(REWARD);
        Path base = local.rewardBase().orElse(local.model());
        if (TaskReader.isEncoder(base)) { withoutTemplate(values, REWARD); }
        return training(REWARD, REWARD, new RlhfStage.RewardModel(), values, Map.of(MODEL, base),
                Results.row(MODEL, named.rewardBase().map(Path::toString).orElse(PipelinePlan.reference(SFT))),
                rows.of(StageRows.PAIRS));
    }

    /** Removes the keys of the policy's template, unless the user has given them to this stage alone. */
    private void withoutTemplate(Map<String, Object> values, String stage) {
        Map<String, Object> policy = values(SFT);
        OF_TEMPLATE.stream()
                .filter(key -> !given(stage).containsKey(key) || Objects.equals(given(stage).get(key), policy.get(key)))
                .forEach(values::remove);
    }

    /** The reward model has saved the template that it reads. */
    private Map<String, Object> gate(Rows rows) {
        Map<String, Object> stage = Results.row("command", GATE, REWARD_MODEL, PipelinePlan.reference(REWARD), DATA,
                rows.files(rows.kept(), StageRows.heldOut(StageRows.PAIRS)), "fail_if_length_suffices",
                true);
        Map<String, Object> values = new LinkedHashMap<>(given(GATE));
        values.remove(PipelineStage.DEVICES);
        withoutTemplate(values, GATE);
        stage.putAll(typed(values,
                read(commands.require(GATE).reader(), Map.of(REWARD_MODEL, REWARD, DATA, List.of(DATA)), values)));
        return stage;
    }

    private Map<String, Object> policy(RlhfSettings local, Rows rows, RlhfData data) {
        String method = named.method().command();
        Map<String, Object> values = values(method);
        named.maxCompletionLength().ifPresent(length -> values.putIfAbsent("max_completion_length", length));
        if (data.plain()) { values.putIfAbsent(TEMPLATE, "none"); }
        Data files = rows.of(StageRows.PROMPTS);
        if (commands.require(method).reader().knows(PTX_DATA) && rows.rows().count(StageRows.PREFERRED) > 0) {
            files.written().put(PTX_DATA, rows.files(rows.written(), StageRows.PREFERRED));
            files.kept().put(PTX_DATA, rows.files(rows.kept(), StageRows.PREFERRED));
        }
        return training(method, method, new RlhfStage.Policy(data.longestAnswer()), values,
                Map.of(MODEL, local.model(), REWARD_MODEL, local.rewardBase().orElse(local.model())),
                Results.row(MODEL, PipelinePlan.reference(SFT), REWARD_MODEL, PipelinePlan.reference(REWARD)), files);
    }

    private Map<String, Object> given(String stage) { return given.getOrDefault(stage, Map.of()); }

    /** The user's values for a training, with the defaults of {@code hone rlhf}. */
    private Map<String, Object> values(String stage) {
        Map<String, Object> values = new LinkedHashMap<>();
        if (!named.chatTemplate().isEmpty()) { values.put(TEMPLATE, named.chatTemplate()); }
        if (named.skipBadRows()) { values.put("skip_bad_rows", true); }
        values.putAll(given(stage));
        return values;
    }

    /**
     * A stage with the settings that {@code hone train} would choose.
     *
     * @param standIns by key, existing models with the same shape and tokenizer as the results of earlier stages
     * @param models by key, as the file names them
     */
    private Map<String, Object> training(String name, String method, RlhfStage kind,
            Map<String, Object> values, Map<String, Path> standIns, Map<String, Object> models, Data data) {
        Map<String, Object> stage = Results.row("command", method);
        if (!name.equals(method)) { stage.put("name", name); }
        stage.putAll(models);
        stage.putAll(data.kept());
        Optional<String> devices = Optional.ofNullable(values.remove(PipelineStage.DEVICES)).map(String::valueOf);
        devices.ifPresent(count -> stage.put(PipelineStage.DEVICES, count));

        Map<String, Object> all = new LinkedHashMap<>(standIns);
        all.putAll(data.written());
        all.putAll(Map.of("out", named.out().resolve(name), "overwrite", true)); // a former run has no influence
        int ranks = devices.filter(count -> count.matches("[1-9]\\d{0,3}")).map(Integer::parseInt).orElse(1);
        TrainingChoice choice = TrainingChoice.of(Objectives.find(method).orElseThrow(), kind,
                reader -> read(reader, all, values), TrainingChoice.Site.local(ranks, notes));
        notes.accept("stage " + name + ": " + String.join(" ", choice.flags()));
        choice.estimate().map(RunEstimate::notices).orElse(List.of()).forEach(notice -> notice.sendTo(notes));

        stage.putAll(typed(values, read(choice.methodReader(), all, values)));
        stage.putAll(choice.settings());
        return stage;
    }

    /** @param flags are read as on a command line, and replace the other values */
    private static Config read(ConfigReader reader, Map<String, Object> values, Map<String, Object> flags) {
        return reader.preset(values, "hone rlhf")
                .parse(flags.entrySet().stream().map(flag -> "--" + flag.getKey() + "=" + flag.getValue()).toList(),
                        List.of());
    }

    /** The values of flags as they were read, because a file distinguishes numbers from texts. */
    private static Map<String, Object> typed(Map<String, Object> flags, Config read) {
        Map<String, Object> typed = new LinkedHashMap<>(flags);
        Map<String, Object> all = read.toMap();
        typed.replaceAll(all::getOrDefault);
        return typed;
    }
}
