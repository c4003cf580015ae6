package dev.hone.cli.command;

import module java.base;
import dev.hone.rollout.GenerationDefaults;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Vocabulary;

/**
 * The file for {@code ollama create}: name of the GGUF file, sampling settings, end tokens, and the chat template in
 * Ollama's language.
 *
 * @see <a href="https://docs.ollama.com/modelfile">Modelfile reference</a>
 */
final class Modelfile {
    private static final String SYSTEM = "(1)";
    private static final String USER = "(2)";
    private static final String REPLY = "(3)";
    private static final String NEXT = "(4)";

    private Modelfile() {}

    static String of(Path gguf, Optional<ChatTemplate> template, Vocabulary vocabulary, GenerationDefaults defaults) {
        StringBuilder text = new StringBuilder("FROM ./" + gguf.getFileName() + "\n");
        Sampling sampling = defaults.sampling();
        Map<String, Number> parameters = new LinkedHashMap<>();
        parameters.put("temperature", sampling.temperature());
        parameters.put("top_k", sampling.topK());
        parameters.put("top_p", sampling.topP());
        parameters.put("min_p", sampling.minP());
        parameters.put("repeat_penalty", sampling.repetitionPenalty());
        parameters.forEach(
                (name, value) -> text.append("PARAMETER ").append(name).append(' ').append(value).append('\n'));
        defaults.endTokens().stream().sorted().map(vocabulary::token).flatMap(Optional::stream)
                .forEach(token -> text.append("PARAMETER stop \"").append(token).append("\"\n"));
        String begin = vocabulary.bos().stream().mapToObj(vocabulary::token).flatMap(Optional::stream).findFirst()
                .orElse("");
        template.flatMap(given -> template(given, begin))
                .ifPresent(parts -> text.append("TEMPLATE \"\"\"").append(parts).append("\"\"\"\n"));
        return text.toString();
    }

    /**
     * Converts templates that put constant text around each message, as nearly all do; the text is found by rendering
     * four messages. For other templates, Ollama uses the template in the GGUF file.
     *
     * @param begin text that llama.cpp adds itself
     */
    private static Optional<String> template(ChatTemplate template, String begin) {
        Message user = Message.user(USER);
        Message reply = Message.assistant(REPLY);
        try {
            List<Message> four = List.of(Message.system(SYSTEM), user, reply, Message.user(NEXT));
            String[] all = render(template, four, false, begin).split("\\([1-4]\\)", -1);
            String[] two = render(template, List.of(user, reply), false, begin).split("\\([23]\\)", -1);
            String one = render(template, List.of(user), false, begin);
            if (all.length != 5 || two.length != 3) { return Optional.empty(); }
            String beforeReply = without(all[2], all[4], "");
            String beforeUser = without(all[3], two[2], "");
            String opening = without(two[0], "", beforeUser);
            String afterSystem = without(all[1], "", beforeUser);
            String writing = without(render(template, List.of(user), true, begin), one, "");
            String whole = all[0] + SYSTEM + afterSystem + beforeUser + USER + all[4] + beforeReply + REPLY + two[2]
                    + beforeUser + NEXT + all[4] + writing;
            String made = (opening.isEmpty() ? "" : "{{ if not .System }}" + opening + "{{ end }}")
                    + "{{ range .Messages }}{{ if eq .Role \"system\" }}"
                    + all[0] + "{{ .Content }}" + afterSystem + "{{ else if eq .Role \"user\" }}" + beforeUser
                    + "{{ .Content }}" + all[4] + "{{ else }}" + beforeReply + "{{ .Content }}" + two[2]
                    + "{{ end }}{{ end }}" + writing;
            boolean plain = !whole.contains("{{") && !whole.contains("\"\"\"");
            return Optional.of(made).filter(any -> plain && whole.equals(render(template, four, true, begin)));
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }

    private static String render(ChatTemplate template, List<Message> messages, boolean writes, String begin) {
        String text = template.render(messages, writes ? ChatTemplate.Options.PROMPT : ChatTemplate.Options.WHOLE)
                .text();
        return text.startsWith(begin) && !begin.isEmpty() && template.source().contains("bos_token")
                ? text.substring(begin.length())
                : text;
    }

    /** @throws TemplateException if the text does not begin and end in this way */
    private static String without(String text, String start, String end) {
        if (text.length() < start.length() + end.length() || !text.startsWith(start) || !text.endsWith(end)) {
            throw new TemplateException("the text around a message depends on the others");
        }
        return text.substring(start.length(), text.length() - end.length());
    }
}
