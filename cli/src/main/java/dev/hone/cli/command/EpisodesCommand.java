package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeEnd;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.Policy;
import dev.hone.environment.Task;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.reward.Score;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.TemplateVariables;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RolloutSettings;

/** {@code hone episodes}: plays episodes in an environment and keeps the good ones as training data. */
public final class EpisodesCommand extends Command {
    private static final int TOGETHER = 64;

    @SettingGroup("Tasks and output")
    record Settings(
            @Setting(names = Setting.Names.DATASET, required = true, doc = "Files with tasks: a prompt and the columns"
                    + " that the environment needs.")
            List<String> data,
            @Setting(files = true, doc = "Chat template: a built-in name or a .jinja file; empty = the model's"
                    + " template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false. A column with the same"
                    + " name overrides them.")
            Map<String, String> chatTemplateKwargs,
            @Setting(value = "4", min = 1, max = 100_000, doc = "Number of episodes per task. With more than one,"
                    + " temperature is 1 if it is not set.")
            int numReturnSequences,
            @Setting(value = "1", doc = "Minimum reward of the episodes to keep.")
            double minReward,
            @Setting(required = true, doc = "File for the episodes, as JSON Lines: conversations with tool calls, for"
                    + " hone sft.")
            Path out) {}

    public EpisodesCommand() {
        super("episodes",
                List.of(ModelSettings.class, WeightSettings.class, Settings.class, RolloutSettings.Environment.class,
                        TextGenerator.Settings.class));
    }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claimFiles(List.of(call.get(Settings.class).out()));
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        RolloutSettings.Environment environment = call.get(RolloutSettings.Environment.class);
        if (!(environment.source().orElse(null) instanceof EpisodePlayer player)) {
            new Checks().require(false, "environment", environment.environment().orElse("nothing"),
                    "an environment with tools, such as Stock.java").done();
            return 2;
        }
        List<Sample> rows = DatasetReader.read(settings.data(), ReadOptions.defaults().withKind(DataKind.PROMPTS))
                .samples();
        TextGenerator.Settings sampling = call.get(TextGenerator.Settings.class);
        try (player;
                TextGenerator generator = TextGenerator.open(call.get(ModelSettings.class),
                        call.get(WeightSettings.class), settings.chatTemplate(), settings.chatTemplateKwargs(),
                        settings.numReturnSequences() == 1 ? sampling : sampling.varied(),
                        settings.numReturnSequences(), List.of(),
                        terminal::note);
                Results results = new Results(Optional.of(settings.out()), terminal::result)) {
            ChatTemplate template = generator.model().template().orElseThrow(() -> new DataException(
                    "the model has no chat template, which is needed to format tool results: choose one with"
                            + " chat_template"));
            Policy policy = new Policy(generator.engine(), generator.model().tokenizer(), template);
            Tally tally = new Tally();
            for (int from = 0; from < rows.size(); from += TOGETHER) {
                List<Task> tasks = IntStream.range(from, Math.min(rows.size(), from + TOGETHER))
                        .mapToObj(i -> task(i, rows.get(i), generator)).toList();
                Set<Map<String, Object>> known = new HashSet<>();
                for (Episode episode : player.play(tasks, policy, generator.config())) {
                    OptionalDouble reward = tally.add(episode);
                    if (reward.isEmpty() || reward.getAsDouble() < settings.minReward() || tally.isCut(episode)) {
                        continue;
                    }
                    Map<String, Object> row = row(episode, tasks.get(episode.task() - from), player, policy,
                            generator.config().stop().tokens());
                    row.put("reward", reward.getAsDouble());
                    if (known.add(row)) {
                        tally.kept++;
                        results.write(row);
                    } else {
                        tally.equal++;
                    }
                }
                if (from + TOGETHER < rows.size()) {
                    terminal.note(
                            String.format(Locale.ROOT, "%,d of %,d tasks · %s", from + TOGETHER, rows.size(), tally));
                }
            }
            results.complete();
            terminal.result(tally.toString());
            tally.advice(settings.minReward()).ifPresent(terminal::note);
        }
        return 0;
    }

    /** Counts episodes. */
    private static final class Tally {
        private final DoubleSummaryStatistics rewards = new DoubleSummaryStatistics();
        private int kept;
        private int equal;
        private int unusable;
        private int cut;
        private double calls;

        /** The reward of the episode, if it has one. */
        OptionalDouble add(Episode episode) {
            calls += episode.metrics().getOrDefault("tools/call_frequency", 0.0);
            Optional<Score> score = episode.reward().filter(Score::usable);
            if (score.isEmpty()) {
                unusable++;
                return OptionalDouble.empty();
            }
            rewards.accept(score.get().total());
            return OptionalDouble.of(score.get().total());
        }

        /** Whether the limit of tokens has ended a good episode. Its last reply is no example to learn from. */
        boolean isCut(Episode episode) {
            if (episode.metrics().getOrDefault(EpisodeEnd.TOKENS.metric(), 0.0) == 0) { return false; }
            cut++;
            return true;
        }

        private long played() { return rewards.getCount() + unusable; }

        @Override public String toString() {
            return String.format(Locale.ROOT,
                    "kept %,d of %,d episodes, mean reward %.3f, %.1f tool calls per episode%s%s%s",
                    kept, played(), rewards.getAverage(), calls / Math.max(1, played()),
                    equal == 0 ? "" : String.format(Locale.ROOT, ", %,d duplicates left out", equal),
                    cut == 0 ? "" : String.format(Locale.ROOT, ", %,d truncated by max_new_tokens left out", cut),
                    unusable == 0 ? "" : String.format(Locale.ROOT, ", %,d without a reward", unusable));
        }

        /** The likely reason if no episode was kept. */
        Optional<String> advice(double minReward) {
            if (kept > 0) { return Optional.empty(); }
            if (rewards.getCount() == 0) {
                return Optional
                        .of("no episode has a reward: the environment needs a method with @Reward, or it failed");
            }
            if (cut > 0) { return Optional.of("all good episodes were longer than max_new_tokens: raise it"); }
            return Optional.of(calls == 0
                    ? "the model called no tool: use a model that was trained with tools, or describe the form of a call in"
                            + " the prompt"
                    : String.format(Locale.ROOT,
                            "the best episode has reward %s, but min_reward is %s: play more episodes with"
                                    + " num_return_sequences, or use a larger model",
                            rewards.getMax(), minReward));
        }
    }

    private static Task task(int index, Sample row, TextGenerator generator) {
        Passage.Dialogue prompt = (Passage.Dialogue) row.prompt();
        return new Task(index, prompt.messages(), prompt.tools(), generator.prompts().encode(prompt), row.fields(),
                prompt.variables());
    }

    /** @param ends tokens that end a reply */
    private static Map<String, Object> row(Episode episode, Task task, EpisodePlayer player, Policy policy,
            Set<Integer> ends) {
        Map<String, Object> row = new LinkedHashMap<>();
        if (!task.variables().isEmpty()) { row.put(TemplateVariables.NAME, task.variables()); }
        List<Message> messages = episode.conversation(task);
        List<?> tools = player.tools(task);
        if (!writesCalls(policy.template())) {
            row.put("messages",
                    withCallsAsText(messages, episode.replies(policy.tokenizer(), ends).iterator()).stream()
                            .map(Message::toMap)
                            .toList());
            return row;
        }
        row.put("messages", messages.stream().map(Message::toMap).toList());
        if (!tools.isEmpty()) { row.put("tools", tools); }
        return row;
    }

    /** Whether a conversation can have calls apart from its text. */
    private static boolean writesCalls(ChatTemplate template) {
        String name = "probe_7f3a";
        Message call = Message.assistant("")
                .withToolCalls(List.of(new Message.Call(Message.Call.id(0), name, Map.of())));
        try {
            return template.render(List.of(Message.user("Question"), call), ChatTemplate.Options.WHOLE).text()
                    .contains(name);
        } catch (TemplateException refused) {
            return true; // it needs another form of calls
        }
    }

    private static List<Message> withCallsAsText(List<Message> messages, Iterator<String> replies) {
        return messages.stream().map(each -> each.role() == Role.ASSISTANT && replies.hasNext()
                ? Message.assistant(replies.next())
                : each).toList();
    }
}
