package dev.hone.model.ollama;

import module java.base;

/** The known ways to write tools and the arguments of calls: for each, a sample's text and the Go template. */
final class ToolSyntax {
    static final Map<String, Object> ARGUMENTS = ordered("zqa", "zqb", "zqc", "zqd");
    static final List<Map<String, Object>> TOOLS = List.of(tool("zqfirst"), tool("zqsecond"));
    static final String XML = "<parameter=zqa>\nzqb\n</parameter>\n<parameter=zqc>\nzqd\n</parameter>\n";
    static final String KEYWORDS = "zqa=\"zqb\", zqc=\"zqd\"";
    static final String JSON = JsonStyle.SPACED.text(ARGUMENTS, 0);
    private static final String EACH_ARGUMENT = "$key, $value := .Function.Arguments";
    private static final String TYPESCRIPT = """
            // {{ .Function.Description }}
            type {{ .Function.Name }} = ({{ $required := .Function.Parameters.Required }}\
            {{ with .Function.Parameters.Properties }}_: {
            {{ range $key, $value := . }}{{ with .Description }}// {{ . }}
            {{ end }}{{ $mark := "?" }}{{ range $required }}{{ if eq . $key }}{{ $mark = "" }}{{ end }}{{ end }}\
            {{ $key }}{{ $mark }}: {{ $type := toTypeScriptType . }}{{ if and .Enum (eq $type "string") }}\
            {{ range $n, $item := .Enum }}{{ if $n }} | {{ end }}"{{ . }}"{{ end }}\
            {{ else if eq (json .Items) `{"type":"string"}` }}string[]\
            {{ else if eq (json .Items) `{"type":"number"}` `{"type":"integer"}` }}number[]\
            {{ else }}{{ $type }}{{ end }},
            {{ end }}}{{ end }}) => any;""";
    private static final String ELEMENTS = """
            <name>%s</name>
            <description>%s</description>
            <parameters>%s
            </parameters>""";
    private static final String PARAMETER = "\n<parameter>\n<name>%s</name>\n<type>%s</type>%s\n</parameter>";

    /** Templates for the arguments of the current call, by their text for {@link #ARGUMENTS}. */
    static final Map<String, String> ARGUMENT_FORMS = argumentForms();

    private ToolSyntax() {}

    private static Map<String, Object> ordered(Object... pairs) {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int i = 0; i < pairs.length; i += 2) { map.put(pairs[i].toString(), pairs[i + 1]); }
        return Collections.unmodifiableMap(map);
    }

    private static Map<String, Object> tool(String name) {
        return ordered("type", "function", "function", function(name));
    }

    private static Map<String, Object> function(String name) {
        return ordered("name", name, "description", "zqe", "parameters", ordered("type", "object", "properties",
                ordered("zqf", ordered("type", "string", "description", "zqg")), "required", List.of("zqf")));
    }

    private static Map<String, String> argumentForms() {
        Map<String, String> forms = new LinkedHashMap<>();
        for (JsonStyle style : JsonStyle.values()) {
            forms.put(style.text(ARGUMENTS, 0),
                    "{{ with .Function.Arguments }}" + style.action(".", 0) + "{{ else }}{}{{ end }}");
        }
        forms.put(XML, "{{ range " + EACH_ARGUMENT + " }}<parameter={{ $key }}>\n"
                + "{{ if eq (printf \"%T\" .) \"string\" }}{{ . }}{{ else }}" + JsonStyle.SPACED.action(".", 0)
                + "{{ end }}\n</parameter>\n{{ end }}");
        forms.put(KEYWORDS, Go.joined(EACH_ARGUMENT, ", ", "{{ $key }}=" + JsonStyle.SPACED.action(".", 0)));
        forms.put(KEYWORDS.replace('"', '\''),
                Go.joined(EACH_ARGUMENT, ", ", "{{ $key }}=" + JsonStyle.PYTHON.action(".", 0)));
        return Collections.unmodifiableMap(forms);
    }

    private static String element(String name, String value) {
        return "{{ with " + value + " }}\n<" + name + ">" + JsonStyle.SPACED.action(".", 0) + "</" + name
                + ">{{ end }}";
    }

    /** Finds {@link #TOOLS} in a prompt, and returns their text with the template that writes any tools. */
    static Optional<Map.Entry<String, String>> list(String prompt) {
        Map<String, String> forms = new LinkedHashMap<>();
        forms.put("// zqe\ntype zqfirst = (_: {\n// zqg\nzqf: string,\n}) => any;", TYPESCRIPT);
        String sample = PARAMETER.formatted("zqf", "string", "\n<description>zqg</description>");
        String parameter = PARAMETER.formatted("{{ $key }}", "{{ .Type }}",
                "{{ with .Description }}\n<description>{{ . }}</description>{{ end }}" + element("anyOf", ".AnyOf")
                        + element("enum", ".Enum") + element("items", ".Items")
                        + element("properties", ".Properties.ToMap")
                        + element("required", ".Required"));
        forms.put(ELEMENTS.formatted("zqfirst", "zqe", sample + "\n<required>[\"zqf\"]</required>"),
                ELEMENTS.formatted("{{ .Function.Name }}", "{{ .Function.Description }}",
                        "{{ range $key, $value := .Function.Parameters.Properties }}" + parameter + "{{ end }}"
                                + element("required", ".Function.Parameters.Required")));
        for (JsonStyle style : JsonStyle.values()) {
            for (int depth = 0; depth < 3; depth++) {
                forms.put(style.text(function("zqfirst"), depth), style.function(depth));
            }
        }
        for (Map.Entry<String, String> form : forms.entrySet()) {
            Matcher both = Pattern.compile(Pattern.quote(form.getKey()) + "(?s)(.*?)"
                    + Pattern.quote(form.getKey().replace("zqfirst", "zqsecond"))).matcher(prompt);
            if (both.find() && !Dialogue.hasMarker(both.group(1))) {
                return Optional.of(Map.entry(both.group(), Go.joined("$.Tools", both.group(1), form.getValue())));
            }
        }
        return Optional.empty();
    }
}
