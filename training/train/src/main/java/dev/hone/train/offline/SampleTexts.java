package dev.hone.train.offline;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.PromptRow;
import dev.hone.train.loop.Training;

/** A few prompts with greedy completions, to compare a model before and after training. */
public final class SampleTexts {
    private static final int NEW_TOKENS = 64;
    private static final int LONGEST_PROMPT = 256;

    private final ModelText modelText;
    private final Tokenizer tokenizer;
    private final Optional<ChatTemplate> template;
    private final List<String> texts = new ArrayList<>();
    private final List<int[]> prompts = new ArrayList<>();
    private int newTokens = NEW_TOKENS;
    private List<String> stopStrings = List.of();

    public SampleTexts(ModelText modelText) {
        this.modelText = modelText;
        this.tokenizer = modelText.tokenizer();
        this.template = modelText.template();
    }

    /** Adds evenly spaced prompts from samples, except those too long to show. */
    public SampleTexts from(List<Sample> samples, int wanted) {
        int stride = Math.max(1, samples.size() / Math.max(1, wanted));
        for (int i = 0; i < samples.size() && prompts.size() < wanted; i += stride) { add(samples.get(i)); }
        return this;
    }

    /** Adds evenly spaced prompts from the data, except those too long to show. */
    public SampleTexts fromPrompts(List<PromptRow> rows, int wanted) {
        int stride = Math.max(1, rows.size() / Math.max(1, wanted));
        for (int i = 0; i < rows.size() && prompts.size() < wanted; i += stride) {
            add(rows.get(i).text(), rows.get(i).ids());
        }
        return this;
    }

    /** Uses the limits and stop strings of the training for the completions. */
    public SampleTexts until(int tokens, List<String> texts) {
        newTokens = tokens;
        stopStrings = List.copyOf(texts);
        return this;
    }

    private static String opening(String text) {
        String[] words = text.strip().split("(?<=\\s)", 9);
        return String.join("", List.of(words).subList(0, Math.min(8, words.length))).strip();
    }

    /** Adds a prompt. A dialogue gives the turns before the first reply, a text without a prompt its first words. */
    private void add(Sample sample) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt)) {
            text(sample.prompt().isBlank() ? opening(sample.answers().getFirst().text()) : sample.prompt().text());
            return;
        }
        List<Message> before = sample.numbers().isEmpty()
                ? prompt.messages().stream().takeWhile(turn -> turn.role() != Role.ASSISTANT).toList()
                : prompt.messages();
        if (before.isEmpty()) { return; }
        String last = before.getLast().content();
        if (template.isPresent()) {
            ConversationRenderer renderer = prompt.renderer(ConversationRenderer.ofTexts(template.get()));
            add(last, tokenizer.encode(renderer.render(before, true).text()));
        } else {
            text(last);
        }
    }

    private void text(String text) { add(text, tokenizer.encodeWithSpecialTokens(text)); }

    private void add(String text, int[] ids) {
        if (ids.length > 0 && Arrays.stream(ids).filter(id -> !ImageTokens.isImage(id)).count() <= LONGEST_PROMPT) {
            texts.add(text);
            prompts.add(ids);
        }
    }

    /** The prompts with the completions of a policy. */
    public Training.Samples by(Decoder policy, LogitsProcessor constraint) {
        return new Training.Samples(List.copyOf(texts), () -> answers(policy, constraint));
    }

    /** Without a constraint. */
    public Training.Samples by(Decoder policy) { return by(policy, LogitsProcessor.NONE); }

    /** Greedy completions in the order of the prompts. The constraint can change the logits. */
    private List<String> answers(Decoder model, LogitsProcessor constraint) {
        if (prompts.isEmpty()) { return List.of(); }
        GenerationConfig generation = new GenerationConfig(newTokens, 1, Sampling.GREEDY,
                modelText.stop(stopStrings))
                .with(AllowedTokens.WHOLE.withConstraint(constraint));
        return new RolloutEngine(model, tokenizer::decodeWithoutSpecialTokens)
                .generate(PromptTokens.of(prompts), generation).stream()
                .map(rollout -> rollout.text().orElseThrow().strip()).toList();
    }
}
