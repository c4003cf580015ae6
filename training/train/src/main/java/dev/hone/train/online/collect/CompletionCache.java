package dev.hone.train.online.collect;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.RecordBytes;
import dev.hone.train.offline.ReferenceStore;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/**
 * Stores the completions of a frozen model on disk, so that each prompt is completed once. Each run scores them again.
 * Damaged files are ignored.
 */
public final class CompletionCache implements CompletionSource {
    private static final String SUFFIX = ".answers";

    private final Path folder;
    private final CompletionSource source;
    private final Map<IntBuffer, List<Rollout>> known = new HashMap<>();

    /** The completions of one prompt. */
    private record Kept(int[] prompt, List<Answer> answers) {}

    /** A {@link Rollout} without the parts that rewards do not need. Its components define the file format. */
    private record Answer(int prompt, int sample, int[] promptIds, int[] completionIds, float[] logProbs,
            float[] policyLogProbs, List<TokenSet> supports, StopReason stop, Optional<String> text) {
        static Answer of(Rollout whole) {
            return new Answer(whole.prompt(), whole.sample(), new int[0], whole.completionIds(), whole.logProbs(),
                    new float[0], List.of(), whole.stop(), whole.text());
        }

        Rollout rollout() {
            return new Rollout(prompt, sample, promptIds, completionIds, logProbs, policyLogProbs, supports, stop,
                    text);
        }
    }

    /**
     * Reads the stored files.
     *
     * @param cache folder for all models
     * @param form identifies model and sampling: digests of weights, and settings
     * @param source generates missing completions
     */
    public CompletionCache(Path cache, String form, CompletionSource source) {
        this.folder = cache.resolve(ReferenceStore.name(form.getBytes(StandardCharsets.UTF_8)));
        this.source = source;
        if (!Files.isDirectory(folder)) { return; }
        try (Stream<Path> files = Files.list(folder)) {
            files.filter(file -> file.toString().endsWith(SUFFIX)).forEach(this::read);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot use " + folder + " as the cache for completions: set value_cache"
                    + " to another folder", e);
        }
    }

    private void read(Path file) {
        try {
            RecordBytes.read(Files.readAllBytes(file), Kept.class).forEach(this::take);
        } catch (IOException | CheckpointException damaged) {
            // ignore the file: its prompts are completed again
        }
    }

    private void take(Kept kept) {
        known.put(IntBuffer.wrap(kept.prompt()), kept.answers().stream().map(Answer::rollout).toList());
    }

    @Override public List<Rollout> generate(List<PromptTokens> prompts, GenerationConfig generation) {
        List<PromptTokens> missing = prompts.stream().filter(each -> !known.containsKey(IntBuffer.wrap(each.ids())))
                .toList();
        Iterator<Rollout> written = source.generate(missing, generation).iterator(); // other ranks may need this one
        if (!missing.isEmpty()) {
            List<Kept> fresh = missing.stream().map(each -> new Kept(each.ids(), Stream.generate(written::next)
                    .limit(generation.samplesPerPrompt()).map(Answer::of).toList())).toList();
            fresh.forEach(this::take);
            byte[] content = RecordBytes.of(fresh);
            AtomicFiles.replace(folder.resolve(ReferenceStore.name(content) + SUFFIX), content);
        }
        return prompts.stream().flatMap(each -> known.getOrDefault(IntBuffer.wrap(each.ids()), List.of()).stream())
                .toList();
    }

    @Override public <T> List<T> share(List<T> prompts, Collective ranks) { return source.share(prompts, ranks); }

    @Override
    public List<Attempt> play(Function<RolloutEngine, List<Attempt>> player) { return source.play(player); }
}
