package dev.hone.objective.policy;

import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;

/** The hint in the teacher's prompt: another completion of the same prompt that was correct. */
@SettingGroup("Self-distillation hints")
public record SolutionHint(
        @Setting(value = "1", needs = "distillation_weight above 0", doc = "Minimum reward of a correct completion.")
        double successRewardThreshold,
        @Setting(value = "true", needs = "distillation_weight above 0", doc = "Do not show a completion to the teacher"
                + " as a hint for itself.")
        boolean dontRepromptOnSelfSuccess,
        @Setting(value = SolutionHint.TEMPLATE, needs = "distillation_weight above 0", doc = "The teacher's prompt,"
                + " with {prompt} and {solution}; \\n is a line break.")
        String repromptTemplate,
        @Setting(value = "0.05", min = 0, max = 1, needs = "distillation_weight above 0", doc = "Share of the policy's"
                + " weights in each update of the teacher; 0 = a fixed teacher.")
        double teacherUpdateRate,
        @Setting(value = "1", min = 1, needs = {
                "distillation_weight above 0", "teacher_update_rate above 0"}, doc = "Steps between updates of the"
                        + " teacher.")
        int teacherSyncSteps) {
    static final String TEMPLATE = "{prompt}\\nCorrect solution:\\n\\n{solution}\\n\\n\\n\\nCorrectly solve the original question.\\n";

    public SolutionHint {
        Checks.ranges(SolutionHint.class, successRewardThreshold, dontRepromptOnSelfSuccess, repromptTemplate,
                teacherUpdateRate, teacherSyncSteps)
                .require(repromptTemplate.contains("{prompt}") && repromptTemplate.contains("{solution}"),
                        "reprompt_template", repromptTemplate, "a text with {prompt} and {solution}")
                .done();
    }

    /** Creates the teacher's prompt. */
    public String ask(String prompt, String solution) {
        String text = repromptTemplate.replace("\\n", "\n");
        int at = text.indexOf("{solution}");
        return text.substring(0, at).replace("{prompt}", prompt) + solution
                + text.substring(at + "{solution}".length()).replace("{prompt}", prompt);
    }
}
