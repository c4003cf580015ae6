package dev.hone.text.template;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;

/**
 * Finds the messages in texts that already went through a chat template, so that they are not rendered twice. It knows
 * the markers of the current template and of common model families.
 */
public final class WrittenTurns {
    private static final List<String> ENDS = List.of("<|im_end|>", "<|endoftext|>", "<|eot_id|>", "<|end_of_text|>",
            "<end_of_turn>", "<eos>", "<turn|>", "</s>", "<|end|>", "<｜end▁of▁sentence｜>", "<|end_of_turn|>");
    private static final String BEGINS = "(?:<s>|<bos>|<\\|begin_of_text\\|>|<｜begin▁of▁sentence｜>|<\\|endoftext\\|>)";
    private static final Pattern BEGIN = Pattern.compile("\\A\\s*(?:" + BEGINS + "\\s*)?");
    /** Some templates repeat the beginning in every exchange. */
    private static final Pattern NEXT_BEGIN = Pattern.compile("(?<=>)\\s*" + BEGINS + "\\s*\\z");
    private static final Pattern SYSTEM = Pattern.compile("\\A\\s*<<SYS>>\\s*(.*?)\\s*<</SYS>>\\s*", Pattern.DOTALL);
    private static final Pattern PREAMBLE = Pattern
            .compile("\\A(?:Below is an instruction that describes|A chat between a curious)[^#]*?(?=###|USER:)");
    /** Words that neither a template nor its system prompt contains. */
    private static final List<String> PROBES = List.of("Question7f3a", "Answer7f3a", "Another7f3a", "Last7f3a");
    private static final List<Marks> FAMILIES = List.of(
            new Marks("<|im_start|>system", "<|im_start|>user", "<|im_start|>assistant"),
            new Marks("<|start_header_id|>system<|end_header_id|>", "<|start_header_id|>user<|end_header_id|>",
                    "<|start_header_id|>assistant<|end_header_id|>"),
            new Marks("<start_of_turn>system", "<start_of_turn>user", "<start_of_turn>model"),
            new Marks("<|turn>system", "<|turn>user", "<|turn>model"),
            new Marks("<|system|>", "<|user|>", "<|assistant|>"),
            new Marks("<|system|>", "<|prompter|>", "<|assistant|>"),
            new Marks("<|start_of_role|>system<|end_of_role|>", "<|start_of_role|>user<|end_of_role|>",
                    "<|start_of_role|>assistant<|end_of_role|>"),
            new Marks("", "<｜User｜>", "<｜Assistant｜>"), new Marks("", "[INST]", "[/INST]"),
            new Marks("", "### Instruction:", "### Response:"), new Marks("", "USER:", "ASSISTANT:"));

    /** The marker of each role; empty if there is none or it is unknown. */
    private record Marks(String system, String user, String assistant) {
        Optional<Role> at(String text, int index) {
            return begins(text, index, assistant)
                    ? Optional.of(Role.ASSISTANT)
                    : begins(text, index, user)
                            ? Optional.of(Role.USER)
                            : begins(text, index, system) ? Optional.of(Role.SYSTEM) : Optional.empty();
        }

        private static boolean begins(String text, int index, String mark) {
            return !mark.isEmpty() && text.startsWith(mark, index);
        }

        String mark(Role role) {
            return switch (role) {
                case ASSISTANT -> assistant;
                case USER -> user;
                default -> system;
            };
        }

        /** Whether the markers are special tokens, which no other text has at its beginning. */
        boolean areTokens() { return user.startsWith("<") || user.startsWith("["); }

        /** Whether ordinary texts do not contain the markers: "YOU" may begin a sentence, "USER:" hardly. */
        boolean areClear() { return areTokens() || user.endsWith(":") && assistant.endsWith(":"); }
    }

    private final List<Marks> known;
    private final List<String> ends;

    private WrittenTurns(List<Marks> known, List<String> ends) {
        this.known = known;
        this.ends = ends;
    }

