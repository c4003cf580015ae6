package dev.hone.pipeline.rlhf;

import dev.hone.config.io.RowList;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.LongSamples;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.choice.RlhfChoice;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * The texts that a reward model will read. Their tokens show whether an encoder suits them.
 *
 * @param answered pairs or demonstrations; without them, the prompts must show the kind of answers
 * @param prompts the further ones that the policy will answer
 * @param singleJudgements whether some pairs join the answers to different prompts
 */
record EncoderTexts(List<Sample> answered, List<Sample> prompts, boolean singleJudgements) {
    private static final int MEASURED = 1000;
    private static final double NEARLY_ALL = 0.98;

    /** Why no encoder suits these data; empty if its tokens decide. */
    Optional<String> objection() {
        if (singleJudgements) { return Optional.of("an encoder was not measured on single judgements"); }
        return Optional.of("the rows have pictures, tools or reasoning")
                .filter(_ -> !Stream.concat(questions().stream(), answers().stream()).allMatch(EncoderTexts::isText));
    }

    /** Why an encoder with this tokenizer does not suit these data; empty if it does. */
    Optional<String> objection(Tokenizer tokenizer) {
        Function<Passage, int[]> encoded = encoder(tokenizer);
        ToIntFunction<Passage> tokens = text -> encoded.apply(text).length;
        int window = RlhfChoice.ENCODER_TOKENS.count();
        double answer = answered.isEmpty()
                ? RlhfChoice.ANSWER_TOKENS.count()
                : RlhfChoice.ANSWER_ROOM.number() * usual(answers(), tokens);
        if (usual(questions(), tokens) + answer > window) { return Optional.of("the texts are long"); }
        // A token has at least one byte, so only long rows need counting.
        if (answered.stream().filter(row -> 4 * LongSamples.characters(row) > window).anyMatch(
                row -> tokens.applyAsInt(row.prompt())
                        + row.answers().stream().mapToInt(tokens).max().orElse(0) > window)) {
            return Optional.of("an encoder would cut some rows");
        }
        List<Passage> written = answered.isEmpty() ? questions() : answers();
        double pieces = written.stream().mapToInt(tokens).sum()
                / (double) written.stream().mapToInt(text -> text.text().length()).sum();
        return blindness(encoded).or(() -> Optional
                .of("the encoder's vocabulary lacks many words of these texts, as for code or other languages")
                .filter(_ -> pieces > RlhfChoice.ENCODER_PIECES.number()));
    }

    /** Names the pairs whose answers get the same tokens, unless they are rare. */
    Optional<String> blindness(Tokenizer tokenizer) { return blindness(encoder(tokenizer)); }

    /** Encodes each measured text once. */
    private Function<Passage, int[]> encoder(Tokenizer tokenizer) {
        Map<Passage, int[]> known = new HashMap<>();
        Stream.concat(questions().stream(), answers().stream())
                .forEach(each -> known.computeIfAbsent(each, _ -> tokenizer.encode(each.text())));
        return text -> Objects.requireNonNullElseGet(known.get(text), () -> tokenizer.encode(text.text()));
    }

    private Optional<String> blindness(Function<Passage, int[]> encoded) {
        List<Sample> pairs = RowList.spaced(answered, MEASURED).stream()
                .filter(row -> row.answers().stream().map(Passage::text).distinct().count() > 1).toList();
        long equal = pairs.stream().filter(row -> row.answers().stream()
                .map(each -> Arrays.toString(encoded.apply(each))).distinct().count() == 1).count();
        return Optional
                .of("the tokenizer of the encoder cannot tell the answers apart in " + equal + " of " + pairs.size()
                        + " pairs")
                .filter(_ -> equal > (1 - NEARLY_ALL) * pairs.size());
    }

    private List<Passage> answers() {
        return RowList.spaced(answered, MEASURED).stream().flatMap(row -> row.answers().stream()).toList();
    }

    private List<Passage> questions() {
        return Stream.concat(RowList.spaced(answered, MEASURED).stream(), RowList.spaced(prompts, MEASURED).stream())
                .map(Sample::prompt).toList();
    }

    private static boolean isText(Passage passage) {
        return !(passage instanceof Passage.Dialogue dialogue) || dialogue.tools().isEmpty() && dialogue.messages()
                .stream()
                .allMatch(turn -> turn.images().isEmpty() && !turn.hasToolCalls() && turn.reasoning().isEmpty());
    }

    private static int usual(List<Passage> texts, ToIntFunction<Passage> length) {
        int[] lengths = texts.stream().mapToInt(length).sorted().toArray();
        return lengths.length == 0 ? 0 : lengths[(int) (NEARLY_ALL * lengths.length)];
    }
}
