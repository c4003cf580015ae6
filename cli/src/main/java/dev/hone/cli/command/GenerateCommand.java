package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.ReplyStream;
import dev.hone.cli.Results;
import dev.hone.cli.Terminal;
import dev.hone.cli.TextGenerator;
import dev.hone.cli.WeightSettings;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.RewardScores;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationListener;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.train.loop.Resources;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;

/** {@code hone generate}: completions of prompts. */
public final class GenerateCommand extends Command {
    @SettingGroup("Prompts and output")
    record Settings(
            @Setting(doc = "Prompt: a user message if the model has a chat template, otherwise a text to"
                    + " continue.")
            Optional<String> prompt,
            @Setting(names = Setting.Names.DATASET, doc = "Files with prompts, instead of --prompt: .txt (one per"
                    + " line), .jsonl, .json, .csv, .parquet, also compressed as .gz or .zst. Final replies in the rows are"
                    + " removed.")
            List<String> data,
            @Setting(doc = "Column with the prompts; empty = detected.")
            String promptField,
            @Setting(files = true, doc = "Chat template: a built-in name, a .jinja file, or none to continue"
                    + " plain text; empty = the model's template.")
            String chatTemplate,
            @Setting(doc = "Variables of the chat template, such as enable_thinking=false. A column with the same"
                    + " name overrides them.")
            Map<String, String> chatTemplateKwargs,
            @Setting(doc = "System message before each prompt.")
            Optional<String> system,
            @Setting(value = "1", min = 1, max = 100_000, doc = "Number of completions per prompt.")
            int numReturnSequences,
            @Setting(doc = "Rewards that select the best of num_return_sequences completions; docs/rewards.md"
                    + " lists them.")
            List<String> reward,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of a reward model that selects the best"
                    + " completion, in addition to reward.")
            Optional<Path> rewardModel,
            @Setting(doc = "Possible completions. Each one is sampled by its probability under the model; the"
                    + " longest choice sets the length limit.")
            List<String> choices,
            @Setting(value = "false", doc = "Print a JSON object for each completion instead of text.")
            boolean json,
            @Setting(doc = "File for the completions, as JSON Lines. Default: standard output.")
            Optional<Path> out) {
        Settings {
            new Checks().require(prompt.isPresent() == data.isEmpty(), "prompt",
                    prompt.isPresent() ? "both prompt and data" : "nothing", "one of prompt and data",
                    "Give --prompt TEXT or --data FILE.")
                    .require(reward.isEmpty() && rewardModel.isEmpty() || numReturnSequences > 1,
                            "num_return_sequences", numReturnSequences,
                            "at least 2 with rewards", "The rewards select the best of several completions.")
                    .done();
        }

        List<Sample> prompts() {
            List<Sample> prompts = prompt.map(text -> List.of(Sample.dialogue(Message.user(text))))
                    .orElseGet(this::fromFiles);
            return system.map(text -> prompts.stream().map(each -> with(text, each)).toList()).orElse(prompts);
        }

        private List<Sample> fromFiles() {
            Columns columns = promptField.isEmpty()
                    ? Columns.detected()
                    : Columns.ofParts(Map.of("prompt", promptField));
            return Dataset.read(data, ReadOptions.defaults().withKind(DataKind.PROMPTS).withColumns(columns)).samples();
        }

        private static Sample with(String system, Sample sample) {
            Passage.Dialogue prompt = (Passage.Dialogue) sample.prompt();
            if (prompt.messages().getFirst().role() == Role.SYSTEM) { return sample; }
            List<Message> turns = new ArrayList<>(prompt.messages());
            turns.addFirst(Message.system(system));
            return sample.withPrompt(prompt.with(turns));
        }
    }

    public GenerateCommand() {
        super("generate", List.of(ModelSettings.class, WeightSettings.class, Settings.class,
                TextGenerator.Settings.class));
    }

    /** With {@code --prompt} there are no prompt files, so a word without a flag is the model. */
    @Override public List<String> bare(List<String> words) {
        return words.contains("--prompt") ? List.of("config", "model") : super.bare(words);
    }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        List<RewardRules.Chosen> chosen = RewardSettings.chosen(settings.rewardModel(), settings.reward());
        List<Sample> prompts = settings.prompts();
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            List<NamedReward> rewards = chosen.stream().map(each -> each.open(opened)).toList();
            generate(call, prompts, rewards, terminal);
        } finally {
            Resources.close(opened);
        }
        return 0;
    }

    private static void generate(Call call, List<Sample> prompts, List<NamedReward> rewards, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        try (TextGenerator generator = TextGenerator.open(call.get(ModelSettings.class), call.get(WeightSettings.class),
                settings.chatTemplate(), settings.chatTemplateKwargs(),
                call.get(TextGenerator.Settings.class), settings.numReturnSequences(), settings.choices(),
                terminal::note)) {
            List<PromptTokens> tokens = PromptTokens.of(prompts.stream()
                    .map(sample -> generator.prompts().encode((Passage.Dialogue) sample.prompt())).toList());
            int samples = generator.config().samplesPerPrompt();
            boolean json = settings.json() || settings.out().isPresent();
            if (settings.prompt().isPresent() && samples == 1 && !json) {
                ReplyStream stream = new ReplyStream(generator.model().tokenizer(), generator.config().stop(), terminal,
                        () -> false);
                RolloutEngine engine = generator.engine();
                stream.print(engine, engine.submit(
                        new Request(tokens.getFirst().ids(), generator.config(), DrawKey.of(0)), stream));
                return;
            }
            try (Results results = new Results(settings.out(), terminal::result)) {
                Optional<Results> rows = json ? Optional.of(results) : Optional.empty();
                if (rewards.isEmpty()) {
                    generator.engine().generate(tokens, generator.config(),
                            new CompletionWriter(prompts, samples, rows, terminal));
                } else {
                    best(rewards, generator.engine().generate(tokens, generator.config()), prompts,
                            generator.model().text().replies(),
                            new CompletionWriter(prompts, 1, rows, terminal));
                }
                results.complete();
            }
        }
    }

    /** Writes the completion with the highest reward for each prompt (best of n). */
    private static void best(List<NamedReward> rewards, List<Rollout> all, List<Sample> prompts,
            ReplyDecoder replies, CompletionWriter writer) {
        RewardScores scores = Rewards.of(rewards.toArray(NamedReward[]::new)).score(all.stream().map(rollout -> {
            Sample prompt = prompts.get(rollout.prompt());
            return RewardInput.of(prompt.prompt(), rollout, prompt.facts(), replies);
        }).toList());
        rewards.stream().filter(reward -> reward.function() instanceof JudgeReward)
                .forEach(judge -> JudgeException.requireScore(scores.byName().getOrDefault(judge.name(), List.of())));
        if (!scores.unusable().isEmpty()) { writer.terminal.note("unusable rewards: " + scores.unusable()); }
        List<Score> totals = scores.totals();
        Map<Integer, Integer> best = new TreeMap<>();
        for (int i = 0; i < all.size(); i++) {
            best.merge(all.get(i).prompt(), i,
                    (first, next) -> totalReward(totals.get(next)) > totalReward(totals.get(first)) ? next : first);
        }
        best.values().forEach(i -> writer.write(all.get(i), Optional.of(totals.get(i)).filter(Score::usable)));
    }

    private static double totalReward(Score score) { return score.usable() ? score.total() : Double.NEGATIVE_INFINITY; }

    /** Prints completions as soon as they are finished, in the order of prompts and samples. */
    private static final class CompletionWriter implements GenerationListener {
        private final List<Sample> prompts;
        private final int samples;
        private final Optional<Results> rows;
        private final Terminal terminal;
        private final Map<Integer, Rollout> waiting = new TreeMap<>();
        private int next;

        /** @param rows receives completions as JSON; empty for text */
        CompletionWriter(List<Sample> prompts, int samples, Optional<Results> rows, Terminal terminal) {
            this.prompts = prompts;
            this.samples = samples;
            this.rows = rows;
            this.terminal = terminal;
        }

        @Override public void onToken(int prompt, int sample, int token) {
            // Prints only complete texts, since the tokens of a batch interleave.
        }

        @Override public void onShortened(int prompt, int maxNewTokens) {
            terminal.note("prompt " + prompt + " is so long that the model can answer with " + maxNewTokens
                    + " tokens at most");
        }

        @Override public void onFinished(Rollout rollout) {
            waiting.put(rollout.prompt() * samples + rollout.sample(), rollout);
            for (Rollout due = waiting.remove(next); due != null; due = waiting.remove(next)) {
                write(due, Optional.empty());
                next++;
            }
        }

        void write(Rollout rollout, Optional<Score> reward) {
            rows.ifPresentOrElse(results -> {
                Map<String, Object> row = new LinkedHashMap<>(row(rollout));
                reward.ifPresent(score -> row.put("reward", score.total()));
                results.write(row);
            }, () -> terminal.result(text(rollout)));
        }

        private String text(Rollout rollout) {
            Message asked = prompts.get(rollout.prompt()).prompt().messages().getLast();
            return (samples > 1 && rollout.sample() > 0 ? "" : "> " + asked.content().replace("\n", "\n> ") + "\n")
                    + (samples == 1 ? "" : "[" + (rollout.sample() + 1) + " of " + samples + "] ")
                    + rollout.text().orElse("") + "\n";
        }

        private Map<String, Object> row(Rollout rollout) {
            Sample asked = prompts.get(rollout.prompt());
            List<Message> turns = asked.prompt().messages();
            Map<String, Object> row = new TreeMap<>(asked.fields());
            row.putAll(Results.row("row", rollout.prompt(), "sample", rollout.sample(), "prompt",
                    turns.size() == 1 ? turns.getFirst().content() : turns.stream().map(Message::toMap).toList(),
                    "completion", rollout.text().orElse(""), "stop", rollout.stop().name().toLowerCase(Locale.ROOT),
                    "token_count", rollout.completionIds().length, "token_ids", rollout.completionIds(), "logprobs",
                    rollout.logProbs(), "policy_logprobs", rollout.policyLogProbs()));
            return row;
        }
    }
}
