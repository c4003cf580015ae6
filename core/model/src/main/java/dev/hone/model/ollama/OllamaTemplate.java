package dev.hone.model.ollama;

import module java.base;
import dev.hone.model.GgufArchitecture;
import dev.hone.text.Message;
import dev.hone.text.TemplateException;
import dev.hone.text.template.ChatTemplate;

/**
 * A chat template as the instructions of a Modelfile. Every version of Ollama takes a Go template, or the name of
 * a renderer that is built into it. From version 0.30, it runs the Jinja template of the GGUF file if it has neither.
 *
 * @see <a href="https://docs.ollama.com/modelfile">Modelfile reference</a>
 */
public final class OllamaTemplate {
    private static final String REMEDY = ". llama-server and hone serve run the model's own template";
    /** The Go conditions about a request. */
    private static final String SYSTEM = "$.System";
    private static final String TOOLS = "$.Tools";
    private static final String NO_THINKING = "and $.IsThinkSet (not $.Think)";
    private static final String CALL_TAG = "<tool_call>";
    private static final String CALL_LIST = "<|tool_call_start|>";

    private final Clock clock = Clock.fixed(Instant.now(), ZoneId.systemDefault());
    private final ChatTemplate template;
    private final String begin;
    private boolean inParts;
    private final StringBuilder instructions = new StringBuilder();
    private final Set<String> warnings = new LinkedHashSet<>();
    private Optional<Function<List<String>, String>> callText = Optional.empty();

    /**
     * @param begin the token that Ollama puts before each prompt; empty if there is none
     * @param converts whether to write a Go template; if not, Ollama needs version 0.30
     */
    public OllamaTemplate(ChatTemplate template, String begin, GgufArchitecture architecture, boolean converts) {
        this.template = template.withClock(clock);
        this.begin = begin;
        this.inParts = !Dialogue.hasMarker(prompt("u")); // some templates for images read only lists of parts
        String question = prompt("u");
        String offer = prompt("u", TOOLS);
        if (question.contains("<|turn>user")) {
            boolean thinks = question.contains("<|think|>");
            renderer(question.endsWith("<channel|>") ? "gemma4-large" : "gemma4-small",
                    thinks ? "gemma4" : "gemma4-no-thinking");
        } else if (architecture == GgufArchitecture.GEMMA4) {
            warnings.add("Ollama ignores this chat template, because it uses its own for every Gemma 4" + REMEDY);
        } else if (!converts) {
            addSystemPrompt(); // the Jinja template also has it
        } else if (offer.contains("<function>\n<name>") && !thinks() && ToolSyntax.list(offer).isEmpty()) {
            renderer("qwen3-coder", "qwen3-coder");
        } else {
            convert(question, offer);
        }
    }

    /** The lines for the Modelfile. */
    public String instructions() { return instructions.toString(); }

    /** What the instructions leave out. */
    public List<String> warnings() { return List.copyOf(warnings); }

    private void renderer(String renderer, String parser) {
        instructions.append("RENDERER ").append(renderer).append("\nPARSER ").append(parser).append('\n');
        if (!addSystemPrompt()) {
            warnings.add("the Modelfile cannot quote the model's system prompt: send it with each request");
        }
    }

    /** Returns false if the model has a system prompt that a Modelfile cannot hold. */
    private boolean addSystemPrompt() {
        String prompt = template.systemPrompt().orElse("");
        if (Pattern.compile("\"\"\"|[\\p{C}\\p{Z}&&[^ \\n\\t]]").matcher(prompt).find()) { return false; }
        if (!prompt.isEmpty()) { instructions.append("SYSTEM \"\"\"").append(prompt).append("\"\"\"\n"); }
        return true;
    }

