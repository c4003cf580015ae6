package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.decision.LongTexts;
import dev.hone.decision.ReasoningFilter;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Span;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.image.ImageTokens;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ConversationRenderer;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.template.ReplySpans;
import dev.hone.text.tokenizer.Tokenizer;
import org.jspecify.annotations.Nullable;

/**
 * Converts samples to tokens with weights. The weights follow from positions in the text (generation marks, or the
 * place of a rendered reply), not from searching for markers or padding tokens. The end token of a reply is always
 * trained. Instances are thread-safe.
 *
 * <p>Demonstrations are encoded as a whole, and the options select the trained tokens. The last trained reply follows
 * the tokens of its generation prompt, even if the template writes a whole conversation differently.
 *
 * <p>Labelled answers become one row each: the prompt, the answer and its end token, with weight 1 for the answer. The
 * prompt has the same tokens before each of its answers: it is tokenized separately, and answers as its continuation.
 * If a token would cross the boundary, the answer is tokenized separately too.
 */
public final class ExampleEncoder {
    private static final int EXAMPLES = 5;
    /** Samples that are encoded in parallel. Only their results must fit the heap together. */
    private static final int BLOCK = 2048;

    private final WindowTokenizer tokenizer;
    private final @Nullable ConversationRenderer renderer;
    private final EncodeOptions options;
    private final PlainTokens plain;
    private final PartsEncoder parts;
    private final ScorerParts scorer;
    /** Whether the model has a score head. A language model gets the turns of a dialogue unchanged. */
    private final boolean scores;
    private final UnaryOperator<Sample> plainTurns;
    /** Empty if the model reads answers as they are written. */
    private final Optional<ScorerAnswers> form;

    /** @param renderer for dialogues; without one, prompt and answer are joined as plain text */
    public ExampleEncoder(Tokenizer tokenizer, Optional<ConversationRenderer> renderer, EncodeOptions options) {
        this(tokenizer, renderer, options, Optional.empty(), _ -> {});
    }

    ExampleEncoder(Tokenizer tokenizer, Optional<ConversationRenderer> renderer, EncodeOptions options,
            Optional<ScorerInput> scored, Consumer<Sample> observer) {
        ScorerInput input = scored.orElse(ScorerInput.PLAIN);
        this.scores = scored.isPresent();
        this.tokenizer = new WindowTokenizer(tokenizer, options.maxLength());
        this.renderer = renderer.orElse(null);
        this.options = options;
        this.plain = new PlainTokens(this.tokenizer, input.endToken() == ScorerInput.Mark.AUTO);
        this.parts = new PartsEncoder(this.tokenizer, this.renderer, plain, !scores);
        this.scorer = new ScorerParts(input, parts, observer);
        this.plainTurns = renderer.<UnaryOperator<Sample>>map(one -> new RewrittenSamples(one)::plain)
                .orElse(UnaryOperator.identity());
        this.form = scored.filter(each -> each.reasoning() != ScorerInput.Reasoning.AUTO)
                .map(each -> new ScorerAnswers(each, renderer));
    }

    /** Uses a chat template if there is one. */
    public static ExampleEncoder of(Tokenizer tokenizer, Optional<ChatTemplate> template, EncodeOptions options) {
        return new ExampleEncoder(tokenizer, template.map(ConversationRenderer::ofTexts), options);
    }

    /** For a model with a score head, which reads a conversation as the template writes it and never gets a prompt. */
    public static ExampleEncoder forScores(Tokenizer tokenizer, Optional<ChatTemplate> template, EncodeOptions options,
            ScorerInput input) {
        return forScores(tokenizer, template, options, input, _ -> {});
    }

    /** @param observer sees each row, possibly on several threads */
    public static ExampleEncoder forScores(Tokenizer tokenizer, Optional<ChatTemplate> template, EncodeOptions options,
            ScorerInput input, Consumer<Sample> observer) {
        return new ExampleEncoder(tokenizer, template.filter(_ -> input.format() == ScorerInput.Format.TEMPLATE)
                .map(chat -> input.systemPrompts() ? chat : chat.withoutTrainedSystemPrompt())
                .map(ConversationRenderer::ofTexts), options, Optional.of(input), observer);
    }

