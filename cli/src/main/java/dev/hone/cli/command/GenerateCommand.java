package dev.hone.cli.command;

import module java.base;

import dev.hone.cli.Command;
import dev.hone.cli.Commands;
import dev.hone.cli.DraftSettings;
import dev.hone.cli.ReplyStream;
import dev.hone.cli.ScoredCompletions;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.pipeline.io.LoadedModel;
import dev.hone.pipeline.io.Results;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.pipeline.io.WeightSettings;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.NamedReward;
import dev.hone.reward.Score;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationListener;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Columns;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.loop.Resources;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.ModelSettings;
import dev.hone.train.settings.RewardSettings;

/** {@code hone generate}: completions of prompts. */
public final class GenerateCommand extends Command implements Stage {
    static final String SYSTEM = "System message before each prompt: a text, or a .txt or .md file.";

    @SettingGroup("Prompts and output")
    record Settings(
            @Setting(doc = "Prompt: a user message if the model has a chat template, otherwise a text to"
                    + " continue.")
            Optional<String> prompt,
            @Setting(files = true, doc = "Image files before the text of --prompt, for a model that sees.")
            List<String> image,
            @Setting(doc = "Folder in which the paths of the data's images begin; empty = the folder of the data file.")
            Optional<Path> imageFolder,
            @Setting(doc = "Columns with the images of a row, for a model that sees; empty = detected.")
            List<String> imageField,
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
            @Setting(textFile = true, aliases = "system_prompt", doc = SYSTEM)
            Optional<String> system,
            @Setting(value = "1", min = 1, max = 100_000, doc = "Number of completions per prompt.")
            int numReturnSequences,
            @Setting(doc = "Rewards that select the best of num_return_sequences completions; docs/rewards.md"
                    + " lists them.")
            List<String> reward,
            @Setting(names = Setting.Names.MODEL, doc = "Folder of a reward model that selects the best"
                    + " completion, in addition to reward.")
            Optional<Path> rewardModel,
            @Setting(value = "false", doc = "With rewards: write the best and the worst completion of each prompt as"
                    + " chosen and rejected, for hone dpo.")
            boolean pairs,
            @Setting(doc = "Possible completions. Each one is sampled by its probability under the model; the"
                    + " longest choice sets the length limit.")
            List<String> choices,
            @Setting(value = "false", doc = "Print a JSON object for each completion instead of text.")
            boolean json,
            @Setting(doc = "File for the completions, as JSON Lines. Default: standard output.")
            Optional<Path> out) {
        Settings {
            requirePrompts(prompt, data)
                    .require(image.isEmpty() || prompt.isPresent(), "image", image, "no value with data",
                            "Rows name their images in the column images.")
                    .require(reward.isEmpty() && rewardModel.isEmpty() || numReturnSequences > 1,
                            "num_return_sequences", numReturnSequences,
                            "at least 2 with rewards", "The rewards select the best of several completions.")
                    .require(!pairs || !reward.isEmpty() || rewardModel.isPresent(), "pairs", true,
                            "false without rewards", "Give --reward or --reward_model to order the completions.")
                    .done();
        }

        List<Sample> prompts(Path model) {
            List<Image> images = image.stream().map(Path::of).map(Image::of).toList();
            List<Sample> prompts = prompt.map(text -> List.of(Sample.dialogue(Message.user(images, text))))
                    .orElseGet(() -> fromFiles(model));
            return withSystem(system, prompts);
        }

        private List<Sample> fromFiles(Path model) {
            Columns columns = promptField.isEmpty()
                    ? Columns.detected()
                    : Columns.ofParts(Map.of("prompt", promptField));
            return DatasetReader.read(data, ReadOptions.defaults().withKind(DataKind.PROMPTS).withColumns(columns)
                    .withImages(LoadedModel.images(model, imageFolder).withColumns(imageField))).samples();
        }

    }

    static Checks requirePrompts(Optional<String> prompt, List<String> data) {
        return new Checks().require(prompt.isPresent() == data.isEmpty(), "prompt",
                prompt.isPresent() ? "both prompt and data" : "nothing",
                "one of prompt and data", "Give --prompt TEXT or --data FILE.");
    }

    static List<Sample> withSystem(Optional<String> system, List<Sample> prompts) {
        return prompts.stream().map(sample -> {
            Passage.Dialogue prompt = (Passage.Dialogue) sample.prompt();
            return system.filter(_ -> prompt.messages().getFirst().role() != Role.SYSTEM).map(text -> sample
                    .withPrompt(prompt
                            .with(Stream.concat(Stream.of(Message.system(text)), prompt.messages().stream()).toList())))
                    .orElse(sample);
        }).toList();
    }

