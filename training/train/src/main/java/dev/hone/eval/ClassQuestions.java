package dev.hone.eval;

import module java.base;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.Message;
import dev.hone.text.data.ClassColumns;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.data.Mixture;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.TaskReader;

/** Reads texts with named classes as questions for a classifier. */
final class ClassQuestions {
    private ClassQuestions() {}

    /** @param groupBy a further column to keep; can be empty */
    static PromptText read(DataSettings data, TextClassifier classifier, String groupBy) {
        TaskReader reader = TaskReader.ofClassifier(data.with(DataFolder.forEvaluation(data.inputs())));
        Optional<ClassColumns> columns = reader.classes();
        if (columns.isEmpty()) { return PromptText.questions(classifier.text().folder(), data); }
        Dataset read = reader.classified(
                Stream.concat(data.fields().stream(), Stream.of(groupBy)).filter(name -> !name.isEmpty()).toList());
        List<PromptRow> rows = new ArrayList<>();
        Set<String> unknown = new TreeSet<>();
        for (Sample sample : read.part(Mixture.heldOut(data.parts(), read.samples())).samples()) {
            String text = ClassColumns.text(sample);
            String name = columns.get().name(sample);
            int index = TextClassifier.index(classifier.classes(), name);
            if (index < 0) { unknown.add(name); }
            Sample question = new Sample(new Passage.Dialogue(List.of(Message.user(text))), List.of(), Map.of(),
                    sample.fields(), sample.origin(), index < 0 ? name : classifier.classes().get(index));
            rows.add(new PromptRow(rows.size(), question, classifier.text().tokenizer().encode(text)));
        }
        List<String> warnings = new ArrayList<>();
        if (read.skipped().rows() > 0) {
            warnings.add(
                    read.skipped().rows() + " rows were skipped; the first: " + read.skipped().examples().getFirst());
        }
        if (!unknown.isEmpty()) {
            warnings.add("rows count as wrong if the model lacks their class, such as "
                    + unknown.stream().limit(5).toList());
        }
        return new PromptText(classifier.text(), rows, List.of(), Optional.empty(), warnings);
    }
}