    /**
     * Encodes all samples in parallel. Demonstrations are truncated. For labelled answers, prompts are truncated at
     * their start, and pairs with equal answers are skipped.
     *
     * @throws DataException if a sample lacks required labels or cannot be encoded (the first one, with its file and
     *         line), or if no sample remains
     */
    public EncodedDataset encode(Dataset dataset, DataKind kind) {
        if (kind == DataKind.DEMONSTRATIONS) { return demonstrations(dataset); }
        EncodedDataset encoded = labelled(dataset, kind);
        if (kind == DataKind.JUDGED) { requireBothVerdicts(encoded); }
        return encoded;
    }

    private EncodedDataset demonstrations(Dataset dataset) {
        boolean dialogues = dataset.samples().stream().anyMatch(sample -> sample.prompt() instanceof Passage.Dialogue);
        List<Example> examples = new RowList<>();
        IntStream.Builder kept = IntStream.builder();
        int[] lengths = new int[dataset.size()];
        List<String> problems = new ArrayList<>();
        BitSet cutImages = new BitSet();
        attempts(dataset, sample -> whole(sample, dialogues), problem -> true, (attempt, place) -> {
            Encoded whole = attempt.row().orElseThrow();
            lengths[place] = length(dataset, place, whole);
            if (lengths[place] > options.maxLength()) { requireCuts(dataset, place); }
            if (losesImage(whole)) {
                cutImages.set(place);
                if (problems.size() < EXAMPLES) {
                    problems.add(dataset.samples().get(place).origin() + ": " + cutImage(whole).getMessage());
                }
                return;
            }
            Encoded cut = truncated(whole);
            if (cut.trainedTokens() > 0) {
                examples.add(new Example(Packer.batch(List.of(cut))));
                kept.add(place);
            }
        });
        int[] places = kept.build().toArray();
        int truncated = (int) IntStream.of(lengths).filter(length -> length > options.maxLength()).count()
                - cutImages.cardinality();
        if (places.length == 0 && !problems.isEmpty()) { throw new DataException(problems.getFirst()); }
        if (places.length == 0) {
            throw new DataException("none of the " + dataset.size() + " samples has a trained token with loss mode "
                    + options.loss() + " and max_length " + options.maxLength() + " (" + truncated
                    + " were truncated). Check the first sample (" + dataset.samples().getFirst().origin()
                    + "): it should have a reply of the assistant within max_length. Otherwise raise max_length or"
                    + " choose another loss");
        }
        return new EncodedDataset(examples, places, origins(dataset, places), new EncodedDataset.Counts(dataset.size(),
                truncated, cutImages.cardinality(), 0, dataset.size() - places.length - cutImages.cardinality(),
                lengths, problems));
    }

    private void requireCuts(Dataset dataset, int place) {
        if (options.cuts()) { return; }
        throw new DataException(dataset.samples().get(place).origin() + ": the row has more tokens than the model's "
                + options.maxLength() + " positions. Shorten it, or set --max_length " + options.maxLength()
                + " to cut such rows");
    }

    /** The tokens of a row before truncation. Those of a very long row are estimated, because it lacks its middle. */
    private int length(Dataset dataset, int place, Encoded whole) {
        if (whole.length() <= options.maxLength()) { return whole.length(); }
        Sample sample = dataset.samples().get(place);
        return LongSamples.characters(sample) <= LongTexts.LONG
                ? whole.length()
                : Math.max(whole.length(), tokenizer.source().longTexts().count(LongSamples.text(sample)));
    }

    private static List<Origin> origins(Dataset dataset, int[] places) {
        return RowList.map(RowList.part(dataset.samples(), places), Sample::origin);
    }

    /**
     * Encodes and truncates a demonstration. It may have no trained token.
     *
     * @throws DataException if the sample does not fit the loss mode or the template
     */
    public Encoded encode(Sample sample) { return truncated(whole(sample, false)); }

    /** @param among whether there are dialogues in the dataset too, in which case plain texts are trained completely */
    private Encoded whole(Sample given, boolean among) {
        long characters = LongSamples.characters(given);
        if (characters > LongTexts.MOST) { throw LeftOutException.farTooLong(characters, Integer.MAX_VALUE); }
        Encoded whole = weighted(prepared(given), among);
        ImageTokens.clearWeights(whole.ids(), whole.weight());
        return whole;
    }

    Sample prepared(Sample given) {
        parts.requireSupport(given.prompt());
        given.answers().forEach(parts::requireSupport);
        return form(given).map(each -> scorer.texts(each.withVisibleCalls(scored(given))))
                .orElseGet(() -> plainTurns.apply(scores ? scorer.texts(given) : given));
    }

