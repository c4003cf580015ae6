package dev.hone.reward.guideline;

import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.reward.registry.RewardRules;
import dev.hone.text.annotation.RatingRules;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.commonmark.node.Code;
import org.commonmark.node.ListBlock;
import org.commonmark.node.Node;
import org.commonmark.node.Text;
import org.commonmark.parser.Parser;
import org.commonmark.renderer.text.TextContentRenderer;

/**
 * The guidelines of a Markdown file: each item of a list is one.
 *
 * @param context the text outside the lists
 * @param items those of the file, and then {@link Guideline#SENSE}
 */
public record Guidelines(String context, List<Guideline> items) {
    private static final int MOST = 50;
    private static final TextContentRenderer PLAIN = TextContentRenderer.builder().build();
    /** A name with options is a reward, even if it is misspelt. */
    private static final Pattern WITH_OPTIONS = Pattern.compile("(?s)\\w+\\(\\w+=.*");

    /** @throws dev.hone.config.ConfigException if the file is missing, has no list, or has a reward with a mistake */
    public static Guidelines read(Path file) {
        List<String> context = new ArrayList<>();
        List<Guideline> items = new ArrayList<>();
        for (Node block : children(Parser.builder().build().parse(RatingRules.guidelines(file)))) {
            if (block instanceof ListBlock) {
                add(block, "", items);
            } else {
                context.add(PLAIN.render(block).strip());
            }
        }
        new Checks()
                .require(!items.isEmpty(), "guidelines", file, "a Markdown list",
                        "The file has no list. Write each guideline on a line that begins with \"- \".")
                .require(items.size() <= MOST, "guidelines", items.size() + " items in " + file, "at most " + MOST,
                        "Join some, or make them text outside the lists.")
                .done();
        items.stream().filter(item -> !item.needsRater() && !item.reward().equals(Guideline.PROGRAM))
                .forEach(item -> requireReward(item, file));
        items.add(Guideline.SENSE);
        return new Guidelines(String.join("\n\n", context), List.copyOf(items));
    }

    private static List<Node> children(Node parent) {
        return Stream.iterate(parent.getFirstChild(), Objects::nonNull, Node::getNext).toList();
    }

    /** An item that ends with a colon begins each item of its inner list. */
    private static void add(Node list, String beginning, List<Guideline> items) {
        for (Node item : children(list)) {
            Map<Boolean, List<Node>> parts = children(item).stream()
                    .collect(Collectors.partitioningBy(ListBlock.class::isInstance));
            List<Node> own = parts.getOrDefault(false, List.of());
            List<Node> inner = parts.getOrDefault(true, List.of());
            String reward = own.isEmpty() ? "" : takeReward(own.getLast());
            String text = own.stream().map(PLAIN::render).collect(Collectors.joining(" ")).replaceAll("\\s+", " ")
                    .strip();
            boolean heading = !inner.isEmpty() && reward.isEmpty() && text.endsWith(":");
            if (!heading && !(text + reward).isEmpty()) {
                items.add(new Guideline(beginning + (text.isEmpty() ? reward : text), reward));
            }
            inner.forEach(each -> add(each, heading ? beginning + text + " " : beginning, items));
        }
    }

    /** Removes a reward from the end of a paragraph. Other code in backticks is a part of the sentence. */
    private static String takeReward(Node paragraph) {
        Node last = paragraph.getLastChild();
        boolean period = last instanceof Text text && text.getLiteral().equals(".");
        if (!((period ? last.getPrevious() : last) instanceof Code code)) { return ""; }
        String selection = code.getLiteral().strip();
        String name = selection.split("[(:]", 2)[0];
        boolean known = RewardRules.names().contains(name) || selection.equals(Guideline.PROGRAM);
        if (!(known && (!period || selection.contains("(")) || WITH_OPTIONS.matcher(selection).matches())) {
            return "";
        }
        code.unlink();
        if (period) { last.unlink(); }
        return selection;
    }

    private static void requireReward(Guideline item, Path file) {
        String where = "in " + file + ", after \"" + item.text() + "\"";
        try {
            List<RewardRules.Chosen> chosen = RewardRules.parse(List.of(item.reward()));
            new Checks().require(chosen.size() == 1 && chosen.getFirst().weight() != 0, "reward", item.reward(),
                    "one reward with a weight other than 0").done();
        } catch (ConfigException wrong) {
            throw new ConfigException(wrong.problems().stream().map(each -> new Problem(each.key(), each.found(),
                    each.expected(), where, (each.advice() + " If it is only text, remove the backticks.").strip()))
                    .toList());
        }
    }

    /** The guidelines of the file. */
    List<Guideline> written() { return items.subList(0, items.size() - 1); }

    /** The context and the guidelines, as instructions for a model that answers. */
    public String instructions() {
        return (context + "\n\nFollow these guidelines in your reply, and do not mention them:"
                + written().stream().map(item -> "\n- " + item.text()).collect(Collectors.joining())).strip();
    }
}
