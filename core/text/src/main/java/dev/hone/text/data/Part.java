package dev.hone.text.data;

import module java.base;
import dev.hone.text.data.file.ColumnNames;

/**
 * The possible contents of a column, with the names that datasets use, the most common one first. Names are compared
 * without case; blanks and hyphens count as underscores. {@link ColumnNames} translates names in other languages.
 */
public enum Part {
    /** A complete dialogue as a list of turns. */
    MESSAGES("messages|conversations|conversation|message|dialogue|dialog|chat|turns|data"),
    /** A complete text. */
    TEXT("text|sentence|content"),
    SYSTEM("system|system_prompt|system_message"),
    TOOLS("tools|functions"),
    /** Earlier turns. */
    HISTORY("history"),
    /** The task. It comes first in a prompt. */
    TASK("prompt|instruction|user_input|user_prompt"),
    /** The context of a task or question. */
    MATERIAL("context|contexts|background|passage|passages|paragraph|document|documents|article|evidence|story|input"),
    /** The question. It comes last in a prompt. */
    QUESTION("question|query|problem"),
    /** Other names of prompts. */
    POST("history|post|inputs|info"),
    COMPLETION("completion|response|answer|output|solution|reply|targets|target|summary|highlights|answers"),
    /** The better of two answers; {@link #REJECTED} has the corresponding names in the same order. */
    CHOSEN("chosen|preferred_output|preferred|preferred|chosen_response|accepted|winner|response_j|good|better|win|positive"),
    REJECTED(
            "rejected|non_preferred_output|non_preferred|dispreferred|rejected_response|rejected|loser|response_k|bad|worse|lose|negative"),
    MARGIN("margin"),
    REFERENCE("reference"),
    /** Several answers to a prompt. */
    ANSWERS("answers|responses|completions|replies|output|outputs|generations|candidates|summaries"),
    /** A number for each of several answers, higher is better. */
    SCORES("scores|rewards|ratings|score|overall_score|reward|rating|correctness|correct|passed"),
    /** The rank of each of several answers; 1 or 0 is the best. */
    RANKS("ranks|rank"),
    /** Which of two answers is better. */
    BETTER("winner|better|preference|preferred|choice|chosen|selected|comparison|verdict|vote|label|labels"),
    /** Whether an answer is good. */
    LABEL("label|kto_tag|desirable|verdict|feedback|thumbs|thumbs_up|thumb|vote|liked|is_good|accepted|is_correct|correct"),
    /** The score or class of an answer. */
    SCORE("score|label|rating|reward|class|overall_score|overall|helpfulness|quality|stars|grade"),
    STEPS("completions|steps"),
    /** Whether each step of a solution is correct. */
    LABELS("labels|ratings|label|rating|correct|is_correct");

    private final List<String> names;

    Part(String names) { this.names = List.of(names.split("\\|")); }

    public List<String> names() { return names; }

    public boolean isNamed(String column) { return names.contains(english(column)); }

    /** Whether two columns are the better and the worse answer of a pair. */
    public static boolean arePair(String chosen, String rejected) {
        return CHOSEN.isNamed(chosen) && REJECTED.isNamed(rejected);
    }

    /** The normalised name of a column, translated if it is a usual name in another language. */
    public static String english(String column) { return ColumnNames.english(ColumnNames.normal(column)); }
}
