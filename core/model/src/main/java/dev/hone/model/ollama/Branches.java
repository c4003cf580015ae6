package dev.hone.model.ollama;

import module java.base;
import dev.hone.text.TemplateException;

/** Collects what a chat template writes under different conditions, and builds the Go branches that write the same. */
final class Branches {
    private final Map<Set<String>, String> outputs = new LinkedHashMap<>();

    /**
     * @param conditions the Go conditions that hold; all others do not
     * @throws TemplateException if the same conditions had another output before
     */
    void add(Set<String> conditions, String output) {
        String earlier = outputs.putIfAbsent(Set.copyOf(conditions), output);
        if (earlier != null && !earlier.equals(output)) {
            throw new TemplateException("the text around a message depends on more than the roles beside it");
        }
    }

    /** A decision tree. Each branch takes the condition that repeats the least text on its two sides. */
    String template(String indent) {
        if (Set.copyOf(outputs.values()).size() <= 1) {
            String output = outputs.values().stream().findFirst().orElse("");
            return output.equals(output.stripTrailing()) ? output : output + "{{/* keeps the space */}}";
        }
        String best = outputs.keySet().stream().flatMap(Set::stream).distinct().sorted()
                .filter(condition -> !side(condition, false).outputs.isEmpty())
                .min(Comparator.comparingInt(condition -> side(condition, true).size() + side(condition, false).size()))
                .orElseThrow();
        String line = "\n" + indent + "{{- ";
        return line + "if " + best + " }}" + side(best, true).template(indent + "  ") + line + "else }}"
                + side(best, false).template(indent + "  ") + line + "end }}";
    }

    private Branches side(String condition, boolean holds) {
        Branches side = new Branches();
        side.outputs.putAll(outputs);
        side.outputs.keySet().removeIf(conditions -> conditions.contains(condition) != holds);
        return side;
    }

    private int size() { return outputs.values().stream().distinct().mapToInt(output -> output.length() + 20).sum(); }
}
