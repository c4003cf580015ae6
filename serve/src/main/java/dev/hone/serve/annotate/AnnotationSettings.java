package dev.hone.serve.annotate;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.RatingRules;

/** Settings of an annotation task. */
@SettingGroup("Annotation")
public record AnnotationSettings(
        @Setting(names = Setting.Names.DATASET, doc = "Files with prompts, with or without answers: all formats that"
                + " training reads. Not needed to continue in a folder.")
        List<String> data,
        @Setting(value = AnnotationSettings.OUT, doc = "Folder for the annotations and the exported training rows. Use the same"
                + " folder again to continue.")
        Path out,
        @Setting(doc = "Annotation task: rank answers, write answers, answer a question with yes_no, rate on a"
                + " scale, grow a tree of conversations, or review the corrections in a recorder's folder. Default: tree"
                + " with new_prompts, rank if records have several answers or a model generates them, yes_no if they"
                + " have one, otherwise write.")
        Optional<Task> task,
        @Setting(doc = "Question for yes_no and scale. Default: the folder's, or whether the answer is good, or how good it is.")
        String question,
        @Setting(min = 2, max = 9, doc = "Highest value of the scale; the lowest is 1. Default: as before in this folder, or 5.")
        Optional<Integer> scale,
        @Setting(doc = "Text file with guidelines, shown next to each record.")
        Optional<Path> guidelines,
        @Setting(min = 1, max = 100, doc = "Number of people who annotate each record. Agreement"
                + " statistics need at least 2. Default: as before in this folder, or 1.")
        Optional<Integer> annotatorsPerRecord,
        @Setting(value = "false", doc = "Let answers that reached the length limit become good examples in the"
                + " training files.")
        boolean keepTruncated,
        @Setting(value = "0", min = 0, max = 100_000, doc = "tree: number of records that ask for a first prompt.")
        int newPrompts,
        @Setting(min = 1, max = 100, doc = "tree: turns after which a conversation is complete. Default: 4.")
        Optional<Integer> maxTurns) {
    static final String OUT = "annotations";

    public AnnotationSettings {
        data = List.copyOf(data);
        Checks.ranges(AnnotationSettings.class, data, out, task, question, scale, guidelines, annotatorsPerRecord,
                keepTruncated, newPrompts, maxTurns)
                .require(newPrompts == 0 || task.orElse(Task.TREE) == Task.TREE, "new_prompts", newPrompts,
                        "0 with this task", "Annotators write prompts in the task tree.")
                .require(maxTurns.isEmpty() || newPrompts > 0 || task.equals(Optional.of(Task.TREE)), "max_turns",
                        maxTurns.orElse(0), "no value without the task tree")
                .done();
    }

    public boolean isReview() { return task.equals(Optional.of(Task.REVIEW)); }

    /** The settings for the page of a blind comparison, whose folder has the answers. Checks the guidelines too. */
    public AnnotationSettings forComparison() {
        new Checks().require(task.orElse(Task.RANK) == Task.RANK, "task", task.map(Task::text).orElse(""),
                "rank in a comparison of two models").done();
        rules();
        return Config.with(this, Map.of("data", List.of()));
    }

    int highest() { return scale.orElse(5); }

    /**
     * These settings with the question and the scale of their folder.
     *
     * @throws dev.hone.config.ConfigException if its labels answer another question
     */
    AnnotationSettings continued() {
        Optional<RatingRules.Question> stored = isReview() ? Optional.empty() : RatingRules.read(out).question();
        if (stored.isEmpty()) { return this; }
        boolean labelled = new AnnotationFolder(out).judgements().toFile().length() > 0;
        RatingRules.Question former = stored.get();
        String remedy = "The labels in " + out + " answer that. Leave this flag out, or use another out folder.";
        new Checks().require(!labelled || question.isEmpty() || question.equals(former.text()), "question", question,
                former.text().isEmpty() ? "the usual question" : "\"" + former.text() + "\"", remedy)
                .require(!labelled || scale.orElse(former.scale()) == former.scale(), "scale", highest(),
                        String.valueOf(former.scale()), remedy)
                .done();
        return Config.with(this, Map.of("question", question.isEmpty() ? former.text() : question, "scale",
                scale.orElse(former.scale())));
    }

    boolean hasDefaultOut() { return out.equals(Path.of(OUT)); }

    /**
     * The rules of the folder, as these settings change them. A review has no folder of its own.
     *
     * @throws dev.hone.config.ConfigException if the guidelines are no text file
     */
    public RatingRules rules() {
        RatingRules stored = isReview() ? new RatingRules(1, "") : RatingRules.read(out);
        return new RatingRules(annotatorsPerRecord.orElse(stored.annotatorsPerRecord()),
                guidelines.map(RatingRules::guidelines).orElse(stored.guidelines()), stored.question());
    }
}
