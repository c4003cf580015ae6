package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Config;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.Role;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.ReplyWriter;

/**
 * The prompts of a comparison, as one model reads them. Its place in a file identifies a prompt.
 *
 * @param more the rows of {@code more_prompts}
 * @param borrowsPrompt whether the model gets the system prompt that another one has saved
 */
record ContestPrompts(PromptText text, List<PromptRow> more, Map<Origin, List<PromptRow>> byPlace,
        boolean borrowsPrompt) {
    /** A stage has saved the pipeline's template with its system prompt, which the setting would replace. */
    static ContestPrompts of(Config config, Path model) {
        CompareSettings settings = config.get(CompareSettings.class);
        boolean saved = settings.stage(model).isPresent()
                && !config.get(DataSettings.class).chatTemplate().equals("none");
        Config base = saved ? config.with(Map.of("chat_template", "")) : config;
        DataSettings data = base.get(DataSettings.class);
        String system = ReplyWriter.withSystemPrompt(data, model, systemPrompt(config)).systemPrompt();
        Config own = system.equals(data.systemPrompt()) ? base : base.with(Map.of("system_prompt", system));
        PromptText text = AnswerSampler.prompts(own, model);
        List<PromptRow> more = settings.morePrompts().stream()
                .map(file -> own.with(Map.of("data", List.of(file), "prompt_field", "")))
                .flatMap(each -> AnswerSampler.prompts(each, model).training().stream()).toList();
        return new ContestPrompts(text, more, Stream.concat(text.training().stream(), more.stream())
                .collect(Collectors.groupingBy(row -> row.prompt().origin())),
                !system.equals(data.systemPrompt()) && !system.equals(ReplyWriter.savedSystemPrompt(Stream.of(model))));
    }

    /** The system prompt of all models: that of the latest one. People's ratings belong to the prompts that they have seen. */
    static String systemPrompt(Config config) {
        boolean ratedWithout = new RatingFolder(config.get(CompareSettings.class).ratings()).rated().stream()
                .anyMatch(each -> each.set().item().prompt().getFirst().role() != Role.SYSTEM);
        return ratedWithout ? "" : ReplyWriter.savedSystemPrompt(CompareStage.models(config).reversed().stream());
    }

    /** The same prompt in this model's template; empty if it is too long in that. */
    Optional<PromptRow> find(PromptRow other) {
        List<PromptRow> rows = byPlace.getOrDefault(other.prompt().origin(), List.of());
        return rows.stream().filter(row -> row.prompt().prompt().equals(other.prompt().prompt())).findFirst()
                .or(() -> rows.stream().filter(row -> rows.size() == 1 || row.text().equals(other.text())).findFirst());
    }

    List<Draw> encode(List<Draw> draws) {
        return draws.stream().map(draw -> draw.with(find(draw.prompt()).orElseThrow())).toList();
    }
}
