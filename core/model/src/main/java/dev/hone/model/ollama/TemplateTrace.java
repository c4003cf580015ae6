package dev.hone.model.ollama;

import module java.base;
import dev.hone.model.ollama.Dialogue.Kind;
import dev.hone.model.ollama.Dialogue.Slot;
import dev.hone.text.TemplateException;

/**
 * Builds a Go template from rendered {@link Dialogue}s. It cuts each prompt at the markers, and records the text before
 * each marker with the conditions under which it was written. The result reproduces all of these prompts.
 */
final class TemplateTrace {
    private static final String FRAME = """
            {{ $question := -1 }}{{ $reply := -1 }}{{ $last := -1 }}{{ $after := "start" }}{{ $id := "" }}{{ $name := "" }}
            {{- range $i, $m := .Messages }}{{ $last = $i }}{{ if eq .Role "user" }}{{ $question = $i }}
            {{- else if eq .Role "assistant" }}{{ $reply = $i }}{{ end }}{{ end }}
            {{- range $i, $m := .Messages }}
            {{- if eq .Role "user" }}%s
            {{- else if eq .Role "assistant" }}
            {{- if $m.Thinking }}%s
            {{- end }}
            {{- if not $m.ToolCalls }}%s
            {{- else if .Content }}%s
            {{- end }}
            {{- range .ToolCalls }}%s
            {{- end }}
            {{- else if eq .Role "tool" }}%s
            {{- end }}
            {{- end }}
            {{- if ne $after "reply" }}%s
            {{- end }}""";

    private final Map<Kind, Branches> branches = new EnumMap<>(Kind.class);
    private final SequencedMap<String, String> variables;

    /** @param variables Go templates for the parts of prompts that belong to no message */
    TemplateTrace(SequencedMap<String, String> variables) { this.variables = variables; }

    /**
     * @param request the Go conditions about the whole request that hold
     * @throws TemplateException if no Go template of this form can write the prompt
     */
    void add(Dialogue dialogue, String prompt, Set<String> request) {
        SequencedMap<String, String> earlier = new LinkedHashMap<>(variables);
        String after = "\"start\"";
        String rest = prompt;
        for (Slot slot : dialogue.slots()) {
            Set<String> conditions = new HashSet<>(request);
            conditions.addAll(slot.conditions());
            conditions.add("eq $after " + after);
            if (!rest.contains(slot.marker())) { // such as the reasoning of earlier turns
                record(slot.kind(), conditions, "");
                continue;
            }
            SequencedMap<String, String> parts = new LinkedHashMap<>(earlier);
            int end = end(slot, rest, parts);
            after = slot.kind().quoted();
            record(slot.kind(), conditions,
                    Go.text(rest.substring(0, end), parts) + "{{ $after = " + after + " }}" + remember(slot, earlier));
            rest = rest.substring(end);
        }
        Set<String> conditions = new HashSet<>(request);
        conditions.add("eq $after " + after);
        record(Kind.END, conditions, Go.text(rest, earlier));
    }

    /** Finds the end of a slot's text, and adds the templates for its parts. */
    private static int end(Slot slot, String prompt, Map<String, String> parts) {
        String last = slot.marker();
        if (slot.kind() == Kind.CALL) {
            last = ToolSyntax.ARGUMENT_FORMS.keySet().stream().filter(prompt::contains).findFirst()
                    .orElseThrow(() -> new TemplateException("it writes the arguments of calls in an unknown form"));
            parts.putAll(ToolSyntax.ARGUMENT_FORMS);
            parts.put(slot.marker(), "{{ .Function.Name }}");
            parts.put(slot.id(), "{{ .ID }}");
        } else if (slot.kind() == Kind.RESULT) {
            boolean plain = prompt.contains(last + "\"");
            last = plain ? last + "\"" : "\"" + last + "\\\"\"";
            parts.put(last, plain ? "{{ .Content }}" : "{{ printf \"%q\" .Content }}");
            parts.put(slot.id(), "{{ .ToolCallID }}");
            parts.put(slot.tool(), "{{ or .ToolName $name }}");
        } else {
            parts.put(last, slot.kind() == Kind.REASONING ? "{{ $m.Thinking }}" : "{{ .Content }}");
        }
        return Math.max(prompt.indexOf(last) + last.length(), prompt.indexOf(slot.marker()) + slot.marker().length());
    }

    /** Later text can repeat the last id and the name of the last call. Returns the actions that keep them. */
    private static String remember(Slot slot, Map<String, String> earlier) {
        if (slot.kind() != Kind.CALL && slot.kind() != Kind.RESULT) { return ""; }
        earlier.values().remove("{{ $id }}");
        earlier.put(slot.id(), "{{ $id }}");
        if (slot.kind() == Kind.RESULT) { return "{{ $id = .ToolCallID }}"; }
        earlier.values().remove("{{ $name }}");
        earlier.put(slot.marker(), "{{ $name }}");
        return "{{ $id = .ID }}{{ $name = .Function.Name }}";
    }

    private void record(Kind kind, Set<String> conditions, String output) {
        if (Dialogue.hasMarker(output)) { throw new TemplateException("it repeats, changes or reorders its input"); }
        branches.computeIfAbsent(kind, any -> new Branches()).add(conditions, output);
    }

    /** If the last message is a reply, the template leaves it open, and the model continues it. */
    String template() {
        return FRAME.formatted(Stream.of(Kind.values())
                .map(kind -> branches.getOrDefault(kind, new Branches()).template("  ")).toArray());
    }
}
