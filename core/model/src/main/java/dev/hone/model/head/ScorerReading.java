package dev.hone.model.head;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.TrainingRecord;
import dev.hone.model.family.Families;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.encode.ScorerInput.Format;
import dev.hone.text.encode.ScorerInput.Mark;
import dev.hone.text.encode.ScorerInput.Reasoning;
import dev.hone.text.template.ScorerFolder;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.node.ObjectNode;

/**
 * The input of a scorer, resolved from its folder and the setting {@code scorer_input}. The setting has priority over
 * the same key in {@code config.json}, and that key over the conventions of the library that saved the model.
 *
 * @param pooling replaces that of the model
 * @param guess set if the folder does not show how the model was trained
 */
public record ScorerReading(ScorerInput input, Optional<Pooling> pooling, Optional<Guess> guess) {
    /** The help of the setting. */
    public static final String DOC = "Changes how a reward model or classifier reads its input, such as format=pair,"
            + " end_token=always, system_prompts=false, pooling=mean or {\"prefix\": \"query: \"}."
            + " Default: as it was trained.";
    private static final String POOLING = "pooling";
    private static final String FORMAT = "format";
    private static final String END = "end_token";
    private static final String FRAME = "frame";
    private static final String SKIP = "skip_padding";
    private static final String UNPOOLED = "unpooled_tokens";
    /** As transformers reads a row. */
    private static final ScorerInput STANDARD = ScorerInput.PLAIN.with(SKIP, true).with("whole_text", true);

    /**
     * A value that Hone had to assume.
     *
     * @param key its name in the setting
     */
    public record Guess(String key, String warning) {
        /** The format matters only for rows with a prompt. */
        boolean affects(Sample row) { return !key.equals(FORMAT) || !row.prompt().isBlank(); }
    }

    private ScorerReading(ScorerInput input) { this(input, Optional.empty(), Optional.empty()); }

    /**
     * Resolves the input of a scorer, or of a model that will get a score head.
     *
     * @param folder of a model, an adapter or only a tokenizer
     * @param chatTemplate the setting {@code chat_template}
     * @param changes the setting {@code scorer_input}
     * @throws ConfigException for invalid changes
     */
    public static ScorerReading of(Path folder, String chatTemplate, Map<String, String> changes) {
        boolean configured = Files.isRegularFile(folder.resolve("config.json")) || AdapterFolder.isAdapter(folder);
        HubConfig config = configured ? HubConfig.read(folder) : HubConfig.parse("{}");
        ScorerReading found = of(folder, config);
        if (!chatTemplate.isEmpty()) { found = found.with(Map.of(FORMAT, Format.TEMPLATE.name())).withoutGuess(); }
        ScorerReading changed = found.with(changes);
        new Checks().require(chatTemplate.isEmpty() || chatTemplate.equals("none")
                || changed.input.format() == Format.TEMPLATE && changed.input.frame().isEmpty(), ScorerInput.KEY,
                changes,
                "no frame, and no other format than template, together with chat_template", "Remove one of them.")
                .done();
        return changes.containsKey("prefix") && !changes.containsKey(UNPOOLED)
                ? changed.withUnpooledPrefix(AdapterFolder.text(folder), config)
                : changed;
    }

    static ScorerReading of(HubConfig config) {
        return config.folder().map(folder -> of(folder, config)).orElseGet(() -> unknown().withSaved(config));
    }

    /** @param config describes the head; that of an adapter can be in the folder of its base */
    public static ScorerReading of(Path folder, HubConfig config) {
        boolean scores = AdapterFolder.isAdapter(folder) ? AdapterFolder.scores(folder) : ScoreConfig.scores(config);
        if (scores && isFromHone(folder, config)) { return new ScorerReading(ScorerInput.PLAIN).withSaved(config); }
        Path base = config.folder().orElse(folder);
        ScorerFolder marks = new ScorerFolder(base);
        // The separator of a pair would lose its case too, so only an uncased tokenizer converts the text.
        ScorerInput standard = standard(!scores || ScoreConfig.labels(config) == 1 && !marks.isCrossEncoder());
        ScorerInput prompted = standard.with("prefix", marks.defaultPrompt())
                .with("lower_case", marks.lowersCase() && !marks.hasUncasedTokenizer());
        if (scores) {
            return published(folder, config, marks, marks.isCrossEncoder() ? prompted : standard).withSaved(config);
        }
        if (!SentenceModules.areListed(config)) { return unknown().withSaved(config); }
        ScorerInput embedded = Families.isEncoder(config)
                ? prompted
                : prompted.with(FORMAT, Format.TEXT).with(END, Mark.TOKENIZER).with(SKIP, false);
        ScorerReading bare = new ScorerReading(embedded).withUnpooledPrefix(base, config);
        if (!marks.readsMessages()) { return bare.withSaved(config); }
        return framed(embedded, marks.rendered(ScorerInput.PROMPT + ScorerInput.ANSWER))
                .orElseGet(() -> guessed(bare.input, folder, FRAME,
                        "texts without its chat template, which it cannot apply",
                        "TEXT"))
                .withSaved(config);
    }

