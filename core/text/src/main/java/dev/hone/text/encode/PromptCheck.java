package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.decision.LongTexts;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.PromptedReply;
import dev.hone.text.template.ReplyFormat;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * Checks that the tokens before a trained reply equal the prompt that the saved model gets. It compares the
 * first and the last trained reply of evenly spaced rows.
 */
public final class PromptCheck {
    private static final int MOST_ROWS = 1000;

    private final ExampleEncoder encoder;
    private final PromptEncoder saved;
    private final PromptDefaults defaults;
    private final ReplyFormat format;
    private final DataKind kind;
    private final LossMode loss;

    /** The reasons why a reply does not follow its prompt, each with its explanation and remedy. */
    enum Cause {
        EARLIER_REPLY("the chat template writes a reply differently once later turns follow, so only the last reply"
                + " of a row follows its prompt. To train the others in the same way, make each reply the end of a"
                + " separate row, and set completion_only_loss: true"),
        CLOSED_REASONING("the replies have reasoning, but the prompt of the chat template closes the reasoning. Switch"
                + " it on with chat_template_kwargs, such as enable_thinking=true, or remove it from the rows"),
        TEMPLATE("the chat template has no generation prompt that these replies can continue. Choose another"
                + " chat_template");

        private final String text;

        Cause(String text) { this.text = text; }
    }

    private record Mismatch(Origin origin, Cause cause) {}

    /**
     * @param template of the training, without the defaults
     * @param defaults that are saved with it
     * @param loss trained tokens of a demonstration
     */
    public PromptCheck(Tokenizer tokenizer, ChatTemplate template, PromptDefaults defaults, DataKind kind,
            LossMode loss) {
        Optional<ChatTemplate> trained = Optional.of(defaults.applyTo(template));
        this.encoder = ExampleEncoder.of(tokenizer, trained, EncodeOptions.of(loss, Integer.MAX_VALUE));
        this.saved = new PromptEncoder(tokenizer, trained.map(found -> found.withDefaults("")));
        this.defaults = defaults;
        this.format = template.replyFormat();
        this.kind = kind;
        this.loss = loss;
    }

    /** One warning for each cause, with the number of its rows. */
    public List<String> warnings(List<Sample> samples) {
        if (kind == DataKind.PROMPTS || kind == DataKind.STEPS) { return List.of(); } // encoded as prompts
        int looked = Math.min(samples.size(), MOST_ROWS);
        List<Mismatch> found = RowList.spaced(samples, looked).parallelStream()
                .flatMap(sample -> cause(sample).map(cause -> new Mismatch(sample.origin(), cause)).stream()).toList();
        List<String> warnings = new ArrayList<>();
        for (Cause cause : Cause.values()) {
            List<Mismatch> rows = found.stream().filter(row -> row.cause() == cause).toList();
            if (rows.isEmpty()) { continue; }
            warnings.add(String.format(Locale.ROOT,
                    "%,d of %,d rows%s train a reply after other tokens than the prompt that the model will get, the"
                            + " first %s: %s",
                    rows.size(), looked, looked < samples.size() ? " that were compared" : "",
                    rows.getFirst().origin(), cause.text));
        }
        return warnings;
    }

    /** Empty if the replies of a row follow their prompts. */
    Optional<Cause> cause(Sample given) {
        if (LongSamples.characters(given) > LongTexts.LONG) { return Optional.empty(); }
        Sample sample;
        int[] trained;
        try {
            sample = encoder.prepared(given);
            if (!(sample.prompt() instanceof Passage.Dialogue)) { return Optional.empty(); }
            trained = (kind == DataKind.DEMONSTRATIONS
                    ? encoder.encode(given)
                    : encoder.encode(given, kind).sequence(0)).ids();
        } catch (DataException leftOut) {
            return Optional.empty(); // the encoder of the run reports it
        }
        List<Integer> replies = PromptedReply.trained(sample.messages());
        if (kind != DataKind.DEMONSTRATIONS) {
            replies = replies.stream().filter(index -> index == sample.prompt().messages().size()).toList();
        }
        if (replies.isEmpty()) { return Optional.empty(); }
        if (!follows(sample, replies.getLast(), trained)) {
            Stream<Message> last = kind == DataKind.DEMONSTRATIONS
                    ? Stream.of(sample.messages().get(replies.getLast()))
                    : sample.answers().stream().flatMap(answer -> answer.messages().stream());
            return Optional.of(last.anyMatch(reply -> PromptDefaults.hasReasoning(reply, format))
                    ? Cause.CLOSED_REASONING
                    : Cause.TEMPLATE);
        }
        return replies.size() == 1 || loss == LossMode.COMPLETION_ONLY || follows(sample, replies.getFirst(), trained)
                ? Optional.empty()
                : Optional.of(Cause.EARLIER_REPLY);
    }

    /** Whether the tokens begin with the prompt of a request that leaves the defaults to the saved template. */
    private boolean follows(Sample sample, int reply, int[] trained) {
        Passage.Dialogue row = (Passage.Dialogue) sample.prompt();
        Map<String, Object> variables = new HashMap<>(row.variables());
        variables.entrySet().removeAll(defaults.variables().entrySet());
        int first = defaults.systemPrompt().isEmpty() || reply == 1 ? 0 : 1;
        try {
            return PlainTokens.startsWith(trained,
                    saved.encode(
                            new Passage.Dialogue(sample.messages().subList(first, reply), row.tools(), variables)));
        } catch (TemplateException refused) {
            return false;
        }
    }
}
