package dev.hone.eval;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.file.RowReader;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.RowGroups;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;
import tools.jackson.databind.JsonNode;

/** Finds problems with the questions that make scores misleading, such as duplicates and training data. */
final class QuestionReport {
    private static final Pattern LOOKALIKE = Pattern.compile("[a-zA-Z][\\u0300-\\u0328]|\\u00a0");

    private QuestionReport() {}

    /**
     * @param longest maximum length of an answer in tokens
     * @param training files with the model's training data
     */
    static List<Finding> of(List<Question> questions, PromptText prompts, DataSettings data, int longest,
            List<String> training) {
        Tokenizer tokenizer = prompts.tokenizer();
        Map<PromptKey, Question> seen = new HashMap<>();
        List<String> repeated = new ArrayList<>();
        for (Question question : questions) {
            Question first = seen.putIfAbsent(question.key().normalised(), question);
            if (first != null) { repeated.add(question.place() + " repeats " + first.place()); }
        }
        List<Question> answered = questions.stream().filter(question -> !question.expected().isEmpty()).toList();
        Set<String> unseen = questions.stream().map(QuestionReport::dialogue)
                .collect(Collectors.toCollection(HashSet::new));
        if (!training.isEmpty()) {
            List<String> paths = DataPart.all("train_data", training).stream().map(DataPart::input).toList();
            for (Path file : DataFiles.find(DataFolder.forTraining(paths))) {
                readPrompts(file, data, prompts, unseen::remove);
            }
        }
        return Stream.of(
                Finding.of("questions with an expected answer of more than " + longest
                        + " tokens (max_completion_length), which no model can give",
                        answered.stream()
                                .filter(question -> question.expected().stream()
                                        .allMatch(text -> tokenizer.longTexts().count(text) > longest))
                                .map(Question::place).toList()),
                Finding.of("questions or answers with decomposed accents (Unicode NFD) or no-break spaces, which a"
                        + " model reads as other characters",
                        questions.stream()
                                .filter(question -> LOOKALIKE.matcher(question.text() + question.expected()).find())
                                .map(Question::place).toList()),
                Finding.of("repeated questions, which count as one", repeated),
                Finding.of("questions that are also in the training data", questions.stream()
                        .filter(question -> !unseen.contains(dialogue(question))).map(Question::place)
                        .toList()))
                .flatMap(List::stream).toList();
    }

    private static String dialogue(Question question) {
        return beginnings(question.prompt().prompt().messages()).getLast();
    }

    /** A dialogue up to each of its turns, since training also learns the replies to earlier turns. */
    private static List<String> beginnings(List<Message> messages) {
        StringJoiner turns = new StringJoiner("\n");
        List<String> beginnings = new ArrayList<>();
        for (Message message : messages) {
            if (message.role() != Role.SYSTEM) { turns.add(normalised(message.content())); }
            beginnings.add(turns.toString());
        }
        return beginnings;
    }

    private static String normalised(String text) {
        return text.strip().toLowerCase(Locale.ROOT).replaceAll("\\s+", " ");
    }

    /**
     * Reads the prompts of a file with the columns of the questions, or else with detected columns. If it has neither, each
     * of its texts counts as a prompt.
     */
    private static void readPrompts(Path file, DataSettings data, PromptText text, Consumer<String> prompts) {
        ReadOptions asked = data.promptOptions();
        for (Columns columns : List.of(asked.columns(), Columns.detected())) {
            try {
                Dataset rows = DatasetReader.read(List.of(file.toString()),
                        data.forModel(new ReadOptions(columns, asked.dialogueFormat(), true, asked.kind()),
                                text.modelText()));
                for (Sample row : data.withInstructions(rows, text.template()).samples()) {
                    beginnings(row.messages()).forEach(prompts);
                }
                return;
            } catch (DataException otherColumns) {
                continue;
            }
        }
        try (RowReader rows = DataFiles.open(file, false)) {
            for (Optional<Row> row = RowGroups.next(rows); row.isPresent(); row = RowGroups.next(rows)) {
                add(row.get().fields(), prompts);
            }
        }
    }

    private static void add(JsonNode value, Consumer<String> texts) {
        if (value.isString()) { texts.accept(normalised(value.stringValue())); }
        value.forEach(each -> add(each, texts));
    }
}
