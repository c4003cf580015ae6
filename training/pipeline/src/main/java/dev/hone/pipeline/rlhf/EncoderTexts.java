package dev.hone.pipeline.rlhf;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.LongSamples;
import dev.hone.train.choice.RlhfChoice;

/** Tests whether data are short English prose, which is all that the {@link RewardEncoder} reads well. */
final class EncoderTexts {
    private static final int MEASURED = 1000;
    private static final double NEARLY_ALL = 0.98;
    /** These are about a third of the words in English prose, and under a tenth in related languages. */
    private static final Set<String> FUNCTION_WORDS = Set.of(("the a an and or but of to in on at by for from with is"
            + " are was be has have it its this that they he she you your we i not can will").split(" "));
    private static final double LEAST_FUNCTION_WORDS = 0.18;
    /** Most English requests have one of these, and related languages lack them. */
    private static final Set<String> ONLY_ENGLISH = Set
            .of(("the and with from about this that these you your my it what"
                    + " how which who why when where does should would please").split(" "));
    private static final Pattern WORD = Pattern.compile("\\p{L}+");
    private static final Predicate<String> CODE = Pattern.compile("[{}\\[\\]=_`<>\\\\|^]|\\w\\(|\\bSELECT\\b")
            .asPredicate();
    private static final Predicate<String> ASKS_FOR_CODE = Pattern.compile("(?i)\\b(code|program|script|function|query"
            + "|regex|python|java|javascript|sql|json|xml|html|bash|calculate|solve|translate)\\b|\\d ?[+*/×] ?\\d")
            .asPredicate();

    private EncoderTexts() {}

    /**
     * Why the encoder does not suit these data; empty if it does.
     *
     * @param answered pairs or demonstrations; without them, the prompts must show the kind of answers
     * @param prompts the further ones that the policy will answer
     */
    static Optional<String> objection(List<Sample> answered, List<Sample> prompts) {
        List<Sample> rows = RowList.spaced(answered, MEASURED);
        List<Passage> answers = rows.stream().flatMap(row -> row.answers().stream()).toList();
        List<Passage> questions = Stream.concat(rows.stream(), RowList.spaced(prompts, MEASURED).stream())
                .map(Sample::prompt).toList();
        if (!Stream.concat(questions.stream(), answers.stream()).allMatch(EncoderTexts::isText)) {
            return Optional.of("the rows have pictures, tools or reasoning");
        }
        if (usualLength(questions)
                + (answers.isEmpty()
                        ? RlhfChoice.ENCODER_CHARACTERS.count() / 2
                        : usualLength(answers)) > RlhfChoice.ENCODER_CHARACTERS.count()) {
            return Optional.of("the texts are long");
        }
        if (answered.stream().anyMatch(row -> LongSamples.characters(row) > RlhfChoice.ENCODER_LONGEST.count())) {
            return Optional.of("an encoder would cut some rows");
        }
        if (answers.isEmpty() && share(questions,
                prompt -> CODE.or(ASKS_FOR_CODE).test(prompt.text())) > RlhfChoice.ENCODER_CODE.number()) {
            return Optional.of("the prompts may ask for code, formulas or a translation");
        }
        if (share(answers, answer -> CODE.test(answer.text())) > RlhfChoice.ENCODER_CODE.number()) {
            return Optional.of("the answers have code or formulas");
        }
        boolean english = answers.isEmpty() ? areEnglishRequests(questions) : areEnglish(questions, answers);
        return english ? Optional.empty() : Optional.of("the texts may not be English sentences");
    }

    /** A prompt can be a list of facts, so its language shows only in the words that it shares with the answers. */
    private static boolean areEnglish(List<Passage> questions, List<Passage> answers) {
        List<String> written = words(answers);
        return share(written, FUNCTION_WORDS::contains) >= LEAST_FUNCTION_WORDS && areAscii(written)
                && share(words(questions), Set.copyOf(written)::contains) >= 0.5;
    }

    private static boolean areEnglishRequests(List<Passage> questions) {
        return share(questions, prompt -> !Collections.disjoint(words(List.of(prompt)), ONLY_ENGLISH)) >= 0.5
                && areAscii(words(questions));
    }

    private static boolean areAscii(List<String> words) {
        return share(words, word -> word.chars().allMatch(letter -> letter < 128)) >= NEARLY_ALL;
    }

    private static boolean isText(Passage passage) {
        return !(passage instanceof Passage.Dialogue dialogue) || dialogue.tools().isEmpty() && dialogue.messages()
                .stream()
                .allMatch(turn -> turn.images().isEmpty() && !turn.hasToolCalls() && turn.reasoning().isEmpty());
    }

    private static int usualLength(List<Passage> texts) {
        int[] lengths = texts.stream().mapToInt(each -> each.text().length()).sorted().toArray();
        return lengths.length == 0 ? 0 : lengths[(int) (NEARLY_ALL * lengths.length)];
    }

    private static List<String> words(List<Passage> texts) {
        return texts.stream().flatMap(each -> WORD.matcher(each.text().toLowerCase(Locale.ROOT)).results())
                .map(MatchResult::group).toList();
    }

    private static <T> double share(List<T> all, Predicate<T> counted) {
        return all.stream().filter(counted).count() / (double) Math.max(1, all.size());
    }
}
