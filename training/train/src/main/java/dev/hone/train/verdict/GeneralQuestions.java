package dev.hone.train.verdict;

import dev.hone.config.ConfigReader;
import dev.hone.config.io.JarFiles;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.data.Mixture;
import dev.hone.train.settings.DataSettings;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;

/** Questions outside the task, which show what a model has forgotten. A reply is right if it contains the answer. */
final class GeneralQuestions {
    /** The built-in questions of the verdict. */
    static final String VERDICT = "general.tsv";
    /** Further built-in questions, by which {@code update_share} is chosen. */
    static final String TUNING = "tuning.tsv";

    /** Most replies have their answer within this many tokens. */
    private static final int NEW_TOKENS = 20;
    /** A reply that has not come to its answer gets this many more. */
    private static final int MORE_TOKENS = 44;

    private final ReplyWriter writer;
    private final List<Question> questions = new ArrayList<>();
    private final List<int[]> prompts = new ArrayList<>();
    private final List<Integer> limits = new ArrayList<>();

    /** @param answers alternatives */
    record Question(String text, List<String> answers) {}

    record Reply(String question, String expected, String text, boolean right) {}

    /** Takes the first questions that fit into a number of tokens. */
    GeneralQuestions(ReplyWriter writer, List<Question> all, double tokens) {
        this.writer = writer;
        for (Question question : all) {
            int[] ids = writer.encode(new Passage.Dialogue(List.of(Message.user(question.text())), List.of(),
                    Map.of("enable_thinking", false)));
            if (!writer.fits(ids)) { continue; }
            if (cost() * (size() + 1) > tokens * size()) { break; }
            questions.add(question);
            prompts.add(ids);
            limits.add(NEW_TOKENS + writer.text().tokenizer().encode(question.answers().getFirst()).length);
        }
    }

    static GeneralQuestions builtIn(ReplyWriter writer, String name, double tokens) {
        return new GeneralQuestions(writer, builtIn(name, writer.text().template().isPresent()), tokens);
    }

    /** @param chat whether the model has a chat template */
    static List<Question> builtIn(String name, boolean chat) {
        return JarFiles.text(GeneralQuestions.class, name).lines().map(line -> List.of(line.split("\t")))
                .map(cells -> new Question(chat ? cells.getFirst() : "Question: " + cells.getFirst() + "\nAnswer:",
                        cells.subList(1, cells.size())))
                .toList();
    }

    /** @throws DataException if the files cannot be read, or if a question has no answer */
    static List<Question> read(List<String> files) {
        DataSettings data = ConfigReader.record(DataSettings.class, Map.of("data", files));
        List<Sample> rows = Dataset.read(DataFolder.forEvaluation(data.inputs()), data.promptOptions()).samples();
        int[] selected = Mixture.heldOut(data.parts(), rows);
        List<Question> questions = new ArrayList<>();
        for (int index : CheckBudget.draw(selected.length)) {
            Sample row = rows.get(selected[index]);
            List<String> answers = ExpectedAnswer.texts(row.expected()).stream().filter(text -> !text.isBlank())
                    .toList();
            if (answers.isEmpty()) {
                throw new DataException(
                        "verdict_questions: " + row.origin() + " has no expected answer: add the column answer");
            }
            questions.add(new Question(row.prompt().text(), answers));
        }
        return questions;
    }

    int size() { return questions.size(); }

    /** The work of one {@link #score}, in tokens. Most replies of a chat model end early. */
    double cost() {
        double perToken = writer.text().template().isPresent() ? 1 : CheckBudget.GENERATED;
        return size() * ReplyWriter.promptCost(prompts) + perToken * limits.stream().mapToInt(Integer::intValue).sum();
    }

    /** 1 for each question that a model answers, otherwise 0. */
    double[] score(Decoder model) { return scores(ask(model)); }

    static double[] scores(List<Reply> replies) {
        return replies.stream().mapToDouble(reply -> reply.right() ? 1 : 0).toArray();
    }

    List<Reply> ask(Decoder model) {
        ReplyWriter asked = new ReplyWriter(model, writer.text(), writer.guard());
        List<Rollout> replies = new ArrayList<>(asked.replies(prompts, limits, Sampling.GREEDY));
        // A model without a chat template never ends a reply: it continues with other questions.
        List<Integer> cut = IntStream.range(0, size()).filter(i -> writer.text().template().isPresent()
                && replies.get(i).stop() == StopReason.LENGTH && !read(i, replies.get(i)).right()).boxed().toList();
        List<Rollout> longer = asked.replies(cut.stream().map(prompts::get).toList(),
                cut.stream().map(i -> limits.get(i) + MORE_TOKENS).toList(), Sampling.GREEDY);
        for (int k = 0; k < cut.size(); k++) { replies.set(cut.get(k), longer.get(k)); }
        return IntStream.range(0, size()).mapToObj(i -> read(i, replies.get(i))).toList();
    }

    private Reply read(int index, Rollout reply) {
        Question question = questions.get(index);
        String text = writer.text().replies().read(reply).answer();
        return new Reply(question.text(), question.answers().getFirst(), text.strip(),
                AnswerMatch.contains(text, question.answers()));
    }
}
