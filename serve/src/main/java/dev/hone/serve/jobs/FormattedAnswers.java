package dev.hone.serve.jobs;

import module java.base;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeSource;
import dev.hone.environment.Policy;
import dev.hone.environment.Task;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.constraint.GrammarConstraint;
import dev.hone.rollout.constraint.JsonSchema;
import dev.hone.rollout.constraint.TokenTexts;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Answers that match a JSON schema. The policy can sample only tokens that continue a valid answer. */
final class FormattedAnswers implements EpisodeSource {
    private final JsonNode schema;
    private GrammarConstraint.@Nullable Compiled compiled;

    /** @throws IllegalArgumentException if the schema is invalid or not supported */
    FormattedAnswers(JsonNode schema) {
        JsonSchema.grammar(schema);
        this.schema = schema;
    }

    @Override public List<Episode> play(List<Task> tasks, Policy policy, GenerationConfig generation) {
        GrammarConstraint.Compiled known = compiled;
        if (known == null) {
            known = new GrammarConstraint.Compiled(JsonSchema.grammar(schema), TokenTexts.of(policy.tokenizer()),
                    generation.stop().tokens());
            compiled = known;
        }
        List<Rollout> answers = policy.engine().generate(
                tasks.stream().map(task -> new PromptTokens(task.index(), task.promptIds())).toList(),
                generation.with(generation.support().withConstraint(new GrammarConstraint(known))));
        return answers.stream().map(answer -> new Episode(answer.prompt(), answer.sample(), List.of(answer), List.of(),
                Optional.empty(), Map.of())).toList();
    }
}
