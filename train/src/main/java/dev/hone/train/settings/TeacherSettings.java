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
        @Setting(names = Setting.Names.MODEL, aliases = "teacher_model_name_or_path", doc = "Folder of the teacher, or of an"
                + " adapter, whose configuration names the base model. The teacher must have the student's tokenizer."
                + " Default: the initial model itself, with privileged_context in its prompt.") Optional<Path> teacherModel,
        @Setting(value = "auto", doc = "Number type of the teacher's computation; auto = same as the student.") ComputeDType teacherDtype,
        @Setting(value = "none", doc = "Format of the teacher's weights: none = not quantised, nf4 (4 bits),"
                + " int8, or stored (the blocks of a GGUF file; CPU only).") Quantisation.Kind teacherQuantisation,
        @Setting(value = "0", min = 0, doc = "Compare only the teacher's k most probable tokens, with all other"
                + " tokens as one class; 0 = the whole vocabulary. The teacher's values are computed once and cached,"
                + " so that the teacher uses no memory during training; this requires lmbda 0 and seq_kd false. With"
                + " teacher_url: number of tokens to request for each position in addition to the actual token, for all"
                + " completions.") int teacherTopK,
        @Setting(doc = "Folder that caches the values of teacher_top_k for later runs with the same teacher and"
                + " rows. Default: reference in out.") Optional<Path> teacherCache,
        @Setting(value = "0.5", min = 0, max = 1, doc = "Share of the steps that train on completions of the"
                + " student (on-policy). The other steps train on the completions in the data.") double lmbda,
        @Setting(value = "false", doc = "In the other steps, train on completions that the teacher generates"
                + " (sequence-level distillation).") boolean seqKd,
        @Setting(value = "0.9", above = 0, doc = "Sampling temperature of generated completions.") double temperature,
        @Setting(value = "128", min = 1, aliases = "max_completion_length", doc = "Maximum length of a generated"
                + " completion in tokens.") int maxNewTokens,
        @Setting(doc = "Column with additional text for the teacher, such as a hint or the solution. The"
                + " student does not see it.") String privilegedContext,
        @Setting(value = TeacherSettings.PROMPT, doc = "Template of the teacher's prompt, with {prompt} and"
                + " {privileged_context}; \\n is a line break.") String teacherPromptTemplate,
        @Setting(value = "0", min = 0, max = 1, doc = "Without teacher_model: share of the student's weights in"
                + " each update of the teacher; 0 = the teacher never changes, 1 = it equals the student.") double teacherUpdateRate,
        @Setting(value = "1", min = 1, doc = "Optimizer steps between updates of the teacher.") int teacherSyncSteps,
        @Setting(value = "1", min = 1, doc = "Number of steps that use the same generated completions.") int numIterations) {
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
     * @param own the student's prompt
     * @param context the privileged context
     */
    public String prompt(String own, String context) {
        return PLACE.matcher(teacherPromptTemplate.replace("\\n", "\n"))
                .replaceAll(place -> Matcher.quoteReplacement(place.group().equals("{prompt}") ? own : context));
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