    /** Adds the markers of a renderer. */
    public static WrittenTurns of(ConversationRenderer renderer) {
        List<Marks> known = new ArrayList<>();
        List<String> ends = new ArrayList<>(ENDS);
        String end = renderer.replyFrame().end().strip();
        if (end.startsWith("<") || end.startsWith("[")) { ends.addFirst(end); }
        templateMarks(renderer).ifPresent(known::add);
        known.addAll(FAMILIES);
        return new WrittenTurns(known, ends);
    }

    /** The markers of a template: its text between the words of two questions and their answers. */
    private static Optional<Marks> templateMarks(ConversationRenderer renderer) {
        List<Message> turns = IntStream.range(0, PROBES.size())
                .mapToObj(i -> new Message(i % 2 == 0 ? Role.USER : Role.ASSISTANT, PROBES.get(i))).toList();
        try {
            String text = renderer.render(turns, false).text();
            int[] places = PROBES.stream().mapToInt(text::indexOf).toArray();
            if (places[0] < 0 || places[0] > places[1] || places[1] > places[2]) { return Optional.empty(); }
            ReplyFrame frame = renderer.replyFrame();
            String toAnswer = text.substring(places[0] + PROBES.getFirst().length(), places[1]);
            String toQuestion = text.substring(places[1] + PROBES.get(1).length(), places[2]);
            String assistant = frame.header().isBlank() ? toAnswer : frame.header();
            String user = toQuestion.startsWith(frame.end()) ? toQuestion.substring(frame.end().length()) : toQuestion;
            return user.isBlank() || assistant.isBlank()
                    ? Optional.empty()
                    : Optional.of(new Marks("", user.strip(), assistant.strip())).filter(Marks::areClear)
                            .filter(marks -> !marks.user().endsWith("Human:")); // dialogue_format handles these
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }

    /**
     * The messages of a text that a chat template has rendered, without markers; empty for any other text, even if it
     * contains such markers. A last message without words is omitted, because it only begins a reply.
     */
    public Optional<List<Message>> read(String text) {
        String whole = BEGIN.matcher(text).replaceFirst("");
        String rest = PREAMBLE.matcher(whole).replaceFirst("");
        return known.stream().flatMap(marks -> turns(marks, rest).stream()).findFirst();
    }

    private Optional<List<Message>> turns(Marks marks, String text) {
        Optional<Role> role = marks.at(text, 0);
        if (role.isEmpty() || !marks.areTokens() && text.indexOf(marks.assistant(), 1) < 0) { return Optional.empty(); }
        List<Message> turns = new ArrayList<>();
        for (int at = 0; role.isPresent();) {
            int start = at + marks.mark(role.get()).length();
            at = start;
            while (at < text.length() && marks.at(text, at).isEmpty()) { at++; }
            String turn = NEXT_BEGIN.matcher(text.substring(start, at)).replaceFirst("");
            String words = withoutEnd(turn);
            // a text about markers does not end like a rendered one
            if (at == text.length() && role.get() != Role.ASSISTANT && words.equals(turn)) { return Optional.empty(); }
            Matcher system = SYSTEM.matcher(words);
            if (role.get() == Role.USER && system.find()) {
                turns.add(Message.system(system.group(1)));
                words = words.substring(system.end());
            }
            if (at < text.length() || !words.isBlank()) { turns.add(new Message(role.get(), words.strip())); }
            role = marks.at(text, at);
        }
        return turns.isEmpty() ? Optional.empty() : Optional.of(turns);
    }

    /** Removes the end tokens after the words of a text. */
    public String withoutEnd(String text) {
        String left = text;
        for (Optional<String> end = end(left); end.isPresent(); end = end(left)) {
            String words = left.stripTrailing();
            left = words.substring(0, words.length() - end.get().length());
        }
        return left;
    }

    private Optional<String> end(String text) {
        String words = text.stripTrailing();
        // struck-out words in HTML end like a text for Llama
        return ends.stream().filter(words::endsWith).filter(end -> !end.equals("</s>") || !text.contains("<s>"))
                .findFirst();
    }
}
