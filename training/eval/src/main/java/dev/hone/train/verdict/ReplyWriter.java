package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.NoVerdictException;
import dev.hone.config.Config;
import dev.hone.model.AdapterFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.chat.ChatProtocol;
import dev.hone.rollout.chat.TextFormat;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.data.Passage;
import dev.hone.text.template.ChatTemplate;
import dev.hone.train.checkpoint.ResultCache;
import dev.hone.train.settings.DataSettings;
import tools.jackson.databind.JsonNode;

/**
 * Generates the answers of all verdicts, evaluations and comparisons. In {@link #replies}, a model may reason
 * before it answers; if that takes too long, the reasoning is closed for it.
 *
 * @param constraint changes the scores of the next token
 * @param answersAtOnce whether the constraint leaves no room for reasoning
 * @param guard throws {@link NoVerdictException} if the check must end now
 */
public record ReplyWriter(Decoder policy, ModelText text, LogitsProcessor constraint, boolean answersAtOnce,
        Runnable guard) {
    /** Further tokens for a reply that ends inside its reasoning. */
    private static final int REASONING_TOKENS = 192;
    /** Room for the marks that end reasoning. */
    private static final int CLOSING_TOKENS = 24;

    public ReplyWriter(Decoder policy, ModelText text, Runnable guard) {
        this(policy, text, LogitsProcessor.NONE, false, guard);
    }

    /** @param schema constrains the answers */
    public static ReplyWriter of(Decoder policy, ModelText text, Optional<JsonNode> schema, Runnable guard) {
        return new ReplyWriter(policy, text,
                schema.map(each -> constraint(each, text, policy)).orElse(LogitsProcessor.NONE), schema.isPresent(),
                guard);
    }

    /** The system prompt that the first of these models with one has saved in its template; otherwise empty. */
    public static String savedSystemPrompt(Stream<Path> models) {
        return models
                .flatMap(model -> ChatTemplate.ofModelFolder(AdapterFolder.text(model))
                        .flatMap(ChatTemplate::systemPrompt).stream())
                .findFirst().orElse("");
    }

    /** The settings with which a model, and whatever scores it, gets a system prompt. One in the settings has priority. */
    public static DataSettings withSystemPrompt(DataSettings data, Path model, String prompt) {
        return prompt.isEmpty() || !data.systemPrompt().isEmpty() || data.text(model).template().isEmpty()
                ? data
                : Config.with(data, Map.of("system_prompt", prompt));
    }

    /** The constraint with which a program gets a typed answer. */
    static LogitsProcessor constraint(JsonNode schema, ModelText text, Decoder policy) {
        return new ChatProtocol(text.tokenizer(), text.template(), text.defaults(), policy.longest())
                .constraint(TextFormat.ofAnswer(schema));
    }

    int[] encode(Passage prompt) { return text.encode(prompt); }

    public boolean fits(int[] prompt) { return prompt.length > 0 && prompt.length < policy.longest(); }

    /** The mean number of tokens to read for one of some prompts. The engine reads their common beginning once. */
    static double promptCost(List<int[]> prompts) {
        if (prompts.isEmpty()) { return 1; }
        int[] first = prompts.getFirst();
        int shared = prompts.stream().mapToInt(ids -> Arrays.mismatch(ids, first)).filter(at -> at >= 0).min()
                .orElse(0);
        return prompts.stream().mapToInt(ids -> ids.length).average().orElseThrow() - shared
                + (double) shared / prompts.size();
    }

    /** @param limits maximum tokens of each answer */
    List<Rollout> replies(List<int[]> prompts, List<Integer> limits, Sampling sampling) {
        StoppingCriteria stop = text.stop(List.of());
        return replies(prompts, limits, sampling, _ -> stop, (_, _) -> false);
    }

    /**
     * Ends each reply by its own criteria, which can be wrong.
     *
     * @param early whether the reply to the prompt with an index has ended too early, and is generated again
     */
    List<Rollout> replies(List<int[]> prompts, List<Integer> limits, Sampling sampling,
            IntFunction<StoppingCriteria> stops, BiPredicate<Integer, Rollout> early) {
        List<Rollout> replies = new ArrayList<>(generate(prompts, limits, sampling, stops));
        repeat(replies, i -> early.test(i, replies.get(i)), prompts::get, limits::get, sampling);
        repeat(replies, i -> endsInReasoning(replies.get(i)), prompts::get,
                i -> withReasoning(prompts.get(i), limits.get(i)), sampling);
        repeat(replies, i -> endsInReasoning(replies.get(i)), i -> closed(replies.get(i)), limits::get, sampling);
        return replies;
    }

    /** A higher limit, which leaves the model enough positions for the end of its reasoning and for its answer. */
    private int withReasoning(int[] prompt, int limit) {
        return Math.clamp(policy.longest() - prompt.length - limit - CLOSING_TOKENS, limit, limit + REASONING_TOKENS);
    }

    /** Replaces some replies. */
    private void repeat(List<Rollout> replies, IntPredicate wanted, IntFunction<int[]> prompt,
            IntFunction<Integer> limit,
            Sampling sampling) {
        List<Integer> again = IntStream.range(0, replies.size()).filter(wanted).filter(i -> fits(prompt.apply(i)))
                .boxed()
                .toList();

        List<Rollout> repeated = generate(again.stream().map(prompt::apply).toList(),
                again.stream().map(limit::apply).toList(),
                sampling);
        for (int k = 0; k < again.size(); k++) { replies.set(again.get(k), repeated.get(k)); }
    }

    private boolean endsInReasoning(Rollout reply) { return closing(reply).isPresent(); }

    /** The text that ends the reasoning of a reply; empty if the reply was not cut off in its reasoning. */
    private Optional<String> closing(Rollout reply) {
        if (reply.stop() != StopReason.LENGTH) { return Optional.empty(); }
        ReplyDecoder decoder = text.replies();
        return decoder.format().reasoningEnd(decoder.promptEnd(reply.promptIds()), decoder.text(reply.completionIds()));
    }

    private int[] closed(Rollout reply) {
        return joined(IntStream.concat(IntStream.of(reply.promptIds()), IntStream.of(reply.completionIds())).toArray(),
                closing(reply).orElseThrow());
    }

    private int[] joined(int[] ids, String more) {
        return IntStream.concat(IntStream.of(ids), IntStream.of(text.tokenizer().encode(more))).toArray();
    }

    public List<Rollout> generate(List<int[]> prompts, List<Integer> limits, Sampling sampling) {
        StoppingCriteria stop = text.stop(List.of());
        return generate(prompts, limits, sampling, _ -> stop);
    }

    /** @param stops gives the criteria for the index of a prompt */
    List<Rollout> generate(List<int[]> prompts, List<Integer> limits, Sampling sampling,
            IntFunction<StoppingCriteria> stops) {
        return write(IntStream.range(0, prompts.size()).mapToObj(i -> new Request(prompts.get(i),
                new GenerationConfig(limits.get(i), 1, sampling, stops.apply(i)), DrawKey.of(i))).toList());
    }

    /** Completes requests under this writer's constraint. */
    public List<Rollout> write(List<Request> requests) {
        if (requests.isEmpty()) { return List.of(); }
        guard.run();
        ReplyDecoder decoder = text.replies();
        return ResultCache.completions(policy, text.tokenizer().vocabulary(), requests.stream().map(each -> new Request(
                answersAtOnce
                        ? joined(each.ids(), decoder.format().answerOpening(decoder.promptEnd(each.ids())))
                        : each.ids(),
                each.generation().with(AllowedTokens.WHOLE.withConstraint(constraint)), each.key())).toList(),
                this::complete);
    }

    private List<Rollout> complete(List<Request> requests) {
        RolloutEngine engine = new RolloutEngine(policy, text.tokenizer()::decodeWithoutSpecialTokens);
        List<CompletableFuture<Rollout>> results = requests.stream()
                .map(request -> engine.submit(request, TokenListener.NONE)).toList();
        engine.drive(() -> {
            guard.run();
            return results.stream().allMatch(CompletableFuture::isDone);
        });
        if (!results.stream().allMatch(CompletableFuture::isDone)) {
            throw new NoVerdictException("the check was interrupted");
        }
        return results.stream().map(CompletableFuture::join).toList();
    }
}
