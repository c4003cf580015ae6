package dev.hone.cli;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.QValueHeads;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.pipeline.io.TextGenerator;
import dev.hone.text.tokenizer.Vocabulary;
import dev.hone.train.loop.Resources;
import dev.hone.train.settings.ModelSettings;

/** Settings of speculative decoding. */
@SettingGroup("Speculative decoding")
public record DraftSettings(
        @Setting(value = "true", doc = "Propose tokens from the prompt and from earlier answers, and check them in one pass."
                + " It changes only the speed. It is off in bf16 and fp16, so that the seed fixes the text.")
        boolean drafts,
        @Setting(names = Setting.Names.MODEL, aliases = "assistant_model", doc = "Small model with the same tokenizer"
                + " that proposes tokens. The distribution of the completions does not change.")
        Optional<Path> draftModel,
        @Setting(min = 1, max = 64, doc = "Tokens that draft_model proposes for each pass of the model. Default: 4.")
        Optional<Integer> numAssistantTokens) {
    private static final int USUAL_TOKENS = 4;

    public DraftSettings {
        new Checks().require(numAssistantTokens.isEmpty() || draftModel.isPresent(), "num_assistant_tokens",
                numAssistantTokens.orElse(0), "no value without draft_model").done();
    }

    /** Checks the draft model's files, opens the generator, and adds the draft model to it. */
    public TextGenerator open(ModelSettings files, TextGenerator.Settings sampling, Supplier<TextGenerator> plain) {
        if (draftModel.isEmpty()) { return plain.get().withDrafts(drafts); }
        Path folder = draftModel.get();
        HubConfig.requireFolder(files.model());
        HubConfig.requireFolder(folder);
        Optional<String> difference = difference(Vocabulary.read(files.text()),
                Vocabulary.read(AdapterFolder.text(folder)));
        new Checks()
                .require(difference.isEmpty(), "draft_model", folder, "a model with the tokenizer of " + files.model(),
                        difference.orElse("") + " Choose a smaller model of the same family.")
                .require(!QValueHeads.areIn(files.model()) || sampling.ilqlBeta().equals(List.of(0.0)), "draft_model",
                        folder, "no value for a model that samples with Q heads", "Remove it, or set ilql_beta 0.")
                .done();
        return Resources.opening(open -> {
            TextGenerator generator = open.add(plain.get());
            Decoder draft = open.add(Models.decoder(folder, files.computed(folder), files.place(), WeightFormat.AUTO));
            return generator.withDraft(draft, numAssistantTokens.orElse(USUAL_TOKENS));
        });
    }

    /** Describes the first id with different tokens. One vocabulary may have more tokens at its end. */
    private static Optional<String> difference(Vocabulary target, Vocabulary draft) {
        for (int id = 0; id < Math.min(target.size(), draft.size()); id++) {
            if (!target.token(id).equals(draft.token(id))) {
                return Optional.of("Token " + id + " is '" + target.token(id).orElse("") + "' in the model, but '"
                        + draft.token(id).orElse("") + "' in the draft model.");
            }
        }
        return Optional.empty();
    }
}