    private void convert(String question, String offer) {
        addSystemPrompt(); // the Go template also has it, for requests without a system message
        if (!offer.equals(question) && template.writesTools()) {
            try {
                convertWithTools(offer);
                return;
            } catch (TemplateException unknown) {
                warnings.add("the Modelfile has no tools, because their part of the chat template cannot be converted: "
                        + unknown.getMessage() + ". For Ollama 0.30 or newer, export with --ollama_template false");
            }
        }
        try {
            addTemplate(trace(Optional.empty()), "");
        } catch (TemplateException unknown) {
            warnings.add("the Modelfile has no TEMPLATE, because the chat template cannot be converted: "
                    + unknown.getMessage() + ". Use Ollama 0.30 or newer, which runs the model's own template");
        }
    }

    private void convertWithTools(String offer) {
        Map.Entry<String, String> list = ToolSyntax.list(offer)
                .orElseThrow(() -> new TemplateException("it lists tools in an unknown form"));
        String function = new Dialogue("uc", Optional.empty()).slots().getLast().marker();
        if (!prompt("uct", TOOLS).contains(function)) { callText = Optional.of(callsInContent(offer)); }
        String called = prompt("uct", TOOLS);
        if (!called.contains(function)) { throw new TemplateException("it refuses the results of tools"); }
        Optional<String> parser = parser(called);
        String tag = parser.isPresent() ? "" : "{{ if .ToolCalls }}" + Go.text(callTag(function)) + "{{ end }}";
        addTemplate(trace(Optional.of(list))
                + "\n{{- define \"tools\" }}" + list.getValue() + "{{ end }}", tag);
        parser.ifPresent(name -> instructions.append("PARSER ").append(name).append('\n'));
    }

    /** Some templates offer tools, but expect the calls as text in the content, as the model has written them. */
    private static Function<List<String>, String> callsInContent(String offer) {
        if (offer.contains(CALL_TAG)) {
            return names -> names.stream().map(name -> CALL_TAG + "\n{\"name\": \"" + name + "\", \"arguments\": "
                    + ToolSyntax.JSON + "}\n</tool_call>").collect(Collectors.joining("\n"));
        }
        if (offer.contains("List of tools: ")) {
            return names -> names.stream().map(name -> name + "(" + ToolSyntax.KEYWORDS + ")")
                    .collect(Collectors.joining(", ", CALL_LIST + "[", "]<|tool_call_end|>"));
        }
        throw new TemplateException("it does not write calls");
    }

    /** Ollama's parser for the calls in this prompt; empty for its general one, which reads JSON after a tag. */
    private Optional<String> parser(String called) {
        boolean reasons = prompt("u").stripTrailing().endsWith("<think>");
        if (called.contains("<|channel|>")) { return Optional.of("harmony"); }
        if (called.contains("[ARGS]") && !called.contains("[CALL_ID]")) { return Optional.of("ministral"); }
        if (called.contains(CALL_LIST)) { return Optional.of(reasons ? "lfm2-thinking" : "lfm2"); }
        if (called.contains(CALL_TAG) && called.contains(ToolSyntax.XML)) {
            return Optional.of(reasons ? "qwen3.5" : "qwen3-coder");
        }
        if (called.replaceAll("\\s", "").contains(JsonStyle.COMPACT.text(ToolSyntax.ARGUMENTS, 0))) {
            return Optional.empty();
        }
        throw new TemplateException("Ollama has no parser for its calls");
    }

    /** The text that begins a call and no other reply. */
    private String callTag(String function) {
        String call = prompt("uctau", TOOLS);
        String reply = prompt("uau", TOOLS);
        int start = Math.max(0, Arrays.mismatch(call.toCharArray(), reply.toCharArray()));
        return call.substring(start, Math.max(start, call.indexOf(function))).split("\\{", -1)[0].strip();
    }

    /** Ollama learns the tags of calls and reasoning from the template's source, so a branch that never runs has them. */
    private void addTemplate(String body, String callTag) {
        String tags = (thinks() ? "{{ range .Messages }}<think>{{ .Thinking }}</think>{{ end }}" : "") + callTag;
        instructions.append("TEMPLATE \"\"\"");
        if (!tags.isEmpty()) {
            instructions.append("{{/* tags for Ollama's parsers */}}{{ if false }}").append(tags)
                    .append("{{ end -}}\n");
        }
        instructions.append(body).append(JsonStyle.definitions(body)).append("\"\"\"\n");
    }

