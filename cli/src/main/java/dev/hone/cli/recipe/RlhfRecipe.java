package dev.hone.cli.recipe;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.cli.pipeline.RlhfCommand;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.UrlKeys;
import dev.hone.config.YamlFile.Section;
import dev.hone.model.hub.Models;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.rlhf.RlhfSettings;
import dev.hone.pipeline.stage.EvaluationStage;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.settings.ForecastSettings.DeviceKind;

/** Runs {@code hone rlhf} on people's ratings or on guidelines, and tests the models on new prompts. */
record RlhfRecipe(RecipeFile recipe, RecipeCommand.Settings settings, Command.Call call, Terminal terminal) {
    private static final String MODEL = "HuggingFaceTB/SmolLM2-135M";
    private static final int ANSWER_TOKENS = 80;
    /** The user's flags that also apply to the test. */
    private static final List<String> OF_TEST = List.of("device", "dtype", "threads");
    /** The recipe of guidelines does about half of the default work, because it is meant as a quick trial. */
    private static final Map<String, Object> BRIEF = Results.row("taught_prompts", 48, "ratings", 320,
            "comparisons", 40, "eval_strategy", "no");

    /** @param flags of {@code hone rlhf} */
    int run(List<String> flags) {
        new Checks()
                .require(settings.file().isEmpty(), "file", settings.file(), "no value for the recipe " + recipe.name(),
                        "Its file is pipeline.yaml in --out.")
                .done();
        RlhfCommand command = new RlhfCommand();
        Section given = ConfigReader.of(List.of()).given(flags, List.of());
        Path out = Path.of(given.text("out").orElse("runs/" + recipe.name() + "-recipe"));
        Path parent = Objects.requireNonNullElse(out.getParent(), Path.of(""));
        Path data = recipe.dataFolder(parent);
        Map<String, Object> task = recipe.equals(RecipeFile.GUIDELINES)
                ? Results.row("model", MODEL + "-Instruct", "prompts", data.resolve("prompts.jsonl"), "guidelines",
                        data.resolve("guidelines.md"), "system_prompt", ShopRequests.SYSTEM, "max_completion_length",
                        ANSWER_TOKENS, "out", out)
                : Results.row("model", MODEL, "chat_template", "none", "preferences",
                        data.resolve("preferences.jsonl"), "demonstrations", data.resolve("demonstrations.jsonl"),
                        "out", out);
        if (recipe.equals(RecipeFile.GUIDELINES)
                && Stream.of("skip", "teacher", "rater").noneMatch(given.keys()::contains)) {
            task.putAll(BRIEF);
        }
        if (settings.writeOnly()) { task.put("write_only", true); }
        if (given.keys().contains("skip")) { task.remove("demonstrations"); }
        task.keySet().removeAll(given.keys());
        List<String> words = Stream.concat(TrainingChoice.flags(task).stream(), flags.stream()).toList();
        Config config = command.reader().parse(command.arguments(words));
        recipe.writeData(parent, settings.sources(), terminal::note);
        if (settings.plan().isPresent()) { return plan(words, settings.plan().get()); }
        terminal.note("running hone rlhf " + UrlKeys.masked(Results.commandLine(words)));
        int code = run(command, words);
        if (code == 0 && !settings.writeOnly()) { test(config.get(RlhfSettings.class), data, given); }
        return code;
    }

    private int plan(List<String> task, DeviceKind device) {
        List<String> words = Stream.concat(Stream.of("rlhf", "--device", device.name()), task.stream()).toList();
        return run(call.commands().require("plan").meant(words, call.commands(), "hone", terminal::note), words);
    }

    private int run(Command command, List<String> words) {
        return command.run(new Command.Call(command.reader().parse(command.arguments(words)),
                Stream.concat(Stream.of(command.name()), words.stream()).toList(), call.commands()), terminal);
    }

    private void test(RlhfSettings task, Path data, Section given) {
        Map<String, Path> models = new LinkedHashMap<>(Map.of("input", task.model()));
        if (task.skip().isEmpty() && !task.followsGuidelines()) { models.put("sft", task.out().resolve("sft/model")); }
        models.put("result", task.out().resolve("model"));
        Map<String, Object> common = Results.row("data", data.resolve("test.jsonl").toString(), "prompt_field",
                "prompt",
                "chat_template", task.chatTemplate(), "max_completion_length",
                task.maxCompletionLength().orElse(ANSWER_TOKENS));
        common.putAll(task.followsGuidelines()
                ? Map.of("guidelines", data.resolve("guidelines.md"), "system_prompt",
                        given.text("system_prompt").orElse(ShopRequests.SYSTEM))
                : Map.of("reward", "regex(as=good, fact=check)"));
        OF_TEST.forEach(key -> given.text(key).ifPresent(value -> common.put(key, value)));
        Path folder = task.out().resolve("test");
        SequencedMap<String, List<TestAnswers.Answer>> answers = new LinkedHashMap<>();
        models.forEach((name, model) -> {
            terminal.note("testing the model " + name + " on new prompts");
            answers.put(name, answers(common, model, folder.resolve(name + "-greedy")));
        });
        TestAnswers scores = new TestAnswers(answers);
        terminal.result("");
        terminal.table(scores.table());
        scores.lines().forEach(terminal::result);
        terminal.result("A good answer " + (task.followsGuidelines()
                ? "keeps all guidelines"
                : "has all facts and no others, and does not repeat itself") + ". Read them in " + folder);
    }

    private List<TestAnswers.Answer> answers(Map<String, Object> common, Path model, Path out) {
        Map<String, Object> values = new HashMap<>(common);
        values.putAll(Map.of("model", model, "temperature", 0, "out", out));
        EvaluationStage.perform(Models.names(terminal::note)
                .resolve(new EvaluationStage().reader().parse(TrainingChoice.flags(values))), _ -> {}, _ -> {});
        return Results.rows(out.resolve("answers.jsonl"), Integer.MAX_VALUE).stream()
                .map(row -> new TestAnswers.Answer(row.path("prompt").asString(""),
                        row.at("/after/completion").asString(""), row.at("/after/reward").asDouble(0) >= 1))
                .toList();
    }
}