    /** The last message of a prompt, as a quotation. */
    static String quoted(Sample prompt) {
        return "> " + Image.replace(prompt.prompt().messages().getLast().content(),
                image -> "[" + image.file().map(Path::getFileName).map(Path::toString).orElse("image") + "] ")
                .replace("\n", "\n> ") + "\n";
    }

    /** A completion with the columns of its prompt. */
    static Map<String, Object> row(Sample asked, int number, int sample, String completion) {
        List<Message> turns = asked.prompt().messages();
        Map<String, Object> row = new TreeMap<>(asked.fields());
        row.putAll(Results.row("row", number, "sample", sample, "prompt",
                turns.size() == 1 ? turns.getFirst().content() : turns.stream().map(Message::toMap).toList(),
                "completion", completion));
        return row;
    }

    public GenerateCommand() {
        super("generate", List.of(ModelSettings.class, WeightSettings.class, Settings.class,
                TextGenerator.Settings.class, DraftSettings.class));
    }

    @Override public Optional<Stage> stage() { return Optional.of(this); }

    @Override public Command meant(List<String> words, Commands commands, String caller, Consumer<String> notes) {
        return Endpoint.isNamed(words) ? new RemoteGenerateCommand() : this;
    }

    @Override public Makes makes() { return Makes.DATA; }

    /** With {@code --prompt} there are no prompt files, so a word without a flag is the model. */
    @Override public List<String> bare(List<String> words) {
        return words.contains("--prompt") ? List.of("config", "model") : super.bare(words);
    }

    @Override public OutFolder claim(Call call, Consumer<String> notes) {
        return OutFolder.claimFile(call.get(Settings.class).out());
    }

    @Override public int run(Call call, Terminal terminal) {
        generate(call.config(), call.get(Settings.class).out(), terminal);
        return 0;
    }

    @Override public void require(Config config) {
        Settings settings = config.get(Settings.class);
        RewardSettings.chosen(settings.rewardModel(), settings.reward());
    }

    @Override public void requireData(Config config) {
        config.get(Settings.class).prompts(config.get(ModelSettings.class).model());
    }

    /** With {@code gpu_layers}, the user has sized the model for the device. */
    @Override public List<Inference> inferences(Config config, RowSize expected) {
        Settings settings = config.get(Settings.class);
        ModelSettings files = config.get(ModelSettings.class);
        WeightSettings weights = config.get(WeightSettings.class);
        if (weights.gpuLayers().isPresent()) { return List.of(); }
        RowSize prompts = expected.orRead(settings.data(), () -> settings.prompts(files.model()));
        int answer = config.get(TextGenerator.Settings.class).maxNewTokens().orElse(RowSize.USUAL_TOKENS);
        return List.of(
                Inference.generating(files, prompts.rows() * settings.numReturnSequences(), prompts.tokens(), answer)
                        .in(weights.quantisation()));
    }