    /** @param frame the result of a chat template, which includes the default prompt and all special tokens */
    private static Optional<ScorerReading> framed(ScorerInput input, Optional<String> frame) {
        return frame.filter(ScorerInput::isFrame).map(text -> new ScorerReading(
                input.with(FRAME, text).with("prefix", "").with("token_types", false)));
    }

    private static ScorerReading unknown() { return new ScorerReading(standard(true)); }

    /** @param answers whether the model scores answers. Classifiers and cross-encoders read any texts. */
    private static ScorerInput standard(boolean answers) {
        return answers ? new ScorerReading(STANDARD).ofAnswers().input : STANDARD;
    }

    /** For a reward model. Unless its input says otherwise, it never reads reasoning. */
    public ScorerReading ofAnswers() {
        return input.reasoning() == Reasoning.AUTO
                ? new ScorerReading(input.with(ScorerInput.REASONING, Reasoning.NEVER), pooling, guess)
                : this;
    }

    /**
     * Programs and early runs saved models without a {@link TrainingRecord}. Their {@code config.json} has a blank
     * before each colon, which Python does not write.
     */
    static boolean isFromHone(Path folder, HubConfig config) {
        if (TrainingRecord.isIn(folder) || config.has(ClassifierSpec.KEY)) { return true; }
        Path file = folder.resolve("config.json");
        try {
            return Files.isRegularFile(file)
                    ? Files.readString(file, StandardCharsets.ISO_8859_1).contains("\"problem_type\" : ")
                    : !TrainingRecord.read(folder).settings().json().isEmpty();
        } catch (IOException e) {
            throw AtomicFiles.unreadable(file, e);
        }
    }

    private static ScorerReading published(Path folder, HubConfig config, ScorerFolder marks, ScorerInput given) {
        boolean template = marks.hasTemplate() || new ScorerFolder(folder).hasTemplate()
                || config.flag("is_encoder_decoder", false);
        ScoreFormat library = ScoreFormat.of(config);
        if (library != ScoreFormat.TRANSFORMERS) { // these find the last token by the attention mask
            ScorerInput input = given.with(SKIP, false);
            if (library == ScoreFormat.OPEN_RLHF) { input = input.with(END, Mark.OPENRLHF); }
            return new ScorerReading(library == ScoreFormat.SAFE_RLHF && !template
                    ? input.with("begin_token", Mark.TOKENIZER).with("system_prompts", false)
                    : input);
        }
        boolean untyped = config.wholeNumber("type_vocab_size", 2) > 1 && Families.isEncoder(config)
                && !marks.writesTokenTypes();
        ScorerInput usual = given.with("token_types", !untyped);
        int labels = ScoreConfig.labels(config);
        ScorerInput bare = Families.isEncoder(config) ? usual : usual.with(END, Mark.TOKENIZER);
        if (marks.isCrossEncoder()) {
            ScorerInput pair = bare.with(FORMAT, Format.PAIR);
            if (!template || marks.readsBareTexts()) { return new ScorerReading(pair); }
            return framed(pair, marks.readsMessages()
                    ? marks.rendered(ScorerInput.PROMPT, ScorerInput.ANSWER)
                    : Optional.empty())
                    .orElseGet(() -> guessed(usual, folder, FORMAT, "prompt and answer in its chat template", "pair"));
        }
        if (template) { return new ScorerReading(labels > 1 ? bare : usual); } // TRL ends the texts of reward models
        if (Families.isEncoder(config)) {
            if (ScoreConfig.names(config, labels).stream().anyMatch("entailment"::equalsIgnoreCase)) {
                return new ScorerReading(usual.with(FORMAT, Format.PAIR));
            }
            return labels == 1
                    ? guessed(usual.with(FORMAT, Format.PAIR), folder, FORMAT, "prompt and answer as a pair", "text")
                    : guessed(usual, folder, FORMAT, "prompt and answer as one text", "pair");
        }
        boolean padsWithEnd = ScoreConfig.padToken(config).stream().anyMatch(config.tokenIds("eos_token_id")::contains);
        return padsWithEnd
                ? guessed(bare, folder, FORMAT, "prompt and answer as one text, without markers of turns", "pair")
                : guessed(bare, folder, END, "plain text, and adds no end token of its own", "always");
    }

