package dev.hone.eval;

import module java.base;
import dev.hone.decision.ClassSpelling;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.RowTexts;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.classes.ClassResults;
import dev.hone.train.data.Mixture;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.TaskReader;

/** Reads texts with named classes as questions, and lets a classifier answer them. */
final class ClassQuestions {
    /** The field of a question with the first text of a pair. */
    private static final String FIRST = "first_text";
    private static final String BETWEEN = ", ";
    private static final String NO_LABEL = "(no label)";

    private ClassQuestions() {}

    /** @param groupBy a further column to keep; can be empty */
    static PromptText read(DataSettings data, TextClassifier classifier, String groupBy) {
        TaskReader reader = TaskReader.ofClassifier(data.with(DataFolder.forEvaluation(data.inputs())),
                classifier.spec().columns());
        Optional<ClassColumns> columns = reader.classes();
        if (classifier.spec().readsPairs() && columns.filter(ClassColumns::isPair).isEmpty()) {
            throw new DataException(data.inputs() + ": found no pair of texts, expected the columns "
                    + classifier.spec().columns().first() + " and " + classifier.spec().columns().text());
        }
        if (columns.isEmpty()) { return PromptText.questions(classifier.text().folder(), data); }
        Dataset all = reader.classified(
                Stream.concat(data.fields().stream(), Stream.of(groupBy)).filter(name -> !name.isEmpty()).toList());
        ClassNames names = new ClassNames(columns.get(), all.samples(), classifier.classes(),
                classifier.spec().multiLabel());
        Dataset read = columns.get().label().isEmpty() ? all : names.labelled(all, data.skipBadRows());
        List<PromptRow> rows = new ArrayList<>();
        Set<String> unknown = new TreeSet<>();
        for (Sample sample : read.part(Mixture.heldOut(data.parts(), read.samples())).samples()) {
            List<String> labels = new ArrayList<>();
            for (String name : names.written(sample)) {
                int index = ClassSpelling.index(classifier.classes(), name);
                if (index < 0) { unknown.add(ClassNames.excerpt(name)); }
                labels.add(index < 0 ? name : classifier.classes().get(index));
            }
            rows.add(question(rows.size(), sample, columns.get().label().isEmpty() ? "" : answer(labels), classifier));
        }
        List<String> warnings = new ArrayList<>(read.skipped().warning().stream().toList());
        if (!unknown.isEmpty()) {
            warnings.add("rows count as wrong if the model lacks their class, such as "
                    + unknown.stream().limit(5).toList());
        }
        return new PromptText(classifier.text(), rows, List.of(), Optional.empty(), warnings);
    }

    private static PromptRow question(int index, Sample row, String expected, TextClassifier classifier) {
        String first = row.prompt().text();
        String text = (first.isEmpty() ? "" : first + "\n") + ClassColumns.text(row);
        Sample question = new Sample(new Passage.Dialogue(List.of(Message.user(text))), List.of(), Map.of(),
                first.isEmpty() ? row.fields() : RowTexts.with(row.fields(), FIRST, first), row.origin(), expected);
        Tokenizer tokenizer = classifier.text().tokenizer();
        return new PromptRow(index, question, tokenizer.encode(tokenizer.longTexts().start(text, 1)));
    }

    /** The labels of a text as one answer. */
    private static String answer(List<String> labels) {
        return labels.isEmpty() ? NO_LABEL : labels.stream().distinct().sorted().collect(Collectors.joining(BETWEEN));
    }

    /** A classifier's answers, and figures over the questions that have an expected one. */
    record Answers(List<String> texts, Map<String, Double> figures) {}

    static Answers answer(List<Question> questions, TextClassifier classifier) {
        ClassifierSpec spec = classifier.spec();
        List<TextClassifier.Scored> scored = classifier.score(questions.stream().map(question -> {
            String first = spec.readsPairs() ? question.facts().getOrDefault(FIRST, "") : "";
            return TextClassifier.row(first,
                    first.isEmpty() ? question.text() : question.text().substring(first.length() + 1));
        }).toList());
        List<double[]> known = new ArrayList<>();
        List<List<Integer>> targets = new ArrayList<>();
        for (int i = 0; i < questions.size(); i++) {
            if (questions.get(i).expected().isEmpty()) { continue; }
            String expected = questions.get(i).expected().getFirst();
            known.add(scored.get(i).scores());
            targets.add((spec.multiLabel() ? Stream.of(expected.split(BETWEEN)) : Stream.of(expected))
                    .filter(name -> !name.equals(NO_LABEL)).map(classifier.classes()::indexOf).sorted().toList());
        }
        Map<String, Double> figures = new LinkedHashMap<>();
        if (!known.isEmpty()) {
            ClassResults results = new ClassResults(spec, known, targets);
            figures.put("calibration_error", results.calibrationError());
            figures.putAll(results.figures());
        } else if (spec.threshold() > 0) {
            figures.put("answered_share",
                    scored.stream().filter(row -> !row.prediction().declined()).count() / (double) scored.size());
        }
        return new Answers(scored.stream().map(row -> answer(row.prediction().labels())).toList(), figures);
    }
}
