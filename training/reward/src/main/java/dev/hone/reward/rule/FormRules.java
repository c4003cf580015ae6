package dev.hone.reward.rule;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.metric.Bleu;
import dev.hone.text.template.ReplyFormat;

/** Rewards for the format of a completion, independent of its content. */
public final class FormRules {
    /** The end of a sentence: before the next sentence, and at every line break. */
    private static final Pattern END = Pattern.compile("(?<=[.!?])\\s+(?=[\\p{Lu}\\d\"'(])|\\n+");

    private FormRules() {}

    /**
     * 1 if the completion consists of the tags in their order, each once and with text in it, such as {@code
     * <think>…</think><answer>…</answer>}; otherwise 0, or a share for tags that occur once and are closed. Tags that
     * the chat template has opened belong to the completion.
     */
    @SettingGroup("format_tags")
    public record FormatTags(
            @Setting(value = "think,answer", doc = "Names of the tags, in their order.")
            List<String> tags,
            @Setting(value = "false", doc = "Give partial credit for a wrong format: 0.5 times the fraction of tags"
                    + " that are opened and closed exactly once.")
            boolean partial) implements RewardFunction {
        private static final double PART = 0.5;

        public FormatTags {
            new Checks().require(!tags.isEmpty() && tags.stream().allMatch(tag -> tag.matches("[\\w-]+"))
                    && new HashSet<>(tags).size() == tags.size(), "tags", tags,
                    "distinct tag names that consist of letters, without < and >")
                    .done();
        }

        @Override public Score score(RewardInput input) {
            String text = input.reply();
            if (whole(text)) { return Score.of(1); }
            long sound = tags.stream().filter(tag -> once(text, tag)).count();
            return Score.of(partial ? PART * sound / tags.size() : 0);
        }

        private boolean whole(String text) {
            String rest = text.strip();
            for (String tag : tags) {
                int end = rest.indexOf("</" + tag + ">");
                if (!once(text, tag) || !rest.startsWith("<" + tag + ">") || end < tag.length() + 2
                        || rest.substring(tag.length() + 2, end).isBlank()) {
                    return false;
                }
                rest = rest.substring(end + tag.length() + 3).strip();
            }
            return rest.isEmpty();
        }

        private static boolean once(String text, String tag) {
            int open = text.indexOf("<" + tag + ">");
            int close = text.indexOf("</" + tag + ">");
            return open >= 0 && close > open && text.lastIndexOf("<" + tag + ">") == open
                    && text.lastIndexOf("</" + tag + ">") == close;
        }
    }

    /**
     * TRL's {@code think_format_reward}: 1 if the completion begins with {@code <think>} and closes it, without opening
     * it again; otherwise 0. If the chat template has opened the tag, the completion only needs to close it. If the
     * template has other marks for reasoning, the completion needs a closed reasoning in these.
     */
    @SettingGroup("think_format")
    public record ThinkFormat() implements RewardFunction {
        private static final String OPEN = "<think>";

        @Override public Score score(RewardInput input) {
            String text = input.reply();
            if (!ReplyFormat.DEFAULT.mentionsReasoning(text)) { // the template has other marks, or special tokens
                return Score.of(!input.parts().reasoning().isEmpty() && !input.parts().isMalformed());
            }
            return Score.of(text.startsWith(OPEN) && text.lastIndexOf(OPEN) == 0 && text.contains("</think>"));
        }
    }

    /**
     * RL4LMs' task of increasing numbers (arXiv 2210.01241), which tests training without any data. It counts the
     * numbers in the completion that are greater than all previous ones, and divides by the number of words, or by half
     * of {@code min_tokens} if there are fewer words.
     */
    @SettingGroup("increasing_numbers")
    public record IncreasingNumbers(
            @Setting(value = "20", min = 1, doc = "A completion needs at least half this many words to reach the reward"
                    + " 1.")
            int minTokens) implements RewardFunction {
        private static final Pattern NUMBER = Pattern.compile("[-+]?(?:\\d{1,300}(?:\\.\\d{0,300})?|\\.\\d{1,300})");

        @Override public Score score(RewardInput input) {
            List<String> words = Bleu.words(input.answer());
            double[] numbers = words.stream().filter(word -> NUMBER.matcher(word).matches())
                    .mapToDouble(Double::parseDouble).toArray();
            int rising = Math.min(1, numbers.length);
            while (rising > 0 && rising < numbers.length && numbers[rising] > numbers[rising - 1]) { rising++; }
            return Score.of(rising / Math.max(words.size(), minTokens / 2.0));
        }
    }

