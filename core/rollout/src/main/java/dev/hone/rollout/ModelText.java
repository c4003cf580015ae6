package dev.hone.rollout;

import module java.base;
import dev.hone.model.AdapterFolder;
import dev.hone.model.TrainingRecord;
import dev.hone.model.vision.ProcessorConfig;
import dev.hone.text.data.ImageOptions;
import dev.hone.text.data.Passage;
import dev.hone.text.encode.PromptEncoder;
import dev.hone.text.image.ImageTokenizer;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.template.TemplateVariables;
import dev.hone.text.tokenizer.Tokenizer;
import java.util.List;

/**
 * The text side of a model: its tokenizer, its chat template and its settings for generation.
 *
 * @param folder has the tokenizer's files; for an adapter without them, the folder of its base
 * @param template empty for plain text
 */
public record ModelText(Path folder, Tokenizer tokenizer, Optional<ChatTemplate> template) {
    /**
     * Opens the text side of a model or an adapter. The weights are not read.
     *
     * @param template a built-in name, a .jinja file, {@code none}, or empty for the template of the model
     */
    public static ModelText open(Path model, String template) { return open(model, template, Map.of()); }

    /** @param variables of the template, as the setting {@code chat_template_kwargs} has them */
    public static ModelText open(Path model, String template, Map<String, String> variables) {
        return open(model, template, variables, Map.of());
    }

    /** @param imageProcessor other settings for the images of a model that sees, as {@code image_processor} has them */
    public static ModelText open(Path model, String template, Map<String, String> variables,
            Map<String, String> imageProcessor) {
        Path folder = AdapterFolder.text(model);
        Tokenizer words = Tokenizer.load(folder);
        Optional<ChatTemplate> chat = TemplateVariables.apply(variables,
                TrainingRecord.template(model, words.vocabulary(), template));
        return ProcessorConfig.open(model, folder, words.vocabulary(), imageProcessor)
                .map(processor -> new ModelText(folder, new ImageTokenizer(words, processor),
                        chat.map(found -> found.withImageMarker(processor.marker()))))
                .orElseGet(() -> new ModelText(folder, words, chat));
    }

    /** Whether the tokenizer accepts {@linkplain dev.hone.text.Image images}. */
    public boolean seesImages() { return ImageTokenizer.of(tokenizer).isPresent(); }

    /**
     * The options for reading rows for this model. A model that reads only text gets {@link ImageOptions#NONE}.
     *
     * @param folder as in {@link ImageOptions}
     */
    public ImageOptions images(ImageOptions.Sources sources, Optional<Path> folder) {
        return ImageTokenizer.processor(tokenizer).filter(any -> sources != ImageOptions.Sources.NONE)
                .map(processor -> new ImageOptions(sources, folder, processor.marker(), List.of()))
                .orElse(ImageOptions.NONE);
    }

    /** Reads {@code generation_config.json}, or {@code config.json} if the model has none. */
    public GenerationDefaults defaults() { return GenerationDefaults.read(folder); }

    /** The tokens that end a reply; see {@link EndTokens}. */
    public Set<Integer> endTokens() { return EndTokens.of(defaults(), tokenizer, template); }

    /** The tokens of a prompt, up to the beginning of the reply. Only a dialogue gets the chat template. */
    public int[] encode(Passage prompt) {
        return prompt instanceof Passage.Dialogue dialogue && template.isPresent()
                ? new PromptEncoder(tokenizer, template).encode(dialogue)
                : tokenizer.encodeWithSpecialTokens(prompt.text());
    }

    /** Reads completions in the format of the chat template. */
    public ReplyDecoder replies() { return new ReplyDecoder(tokenizer, ReplyFormat.of(template)); }

    /** Ends a reply at an end token, or at one of these strings outside of its reasoning. */
    public StoppingCriteria stop(List<String> strings) {
        return new StoppingCriteria(endTokens(), strings, Optional.of(replies()));
    }
}
