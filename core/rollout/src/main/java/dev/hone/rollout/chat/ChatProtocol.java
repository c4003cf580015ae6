package dev.hone.rollout.chat;

import module java.base;

import dev.hone.rollout.DrawKey;
import dev.hone.rollout.EndTokens;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Request;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.TokenListener;
import dev.hone.rollout.constraint.GrammarConstraint;
import dev.hone.rollout.constraint.TokenTexts;
import dev.hone.rollout.pick.BestOf;
import dev.hone.rollout.sampling.AllowedTokens;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.Message;
import dev.hone.text.RenderedText;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Converts conversations to requests for a {@link dev.hone.rollout.RolloutEngine}, and sampled tokens to replies with
 * reasoning, text and tool calls. Any thread can use it.
 */
public final class ChatProtocol {
    private final Tokenizer tokenizer;
    private final Prompts prompts;
    private final GenerationDefaults defaults;
    private final int positions;
    private final Set<Integer> ends;
    private final Constraints constraints;
    private @Nullable TokenTexts texts;

    /** Accepts requests for completions, such as {@link dev.hone.rollout.RolloutEngine#submit}. */
    @FunctionalInterface
    public interface Requests {
        CompletableFuture<Rollout> submit(Request request, TokenListener listener);
    }

    /** The tokens of a prompt, with the rules for its reply. */
    public static final class Prompt {
        private final int[] ids;
        private final Constraints.Chosen constraint;
        private final ReplyReader.Form form;

        private Prompt(int[] ids, Constraints.Chosen constraint, ReplyReader.Form form) {
            this.ids = ids;
            this.constraint = constraint;
            this.form = form;
        }

        public int[] ids() { return ids.clone(); }
    }

    /**
     * @param defaults for values that a request does not set
     * @param positions maximum number of tokens in prompt and reply
     */
    public ChatProtocol(Tokenizer tokenizer, Optional<ChatTemplate> template, GenerationDefaults defaults,
            int positions) {
        this.tokenizer = tokenizer;
        this.prompts = Prompts.of(tokenizer, template, positions);
        this.defaults = defaults;
        this.positions = positions;
        this.ends = EndTokens.of(defaults, tokenizer, template);
        this.constraints = new Constraints(this::texts, ends, template);
    }

    Prompts prompts() { return prompts; }

    private synchronized TokenTexts texts() {
        TokenTexts known = texts;
        if (known == null) {
            known = TokenTexts.of(tokenizer);
            texts = known;
        }
        return known;
    }

    /** The bytes of a token, which can be a part of a character. For special tokens, the bytes of their name. */
    public byte[] bytes(int token) {
        byte[] bytes = texts().bytes(token);
        return bytes.length > 0
                ? bytes
                : tokenizer.vocabulary().token(token).orElse("").getBytes(StandardCharsets.UTF_8);
    }

    /** The prompt tokens of a conversation. */
    public int[] tokens(ChatRequest request) { return prompts.encode(prompts.write(request)); }

    /**
     * Encodes the end of a rendered conversation. Names of special tokens in the messages stay plain text.
     *
     * @param from index of the first character
     */
    public int[] encode(RenderedText rendered, List<Message> messages, int from) {
        return prompts.encode(rendered, messages, from);
    }

    /**
     * The prompt of a conversation.
     *
     * @throws dev.hone.text.DataException if the chat template rejects the conversation
     * @throws IllegalArgumentException if a schema is not supported
     */
    public Prompt prompt(ChatRequest request) {
        Prompts.Written written = prompts.write(request);
        return prompt(request, written.text(), added -> prompts.encode(written, added));
    }

    /**
     * The prompt of a conversation whose tokens are known, because it continues an earlier one.
     *
     * @param ids tokens of the conversation, with the beginning of the reply
     * @throws IllegalArgumentException if a schema is not supported
     */
    public Prompt prompt(ChatRequest request, int[] ids) {
        return prompt(request, new ReplyDecoder(tokenizer, ReplyFormat.DEFAULT).promptEnd(ids),
                added -> IntStream.concat(Arrays.stream(ids), Arrays.stream(tokenizer.encode(added))).toArray());
    }

    /**
     * @param written the conversation as text, or its end
     * @param ids encodes the conversation with more text
     */
    private Prompt prompt(ChatRequest request, String written, Function<String, int[]> ids) {
        Constraints.Chosen constraint = constraints.of(request);
        boolean calls = request.choice().kind() != ChatRequest.ToolChoice.Kind.NONE;
        ReplyFormat format = ReplyFormat.of(prompts.template()).withTools(calls ? request.tools() : List.of());
        if (constraint.grammar().isEmpty()) {
            String prompt = request.continues() ? format.continued(written, request.messages().getLast()) : written;
            ReplyFormat checked = constraint.strict().map(strict -> format.accepting(strict::accepts)).orElse(format);
            return new Prompt(ids.apply(""), constraint, form(checked, request.options(), prompt, ""));
        }
        // a constrained reply cannot contain reasoning, so the prompt closes it
        String added = (request.continues() ? "" : format.answerOpening(written)) + constraint.begin();
        return new Prompt(ids.apply(added), constraint,
                form(format.withoutReasoning().withBareCalls(), request.options(), "", constraint.begin()));
    }

    /** A plain text to continue. */
    public Prompt plain(int[] ids, ReplyOptions options) {
        return new Prompt(ids.clone(), constraints.of(options.format()),
                form(ReplyFormat.DEFAULT.withoutReasoning(), options, "", ""));
    }

