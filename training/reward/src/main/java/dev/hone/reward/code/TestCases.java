package dev.hone.reward.code;

import module java.base;
import dev.hone.config.io.TryParse;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The tests of a row.
 *
 * @param runs inputs of the program with their expected outputs
 * @param checks statements that call the answer's functions, each a test
 */
record TestCases(List<Run> runs, List<String> checks) {
    private static final JsonMapper JSON = new JsonMapper();
    /** Names of the parts in common data sets, one of each pair for a single test and for all. */
    private static final List<String> INPUTS = List.of("input", "inputs", "stdin");
    private static final List<String> OUTPUTS = List.of("output", "outputs", "expected_output", "stdout");
    private static final List<String> LISTS = List.of("test_cases", "tests", "cases", "test_list");

    private static final Pattern CHECK = Pattern.compile("(?m)^def check\\(\\w+\\)");

    /** One run of the program. */
    record Run(String input, String output) {
        /** Compares line by line. Blanks around a line and empty lines at the end do not count. */
        boolean accepts(String written) { return lines(written).equals(lines(output)); }

        private static List<String> lines(String text) { return text.strip().lines().map(String::strip).toList(); }
    }

    int size() { return runs.size() + checks.size(); }

    /**
     * Reads the text of a column: inputs with outputs in the forms of common data sets, a list of statements, or code
     * as a whole.
     *
     * @param entry name of the tested function; HumanEval's tests need a call {@code check(NAME)}
     * @throws IllegalArgumentException if there are no tests, or only in an unknown or unusable form
     */
    static TestCases of(String text, Optional<String> entry) {
        TestCases cases = new TestCases(new ArrayList<>(), new ArrayList<>());
        String stripped = text.strip();
        Optional<JsonNode> json = stripped.startsWith("{") || stripped.startsWith("[")
                ? TryParse.json(JSON, stripped)
                : Optional.empty();
        if (json.isPresent()) {
            cases.add(json.get());
        } else if (!stripped.isEmpty()) { cases.checks().add(text); }
        entry.filter(name -> !name.isBlank()).ifPresent(name -> cases.checks().replaceAll(
                test -> CHECK.matcher(test).find() ? test + "\ncheck(" + name + ")" : test));
        if (cases.size() == 0) { throw new IllegalArgumentException("the row has no tests"); }
        if (cases.checks().isEmpty() && cases.runs().stream().allMatch(run -> run.accepts(""))) {
            throw new UnusableTestsException("an empty program passes them, because they expect no output");
        }
        return cases;
    }

    private void add(JsonNode node) {
        if (node.isString()) {
            checks.add(node.stringValue());
        } else if (node.isArray()) {
            node.forEach(this::add);
        } else {
            Optional<JsonNode> list = first(node, LISTS);
            if (list.isPresent()) {
                add(list.get().isString()
                        ? TryParse.json(JSON, list.get().stringValue()).orElse(list.get())
                        : list.get());
            } else {
                addRuns(node);
            }
        }
    }

    private void addRuns(JsonNode node) {
        Optional<JsonNode> input = first(node, INPUTS);
        Optional<JsonNode> output = first(node, OUTPUTS);
        if (node.hasNonNull("fn_name") || node.path("type").asString("").startsWith("func")) {
            throw new IllegalArgumentException("the tests call a function by its name (fn_name): expected inputs and"
                    + " outputs of a program, or statements");
        }
        if (output.isEmpty() || input.isPresent() && input.get().isArray() != output.get().isArray()
                || input.isPresent() && input.get().isArray() && input.get().size() != output.get().size()) {
            throw new IllegalArgumentException("found a test with " + String.join(", ", node.propertyNames())
                    + ", expected input and output, or lists of the same length");
        }
        if (output.get().isArray()) {
            for (int i = 0; i < output.get().size(); i++) {
                runs.add(new Run(input.isPresent() ? text(input.get().path(i)) : "", text(output.get().path(i))));
            }
        } else {
            runs.add(new Run(input.map(TestCases::text).orElse(""), text(output.get())));
        }
    }

    /** Some sets have a list of lines instead of a text. */
    private static String text(JsonNode value) {
        return value.isArray()
                ? value.valueStream().map(TestCases::text).collect(Collectors.joining("\n"))
                : value.asString(value.toString());
    }

    private static Optional<JsonNode> first(JsonNode node, List<String> names) {
        return names.stream().filter(node::hasNonNull).map(node::path).findFirst();
    }
}
