package dev.hone.eval;

import module java.base;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataPart;
import tools.jackson.databind.JsonNode;

/** Finds problems with the questions that make scores misleading, such as duplicates and training data. */
final class QuestionReport {
    private static final Pattern LOOKALIKE = Pattern.compile("[a-zA-Z][\\u0300-\\u0328]|\\u00a0");

    private QuestionReport() {}

    /**
     * @param longest maximum length of an answer in tokens
     * @param training files with the model's training data
     */
    static List<Finding> of(List<Question> questions, Tokenizer tokenizer, int longest, List<String> training) {
        Map<String, Question> seen = new HashMap<>();
        List<String> repeated = new ArrayList<>();
        for (Question question : questions) {
            Question first = seen.putIfAbsent(key(question), question);
            if (first != null) { repeated.add(question.place() + " repeats " + first.place()); }
        }
        List<Question> answered = questions.stream().filter(question -> !question.expected().isEmpty()).toList();
        Set<String> learned = training.isEmpty() ? Set.of() : texts(training);
        return Stream.of(
                Finding.of("questions with an expected answer of more than " + longest
                        + " tokens (max_completion_length), which no model can give",
                        answered.stream()
                                .filter(question -> question.expected().stream()
                                        .allMatch(text -> tokenizer.encode(text).length > longest))
                                .map(Question::place).toList()),
                Finding.of("questions or answers with decomposed accents (Unicode NFD) or no-break spaces, which a"
                        + " model reads as other characters",
                        questions.stream()
                                .filter(question -> LOOKALIKE.matcher(question.text() + question.expected()).find())
                                .map(Question::place).toList()),
                Finding.of("repeated questions, which count several times", repeated),
                Finding.of("questions that are also in the training data", questions.stream()
                        .filter(question -> learned.contains(normalised(question.text()))).map(Question::place)
                        .toList()))
                .flatMap(finding -> finding).toList();
    }

    /** Returns the question with its earlier turns, since questions are equal only if all turns are. */
    private static String key(Question question) {
        return question.prompt().prompt().prompt().text() + "\0" + question.text();
    }

    private static String normalised(String text) {
        return text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " ");
    }

    /** Returns all texts of all rows, from any column. */
    private static Set<String> texts(List<String> inputs) {
        Set<String> texts = new HashSet<>();
        for (Path file : DataFiles.find(
                DataFolder.forTraining(DataPart.all("train_data", inputs).stream().map(DataPart::path).toList()))) {
            try (RowReader rows = DataFiles.open(file, false)) {
                while (true) {
                    try {
                        Optional<Row> row = rows.next();
                        if (row.isEmpty()) { break; }
                        add(row.get().fields(), texts);
                    } catch (BadRowException unreadable) { // training has already reported bad rows
                        continue;
                    }
                }
            }
        }
        return texts;
    }

    private static void add(JsonNode value, Set<String> texts) {
        if (value.isString()) { texts.add(normalised(value.stringValue())); }
        value.forEach(each -> add(each, texts));
    }
}
