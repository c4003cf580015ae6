package dev.hone.train.verdict;

import dev.hone.config.ConfigReader;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.train.data.Mixture;
import dev.hone.train.settings.DataSettings;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/** Questions outside the task, which show what a model has forgotten. A reply is right if it contains the answer. */
public final class GeneralQuestions {
    /** The built-in questions of the verdict. */
    public static final String VERDICT = "general.tsv";
    /** Other built-in questions, for choices that the verdict then checks. */
    public static final String TUNING = "tuning.tsv";
    private static final int NEW_TOKENS = 20;

    private final GreedyReplies model;
    private final Runnable guard;
    private final List<Question> questions = new ArrayList<>();
    private final List<int[]> prompts = new ArrayList<>();
    private final List<Integer> limits = new ArrayList<>();
    private double cost;

    /** @param answers alternatives */
    public record Question(String text, List<String> answers) {}

    /** Takes the first questions that fit into a number of tokens. */
    public GeneralQuestions(GreedyReplies model, List<Question> all, double tokens, Runnable guard) {
        this.model = model;
        this.guard = guard;
        for (Question question : all) {
            int[] ids = model.encode(new Passage.Dialogue(List.of(Message.user(question.text())), List.of(),
                    Map.of("enable_thinking", false)));
            int limit = NEW_TOKENS + model.text().tokenizer().encode(question.answers().getFirst()).length;
            // Most replies of a chat model end early.
            double more = ids.length + limit * (model.text().template().isPresent() ? 1 : CheckBudget.GENERATED);
            if (cost + more > tokens) { break; }
            if (!model.fits(ids)) { continue; }
            cost += more;
            questions.add(question);
            prompts.add(ids);
            limits.add(limit);
        }
    }

    /** @param chat whether the model has a chat template */
    public static List<Question> builtIn(String name, boolean chat) {
        try (InputStream in = Objects.requireNonNull(GeneralQuestions.class.getResourceAsStream(name), name)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().map(line -> List.of(line.split("\t")))
                    .map(cells -> new Question(chat ? cells.getFirst() : "Question: " + cells.getFirst() + "\nAnswer:",
                            cells.subList(1, cells.size())))
                    .toList();
        } catch (IOException failure) {
            throw new UncheckedIOException("the resource " + name + " of this program cannot be read", failure);
        }
    }

    /** @throws DataException if the files cannot be read, or if a question has no answer */
    public static List<Question> read(List<String> files) {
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

    public int size() { return questions.size(); }

    /** The work of one {@link #score}, in tokens. */
    public double cost() { return cost; }

    /** 1 for each question that the current weights answer, otherwise 0. */
    public double[] score() {
        List<Rollout> rollouts = model.generate(prompts, limits, guard);
        ReplyDecoder replies = model.text().replies();
        return IntStream.range(0, rollouts.size()).mapToDouble(
                i -> AnswerMatch.contains(replies.read(rollouts.get(i)).answer(), questions.get(i).answers()) ? 1 : 0)
                .toArray();
    }
}