    private ReplyReader.Form form(ReplyFormat format, ReplyOptions options, String prompt, String begun) {
        return new ReplyReader.Form(new ReplyDecoder(tokenizer, format), ends(options), options.stop(), prompt, begun);
    }

    private Set<Integer> ends(ReplyOptions options) {
        Set<Integer> all = new HashSet<>(options.ignoreEnd() ? Set.of() : ends);
        all.addAll(options.stopTokens());
        return all;
    }

    /**
     * Submits the requests for all replies and returns immediately.
     *
     * @throws PromptTooLongException if the prompt leaves no room for a reply
     * @throws dev.hone.rollout.QueueFullException if too many requests wait
     */
    public Replies ask(Prompt prompt, ReplyOptions options, Requests requests) {
        return ask(prompt, options, requests, Optional.empty());
    }

    /** @param picked chooses each reply from several candidates */
    Replies ask(Prompt prompt, ReplyOptions options, Requests requests, Optional<PickedEvents> picked) {
        int length = prompt.ids.length;
        if (length >= positions) { throw new PromptTooLongException(length, positions); }
        requireKnown("stop_token_ids", options.stopTokens());
        requireKnown("logit_bias", options.penalties().bias().keySet());
        int samples = picked.map(PickedEvents::samples).orElse(options.samples());
        List<ReplyReader> readers = IntStream.range(0, samples).mapToObj(any -> new ReplyReader(prompt.form)).toList();
        Replies replies = new Replies(readers, length, picked);
        boolean greedy = options.temperature().orElse(defaults.sampling().temperature()) == 0;
        long seed = options.seed().orElseGet(() -> greedy ? BestOf.SEED : ThreadLocalRandom.current().nextLong());
        GenerationConfig usual = config(options, prompt.form, seed, length);
        try {
            for (int sample = 0; sample < samples; sample++) {
                GenerationConfig config = usual
                        .withSampling(BestOf.sampling(usual.sampling(), sample / options.samples()));
                LogitsProcessor grammar = prompt.constraint.processor(prompt.form);
                GenerationConfig constrained = config
                        .with(config.support().withConstraint(options.penalties().with(grammar)));
                replies.add(sample, requests.submit(new Request(prompt.ids, constrained, new DrawKey(0, sample, 0),
                        sample < options.samples() ? options.reported() : options.reported().like(usual.sampling()),
                        Optional.empty()), replies.listener(sample)));
            }
        } catch (RuntimeException refused) {
            replies.close();
            throw refused;
        }
        return replies;
    }

    /** Waits for the probability of each text as the reply, if the model may write only these texts. */
    double[] probabilities(ChatRequest request, List<String> choices, Requests requests) {
        Prompts.Written written = prompts.write(request);
        String opening = ReplyFormat.of(prompts.template()).answerOpening(written.text());
        int[] prompt = prompts.encode(written, opening);
        List<int[]> replies = new ArrayList<>();
        for (String choice : choices) { // the tokens of a text can depend on the text before it
            PromptTooLongException.refuseLong(tokenizer, choice, positions);
            int[] whole = prompts.encode(written, opening + choice);
            if (whole.length >= positions) { throw new PromptTooLongException(whole.length, positions); }
            replies.add(Arrays.mismatch(prompt, whole) == prompt.length
                    ? Arrays.copyOfRange(whole, prompt.length, whole.length)
                    : tokenizer.encode(choice));
        }
        ChoiceTree tree = new ChoiceTree(replies, ends);
        List<ChoiceTree.Walk> walks = tree.walks();
        ReplyReader.Form form = form(ReplyFormat.DEFAULT.withoutReasoning(), ReplyOptions.DEFAULT, "", "");
        try (Replies running = new Replies(walks.stream().map(_ -> new ReplyReader(form)).toList(), prompt.length,
                Optional.empty())) {
            for (int i = 0; i < walks.size(); i++) {
                GenerationConfig config = new GenerationConfig(walks.get(i).tokens(), 1, Sampling.GREEDY, form.stop())
                        .with(AllowedTokens.WHOLE.withConstraint(walks.get(i)));
                running.add(i, requests.submit(new Request(prompt, config, new DrawKey(0, i, 0)), running.listener(i)));
            }
            running.await(event -> {});
        }
        return tree.probabilities();
    }

    /** The constraint of a format, for completions that do not pass through this class. */
    public LogitsProcessor constraint(TextFormat format) {
        return new GrammarConstraint(constraints.of(Optional.of(format)).grammar().orElseThrow());
    }

    private void requireKnown(String name, Set<Integer> tokens) {
        int size = tokenizer.vocabulary().size();
        tokens.forEach(id -> Sampling.require(id >= 0 && id < size, "a token of " + name, id, "0 to " + (size - 1)));
    }

    private GenerationConfig config(ReplyOptions options, ReplyReader.Form form, long seed, int prompt) {
        Sampling fallback = defaults.sampling();
        Sampling sampling = new Sampling(options.temperature().orElse(fallback.temperature()),
                options.topK().orElse(fallback.topK()), options.topP().orElse(fallback.topP()),
                options.minP().orElse(fallback.minP()),
                options.repetitionPenalty().orElse(fallback.repetitionPenalty()),
                seed);
        int most = options.maxTokens().or(defaults::maxNewTokens).orElse(LocalModel.MOST_TOKENS);
        int length = Math.max(1, Math.min(most, positions - prompt));
        return new GenerationConfig(length, 1, sampling, form.stop())
                .with(AllowedTokens.WHOLE.withMinNewTokens(Math.min(options.minTokens(), length)));
    }
}
