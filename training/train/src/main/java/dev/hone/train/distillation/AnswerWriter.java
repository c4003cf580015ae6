package dev.hone.train.distillation;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.encode.Example;
import dev.hone.train.data.Microbatches;
import dev.hone.text.encode.Packed;
import dev.hone.train.online.collect.CompletionSource;
import dev.hone.train.online.collect.LocalSource;
import dev.hone.train.settings.TeacherSettings;
import dev.hone.train.offline.ReferenceModel;

/**
 * Generates new completions for the prompts of given rows. The random draws depend only on seed and step, so a resumed
 * run generates the same completions.
 *
 * @param seed of the run
 */
record AnswerWriter(TeacherSettings settings, StoppingCriteria stop, long seed) {
    private static final long STEP = 1_000_003;

    /** The tokens before the last trained span: the prompt of the last reply. */
    static int[] prompt(Example row) { return Arrays.copyOf(row.packed().ids(), start(row.packed())); }

    /** The tokens of the last trained span. */
    static int[] answer(Example row) {
        return Arrays.copyOfRange(row.packed().ids(), start(row.packed()), end(row.packed()));
    }

    private static int end(Packed row) {
        int end = row.tokens();
        while (end > 0 && row.weight()[end - 1] == 0) { end--; }
        return end;
    }

    private static int start(Packed row) {
        int start = end(row);
        while (start > 0 && row.weight()[start - 1] != 0) { start--; }
        return start;
    }

    /** The row with a loss only on its last reply. */
    static Example lastReply(Example row) {
        return new Example(Example.of(prompt(row), List.of(answer(row))).packed());
    }

    /** Replaces the replies of the rows with completions of the model. Only the completions have a loss. */
    List<Example> answered(ReferenceModel writer, List<Example> rows, long step, Collective ranks) {
        List<int[]> prompts = rows.stream().map(AnswerWriter::prompt).toList();
        GenerationConfig generation = new GenerationConfig(settings.maxNewTokens(), 1,
                Sampling.of(settings.temperature(), seed + STEP * step), stop);
        List<int[]> written = writer.reading(() -> {
            CompletionSource source = new LocalSource(writer.decoder(), RolloutEngine::builder, Collective.ALONE);
            return source.generate(source.share(PromptTokens.of(prompts), ranks), generation);
        }).stream().map(Rollout::completionIds).toList();
        List<int[]> answers = Microbatches.joined(ranks, written, int[].class);
        return IntStream.range(0, rows.size())
                .mapToObj(i -> new Example(Example.of(prompts.get(i), List.of(answers.get(i))).packed())).toList();
    }
}
