package dev.hone.reward.code;

import module java.base;

/** Finds the code in an answer. */
final class CodeBlock {
    private static final Pattern FENCE = Pattern.compile("\\s*(`{3,}+|~{3,}+)\\s*([^\\s`]*)[^`]*");
    private static final String REASONING_END = "</think>";

    private CodeBlock() {}

    /** @param label text behind the opening fence, in lower case; can be empty */
    private record Block(String label, String code) {}

    /**
     * The last block between {@code ```} and {@code ```} with one of the labels, otherwise the last block without a
     * label. An answer without blocks is code as a whole. Reasoning before {@code </think>} is ignored.
     *
     * @param labels names of the language in lower case
     * @return empty if all blocks have other labels
     */
    static String of(String answer, List<String> labels) {
        int end = answer.lastIndexOf(REASONING_END);
        String text = end < 0 ? answer : answer.substring(end + REASONING_END.length());
        List<Block> blocks = blocks(text);
        if (blocks.isEmpty()) { return text; }
        return last(blocks, labels::contains).or(() -> last(blocks, String::isEmpty)).orElse("");
    }

    private static Optional<String> last(List<Block> blocks, Predicate<String> label) {
        return blocks.reversed().stream().filter(block -> label.test(block.label())).map(Block::code).findFirst();
    }

    /** A block that is never closed reaches to the end. */
    private static List<Block> blocks(String text) {
        List<Block> blocks = new ArrayList<>();
        StringBuilder code = new StringBuilder();
        String label = "";
        String fence = "";
        for (String line : text.lines().toList()) {
            Matcher mark = FENCE.matcher(line);
            boolean marks = mark.matches();
            if (fence.isEmpty()) {
                if (marks) {
                    fence = mark.group(1);
                    label = mark.group(2).toLowerCase(Locale.ROOT).replaceAll("[{}.]", "");
                }
            } else if (marks && mark.group(1).startsWith(fence) && mark.group(2).isEmpty()) {
                blocks.add(block(label, code));
                code.setLength(0);
                fence = "";
            } else {
                code.append(line).append('\n');
            }
        }
        if (!fence.isEmpty()) { blocks.add(block(label, code)); }
        return blocks;
    }

    /** A block in a list is indented. */
    private static Block block(String label, StringBuilder lines) {
        return new Block(label, lines.isEmpty() ? "" : lines.substring(0, lines.length() - 1).stripIndent() + "\n");
    }
}
