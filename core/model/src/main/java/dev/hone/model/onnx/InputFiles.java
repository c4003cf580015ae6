package dev.hone.model.onnx;

import module java.base;
import dev.hone.config.io.JsonNodes;
import dev.hone.decision.ReasoningFilter;
import dev.hone.decision.RowLayout;
import dev.hone.decision.RowLayout.Frame;
import dev.hone.decision.RowLayout.Marks;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.Pooling;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.ScorerInput;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Finds the {@link RowLayout} that gives a scorer's tokens, and describes it for hone-onnx and for other programs. */
public final class InputFiles {
    /** They differ in case, in white space, and in whether a token could join both texts. */
    private static final List<List<String>> PROBES = List.of(List.of("Is it?", "Yes, it is."),
            List.of("in th", "e end"),
            List.of(" Why\n", "\n so. "), List.of("a", " b"));
    private static final int PROBE_WINDOW = 1 << 16;
    private static final Pattern RENDERED = Pattern.compile("(?s)(.*)QQQQ(.*)AAAA(.*)");

    private final RewardModel model;
    private final Tokenizer tokenizer;
    private final Optional<ChatTemplate> template;
    private final ExampleEncoder encoder;
    private final RowLayout layout;

    /** @throws dev.hone.model.ModelException if no layout gives the model's tokens */
    public InputFiles(RewardModel model, Tokenizer tokenizer, Optional<ChatTemplate> template) {
        this.model = model;
        this.tokenizer = tokenizer;
        this.template = template
                .filter(_ -> model.input().format() == ScorerInput.Format.TEMPLATE && !classifies(model));
        this.encoder = model.encoder(tokenizer, this.template, EncodeOptions.of(PROBE_WINDOW));
        this.layout = Stream.concat(Stream.of(Frame.NONE), this.template.stream().flatMap(this::frames))
                .flatMap(frame -> marks().map(
                        marks -> new RowLayout(marks, frame, model.input().prefix(), model.classifier().separator(),
                                model.input().lowerCase(), PROBE_WINDOW, classifies(model), ReasoningFilter.NONE)))
                .filter(this::givesTheTokens).findFirst()
                .orElseThrow(() -> GraphModules.unsupported("this model's input (chat template or scorer_input)"));
        int[] ids = layout.row("a", "b", tokenizer::encode).ids();
        if (model.pooling() == Pooling.LAST && model.input().skipPadding()
                && ScoreConfig.padToken(model.backbone().config()).equals(OptionalInt.of(ids[ids.length - 1]))) {
            throw GraphModules.unsupported("a pooling that skips the end token (skip_padding)");
        }
    }

    public static boolean classifies(RewardModel model) { return !model.meaning().classes().isEmpty(); }

    private Stream<Frame> frames(ChatTemplate chat) {
        Matcher text = RENDERED.matcher((model.input().systemPrompts() ? chat : chat.withoutTrainedSystemPrompt())
                .render(List.of(Message.user("QQQQ"), Message.assistant("AAAA")),
                        new ChatTemplate.Options(false, false, List.of(), Map.of()))
                .text());
        if (!text.matches()) { return Stream.empty(); }
        boolean whole = model.input().wholeText();
        return Stream.of(text.group(3), text.group(3).stripTrailing()).flatMap(after -> Stream.of(false, true)
                .map(strips -> new Frame(text.group(1), text.group(2), after, strips, whole)));
    }

    /** A row begins and ends with at most two special tokens, and repeats them between the texts of a pair. */
    private Stream<Marks> marks() {
        int[] ids = expected("a", "b");
        int[] dressed = tokenizer.encodeWithSpecialTokens("a");
        int last = dressed[dressed.length - 1];
        List<int[]> middles = List.of(new int[0], new int[]{last}, new int[]{last, last}, new int[]{dressed[0]});
        List<Integer> lengths = IntStream.rangeClosed(0, Math.min(2, ids.length)).boxed().toList();
        return middles.stream().flatMap(middle -> lengths.stream().flatMap(begin -> lengths.stream().map(
                end -> new Marks(Arrays.copyOf(ids, begin), middle,
                        Arrays.copyOfRange(ids, ids.length - end, ids.length)))));
    }