    /** Whether the model reasons in tags unless it is told not to. */
    private boolean thinks() {
        return template.source().contains("</think>") && !prompt("u").stripTrailing().endsWith("</think>");
    }

    private String trace(Optional<Map.Entry<String, String>> tools) {
        if (!Dialogue.hasMarker(prompt("u"))) { throw new TemplateException("it does not write a user's question"); }
        SequencedMap<String, String> variables = new LinkedHashMap<>();
        tools.ifPresent(list -> variables.put(list.getKey(), "{{ template \"tools\" $ }}"));
        variables.put(Dialogue.SYSTEM, "{{ $.System }}");
        if (template.source().contains("strftime_now")) { variables.putAll(Go.dates(LocalDate.now(clock))); }
        if (template.source().contains("reasoning_effort")) {
            variables.put("Reasoning: medium", "Reasoning: {{ or $.ThinkLevel \"medium\" }}");
        }
        List<Set<String>> requests = new ArrayList<>(List.of(Set.of(), Set.of(SYSTEM)));
        List<String> samples = new ArrayList<>(Dialogue.PLAIN);
        if (tools.isPresent()) {
            requests.addAll(List.of(Set.of(TOOLS), Set.of(SYSTEM, TOOLS)));
            samples.addAll(Dialogue.WITH_CALLS);
        }
        if (thinks()) {
            for (Set<String> request : List.copyOf(requests)) {
                requests.add(Stream.concat(request.stream(), Stream.of(NO_THINKING)).collect(Collectors.toSet()));
            }
        }
        TemplateTrace trace = new TemplateTrace(variables);
        for (String letters : samples) {
            Dialogue dialogue = new Dialogue(letters, callText);
            for (Set<String> request : requests) {
                prompt(dialogue, request).ifPresent(prompt -> trace.add(dialogue, prompt, request));
            }
        }
        return trace.template();
    }

    private String prompt(String letters, String... request) {
        return prompt(new Dialogue(letters, callText), Set.of(request)).orElse("");
    }

    /** If the template refuses a system message, its text begins the first message. */
    private Optional<String> prompt(Dialogue dialogue, Set<String> request) {
        List<Message> messages = new ArrayList<>(dialogue.messages());
        if (!request.contains(SYSTEM)) { return render(messages, request); }
        Message first = messages.getFirst();
        messages.addFirst(Message.system(Dialogue.SYSTEM));
        return render(messages, request).or(() -> {
            messages.set(1, new Message(first.role(), Dialogue.SYSTEM + "\n\n" + first.content()));
            return render(messages.subList(1, messages.size()), request);
        });
    }

    private Map<String, Object> json(Message message) {
        Map<String, Object> json = new LinkedHashMap<>(message.toMap());
        if (inParts) { json.put("content", List.of(Map.of("type", "text", "text", message.content()))); }
        return json;
    }

    /** Empty if the template refuses the conversation. */
    private Optional<String> render(List<Message> messages, Set<String> request) {
        try {
            String text = template.renderMaps(messages.stream().map(this::json).toList(),
                    new ChatTemplate.Options(true, false,
                            request.contains(TOOLS) ? ToolSyntax.TOOLS : List.of(),
                            request.contains(NO_THINKING) ? Map.of("enable_thinking", false) : Map.of()))
                    .text();
            if (text.startsWith(begin)) { return Optional.of(text.substring(begin.length())); }
            warnings.add("llama.cpp and Ollama put " + begin + " before each prompt, but the chat template does not."
                    + " To get the same prompts, train with a template that begins with {{ bos_token }}");
            return Optional.of(text);
        } catch (TemplateException refused) {
            return Optional.empty();
        }
    }
}
