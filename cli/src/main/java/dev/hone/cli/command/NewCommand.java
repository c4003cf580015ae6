package dev.hone.cli.command;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.Terminal;
import dev.hone.config.Checks;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.hub.NewModel;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.AddedTokens;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTokenizer;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.text.tokenizer.TokenizerFile;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.checkpoint.OutFolder;
import dev.hone.train.data.AnyData;
import dev.hone.train.settings.ColumnSettings;
import dev.hone.train.settings.SavedDType;
import tools.jackson.databind.node.ObjectNode;

/** {@code hone new}: creates an untrained model, or adds tokens to a trained one. */
public final class NewCommand extends Command {
    /** The tokens with which the built-in chat templates begin and end turns. */
    private static final Set<String> TURN_MARKERS = Set.of("<end_of_turn>", "<start_of_turn>", "<|assistant|>",
            "<|end_header_id|>", "<|eot_id|>", "<|im_end|>", "<|im_start|>", "<|prompter|>", "<|start_header_id|>",
            "<|system|>", "[/INST]", "[INST]");

    @SettingGroup("New model")
    record Settings(
            @Setting(required = true, doc = "Folder for the model; new or empty.")
            Path out,
            @Setting(value = DefaultConfigs.USUAL, doc = "Model family: the model_type in Hugging Face's"
                    + " config.json.")
            String family,
            @Setting(names = Setting.Names.MODEL, doc = "Model whose configuration and tokenizer are copied,"
                    + " instead of --family.")
            Optional<Path> like,
            @Setting(value = "false", doc = "Copy the weights of --like as well. The result is the same model"
                    + " with additional tokens.")
            boolean keepWeights,
            @Setting(value = "42", doc = "Seed of the random weights.")
            long seed,
            @Setting(value = "fp32", doc = "Number type of the saved model.")
            SavedDType saveDtype) {
        Settings {
            new Checks().require(!keepWeights || like.isPresent(), "keep_weights", true, "a model in like",
                    "keep_weights copies the weights of that model.").done();
        }
    }

    @SettingGroup("Sizes (default: from --family or from --like)")
    record Sizes(
            @Setting(min = 1, doc = "Size of the hidden states.")
            Optional<Integer> hiddenSize,
            @Setting(min = 1, doc = "Number of layers.")
            Optional<Integer> numHiddenLayers,
            @Setting(min = 1, doc = "Number of attention heads.")
            Optional<Integer> numAttentionHeads,
            @Setting(min = 1, doc = "Number of key and value heads. Default: num_attention_heads.")
            Optional<Integer> numKeyValueHeads,
            @Setting(min = 1, doc = "Inner size of the feed-forward blocks. Default: four times hidden_size.")
            Optional<Integer> intermediateSize,
            @Setting(min = 1, doc = "Maximum length of a sequence in tokens.")
            Optional<Integer> maxPositionEmbeddings,
            @Setting(doc = "Other keys of config.json with their values, such as tie_word_embeddings: true.")
            Map<String, String> config) {
        Map<String, Integer> given() {
            Map<String, Integer> given = new LinkedHashMap<>();
            ConfigWriter.toMap(this).forEach((key, value) -> {
                if (value instanceof Number size) { given.put(key, size.intValue()); }
            });
            return given;
        }
    }

    @SettingGroup("Tokenizer")
    record Words(
            @Setting(names = Setting.Names.TOKENIZER, doc = "Model whose tokenizer is copied. Default: like.")
            Optional<Path> tokenizer,
            @Setting(files = true, names = Setting.Names.DATASET, doc = "Data files to train a new tokenizer on.")
            List<String> tokenizerData,
            @Setting(value = "bpe", doc = "Type of the new tokenizer: bpe (byte-level, tokenizer.json) or trie"
                    + " (longest match, in the vocabulary format of RWKV's World models).")
            Kind tokenizerType,
            @Setting(value = "8192", min = 259, doc = "Vocabulary size of the new tokenizer; 259 = single bytes.")
            int vocabSize,
            @Setting(names = Setting.Names.TOKENIZER, doc = "Model whose vocabulary is added to the copied tokenizer."
                    + " Both must be of the same kind, such as byte-level BPE.")
            Optional<Path> mergeTokenizer,
            @Setting(value = "false", doc = "Make each digit a separate token in the copied tokenizer.")
            boolean perDigitTokens,
            @Setting(doc = "Tokens to add, such as tags. They are never split, and appear in answers. Turn markers of"
                    + " the built-in chat templates become special tokens.")
            List<String> addTokens,
            @Setting(doc = "Special tokens to add, such as the turn markers of your chat template. Answers leave them out.")
            List<String> addSpecialTokens,
            @Setting(doc = "Token that ends a text or a reply; added if it is new.")
            Optional<String> eosToken,
            @Setting(doc = "Padding token for other tools; added if it is new.")
            Optional<String> padToken) {
        enum Kind {
            BPE, TRIE
        }

        Words {
            new Checks().require(tokenizer.isEmpty() || tokenizerData.isEmpty(), "tokenizer", tokenizer,
                    "no value together with tokenizer_data", "Use only one of them.")
                    .require(tokenizerType == Kind.BPE || !tokenizerData.isEmpty(), "tokenizer_type", tokenizerType,
                            "a value for tokenizer_data", "tokenizer_type applies only to a tokenizer that is trained"
                                    + " on tokenizer_data.")
                    .require(tokenizerData.isEmpty() || mergeTokenizer.isEmpty() && !perDigitTokens, "tokenizer_data",
                            tokenizerData, "no value together with merge_tokenizer or per_digit_tokens",
                            "These change a copied tokenizer. A trained one already has single digits.")
                    .done();
        }

        Map<String, String> roles() {
            Map<String, String> roles = new LinkedHashMap<>();
            eosToken.ifPresent(token -> roles.put("eos_token", token));
            padToken.ifPresent(token -> roles.put("pad_token", token));
            return roles;
        }
    }

