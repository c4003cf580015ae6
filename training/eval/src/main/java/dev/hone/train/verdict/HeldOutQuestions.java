package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.NoVerdictException;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.TrainingRecord;
import dev.hone.text.Message;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.task.AnswerForm;

/**
 * Some held-out prompts of a run, on which {@link ExportCheck} compares an exported file with the model. They are stored
 * next to the verdict, and not in the model's folder, because users publish that folder.
 *
 * @param graded whether a reply is right or wrong. Otherwise, many wordings are equally good.
 * @param labels all answers of the task, if they are labels
 */
record HeldOutQuestions(boolean graded, AnswerForm form, List<String> labels, List<Question> questions) {
    static final HeldOutQuestions NONE = ofPrompts(Stream.empty());
    private static final int MOST_ROWS = 500;
    private static final int MOST_TOKENS = 100_000;

    /**
     * @param prompt its tokens, up to the beginning of the reply
     * @param limit the most tokens of a reply
     * @param answers the accepted ones
     */
    record Question(int[] prompt, int limit, List<Answer> answers) {
        static Question of(int[] prompt, int limit, List<ReplyParts> answers) {
            return new Question(prompt, limit,
                    answers.stream().map(each -> new Answer(each.text(), each.calls())).toList());
        }
    }

    record Answer(String text, List<Message.Call> calls) {
        ReplyParts parts() { return new ReplyParts("", text, calls, Optional.empty()); }
    }

    /** Keeps the first questions. Prompts with images are skipped, because Hone reads only the text side of a file. */
    static HeldOutQuestions of(boolean graded, AnswerForm form, List<String> labels, Stream<Question> questions) {
        List<Question> kept = new ArrayList<>();
        int tokens = 0;
        for (Question question : questions.limit(MOST_ROWS).toList()) {
            if (tokens < MOST_TOKENS && question.prompt.length > 0
                    && IntStream.of(question.prompt).allMatch(id -> id >= 0)) {
                kept.add(graded ? question : new Question(question.prompt, question.limit, List.of()));
                tokens += question.prompt.length;
            }
        }
        return new HeldOutQuestions(graded, form, labels, kept);
    }

    /** For prompts without expected answers. */
    static HeldOutQuestions ofPrompts(Stream<int[]> prompts) {
        return of(false, AnswerForm.LONG, List.of(),
                prompts.map(ids -> new Question(ids, Integer.MAX_VALUE, List.of())));
    }

    void write(Path run) {
        if (!questions.isEmpty()) {
            AtomicFiles.replace(new RunFolder(run).heldOut(), CheckpointJson.MAPPER.writeValueAsBytes(this));
        }
    }

    /** The questions of the run that contains a model. The final model of a pipeline uses its stage. */
    static HeldOutQuestions ofModel(Path model) {
        try {
            Path parent = AtomicFiles.folderOf(model.toRealPath());
            if (!TrainingRecord.isIn(model) || !Files.isReadable(parent)) { return NONE; }
            if (Files.exists(new RunFolder(parent).heldOut())) { return read(parent); }
            for (String name : AtomicFiles.names(parent)) {
                Path saved = parent.resolve(name).resolve("model").resolve(TrainingRecord.FILE);
                if (Files.isReadable(saved) && Files.mismatch(saved, model.resolve(TrainingRecord.FILE)) < 0) {
                    return read(parent.resolve(name));
                }
            }
            return NONE;
        } catch (IOException e) {
            throw AtomicFiles.unreadable(model, e);
        }
    }

    private static HeldOutQuestions read(Path run) {
        Path file = new RunFolder(run).heldOut();
        if (!Files.exists(file)) { return NONE; }
        return CheckpointJson.readIfValid(file, HeldOutQuestions.class)
                .orElseThrow(() -> new NoVerdictException(file + " is damaged"));
    }
}