    private boolean givesTheTokens(RowLayout candidate) {
        return Stream.concat(PROBES.stream(), Stream.of(List.of("", " One text")).filter(_ -> template.isEmpty()))
                .allMatch(texts -> Arrays.equals(expected(texts.getFirst(), texts.getLast()),
                        candidate.row(texts.getFirst(), texts.getLast(), tokenizer::encode).ids()));
    }

    private int[] expected(String first, String text) {
        Sample sample = template.isPresent()
                ? Sample.labelled(Passage.user(first), Passage.assistant(text), Label.SCORE, 0)
                : model.classifier().input(first, text, tokenizer, PROBE_WINDOW).sample();
        return encoder.encode(sample, DataKind.GRADED).sequence(0).ids();
    }

    /** The content of {@link RowLayout#FILE}. */
    public ObjectNode description(int window) {
        ClassifierSpec spec = model.classifier();
        ObjectNode json = JsonNodeFactory.instance.objectNode().put("format", RowLayout.FORMAT)
                .put("classifier", classifies(model));
        (ScoreGraph.averagesBins(model) ? List.of("score") : model.labelNames()).forEach(json.putArray("outputs")::add);
        json.put("multi_label", spec.multiLabel()).put("threshold", spec.threshold()).put("slope", spec.slope())
                .put("pairs", spec.readsPairs()).put("replace_blank", spec.isKnown()).put("max_length", window)
                .put("prefix", layout.prefix()).put("separator", layout.separator())
                .put("lower_case", layout.lowerCase());
        IntStream.of(layout.marks().begin()).forEach(json.putArray("begin_ids")::add);
        IntStream.of(layout.marks().middle()).forEach(json.putArray("middle_ids")::add);
        IntStream.of(layout.marks().end()).forEach(json.putArray("end_ids")::add);
        ReasoningFilter reasoning = encoder.reasoning();
        if (!reasoning.tags().isEmpty()) {
            json.put("keep_reasoning", reasoning.keeps()).set("reasoning_tags",
                    JsonMapper.shared().valueToTree(reasoning.tags()));
        }
        Frame frame = layout.frame();
        return json.put("text_before", frame.before()).put("text_between", frame.between())
                .put("text_after", frame.after()).put("strip", frame.strips()).put("whole_text", frame.wholeText());
    }

    /** A {@code tokenizer.json} that adds the layout's tokens itself, for programs that read only this file. */
    public byte[] tokenizerJson(byte[] original) {
        ObjectNode json = JsonNodes.object(JsonMapper.shared().readTree(original)).putNull("truncation")
                .putNull("padding");
        ObjectNode processor = json.putObject("post_processor").put("type", "TemplateProcessing");
        ObjectNode special = processor.putObject("special_tokens");
        Marks marks = layout.marks();
        Frame frame = layout.frame();
        define(special, "begin", marks.begin(), tokenizer.encode(frame.before() + layout.prefix()));
        define(special, "middle", tokenizer.encode(layout.separator() + frame.between()), marks.middle());
        define(special, "end", tokenizer.encode(frame.after()), marks.end());
        pieces(processor.putArray("single"), 0, "begin", "A", "end");
        pieces(pieces(processor.putArray("pair"), 0, "begin", "A", "middle"), 1, "B", "end");
        return JsonMapper.shared().writeValueAsBytes(json);
    }

    private void define(ObjectNode special, String name, int[]... parts) {
        ObjectNode entry = special.putObject(name).put("id", name);
        ArrayNode ids = entry.putArray("ids");
        ArrayNode tokens = entry.putArray("tokens");
        for (int id : RowLayout.join(parts)) {
            ids.add(id);
            tokens.add(tokenizer.vocabulary().token(id).orElseThrow());
        }
    }

    private static ArrayNode pieces(ArrayNode template, int type, String... names) {
        for (String name : names) {
            template.addObject().putObject(name.length() == 1 ? "Sequence" : "SpecialToken").put("id", name)
                    .put("type_id", type);
        }
        return template;
    }
}