    /**
     * RL4LMs' task of dates (arXiv 2210.01241): 1 if the completion has a date, or the share of its sentences with a
     * date. Accepted forms are 2023-01-31, 31/01/2023, 1.31.23, 31 January 2023, January 31st, 2023 and Jan 2023.
     */
    @SettingGroup("dates")
    public record SentencesWithDates(
            @Setting(value = "false", doc = "Return the share of sentences with a date.")
            boolean share) implements RewardFunction {
        private static final String DAY = "(?:0?[1-9]|[12]\\d|3[01])";
        private static final String MONTH = "(?:0?[1-9]|1[0-2])";
        private static final String YEAR = "(?:1\\d{3}|20\\d{2})";
        private static final String NAME = "(?:Jan(?:uary)?|Feb(?:ruary)?|Mar(?:ch)?|Apr(?:il)?|May|June?|July?|Aug(?:ust)?"
                + "|Sept?(?:ember)?|Oct(?:ober)?|Nov(?:ember)?|Dec(?:ember)?)\\.?";
        private static final String ORDINAL = "(?:st|nd|rd|th)?";
        private static final Pattern DATE = Pattern.compile("(?i)(?<![\\d/.-])(?:" + String.join("|",
                YEAR + "([-/.])" + MONTH + "\\1" + DAY, DAY + "([-/.])" + MONTH + "\\2(?:" + YEAR + "|\\d{2})",
                MONTH + "([-/.])" + DAY + "\\3(?:" + YEAR + "|\\d{2})",
                DAY + ORDINAL + "\\s(?:of\\s)?" + NAME + ",?\\s" + YEAR,
                "\\b" + NAME + "\\s" + DAY + ORDINAL + ",?\\s" + YEAR, "\\b" + NAME + "\\s" + YEAR)
                + ")(?![\\p{L}\\d])");

        @Override public Score score(RewardInput input) {
            String text = input.answer();
            if (!share) { return Score.of(DATE.matcher(text).find()); }
            List<String> sentences = END.splitAsStream(text).filter(sentence -> !sentence.isBlank()).toList();
            long dated = sentences.stream().filter(sentence -> DATE.matcher(sentence).find()).count();
            return Score.of(sentences.isEmpty() ? 0 : (double) dated / sentences.size());
        }
    }

    /**
     * The readability of English text: Flesch's reading ease (Flesch 1948, "A new readability yardstick", Journal of
     * Applied Psychology 32), 206.835 − 1.015 · words / sentences − 84.6 · syllables / words, scaled so that {@code
     * min} gives 0 and {@code max} gives 1; 0 for a text without words. Numbers are not words, a line break ends a
     * sentence, and syllables are estimated as groups of vowels without silent endings.
     */
    @SettingGroup("reading_ease")
    public record ReadingEase(
            @Setting(value = "0", doc = "Reading ease at or below which the reward is 0. A scientific paper has about"
                    + " 30.")
            double min,
            @Setting(value = "100", doc = "Reading ease at or above which the reward is 1. Plain English has 60 to"
                    + " 70.")
            double max) implements RewardFunction {
        private static final Pattern WORD = Pattern.compile("\\p{IsLatin}[\\p{IsLatin}'’]*(?<=\\p{IsLatin})");
        /** The silent e of made, moved and times, but not the e of table, wanted and boxes. */
        private static final Pattern SILENT = Pattern
                .compile("(?<=[^aeiouy])(?<![^aeiouylr]l)(?:e|(?<![dt])ed|(?<![cgsxz]|[cs]h)es)$");
        /** Adjacent vowels are one syllable, except in words such as be-ing. */
        private static final Pattern SYLLABLE = Pattern.compile("[aeiouy]+?(?=ing$)|[aeiouy]+");

        public ReadingEase { new Checks().require(min < max, "min", min, "less than max (" + max + ")").done(); }

        @Override public Score score(RewardInput input) {
            long sentences = END.splitAsStream(input.answer()).filter(WORD.asPredicate()).count();
            List<String> words = WORD.matcher(input.answer()).results()
                    .map(word -> word.group().toLowerCase(Locale.ROOT)).toList();
            if (words.isEmpty()) { return Score.of(0); }
            double syllables = words.stream().mapToLong(ReadingEase::syllables).sum();
            double ease = 206.835 - 1.015 * words.size() / sentences - 84.6 * syllables / words.size();
            return Score.of(Math.clamp((ease - min) / (max - min), 0, 1));
        }

        private static long syllables(String word) {
            return Math.max(1, SYLLABLE.matcher(SILENT.matcher(word).replaceFirst("")).results().count());
        }
    }
}
