package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.Cells;
import dev.hone.text.data.Part;
import dev.hone.text.data.TurnReader;
import tools.jackson.databind.JsonNode;

/**
 * The columns of a prompt, in this order: instruction, context or input, question.
 */
record PromptColumns(SampledColumns columns, Set<String> taken) {
    /** @param taken columns with other contents */
    PromptColumns { taken = Set.copyOf(taken); }

    /** All prompt columns for a known main column, which is included. */
    List<String> around(String certain) {
        if (!columns.fits(certain, Cells::isSpeech) || columns.fits(certain, TurnReader::isDialogue)
                && columns.values(certain).findAny().isPresent() && !Part.MATERIAL.isNamed(certain)) {
            return List.of(certain); // a dialogue is complete
        }
        List<String> task = first(Part.TASK, certain, Cells::isText);
        List<String> asked = first(Part.QUESTION, certain, Cells::isSpeech);
        List<String> material = named(Part.MATERIAL, PromptColumns::isMaterial);
        List<String> all = new ArrayList<>();
        Stream.of(task, material, asked).flatMap(List::stream).filter(column -> column.equals(certain)
                || all.stream().noneMatch(other -> repeat(other, column)) && !repeat(certain, column))
                .forEach(all::add);
        if (!all.contains(certain)) { all.addFirst(certain); }
        return all;
    }

    private static boolean isMaterial(JsonNode value) {
        return Cells.isText(value) || Cells.isTexts(value) || TurnReader.isDialogue(value);
    }

    /**
     * Whether a column adds no text to another one, because it is contained in it or repeats its question. A text that
     * quotes the question is longer, and an instruction that names its input still needs the input.
     */
    private boolean repeat(String one, String other) {
        boolean instruction = one.equalsIgnoreCase("instruction") && other.equalsIgnoreCase("input");
        return !instruction && (columns.repeats(one, other)
                || !Part.MATERIAL.isNamed(other) && columns.repeats(other, one));
    }

    /** The known column if it is such a part, otherwise the first one. */
    private List<String> first(Part part, String certain, Predicate<JsonNode> kind) {
        return part.isNamed(certain) ? List.of(certain) : named(part, kind).stream().limit(1).toList();
    }

    private List<String> named(Part part, Predicate<JsonNode> kind) {
        return part.names().stream().flatMap(name -> columns.named(name).stream())
                .filter(column -> !taken.contains(column) && columns.fits(column, kind))
                .filter(column -> Part.english(column).equals("input") || !columns.isMetadata(column)).toList();
    }

    /**
     * The main column of the prompt.
     *
     * @param order candidate names; the first existing column counts
     * @param open whether a dialogue must end with an unanswered message
     */
    Optional<String> main(List<String> order, boolean open) {
        return order.stream().flatMap(name -> columns.named(name).stream())
                .filter(column -> !taken.contains(column) && columns.fits(column, Cells::isPrompt)
                        && !columns.isMetadata(column)
                        && (!open || !Part.MESSAGES.isNamed(column)
                                || columns.values(column).noneMatch(TurnReader::endsWithReply)))
                .findFirst();
    }
}