    public NewCommand() { super("new", List.of(Settings.class, Sizes.class, Words.class, ColumnSettings.class)); }

    @Override public int run(Call call, Terminal terminal) {
        Settings settings = call.get(Settings.class);
        Sizes sizes = call.get(Sizes.class);
        Words words = call.get(Words.class);
        settings.like().ifPresent(HubConfig::requireFolder);
        OutFolder.requireEmpty(settings.out());
        new Checks()
                .require(words.tokenizer().or(settings::like).isPresent() || !words.tokenizerData().isEmpty(),
                        "tokenizer", "nothing", "tokenizer, tokenizer_data or like", "A model needs a tokenizer.")
                .require(!settings.keepWeights() || sizes.given().isEmpty() && words.tokenizerData().isEmpty()
                        && words.tokenizer().isEmpty(), "keep_weights", true,
                        "neither sizes nor another tokenizer", "The copied weights determine the sizes and the"
                                + " tokenizer.")
                .done();
        ObjectNode base = settings.like().map(model -> HubConfig.read(model).json())
                .orElseGet(() -> DefaultConfigs.of(settings.family()));
        int positions = sizes.maxPositionEmbeddings().orElse(2048);
        String template = base.path("is_encoder_decoder").asBoolean(false) ? "t5" : "chatml";
        List<String> texts = words.tokenizerData().isEmpty()
                ? List.of()
                : texts(AnyData.read("tokenizer_data", words.tokenizerData(), call.get(ColumnSettings.class),
                        terminal::note));
        Vocabulary vocabulary = vocabulary(settings, words, texts, positions, template, terminal::note);
        ModelFolder.Format format = ModelFolder.Format.of(settings.saveDtype().dtype());
        if (settings.keepWeights()) {
            int rows = HubConfig.read(settings.like().orElseThrow()).count("vocab_size");
            NewModel.resize(settings.like().orElseThrow(), Math.max(rows, vocabulary.size()), sizes.config(),
                    settings.out(), format);
            AddedTokens.writeIds(settings.out().resolve("config.json"), vocabulary);
        } else {
            base.put("vocab_size", vocabulary.size());
            AddedTokens.putIds(base, vocabulary);
            if (base.has("decoder_start_token_id")) { base.set("decoder_start_token_id", base.path("pad_token_id")); }
            long parameters = NewModel.write(NewModel.sized(base, sizes.given(), sizes.config()), settings.seed(),
                    settings.out(), format);
            terminal.note(String.format(Locale.ROOT, "%,d parameters, %,d tokens", parameters, vocabulary.size()));
        }
        terminal.result("model:  " + settings.out());
        return 0;
    }

    private static Vocabulary vocabulary(Settings settings, Words words, List<String> texts, int positions,
            String template, Consumer<String> notes) {
        Path out = settings.out();
        if (words.tokenizerData().isEmpty()) {
            copyTokenizer(words.tokenizer().or(settings::like).orElseThrow(), words, out, notes);
        } else {
            switch (words.tokenizerType()) {
                case BPE ->
                    trained(texts, BpeSettings.chat(words.vocabSize(), positions, template(template))).write(out);
                case TRIE ->
                    trained(texts, BpeSettings.world(words.vocabSize(), positions, template("rwkv"))).writeTrie(out);
            }
        }
        List<String> tokens = Stream.concat(words.addTokens().stream(), words.addSpecialTokens().stream()).toList();
        Vocabulary vocabulary = AddedTokens.add(out, tokens,
                token -> words.addSpecialTokens().contains(token) || TURN_MARKERS.contains(token), words.roles());
        AddedTokens.writeIds(out.resolve("generation_config.json"), vocabulary);
        return vocabulary;
    }

    /** Writes nothing if a change is refused. */
    private static void copyTokenizer(Path from, Words words, Path out, Consumer<String> notes) {
        if (words.mergeTokenizer().isEmpty() && !words.perDigitTokens()) {
            HubFolder.copyCompanions(from, out);
            return;
        }
        TokenizerFile changed = TokenizerFile.read(from);
        words.mergeTokenizer().ifPresent(other -> notes.accept(
                String.format(Locale.ROOT, "%,d new tokens from %s", changed.merge(TokenizerFile.read(other)), other)));
        if (words.perDigitTokens()) { changed.splitDigits(); }
        HubFolder.copyCompanions(from, out);
        changed.write(out);
    }

    private static BpeTokenizer trained(List<String> texts, BpeSettings settings) {
        return new BpeTrainer(settings).train(texts);
    }

    private static String template(String name) { return ChatTemplate.named(name).source(); }

    private static List<String> texts(List<Sample> samples) {
        return samples.stream()
                .flatMap(sample -> Stream.concat(Stream.of(sample.prompt()), sample.answers().stream()))
                .map(Passage::text).toList();
    }
}