    /** The steps of a solution are its reasoning, so they stay as they are. */
    private Optional<ScorerAnswers> form(Sample row) {
        return form.filter(_ -> row.numbers(Label.CORRECT).isEmpty());
    }

    /** A row with only the reasoning that the model reads, and with its calls in fields. It gives the same tokens. */
    public Sample scored(Sample row) {
        return form(row).map(each -> each.separated(plainTurns.apply(row))).orElse(row);
    }

    /** The change that {@link #scored} makes to the text of an answer. */
    public ReasoningFilter reasoning() { return form.map(ScorerAnswers::reasoning).orElse(ReasoningFilter.NONE); }

    private Encoded weighted(Sample sample, boolean among) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt)) {
            return document(sample.answers().getFirst().text(), among);
        }
        if (renderer != null) { return rendered(sample.messages(), prompt.renderer(renderer)); }
        if (sample.answers().isEmpty()) {
            throw new DataException(
                    "the dialogue does not end with a reply of the assistant: expected a prompt with its"
                            + " completion");
        }
        PartsEncoder.Parts written = parts.encode(prompt, sample.answers(), false);
        int[] ids = PlainTokens.concat(written.prompt(), written.answers().getFirst().ids());
        return new Encoded(ids, weightFrom(options.loss() == LossMode.ALL ? 1 : written.prompt().length, ids.length));
    }

    private Encoded document(String text, boolean among) {
        if (options.loss() != LossMode.ALL && !among) {
            throw new DataException("plain text has no "
                    + (options.loss() == LossMode.COMPLETION_ONLY ? "completion" : "assistant turns")
                    + ": expected prompts with completions, or dialogues; otherwise train on all tokens");
        }
        int[] ids = plain.withEnd(plain.prompt(text));
        return new Encoded(ids, weightFrom(1, ids.length));
    }

    private Encoded rendered(List<Message> messages, ConversationRenderer with) {
        ReplySpans replies = new ReplySpans(with, messages, with.render(messages, false));
        List<Span> spans = switch (options.loss()) {
            case ALL -> List.of();
            case COMPLETION_ONLY -> replies.last();
            case ASSISTANT_ONLY -> replies.all();
        };
        Optional<PromptedReply> prompted = parts.generates()
                ? PromptedReply.last(replies)
                : Optional.empty();
        Encoded whole = prompted.isPresent()
                ? parts.continued(prompted.get(), spans, with.marksGeneration())
                : parts.weighted(replies.rendered().text(), spans, with.marksGeneration());
        return options.loss() == LossMode.ALL ? new Encoded(whole.ids(), weightFrom(1, whole.length())) : whole;
    }

    /** Whether truncation would remove tokens of an image. */
    private boolean losesImage(Encoded whole) {
        return options.truncation() == Truncation.KEEP_START
                ? ImageTokens.any(whole.ids(), options.maxLength(), whole.length())
                : ImageTokens.any(whole.ids(), 0, whole.length() - options.maxLength());
    }

    private LeftOutException cutImage(Encoded whole) {
        return LeftOutException.cutImage(whole.length(), options.maxLength());
    }

    private Encoded truncated(Encoded whole) {
        if (losesImage(whole)) { throw cutImage(whole); }
        int excess = whole.length() - options.maxLength();
        if (excess <= 0) { return whole; }
        return options.truncation() == Truncation.KEEP_START
                ? whole.part(0, options.maxLength())
                : whole.part(excess, whole.length());
    }

    private static float[] weightFrom(int first, int length) {
        float[] weight = new float[length];
        Arrays.fill(weight, Math.min(length, Math.max(1, first)), length, 1);
        return weight;
    }

    /** Checks that a sample has the labels of its kind of data. */
    private static Optional<Label> needed(DataKind kind) {
        return switch (kind) {
            case PREFERENCES, RANKED -> Optional.of(Label.PLACE);
            case JUDGED -> Optional.of(Label.DESIRABLE);
            case GRADED -> Optional.of(Label.SCORE);
            case SAFETY -> Optional.of(Label.SAFE);
            case STEPS -> Optional.of(Label.CORRECT);
            case PROMPTS, DEMONSTRATIONS -> Optional.empty();
        };
    }

    /** @param shortened whether the prompt was truncated */
    private record Fitted(Example example, boolean shortened) {}

    private Fitted fitted(Sample sample, DataKind kind) {
        long characters = LongSamples.characters(sample);
        if (characters > LongTexts.MOST) { throw LeftOutException.farTooLong(characters, options.maxLength()); }
        try {
            return ofKind(sample, kind);
        } catch (LeftOutException e) { // its message would count only the tokens of a very long text's start and end
            throw e.tooLong && characters > LongTexts.LONG
                    ? LeftOutException.farTooLong(characters, options.maxLength())
                    : e;
        }
    }

    private Fitted ofKind(Sample given, DataKind kind) {
        Optional<Sample> apart = AnswerPrompt.rejected(given);
        if (apart.isPresent()) { return apart(given.withAnswers(List.of(given.answers().getFirst())), apart.get()); }
        Sample sample = prepared(given);
        Optional<Label> label = needed(kind);
        if (label.isPresent() && sample.numbers(label.get()).isEmpty()) {
            throw new DataException("found " + sample.describe() + ", expected " + label.get().text()
                    + ": convert the data first");
        }
        return switch (kind) {
            case PROMPTS -> prompt(sample);
            case STEPS -> steps(sample);
            case PREFERENCES -> different(given, answers(sample), "chosen and rejected are");
            case SAFETY -> different(given, answers(sample), "both responses are");
            default -> answers(sample);
        };
    }

    /** Two answers with different prompts share no tokens. */
    private Fitted apart(Sample chosen, Sample rejected) {
        List<Fitted> sides = List.of(answers(prepared(chosen)), answers(prepared(rejected)));
        Packed both = Packer.batch(sides.stream().map(side -> side.example().sequence(0)).toList());
        List<Double> starts = sides.stream().map(side -> (double) side.example().promptLength()).toList();
        return new Fitted(new Example(both, 0, chosen.numbers()).with(Label.START, starts),
                sides.stream().anyMatch(Fitted::shortened));
    }

    private Fitted answers(Sample sample) { return example(scorer.encode(sample), sample.numbers()); }

    private Fitted example(PartsEncoder.Parts parts, Map<Label, List<Double>> numbers) {
        PartsEncoder.Parts fitted = parts.fitted(options.maxLength(), tokenizer.vocabulary().bos());
        int length = fitted.prompt().length;
        Packed packed = fitted.packed(scorer.input().endToken() != ScorerInput.Mark.AUTO);
        return new Fitted(new Example(packed, length, numbers), fitted.shortened());
    }

    private Fitted different(Sample sample, Fitted fitted, String subject) {
        Packed packed = fitted.example().packed();
        if (Arrays.equals(packed.sequence(0).ids(), packed.sequence(1).ids())) {
            throw new LeftOutException(subject + " the same text (" + packed.length(0) + " tokens with the prompt); "
                    + adviceForEqual(sample), false);
        }
        return fitted;
    }

    private String adviceForEqual(Sample row) {
        boolean differ = !row.answers().getFirst().equals(row.answers().get(1));
        if (differ && scorer.input().reasoning() == ScorerInput.Reasoning.NEVER && ScorerInput.hasReasoning(row)) {
            return "they differ only in their reasoning: to score it, train the reward model with scorer_input"
                    + " reasoning=always";
        }
        return differ && form.isEmpty()
                && row.answers().stream().flatMap(answer -> answer.messages().stream()).anyMatch(Message::hasToolCalls)
                        ? "the chat template does not write their tool calls: choose another one"
                        : "remove or correct the row";
    }

    /** The tokens of all steps, each followed by the separator, whose last token has the label. */
    private Fitted steps(Sample sample) {
        int[] separator = tokenizer.encode(options.stepSeparator());
        if (separator.length == 0) {
            throw new DataException("the step separator is empty: expected text, because its last token carries a"
                    + " label");
        }
        int[] ids = new int[0];
        List<Double> ends = new ArrayList<>();
        for (Passage step : sample.answers()) {
            ids = PlainTokens.concat(PlainTokens.concat(ids, tokenizer.encode(step.text())), separator);
            ends.add(ids.length - 1.0);
        }
        Fitted fitted = example(new PartsEncoder.Parts(scorer.begun(parts.promptAlone(sample.prompt())),
                List.of(PartsEncoder.Parts.Answer.whole(ids)), false), sample.numbers());
        int before = fitted.example().promptLength();
        return new Fitted(fitted.example().with(Label.END, ends.stream().map(end -> end + before).toList()),
                fitted.shortened());
    }

    /** A prompt for a policy, without trained tokens. */
    private Fitted prompt(Sample sample) {
        int[] ids = parts.promptAlone(sample.prompt());
        if (ids.length == 0 || ids.length >= options.maxLength()) {
            throw new LeftOutException("the prompt has " + ids.length + " tokens, expected at least 1 and fewer than"
                    + " max_length " + options.maxLength()
                    + " to leave room for an answer; raise it if the model supports longer rows, shorten the text, or"
                    + " skip such rows with skip_bad_rows: true", true);
        }
        return new Fitted(new Example(Packer.batch(List.of(new Encoded(ids, new float[ids.length]))), ids.length,
                Map.of()), false);
    }

    private static void requireBothVerdicts(EncodedDataset rows) {
        long desirable = rows.examples().stream().filter(row -> row.is(Label.DESIRABLE, 0)).count();
        if (desirable == 0 || desirable == rows.size()) {
            throw new DataException("all " + rows.size() + " rows (from " + rows.origins().getFirst()
                    + " on) have the label " + (desirable > 0) + ": expected both true and false in the field"
                    + " label, because the loss compares good and bad answers; add rows of the other kind. "
                    + (desirable > 0 ? Feedback.ONLY_GOOD : Feedback.ONLY_BAD));
        }
    }

    /**
     * Encodes one labelled sample like {@link #encode(Dataset, DataKind)}.
     *
     * @throws DataException if it cannot be encoded or is too long
     */
    public Example encode(Sample sample, DataKind kind) { return fitted(sample, kind).example(); }

    /** The result for a sample: a row or a problem. */
    private record Attempt<R>(Optional<R> row, Optional<DataException> problem) {
        boolean failed(Predicate<DataException> kind) { return problem.filter(kind).isPresent(); }
    }

    private EncodedDataset labelled(Dataset dataset, DataKind kind) {
        List<Example> rows = new RowList<>();
        IntStream.Builder kept = IntStream.builder();
        BitSet shortened = new BitSet();
        BitSet tooLong = new BitSet();
        List<String> problems = new ArrayList<>();
        attempts(dataset, sample -> fitted(sample, kind),
                problem -> !(problem instanceof LeftOutException out) || out.tooLong && !options.skipLongRows(),
                (attempt, place) -> {
                    if (attempt.row().isPresent()) {
                        rows.add(attempt.row().get().example());
                        kept.add(place);
                        shortened.set(place, attempt.row().get().shortened());
                        if (shortened.get(place)) { requireCuts(dataset, place); }
                    } else if (attempt.problem().orElseThrow() instanceof LeftOutException out) {
                        tooLong.set(place, out.tooLong);
                        if (problems.size() < EXAMPLES) { problems.add(String.valueOf(out.getMessage())); }
                    }
                });
        int[] places = kept.build().toArray();
        EncodedDataset.Counts counts = new EncodedDataset.Counts(dataset.size(), shortened.cardinality(),
                tooLong.cardinality(), dataset.size() - places.length - tooLong.cardinality(), 0, new int[0], problems);
        if (rows.isEmpty()) {
            throw new DataException("none of the " + dataset.size() + " samples can be used: " + counts.equal()
                    + " pairs of equal answers, " + counts.tooLong() + " longer than max_length " + options.maxLength()
                    + "; the first: "
                    + String.join("", counts.problems().stream().limit(1).toList()));
        }
        return new EncodedDataset(rows, places, origins(dataset, places), counts);
    }

    /**
     * Encodes each sample, and throws the first problem that must end the read.
     *
     * @param results receives the result and the index of each sample, in their order
     */
    private <R> void attempts(Dataset dataset, Function<Sample, R> each, Predicate<DataException> ends,
            ObjIntConsumer<Attempt<R>> results) {
        for (int from = 0; from < dataset.size(); from += BLOCK) {
            List<Sample> block = List.copyOf(dataset.samples().subList(from, Math.min(dataset.size(), from + BLOCK)));
            int place = from;
            for (Attempt<R> attempt : block.parallelStream().map(sample -> attempt(sample, each)).toList()) {
                if (attempt.failed(ends)) { throw attempt.problem().orElseThrow(); }
                results.accept(attempt, place++);
            }
        }
    }

    private <R> Attempt<R> attempt(Sample sample, Function<Sample, R> each) {
        try {
            return new Attempt<>(Optional.of(each.apply(sample)), Optional.empty());
        } catch (LeftOutException e) {
            return new Attempt<>(Optional.empty(),
                    Optional.of(new LeftOutException(sample.origin() + ": " + e.getMessage(), e.tooLong)));
        } catch (DataException e) {
            return new Attempt<>(Optional.empty(), Optional.of(sample.origin().at(e, Optional.ofNullable(renderer))));
        }
    }
}
