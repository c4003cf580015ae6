package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.text.Message;
import dev.hone.train.choice.RunEstimate;

/** The work of people: the screens that they rate, and the words that they read. */
public record RatingWork(long screens, double words) {
    /** These two are assumptions. */
    private static final int WORDS_PER_MINUTE = 200;
    private static final int SECONDS_TO_DECIDE = 5;
    private static final String UNSPACED = "\\p{IsHan}\\p{IsHiragana}\\p{IsKatakana}";
    /** In scripts without blanks, a few characters count as a word. */
    private static final Pattern WORD = Pattern
            .compile("[" + UNSPACED + "]{1,2}|\\p{IsThai}{1,5}|[^\\s\\p{IsThai}" + UNSPACED + "]+");

    public static RatingWork of(List<AnswerSet> screens) {
        return new RatingWork(screens.size(), screens.stream().map(AnswerSet::item)
                .flatMap(item -> Stream.concat(item.prompt().stream().map(Message::content), item.answers().stream()))
                .mapToLong(RatingWork::words).sum());
    }

    public static long words(String text) { return WORD.matcher(text).results().count(); }

    public double seconds() { return 60 * words / WORDS_PER_MINUTE + screens * SECONDS_TO_DECIDE; }

    public String describe() {
        return String.format(Locale.ROOT, "%,d %s with %,.0f words, about %s of work", screens,
                screens == 1 ? "screen" : "screens", words, RunEstimate.text(seconds()));
    }
}
