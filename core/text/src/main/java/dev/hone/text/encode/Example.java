package dev.hone.text.encode;

import module java.base;
import dev.hone.text.data.Label;
import dev.hone.text.tokenizer.TokenSet;

/**
 * The sequences that go through the model together in a training step, with numbers for answers and tokens.
 *
 * @param packed the prompt with each answer; the answers can share the prompt's tokens
 * @param promptLength number of common prompt tokens
 * @param numbers labels of the answers, in their order
 * @param columns [P] numbers for all trained tokens, with the sequences concatenated
 * @param mismatched additional sequences: another example's answer after this prompt, for KTO's estimate of the KL
 *         divergence, or these answers after prompts with a hint
 * @param allowed [P] tokens from which each token was sampled; empty for the whole vocabulary
 */
public record Example(Packed packed, int promptLength, Map<Label, List<Double>> numbers, Map<Column, float[]> columns,
        Optional<Example> mismatched, List<TokenSet> allowed) {
    public Example {
        numbers = Collections.unmodifiableMap(new TreeMap<>(numbers)); // the same order in every process
        columns = Collections.unmodifiableMap(new TreeMap<>(columns));
        allowed = List.copyOf(allowed);
    }

    /** Sequences without further numbers. */
    public Example(Packed packed) { this(packed, 0, Map.of()); }

    public Example(Packed packed, int promptLength, Map<Label, List<Double>> numbers) {
        this(packed, promptLength, numbers, Map.of(), Optional.empty(), List.of());
    }

    /** Sampled answers to a common prompt; all of their tokens are trained. */
    public static Example of(int[] prompt, List<int[]> answers) {
        List<float[]> weights = answers.stream().map(answer -> {
            float[] weight = new float[answer.length];
            Arrays.fill(weight, 1);
            return weight;
        }).toList();
        return new Example(Packer.family(prompt, answers, weights), prompt.length, Map.of());
    }

    /** Adds other sequences of the same prompt. */
    public Example with(Packed other) {
        return new Example(other, promptLength, numbers, columns, mismatched, allowed);
    }

    /** Writes out each sequence completely, for models that cannot share the prompt's tokens. */
    public Example shared(boolean sharesPrompt) { return sharesPrompt ? this : with(packed.separate()); }

    /** Selects some of the sequences. */
    public Example keep(int... sequences) {
        return with(Packer.branched(Arrays.stream(sequences).mapToObj(this::sequence).toList(), promptLength));
    }

    public Example with(Label label, List<Double> values) {
        Map<Label, List<Double>> all = new TreeMap<>(numbers);
        all.put(label, values);
        return new Example(packed, promptLength, all, columns, mismatched, allowed);
    }

    /** @param values [P] */
    public Example with(Column column, float[] values) {
        Map<Column, float[]> all = new TreeMap<>(columns);
        all.put(column, values);
        return new Example(packed, promptLength, numbers, all, mismatched, allowed);
    }

    /** @param parts numbers of each sequence */
    public Example with(Column column, List<float[]> parts) { return with(column, concat(parts)); }

    /** Adds several columns. */
    public static List<Example> with(List<Example> examples, Column column, List<float[]> values) {
        return IntStream.range(0, examples.size()).mapToObj(i -> examples.get(i).with(column, values.get(i))).toList();
    }

    /** Removes a column. */
    public Example without(Column column) {
        Map<Column, float[]> rest = new TreeMap<>(columns);
        rest.remove(column);
        return new Example(packed, promptLength, numbers, rest, mismatched, allowed);
    }

    public Example withMismatched(Example other) {
        return new Example(packed, promptLength, numbers, columns, Optional.of(other), allowed);
    }

    public Example withAllowed(List<TokenSet> sets) {
        return new Example(packed, promptLength, numbers, columns, mismatched, sets);
    }

    public boolean has(Column column) { return columns.containsKey(column); }

    /** @throws IllegalArgumentException if the column is missing */
    public float[] column(Column column) {
        return Optional.ofNullable(columns.get(column)).orElseThrow(
                () -> new IllegalArgumentException(
                        "the example has no column " + column + "; it has " + columns.keySet()));
    }

    /** The numbers of the answers; empty if there are none. */
    public List<Double> numbers(Label label) { return numbers.getOrDefault(label, List.of()); }

    /** A truth value of an answer. */
    public boolean is(Label label, int answer) { return numbers(label).get(answer) != 0; }

    /** The complete sequence of the prompt and an answer. */
    public Encoded sequence(int answer) { return packed.sequence(answer); }

    /** The {@link #sequence} of each answer. */
    public Stream<Encoded> sequences() { return IntStream.range(0, packed.sequences()).mapToObj(this::sequence); }

    /** The tokens of an answer, without the prompt. */
    public int answerLength(int answer) {
        List<Double> starts = numbers(Label.START);
        return packed.length(answer) - (starts.isEmpty() ? promptLength : starts.get(answer).intValue());
    }

    /** Concatenates arrays. */
    public static float[] concat(List<float[]> parts) {
        float[] all = new float[parts.stream().mapToInt(part -> part.length).sum()];
        int to = 0;
        for (float[] part : parts) {
            System.arraycopy(part, 0, all, to, part.length);
            to += part.length;
        }
        return all;
    }
}
