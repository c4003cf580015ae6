package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Config;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.text.data.file.Origin;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.DataSettings;

/**
 * The prompts of a comparison, as one model reads them. Its place in a file identifies a prompt.
 *
 * @param more the rows of {@code more_prompts}
 */
record ContestPrompts(PromptText text, List<PromptRow> more, Map<Origin, List<PromptRow>> byPlace) {
    /** A stage has saved the pipeline's template with its system prompt, which the setting would replace. */
    static ContestPrompts of(Config config, Path model) {
        CompareSettings settings = config.get(CompareSettings.class);
        boolean saved = settings.stage(model).isPresent()
                && !config.get(DataSettings.class).chatTemplate().equals("none");
        Config own = saved ? config.with(Map.of("chat_template", "")) : config;
        PromptText text = AnswerSampler.prompts(own, model);
        List<PromptRow> more = settings.morePrompts().stream()
                .map(file -> own.with(Map.of("data", List.of(file), "prompt_field", "")))
                .flatMap(each -> AnswerSampler.prompts(each, model).training().stream()).toList();
        return new ContestPrompts(text, more, Stream.concat(text.training().stream(), more.stream())
                .collect(Collectors.groupingBy(row -> row.prompt().origin())));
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
