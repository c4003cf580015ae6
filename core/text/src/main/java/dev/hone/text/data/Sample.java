package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.RowTexts;
import dev.hone.text.data.file.Origin;

/**
 * A row of a dataset, independent of its file format. Equality ignores the place of the row and the expected
 * answer, which follows from the row.
 *
 * @param prompt the prompt; empty for plain texts
 * @param answers separate answers to the prompt; empty if a dialogue does not end with a reply. For solutions with
 *         labelled steps, they are the successive steps
 * @param numbers labels of the answers, in their order; empty for demonstrations. An additional answer without a rank
 *         is a gold answer for triple preference optimisation
 * @param fields other fields of the row for rewards, such as a reference answer; lists and objects are JSON text.
 *         Prompts have all fields, other samples only the requested ones
 * @param origin place of the row
 * @param expected the {@link ExpectedAnswer} of a prompt, as text or JSON; empty if there is none
 */
public record Sample(Passage prompt, List<Passage> answers, Map<Label, List<Double>> numbers,
        Map<String, String> fields, Origin origin, String expected) {
    public Sample {
        answers = List.copyOf(answers);
        numbers = Map.copyOf(numbers);
        fields = RowTexts.copyOf(fields);
    }

    /** A sample without an expected answer. */
    public Sample(Passage prompt, List<Passage> answers, Map<Label, List<Double>> numbers, Map<String, String> fields,
            Origin origin) {
        this(prompt, answers, numbers, fields, origin, "");
    }

    /** A sample without a place. */
    public Sample(Passage prompt, List<Passage> answers, Map<Label, List<Double>> numbers) {
        this(prompt, answers, numbers, Map.of(), Origin.NOWHERE);
    }

    /** A text. */
    public static Sample document(String text) {
        return new Sample(new Passage.Plain(""), List.of(new Passage.Plain(text)), Map.of());
    }

    /** A dialogue with at least one turn. A final reply becomes the answer. */
    public static Sample dialogue(List<Message> messages, List<?> tools) {
        if (messages.isEmpty()) {
            throw new DataException("a conversation without messages: expected at least one turn");
        }
        int before = messages.size() - (messages.getLast().role() == Role.ASSISTANT ? 1 : 0);
        return new Sample(new Passage.Dialogue(messages.subList(0, before), tools), before == messages.size()
                ? List.of()
                : List.of(new Passage.Dialogue(messages.subList(before, messages.size()))), Map.of());
    }

    /** A dialogue without tools. */
    public static Sample dialogue(Message... messages) { return dialogue(List.of(messages), List.of()); }

    /** An answer with a label, a score or a class. */
    public static Sample labelled(Passage prompt, Passage answer, Label label, double number) {
        return new Sample(prompt, List.of(answer), Map.of(label, List.of(number)));
    }

    /** A preference pair. */
    public static Sample pair(Passage prompt, Passage chosen, Passage rejected) {
        return pair(prompt, chosen, rejected, OptionalDouble.empty(), Optional.empty());
    }

    /** @param reference a gold answer */
    static Sample pair(Passage prompt, Passage chosen, Passage rejected, OptionalDouble margin,
            Optional<Passage> reference) {
        List<Passage> answers = new ArrayList<>(List.of(chosen, rejected));
        reference.ifPresent(answers::add);
        Map<Label, List<Double>> numbers = new EnumMap<>(Map.of(Label.PLACE, List.of(0.0, 1.0)));
        margin.ifPresent(by -> numbers.put(Label.MARGIN, List.of(by)));
        return new Sample(prompt, answers, numbers);
    }

    /** The same sample with another place and other fields. */
    public Sample at(Origin place) { return at(place, fields); }

    public Sample at(Origin place, Map<String, String> others) {
        return new Sample(prompt, answers, numbers, others, place, expected);
    }

    /** The same sample with another prompt. */
    public Sample withPrompt(Passage other) {
        return new Sample(other, answers, numbers, fields, origin, expected);
    }

    /** The same sample with other answers. */
    public Sample withAnswers(List<Passage> others) {
        return new Sample(prompt, others, numbers, fields, origin, expected);
    }

    /** The fields for rewards, with the expected answer under the name {@link ExpectedAnswer#FACT}. */
    public Map<String, String> facts() {
        return expected.isEmpty() ? fields : RowTexts.with(fields, ExpectedAnswer.FACT, expected);
    }

    /** The sample with only its best answer and without numbers, as a demonstration. */
    public Sample best() {
        List<Double> scores = numbers(Label.SCORE).isEmpty()
                ? numbers(Label.PLACE).stream().map(place -> -place).toList()
                : numbers(Label.SCORE);
        if (scores.isEmpty()) { return this; }
        Passage best = answers.get(scores.indexOf(Collections.max(scores)));
        return new Sample(prompt, List.of(best), Map.of(), fields, origin);
    }

    /** Whether the sample ranks its answers, and all have the same rank. */
    boolean isTie() { return numbers(Label.PLACE).stream().distinct().count() == 1; }

    /** The labels of a type; empty if there are none. */
    public List<Double> numbers(Label label) { return numbers.getOrDefault(label, List.of()); }

    /** A short description for messages: {@code 2 answers with place, margin}. */
    public String describe() {
        return answers.size() + (answers.size() == 1 ? " answer" : " answers") + (numbers.isEmpty()
                ? " without numbers"
                : " with " + numbers.keySet().stream().sorted().map(Label::text).collect(Collectors.joining(", ")));
    }

    /** A truth value of an answer. */
    public boolean is(Label label, int answer) { return numbers(label).get(answer) != 0; }

    /** The turns of the prompt and the first answer; empty for plain text. */
    public List<Message> messages() {
        List<Message> all = new ArrayList<>(prompt.messages());
        answers.stream().limit(1).forEach(answer -> all.addAll(answer.messages()));
        return all;
    }

    @Override public boolean equals(Object other) {
        return other instanceof Sample that && prompt.equals(that.prompt) && answers.equals(that.answers)
                && numbers.equals(that.numbers) && fields.equals(that.fields);
    }

    @Override public int hashCode() { return 31 * prompt.hashCode() + answers.hashCode(); }
}
