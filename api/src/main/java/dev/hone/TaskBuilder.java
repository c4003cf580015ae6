package dev.hone;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.io.Log;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.reward.NamedReward;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.run.Launcher;

/**
 * Chooses the method and the settings that you leave open from the data and the model, as {@code hone train} does. Give
 * the settings of a particular method to {@link #with}. {@link #settings} does not have the chosen values; the run logs them.
 */
public final class TaskBuilder extends OfflineBuilder<TaskBuilder, Record> {
    private final List<Inputs.Bound<NamedReward>> rewards = new ArrayList<>();
    private boolean hasExamples;

    TaskBuilder() { super(Objectives.DEMONSTRATIONS); }

    /** Checks the settings that all methods have. The method is not known yet. */
    @Override Config check(Map<String, Object> values) {
        ConfigReader common = ConfigReader.of(Launcher.COMMON);
        values.keySet().removeIf(key -> !common.knows(key));
        return Launcher.commonReader().bind(values, ORIGIN);
    }

    @Override Launcher launcher(Map<String, Object> values) {
        TrainingChoice choice = Launcher.choose(values,
                !rewards.isEmpty()
                        ? Launcher.Program.REWARDS
                        : hasExamples ? Launcher.Program.CHATS : Launcher.Program.NONE,
                Log.NOTICES);
        Log.message((choice.supervision() == Supervision.CLASSES
                ? "training a classifier"
                : "training on " + choice.supervision().title() + " by " + choice.method()) + "; chosen settings: "
                + choice.settings());
        choice.report(new ProgressLog(getClass()).notices());
        return Launcher.of(choice, values, ORIGIN);
    }

    @Override Launcher withFunctions(Launcher launcher, Inputs.Files files) {
        return launcher.with(rewards.stream().map(reward -> reward.to(files)).toList(), List.of(), Optional.empty());
    }

    /** A Markdown file with a list of guidelines. */
    public TaskBuilder guidelines(Path file) { return with("guidelines", file); }

    /** Adds a guideline that the rater checks. One that begins with "Never" or "Always" is hard. */
    public TaskBuilder guideline(String sentence) {
        inputs.guidelines.add(sentence);
        return this;
    }

    /** Adds a guideline that an answer keeps if the function returns true. */
    public TaskBuilder guideline(String sentence, Predicate<Completion> kept) {
        inputs.guideline(sentence, kept);
        return this;
    }

    /** The chat model that checks the guidelines: a URL, or {@code judge(url=…)}. */
    public TaskBuilder rater(String service) { return with("rater", service); }

    /** Adds a reward with a name for the metrics. It gets the other columns of the prompt's row. */
    public TaskBuilder reward(String name, RowReward<Map<String, String>> reward) {
        rewards.add(inputs.<Map<String, String>>reward(name, 1, reward));
        return this;
    }

    /**
     * Teaches the model to answer a text with a value. The run refuses a type that cannot be described.
     *
     * @param answer returns a record, a bean, a Kotlin data class, an enum constant, a string, or a list of these. Its
     *         properties can be null.
     */
    public <T> TaskBuilder examples(Collection<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        hasExamples = true;
        inputs.examples(Inputs.DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }

    /** Like {@link #examples(Collection, Function, Function)}. The stream is read once, when the run starts. */
    public <T> TaskBuilder examples(Stream<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        hasExamples = true;
        inputs.examples(Inputs.DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }

    /**
     * Like {@link #examples(Collection, Function, Function)}, with a record or another value as the input. The model gets
     * it as JSON.
     */
    public <T> TaskBuilder structuredExamples(Collection<? extends T> rows, Function<? super T, ?> input,
            Function<? super T, ?> answer) {
        return examples(rows, Values.<T>prompts(input), answer);
    }

    /** Like {@link #structuredExamples(Collection, Function, Function)}. The stream is read once, when the run starts. */
    public <T> TaskBuilder structuredExamples(Stream<? extends T> rows, Function<? super T, ?> input,
            Function<? super T, ?> answer) {
        return examples(rows, Values.<T>prompts(input), answer);
    }

    /** Calls {@code structuredExamples}. Java selects this method if the input is a method reference that returns no string. */
    public <T> TaskBuilder examples(Iterable<? extends T> rows, Function<? super T, ?> input,
            Function<? super T, ?> answer) {
        return structuredExamples(Values.<T>collection(rows), input, answer);
    }

    /** Like {@link #evalExamples}, with a record or another value as the input. */
    public <T> TaskBuilder structuredEvalExamples(Collection<? extends T> rows, Function<? super T, ?> input,
            Function<? super T, ?> answer) {
        return evalExamples(rows, Values.<T>prompts(input), answer);
    }

    /** Evaluates on these examples during training. */
    public <T> TaskBuilder evalExamples(Collection<? extends T> rows, Function<? super T, String> text,
            Function<? super T, ?> answer) {
        inputs.examples(Inputs.EVAL_DATA, RowSource.<T>of(rows), text, answer);
        return this;
    }
}
