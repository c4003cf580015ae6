package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.model.layer.Quantisation;
import dev.hone.tensor.ComputeDType;

/**
 * The teacher for distillation, and the completions on which teacher and student are compared. The divergence
 * ({@code beta}) is a setting of the objective.
 */
@SettingGroup("Teacher")
public record TeacherSettings(
        @Setting(names = Setting.Names.MODEL, aliases = "teacher_model_name_or_path", doc = "Model or adapter of the"
                + " teacher, which must have the student's tokenizer. Default: the initial model itself, with"
                + " privileged_context in its prompt.")
        Optional<Path> teacherModel,
        @Setting(value = "auto", needs = "a run without teacher_url", doc = "Number type of the teacher; auto = same"
                + " as the student.")
        ComputeDType teacherDtype,
        @Setting(value = "none", needs = "a run without teacher_url", doc = "Format of the teacher's weights; nf4,"
                + " int8 and stored are as in quantisation.")
        Quantisation.Kind teacherQuantisation,
        @Setting(value = "0", min = 0, doc = "Compare the teacher's k most probable tokens, and the rest as one class;"
                + " 0 = all. The values are cached, so the teacher needs no memory during training; this requires"
                + " lmbda 0 and seq_kd false. With teacher_url: tokens to request per position in addition to the"
                + " actual one, for all completions.")
        int teacherTopK,
        @Setting(freeOnResume = true, doc = "Folder that caches the values of teacher_top_k for runs with the same teacher and rows."
                + " Default: reference/ in --out.")
        Optional<Path> teacherCache,
        @Setting(value = "0.5", min = 0, max = 1, doc = "Share of the steps on the student's completions (on-policy);"
                + " the other steps use the data's.")
        double lmbda,
        @Setting(value = "false", needs = "lmbda below 1", doc = "In the other steps, train on the teacher's"
                + " completions (sequence-level distillation).")
        boolean seqKd,
        @Setting(value = "0.9", above = 0, needs = "GENERATION", doc = "Sampling temperature.")
        double temperature,
        @Setting(value = "128", min = 1, aliases = "max_completion_length", needs = "GENERATION", doc = "Maximum"
                + " tokens per generated completion.")
        int maxNewTokens,
        @Setting(doc = "Column that only the teacher sees, such as a hint or the solution.")
        String privilegedContext,
        @Setting(value = TeacherSettings.PROMPT, doc = "The teacher's prompt, with {prompt} and {privileged_context};"
                + " \\n is a line break.")
        String teacherPromptTemplate,
        @Setting(value = "0", min = 0, max = 1, doc = "Without teacher_model: share of the student's weights in each"
                + " update of the teacher; 0 = a fixed teacher.")
        double teacherUpdateRate,
        @Setting(value = "1", min = 1, needs = "teacher_update_rate above 0", doc = "Steps between updates of the"
                + " teacher.")
        int teacherSyncSteps,
        @Setting(value = "1", min = 1, doc = "Steps that use the same generated completions.")
        int numIterations) {
    static final String PROMPT = "{prompt}\\n\\n{privileged_context}";

    private static final Pattern PLACE = Pattern.compile("\\{(prompt|privileged_context)}");

    public TeacherSettings {
        new Checks()
                .require(teacherUpdateRate == 0 || teacherModel.isEmpty(), "teacher_update_rate", teacherUpdateRate,
                        "0 with teacher_model", "Only in self-distillation is the teacher updated from the student.")
                .require(numIterations == 1 || lmbda > 0 || seqKd, "num_iterations", numIterations,
                        "1 if no completions are generated", "Raise num_train_epochs instead.")
                .require(teacherCache.isEmpty() || teacherTopK > 0, "teacher_cache", teacherCache, "nothing",
                        "The cache holds only the log-probs of teacher_top_k.")
                .require(privilegedContext.isEmpty() || teacherTopK == 0, "teacher_top_k", teacherTopK,
                        "0 with privileged_context", "The teacher's log-probs are cached for the rows without"
                                + " privileged context.")
                .require(!privilegedContext.isEmpty() || teacherPromptTemplate.equals(PROMPT),
                        "teacher_prompt_template", teacherPromptTemplate, "no value without privileged_context",
                        "Set privileged_context to the column that the template inserts.")
                .require(teacherPromptTemplate.contains("{prompt}")
                        && teacherPromptTemplate.contains("{privileged_context}"), "teacher_prompt_template",
                        teacherPromptTemplate, "a text with {prompt} and {privileged_context}")
                .done();
    }

    /** The format of the teacher's matrices. */
    public Quantisation codes() {
        return switch (teacherQuantisation) {
            case NONE -> Quantisation.NONE;
            case NF4 -> Quantisation.NF4;
            case INT8 -> Quantisation.INT8;
            case STORED -> Quantisation.STORED;
        };
    }

    /**
     * The teacher's prompt.
     *
     * @param original the student's prompt
     * @param context the privileged context
     */
    public String prompt(String original, String context) {
        return PLACE.matcher(teacherPromptTemplate.replace("\\n", "\n"))
                .replaceAll(place -> Matcher.quoteReplacement(place.group().equals("{prompt}") ? original : context));
    }

    /**
     * Checks these settings together with the settings of a teacher server.
     *
     * @param server can be unconfigured
     */
    public void require(Checks checks, TeacherServer server) {
        checks.require(teacherModel.isPresent() || server.named() || !privilegedContext.isEmpty(), "teacher_model",
                "nothing", "the folder or name of a model, or teacher_url",
                "For self-distillation, name a column as privileged_context instead.")
                .require(!server.named() || teacherModel.isEmpty() && privilegedContext.isEmpty(), "teacher_url",
                        server.teacherUrl(), "no value with teacher_model or privileged_context",
                        "A run has only one teacher, and a teacher on a server gets no privileged context.")
                .require(!server.named() || !seqKd, "seq_kd", true, "false with teacher_url",
                        "The teacher server only scores completions; it does not generate them.")
                .require(server.named() || teacherTopK == 0 || lmbda == 0 && !seqKd, "teacher_top_k", teacherTopK,
                        "0, with lmbda " + lmbda + " and seq_kd " + seqKd,
                        "Generated completions change in each step, so the teacher's log-probs cannot be cached: set"
                                + " lmbda 0 and seq_kd false.");
    }

    /** Whether training uses generated completions. */
    public boolean writes() { return lmbda > 0 || seqKd; }
}
