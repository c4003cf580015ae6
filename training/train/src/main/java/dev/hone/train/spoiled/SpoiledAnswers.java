package dev.hone.train.spoiled;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/**
 * Makes good answers worse in ways that a policy tries and that people rarely rate. It reads only characters, so it works
 * in any language. The results depend only on the answers and the seed.
 *
 * @param general whether an answer suits many prompts, so that it cannot replace another one
 */
public record SpoiledAnswers(List<Answer> answers, long seed, Predicate<Answer> general) {
    /** Scripts that are written without blanks between words. */
    static final String UNSPACED = "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}\\p{IsThai}\\p{IsLao}\\p{IsKhmer}"
            + "\\p{IsMyanmar}\\p{IsTibetan}";
    /** In a script without blanks, two characters count as a word. */
    static final Pattern WORD = Pattern
            .compile("(?:(?=[" + UNSPACED + "])\\X){1,2}|[\\p{L}\\p{N}&&[^" + UNSPACED + "]][^\\s\\p{Z}" + UNSPACED
                    + "]*+");
    static final Pattern SENTENCE_END = Pattern
            .compile("(?<=[.!?؟۔।॥።։။។])\\s++|(?<=[。！？])(?![\\p{Pe}\\p{Pf}。！？])|\\R++");
    private static final Pattern ENDS_UNSPACED = Pattern.compile("[。！？，、」』）" + UNSPACED + "]\\z");
    /** Draws in search of another prompt with another answer. */
    private static final int TRIES = 32;

    public SpoiledAnswers(List<Answer> answers, long seed) { this(answers, seed, new GeneralAnswers(answers)); }

    /** A way to spoil an answer. */
    public enum Kind {
        /** One of its sentences is written again at its end. */
        REPEATED("with a repeated sentence", "answers with text"),
        /** A sentence of another prompt's answer is appended. */
        PADDED("with a sentence of another prompt's answer", "different prompts with different answers"),
        /** It keeps only the first 50 to 90 % of its words. */
        CUT("that are cut short", "answers of two or more words"),
        /** It is replaced by another prompt's answer. */
        SWAPPED("to another prompt", "different prompts with their own, different answers");

        private final String description;
        private final String needs;

        Kind(String description, String needs) {
            this.description = description;
            this.needs = needs;
        }

        public String key() { return name().toLowerCase(Locale.ROOT); }

        /** The words that follow "answers" in a message. */
        public String description() { return description; }

        /** The data without which this kind cannot be made. */
        public String needs() { return needs; }
    }

    /** @param text blank if the answer cannot be spoiled */
    public record Answer(String prompt, String text) {
        /** The first answer of a sample. An answer that ends with a tool call has no text to spoil. */
        public static Answer of(Sample sample) {
            Passage answer = sample.answers().getFirst();
            if (answer.messages().isEmpty()) { return new Answer(sample.prompt().text(), answer.text()); }
            Message last = answer.messages().getLast();
            return new Answer(sample.prompt().text(),
                    last.role() == Role.ASSISTANT && !last.hasToolCalls() ? last.content() : "");
        }

        /** Another text, with the blanks around this one. */
        String replaced(String other) {
            int start = text.indexOf(text.strip());
            return text.substring(0, start) + other + text.substring(start + text.strip().length());
        }
    }

    /** The first answer of a sample with another text, in place of {@link Answer#text}. */
    public static Passage rewritten(Sample sample, String text) {
        if (!(sample.answers().getFirst() instanceof Passage.Dialogue answer)) { return new Passage.Plain(text); }
        List<Message> turns = new ArrayList<>(answer.messages());
        Message last = turns.removeLast();
        turns.add(new Message(last.role(), text, last.extras()));
        return answer.with(turns);
    }

    /** Spoils the answer with this index, and keeps the blanks around it. Empty if it is unsuitable for the kind. */
    public Optional<String> spoil(int index, Kind kind) {
        Answer answer = answers.get(index);
        String text = answer.text().strip();
        if (text.isEmpty()) { return Optional.empty(); }
        SplittableRandom random = new SplittableRandom(
                seed + ((long) index * Kind.values().length + kind.ordinal()) * 0xD1342543DE82EF95L);
        Optional<String> spoiled = switch (kind) {
            case REPEATED -> Optional.of(extended(text, text, random));
            case PADDED -> foreign(answer, random, _ -> false).map(other -> extended(text, other, random));
            case CUT -> cut(text, random);
            case SWAPPED -> foreign(answer, random, general);
        };
        return spoiled.map(answer::replaced);
    }

    /** Appends a random sentence of the source. */
    private static String extended(String text, String source, SplittableRandom random) {
        List<String> sentences = SENTENCE_END.splitAsStream(source).map(String::strip).filter(WORD.asPredicate())
                .toList();
        return text + (ENDS_UNSPACED.matcher(text).find() ? "" : " ")
                + (sentences.isEmpty() ? source : sentences.get(random.nextInt(sentences.size())));
    }

    private static Optional<String> cut(String text, SplittableRandom random) {
        int[] ends = WORD.matcher(text).results().mapToInt(MatchResult::end).toArray();
        if (ends.length < 2) { return Optional.empty(); }
        int kept = Math.max(1, (int) (ends.length * random.nextDouble(0.5, 0.9)));
        return Optional.of(text.substring(0, ends[kept - 1]));
    }

    private Optional<String> foreign(Answer answer, SplittableRandom random, Predicate<Answer> skipped) {
        for (int i = 0; i < TRIES; i++) {
            Answer other = answers.get(random.nextInt(answers.size()));
            String text = other.text().strip();
            if (!other.prompt().equals(answer.prompt()) && !text.isEmpty() && !text.equals(answer.text().strip())
                    && !skipped.test(other)) {
                return Optional.of(text);
            }
        }
        return Optional.empty();
    }
}
