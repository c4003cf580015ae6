package dev.hone.train.online.collect;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a reference has written once it is not asked again, by this run or another. */
class CompletionCacheTest implements CompletionSource {
    private static final GenerationConfig TWO = new GenerationConfig(8, 2, Sampling.of(1, 3), StoppingCriteria.NEVER);

    @TempDir
    Path cache;

    private final List<Integer> asked = new ArrayList<>();

    /** Answers with the prompt's first token, the number of the sample, and how many prompts were asked before. */
    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig generation) {
        List<Rollout> all = new ArrayList<>();
        for (PromptTokens prompt : prompts) {
            asked.add(prompt.ids()[0]);
            for (int sample = 0; sample < generation.samplesPerPrompt(); sample++) {
                all.add(new Rollout(prompt.index(), sample, prompt.ids(),
                        new int[]{prompt.ids()[0], sample, asked.size()}, new float[]{-0.5f, -1, -2}, new float[3],
                        List.of(), StopReason.END_TOKEN, Optional.of("é " + prompt.ids()[0] + " " + sample)));
            }
        }
        return all;
    }

    @Override
    public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) { throw new AssertionError(); }

    private CompletionCache open(String form) { return new CompletionCache(cache, form, this); }

    private static List<String> said(CompletionCache answers, int... prompts) {
        return answers.generate(IntStream.of(prompts).mapToObj(id -> new PromptTokens(id, new int[]{id, 7})).toList(),
                TWO).stream()
                .map(each -> Arrays.toString(each.completionIds()) + Arrays.toString(each.logProbs()) + each.stop()
                        + each.text().orElseThrow())
                .toList();
    }

    @Test
    void everyPromptIsAnsweredOnce() throws IOException {
        CompletionCache first = open("model");
        List<String> written = said(first, 4, 5);
        assertThat(written).hasSize(4).doesNotHaveDuplicates();
        assertThat(said(first, 5, 4)).containsExactly(written.get(2), written.get(3), written.get(0), written.get(1));
        CompletionCache later = open("model");
        assertThat(said(later, 6, 5, 4)).endsWith(written.get(2), written.get(3), written.get(0), written.get(1));
        assertThat(asked).containsExactly(4, 5, 6);
        said(open("another model"), 4);
        assertThat(asked).containsExactly(4, 5, 6, 4);
        try (Stream<Path> files = Files.walk(cache)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) { Files.write(file, new byte[]{1, 2, 3}); }
        }
        assertThat(said(open("model"), 5)).hasSize(2);
        assertThat(asked).containsExactly(4, 5, 6, 4, 5);
    }
}
