package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ReasoningMarks.Tags;
import tools.jackson.databind.json.JsonMapper;

/** Finds the {@link ReplyFormat} of a chat template by rendering replies whose words are known. */
final class TemplateProbe {
    private static final String QUESTION = "Question7f3a";
    private static final String TEXT = "Answer7f3a";
    private static final String REASONING = "Reasoning7f3a";
    private static final Pattern AROUND_REASONING = Pattern
            .compile("((?:" + Marks.TAG + ")\\w*?)\\s*+" + REASONING + "\\s*+(" + Marks.TAG + ")");
    private static final Pattern BEFORE_ANSWER = Pattern.compile(REASONING + "(.*)" + TEXT, Pattern.DOTALL);
    private static final Pattern LAST_TAG = Pattern.compile("(?:" + Marks.TAG + ")\\s*+$");
    private static final List<?> TOOLS = List.of(Map.of("type", "function", "function", Map.of("name",
            CallFormats.NAME, "description", "Probe", "parameters", Map.of("type", "object", "properties", Map.of()))));

    private final ChatTemplate template;
    /** The generation prompt and a plain reply, each from the end of the question. */
    private final String prompt;
    private final String plain;

    private TemplateProbe(ChatTemplate template) {
        this.template = template;
        this.prompt = render(List.of());
        this.plain = render(List.of(Message.assistant(TEXT)));
    }

    static ReplyFormat format(ChatTemplate template) {
        TemplateProbe probe = new TemplateProbe(template.forTools(TOOLS));
        ReasoningMarks reasoning = probe.reasoning(template.body());
        return new ReplyFormat(reasoning, probe.calls(reasoning), Map.of());
    }

    /** The text after the question; empty if the template rejects the conversation. */
    private String render(List<Message> replies) {
        try {
            List<Message> messages = Stream.concat(Stream.of(Message.user(QUESTION)), replies.stream()).toList();
            String text = ConversationRenderer.ofTexts(template).withTools(TOOLS).render(messages, replies.isEmpty())
                    .text();
            int question = text.lastIndexOf(QUESTION);
            return question < 0 ? "" : text.substring(question + QUESTION.length());
        } catch (TemplateException refused) {
            return "";
        }
    }

    private ReasoningMarks reasoning(String source) {
        String reasoned = render(List.of(Message.assistant(TEXT).withReasoning(REASONING)));
        int text = plain.indexOf(TEXT);
        if (prompt.contains(ReasoningMarks.HEADER_START) && plain.contains(ReasoningMarks.HEADER_END + TEXT)
                && plain.startsWith(prompt)) {
            String header = plain.substring(prompt.length(), text);
            Matcher between = BEFORE_ANSWER.matcher(reasoned);
            return new ReasoningMarks(List.of(), Optional.of(header), between.find()
                    ? between.group(1)
                    : ReasoningMarks.MESSAGE_ENDS.getFirst() + ReasoningMarks.HEADER_START + "assistant" + header,
                    true);
        }
        Set<Tags> tags = new LinkedHashSet<>();
        Matcher around = AROUND_REASONING.matcher(reasoned);
        // a tag that also stands directly before a plain text is the header of the turn
        if (around.find() && !plain.substring(0, Math.max(0, text)).stripTrailing().endsWith(around.group(1))) {
            tags.add(new Tags(around.group(1), around.group(2)));
        }
        ReasoningMarks.KNOWN.stream().filter(pair -> source.contains(pair.open()) || source.contains(pair.close()))
                .forEach(tags::add);
        boolean expected = !tags.isEmpty();
        tags.add(ReasoningMarks.THINK); // prompts can ask any model for these tags
        return new ReasoningMarks(List.copyOf(tags), Optional.empty(), "", expected);
    }

    private List<CallFormat> calls(ReasoningMarks reasoning) {
        UnaryOperator<Message> asText = reply -> reply.withArgumentsAsText(JsonMapper.shared()::writeValueAsString);
        for (UnaryOperator<Message> form : List.of(UnaryOperator.<Message>identity(), asText)) {
            Optional<CallFormat> derived = CallFormats.derive(answer(1, form, reasoning), answer(2, form, reasoning));
            if (derived.isPresent()) { return withRelated(derived.get()); }
        }
        // some templates only describe the form of calls, next to the tools
        List<CallFormat> mentioned = CallFormats.KNOWN.stream()
                .filter(format -> !format.isBare() && template.body().contains(format.begin())).toList();
        return mentioned.isEmpty() || !template.writesTools() ? CallFormats.KNOWN : mentioned;
    }

    private static List<CallFormat> withRelated(CallFormat derived) {
        List<CallFormat> formats = new ArrayList<>(List.of(derived));
        boolean bareJson = derived.isBare() && derived.body() instanceof CallBody.Wrapped;
        if (bareJson) { formats.add(CallFormats.BARE); }
        if (bareJson || derived.begin().equals(CallFormats.PYTHON_TAG.getFirst().begin())) {
            formats.addAll(CallFormats.PYTHON_TAG);
        }
        return List.copyOf(formats);
    }

    /** The text of a reply with probe calls, without header, reasoning and end token. */
    private String answer(int calls, UnaryOperator<Message> form, ReasoningMarks reasoning) {
        String whole = render(List.of(
                form.apply(Message.assistant("").withToolCalls(Collections.nCopies(calls, CallFormats.PROBE)))));
        int text = plain.indexOf(TEXT);
        if (text < 0 || !whole.contains(CallFormats.NAME)) { return ""; }
        String reply;
        if (reasoning.hasChannels()) {
            reply = whole.substring(shared(prompt, whole));
        } else {
            String rest = whole.substring(shared(plain.substring(0, text), whole)).stripTrailing();
            String end = plain.substring(text + TEXT.length()).strip();
            reply = rest.endsWith(end)
                    ? rest.substring(0, rest.length() - end.length())
                    : LAST_TAG.matcher(rest).replaceFirst(""); // calls have their own end token
        }
        return new ReplyFormat(reasoning, List.of(), Map.of()).read(reply).text();
    }

    /** The length of the common beginning of two texts, without an incomplete tag. */
    private static int shared(String one, String other) {
        int differs = Arrays.mismatch(one.toCharArray(), other.toCharArray());
        if (differs < 0 || differs == one.length()) { return one.length(); }
        int tag = one.lastIndexOf('<', differs - 1);
        return tag > one.lastIndexOf('>', differs - 1) ? tag : differs;
    }
}
