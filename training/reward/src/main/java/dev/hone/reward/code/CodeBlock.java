package dev.hone.reward.code;

import module java.base;

/** Finds the code in an answer. */
final class CodeBlock {
    private static final Pattern FENCE = Pattern.compile("(\\s*+)(`{3,}+|~{3,}+)\\s*([^\\s`]*)[^`]*");
    /** The start of a text that is code, not a sentence. */
    private static final Pattern CODE = Pattern
            .compile("(?:[ \\t]*+\\n)*+(?: {2}|\\t|(?:def|class|import|from|function) )");
    /** A definition of a function or class. One of the groups has its name. */
    private static final Pattern DEFINITION = Pattern.compile("\\b(?:def|class|function|fn|func|struct)\\s++(\\w++)"
            + "|\\b(\\w++)\\s*+=\\s*+(?:lambda\\b|function\\b|async\\b|(?:\\([^()]*+\\)|\\w++)\\s*+=>)"
            + "|[\\w>\\]*&][ *&]++(?!(?:if|for|while|switch|catch|try)\\b)(\\w++) *+\\([^();]*+\\)[\\w\\s,]*+\\{");
    private static final Pattern RETURN = Pattern.compile("\\b(?:return|yield)\\b");

    private CodeBlock() {}

    /** @param label text behind the opening fence, in lower case; can be empty */
    private record Block(String label, String code) {}

    /**
     * The last block between {@code ```} and {@code ```} with one of the labels, otherwise the last block without a
     * label. An answer without blocks is code as a whole.
     *
     * @param labels names of the language in lower case
     * @return empty if all blocks have other labels
     */
    static String of(String answer, List<String> labels) { return unindented(forTests(answer, labels, "")); }

    /**
     * Like {@link #of}, but a function's body keeps its indentation, and examples of usage are passed over: blocks
     * that define a name in the tests come first, then blocks that return a value.
     */
    static String forTests(String answer, List<String> labels, String tests) {
        List<Block> blocks = blocks(answer).reversed();
        if (blocks.isEmpty()) { return answer; }
        List<String> candidates = Stream.concat(blocks.stream().filter(block -> labels.contains(block.label())),
                blocks.stream().filter(block -> block.label().isEmpty())).map(Block::code).toList();
        if (candidates.size() < 2 || tests.isEmpty()) { return candidates.stream().findFirst().orElse(""); }
        Set<String> names = new HashSet<>(Arrays.asList(tests.split("\\W+", -1)));
        names.remove("main");
        return candidates.stream().filter(code -> defined(code).anyMatch(names::contains)).findFirst()
                .or(() -> candidates.stream().filter(code -> RETURN.matcher(code).find()).findFirst())
                .orElse(candidates.getFirst());
    }

    /** Removes the indentation that all lines have. */
    static String unindented(String code) {
        boolean indented = code.lines().filter(line -> !line.isBlank()).allMatch(line -> line.charAt(0) <= ' ');
        return indented && !code.isBlank() ? code.stripTrailing().stripIndent() + "\n" : code;
    }

    private static Stream<String> defined(String code) {
        return DEFINITION.matcher(code).results().flatMap(found -> Stream.of(1, 2, 3).map(found::group))
                .filter(Objects::nonNull);
    }

    /** A block that is never closed reaches to the end. A block in a list loses the indentation of its fence. */
    private static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        StringBuilder code = new StringBuilder();
        String label = "";
        String fence = startsInBlock(text) ? "```" : "";
        String indent = "";
        for (String line : text.lines().toList()) {
            Matcher mark = FENCE.matcher(line);
            boolean marks = mark.matches();
            if (fence.isEmpty()) {
                if (marks) {
                    indent = mark.group(1);
                    fence = mark.group(2);
                    label = mark.group(3).toLowerCase(Locale.ROOT).replaceAll("[{}.]", "");
                }
            } else if (marks && mark.group(2).startsWith(fence) && mark.group(3).isEmpty()) {
                blocks.add(block(label, code.toString(), indent));
                code.setLength(0);
                fence = "";
            } else {
                code.append(line).append('\n');
            }
        }
        if (!fence.isEmpty()) { blocks.add(block(label, code.toString(), indent)); }
        return blocks;
    }

    private static Block block(String label, String code, String indent) {
        boolean all = code.lines().allMatch(line -> line.isBlank() || line.startsWith(indent));
        return new Block(label, all ? code.replaceAll("(?m)^" + indent, "") : code);
    }

    /** Whether the first fence closes a block that the prompt has opened. */
    private static boolean startsInBlock(String text) {
        List<Matcher> fences = text.lines().map(FENCE::matcher).filter(Matcher::matches).limit(2).toList();
        if (fences.isEmpty() || !fences.getFirst().group(3).isEmpty() || text.stripLeading().startsWith("```")) {
            return false;
        }
        return CODE.matcher(text).lookingAt() || fences.size() == 1 && text.stripTrailing().endsWith("```");
    }
}
