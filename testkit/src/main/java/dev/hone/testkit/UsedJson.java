package dev.hone.testkit;

import module java.base;
import tools.jackson.databind.JsonNode;

/**
 * A JSON file that knows which of its values a test has read. {@link #requireUsed} fails if some were not, so that a
 * fixture with new values needs a test for them.
 */
public final class UsedJson implements Iterable<UsedJson> {
    private final JsonNode node;
    private final String path;
    private final Set<String> used;

    private UsedJson(JsonNode node, String path, Set<String> used) {
        this.node = node;
        this.path = path;
        this.used = used;
    }

    public static UsedJson read(Path file) { return new UsedJson(Golden.json(file), "", new HashSet<>()); }

    private UsedJson child(String name, JsonNode child) { return new UsedJson(child, path + name, used); }

    /** @throws IllegalArgumentException if there is no such field */
    public UsedJson get(String name) {
        if (!node.has(name)) { throw new IllegalArgumentException(path + " has no field " + name); }
        return child("." + name, node.get(name));
    }

    public UsedJson get(int index) { return child("[" + index + "]", node.get(index)); }

    public boolean has(String name) { return node.has(name); }

    public int size() { return node.size(); }

    @Override public Iterator<UsedJson> iterator() { return valueStream().iterator(); }

    /** Returns the items of a list, or the values of an object. */
    public Stream<UsedJson> valueStream() {
        return node.isObject()
                ? node.propertyNames().stream().map(this::get)
                : IntStream.range(0, node.size()).mapToObj(this::get);
    }

    public void forEachEntry(BiConsumer<String, UsedJson> entry) {
        node.propertyNames().forEach(name -> entry.accept(name, get(name)));
    }

    /** Returns the value with all values below it, which then count as read. */
    public JsonNode json() {
        visit(node, path, used::add);
        return node;
    }

    public boolean isNull() { return json().isNull(); }

    public boolean isNumber() { return node.isNumber(); }

    public String stringValue() { return json().stringValue(); }

    public double doubleValue() { return json().doubleValue(); }

    public int intValue() { return json().intValue(); }

    public boolean booleanValue() { return json().booleanValue(); }

    public List<String> strings() { return valueStream().map(UsedJson::stringValue).toList(); }

    public double[] doubles() { return valueStream().mapToDouble(UsedJson::doubleValue).toArray(); }

    public int[] ints() { return valueStream().mapToInt(UsedJson::intValue).toArray(); }

    private static void visit(JsonNode node, String path, Consumer<String> leaf) {
        if (node.isObject()) {
            node.forEachEntry((name, child) -> visit(child, path + "." + name, leaf));
        } else if (node.isArray()) {
            for (int i = 0; i < node.size(); i++) { visit(node.get(i), path + "[" + i + "]", leaf); }
        } else {
            leaf.accept(path);
        }
    }

    /**
     * Fails if a value here or below was not read.
     *
     * @param left parts that need no test, as regular expressions for whole paths such as {@code .cases[].id}, without the
     *     indices of lists, each with the reason
     * @throws AssertionError with the paths of the unread values, or with parts in {@code left} that do not exist
     */
    public void requireUsed(Map<String, String> left) {
        Map<String, Integer> unread = new TreeMap<>();
        visit(node, path, leaf -> {
            if (!used.contains(leaf)) { unread.merge(leaf.replaceAll("\\[\\d+]", "[]"), 1, Integer::sum); }
        });
        List<String> unneeded = left.keySet().stream()
                .filter(pattern -> unread.keySet().stream().noneMatch(name -> name.matches(pattern))).toList();
        unread.keySet().removeIf(name -> left.keySet().stream().anyMatch(name::matches));
        if (!unread.isEmpty() || !unneeded.isEmpty()) {
            throw new AssertionError("values that no test reads: " + unread
                    + (unneeded.isEmpty() ? "" : "; exceptions without an unread value: " + unneeded));
        }
    }
}