    /** In a pipeline, {@code out} is the folder of the stage. */
    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        generate(config, config.get(Settings.class).out().map(folder -> folder.resolve(ROWS)),
                Terminal.of(InputStream.nullInputStream(), context.out(), context.out()));
        return new Outcome(true, Map.of());
    }

    private static void generate(Config config, Optional<Path> out, Terminal terminal) {
        Settings settings = config.get(Settings.class);
        List<RewardRules.Chosen> chosen = RewardSettings.chosen(settings.rewardModel(), settings.reward());
        List<Sample> prompts = settings.prompts(config.get(ModelSettings.class).model());
        List<AutoCloseable> opened = new ArrayList<>();
        try {
            Judges judges = Judges.beside(out, terminal::note);
            List<NamedReward> rewards = chosen.stream().map(each -> judges.openChecked(each, opened)).toList();
            generate(config, out, prompts, rewards, terminal);
        } finally {
            Resources.close(opened);
        }
    }

    private static void generate(Config config, Optional<Path> out, List<Sample> prompts, List<NamedReward> rewards,
            Terminal terminal) {
        Settings settings = config.get(Settings.class);
        ModelSettings files = config.get(ModelSettings.class);
        TextGenerator.Settings sampling = config.get(TextGenerator.Settings.class);
        try (TextGenerator generator = config.get(DraftSettings.class).open(files, sampling,
                () -> TextGenerator.open(files, config.get(WeightSettings.class), settings.chatTemplate(),
                        settings.chatTemplateKwargs(), sampling.withLargestBeta(), settings.numReturnSequences(),
                        settings.choices(), terminal::note))) {
            Generation generation = new Generation(generator, settings, prompts, rewards, terminal);
            boolean single = settings.prompt().isPresent() && settings.numReturnSequences() == 1;
            if (single && !generation.writesRows() && sampling.ilqlBeta().size() < 2) {
                generation.stream();
            } else {
                generation.write(out, sampling.ilqlBeta());
            }
            generator.draft().ifPresent(draft -> draft.acceptance().ifPresent(share -> terminal.note(
                    String.format(Locale.ROOT, "%.0f %% of the draft model's tokens were accepted", 100 * share))));
        }
    }

    /** The completions of one call. */
    private record Generation(TextGenerator generator, Settings settings, List<Sample> prompts,
            List<NamedReward> rewards, Terminal terminal) {
        boolean writesRows() { return settings.json() || settings.out().isPresent() || settings.pairs(); }

        private List<PromptTokens> tokens() { return PromptTokens.of(prompts.stream().map(this::ids).toList()); }

        private int[] ids(Sample sample) {
            try {
                return generator.prompts().encode((Passage.Dialogue) sample.prompt());
            } catch (DataException e) {
                throw settings.data().isEmpty() ? e : sample.origin().at(e, Optional.empty());
            }
        }

        /** Prints the only completion while it is generated. */
        void stream() {
            ReplyStream stream = new ReplyStream(generator.model().tokenizer(), generator.config().stop(), terminal,
                    () -> false);
            RolloutEngine engine = generator.engine();
            stream.print(engine,
                    engine.submit(new Request(tokens().getFirst().ids(), generator.config(), DrawKey.of(0)), stream));
        }

        /** @param betas values of {@code ilql_beta}; with several, all prompts are completed for each */
        void write(Optional<Path> out, List<Double> betas) {
            List<PromptTokens> tokens = tokens();
            try (Results results = new Results(out, terminal::result)) {
                if (betas.size() < 2) {
                    write(tokens, generator.config(), results::write, "");
                } else {
                    for (double beta : betas) {
                        String label = "ilql_beta " + BigDecimal.valueOf(beta).stripTrailingZeros().toPlainString();
                        if (!writesRows()) { terminal.result("[" + label + "]"); }
                        write(tokens, generator.config(beta), row -> {
                            row.put("ilql_beta", beta);
                            results.write(row);
                        }, label);
                    }
                }
                results.complete();
            }
        }

        /** @param label names the configuration if the call compares several */
        private void write(List<PromptTokens> tokens, GenerationConfig config, Consumer<Map<String, Object>> sink,
                String label) {
            Optional<Consumer<Map<String, Object>>> rows = Optional.of(sink).filter(_ -> writesRows());
            if (rewards.isEmpty()) {
                generator.engine().generate(tokens, config,
                        new CompletionWriter(prompts, config.samplesPerPrompt(), rows, terminal));
                return;
            }
            ScoredCompletions scored = ScoredCompletions.of(rewards, generator.engine().generate(tokens, config),
                    prompts, generator.model().text(), terminal::note);
            if (!label.isEmpty()) {
                scored.meanReward().ifPresent(
                        mean -> terminal.note(String.format(Locale.ROOT, "%s: mean reward %.4f", label, mean)));
            }
            if (settings.pairs()) {
                scored.pairs(terminal::note).forEach(sink);
            } else {
                CompletionWriter writer = new CompletionWriter(prompts, 1, rows, terminal);
                scored.best()
                        .forEach(best -> writer.write(best.rollout(), Optional.of(best.score()).filter(Score::usable)));
            }
        }
    }

    /** Prints completions as soon as they are finished, in the order of prompts and samples. */
    private static final class CompletionWriter implements GenerationListener {
        private final List<Sample> prompts;
        private final int samples;
        private final Optional<Consumer<Map<String, Object>>> rows;
        private final Terminal terminal;
        private final Map<Integer, Rollout> waiting = new TreeMap<>();
        private int next;

        /** @param rows receives completions as JSON; empty for text */
        CompletionWriter(List<Sample> prompts, int samples, Optional<Consumer<Map<String, Object>>> rows,
                Terminal terminal) {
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
                results.accept(row);
            }, () -> terminal.result(text(rollout)));
        }

        private String text(Rollout rollout) {
            return (samples > 1 && rollout.sample() > 0 ? "" : quoted(prompts.get(rollout.prompt())))
                    + (samples == 1 ? "" : "[" + (rollout.sample() + 1) + " of " + samples + "] ")
                    + rollout.text().orElse("") + "\n";
        }

        private Map<String, Object> row(Rollout rollout) {
            Map<String, Object> row = GenerateCommand.row(prompts.get(rollout.prompt()), rollout.prompt(),
                    rollout.sample(), rollout.text().orElse(""));
            row.putAll(Results.row("stop", rollout.stop().name().toLowerCase(Locale.ROOT),
                    "token_count", rollout.completionIds().length, "token_ids", rollout.completionIds(), "logprobs",
                    rollout.logProbs(), "policy_logprobs", rollout.policyLogProbs()));
            return row;
        }
    }
}