    private static ScorerReading guessed(ScorerInput input, Path folder, String key, String assumed, String other) {
        return new ScorerReading(input, Optional.empty(), Optional.of(new Guess(key, "the files of " + folder
                + " do not show how the model was trained to read. Hone passes " + assumed + ". If its model card"
                + " differs, set " + ScorerInput.KEY + " to " + key + "=" + other + ", or set chat_template."
                + " docs/rewards.md#reward-models shows where")));
    }

    private ScorerReading withUnpooledPrefix(Path text, HubConfig config) {
        if (SentenceModules.poolsPrefix(config)) { return this; }
        int count = 0;
        if (!input.prefix().isEmpty() && input.frame().isEmpty() && Tokenizer.file(text).isPresent()) {
            Tokenizer tokenizer = Tokenizer.load(text);
            int[] ids = tokenizer.encodeWithSpecialTokens(
                    input.lowerCase() ? input.prefix().toLowerCase(Locale.ROOT) : input.prefix());
            count = ids.length - (ids.length > 0 && tokenizer.vocabulary().isSpecial(ids[ids.length - 1]) ? 1 : 0);
        }
        return new ScorerReading(input.with(UNPOOLED, count), pooling, guess);
    }

    private ScorerReading withSaved(HubConfig config) {
        if (!config.has(ScorerInput.KEY)) { return this; }
        var saved = config.json().path(ScorerInput.KEY);
        if (!saved.isObject() || saved.valueStream().anyMatch(value -> !value.isValueNode())) {
            throw config.wrong(ScorerInput.KEY, saved, "an object such as {\"format\": \"pair\"}");
        }
        Map<String, String> values = new LinkedHashMap<>();
        saved.forEachEntry((key, value) -> values.put(key, value.asString("")));
        try {
            return with(values);
        } catch (ConfigException invalid) {
            throw config.refused(new IllegalArgumentException(invalid.getMessage(), invalid));
        }
    }

    /** Adds the mistakes of the setting {@code scorer_input} to the checks. */
    public static Checks check(Map<String, String> changes, Checks checks) {
        var _ = new ScorerReading(ScorerInput.PLAIN).with(changes, checks);
        return checks;
    }

    private ScorerReading with(Map<String, String> changes) {
        Checks checks = new Checks();
        ScorerReading changed = with(changes, checks);
        checks.done();
        return changed;
    }

    private ScorerReading with(Map<String, String> changes, Checks checks) {
        Set<String> names = input.values().keySet();
        changes.keySet().forEach(name -> checks.require(names.contains(name) || name.equals(POOLING), ScorerInput.KEY,
                name, "one of the names " + String.join(", ", names) + ", " + POOLING));
        ScorerInput changed = input.with(changes, checks);
        if (changes.containsKey(FORMAT) && !changes.containsKey(FRAME)) { changed = changed.with(FRAME, ""); }
        if (Set.of(Mark.ALWAYS, Mark.OPENRLHF).contains(changed.endToken()) && changes.containsKey(END)
                && !changes.containsKey(SKIP)) {
            changed = changed.with(SKIP, false); // the end token may also be the padding token
        }
        return new ScorerReading(changed,
                new ScorerInput.Changes(changes, checks).choice(POOLING, List.of(Pooling.values())).or(() -> pooling),
                guess.filter(assumed -> !changes.containsKey(assumed.key) && !changes.containsKey(FRAME)));
    }

    private ScorerReading withoutGuess() { return new ScorerReading(input, pooling, Optional.empty()); }

    /** For a classifier that Hone trains. Its {@link ClassifierSpec} joins the texts of a pair. */
    public ScorerReading ofClassifier() {
        return new ScorerReading(input.with(FORMAT, Format.TEMPLATE).with(ScorerInput.REASONING, Reasoning.AUTO),
                pooling, guess.filter(assumed -> assumed.key.equals(FRAME)));
    }

    /** Records the input in a configuration. The pooling has its own key. */
    static void write(ScorerInput input, ObjectNode config) {
        ObjectNode saved = config.putObject(ScorerInput.KEY);
        input.values().forEach((key, value) -> {
            switch (value) {
                case Boolean flag -> saved.put(key, flag);
                case Integer count -> saved.put(key, count);
                default -> saved.put(key, value.toString());
            }
        });
    }
}
