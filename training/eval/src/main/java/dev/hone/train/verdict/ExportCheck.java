package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.NoVerdictException;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.GpuWeights;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.constraint.TrainedAnswers;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.verdict.HeldOutQuestions.Question;

/** Compares the greedy replies of an exported file and of its model, on the held-out rows of the model's run. */
public final class ExportCheck {
    /** The tokens of a free text that are compared. */
    private static final int TEXT_TOKENS = 32;
    /** The least shares of equal choices. Both rest on judgement; another word harms less than another answer. */
    private static final double EQUAL_ANSWERS = 0.95;
    private static final double EQUAL_TOKENS = 0.9;
    /** The share of the free memory that the model's weights may take. */
    private static final double MEMORY_SHARE = 0.8;

    private final Path model;
    private final ModelText text;
    private final HeldOutQuestions stored;
    private final List<Question> questions;

    /**
     * The result of a comparison.
     *
     * @param agrees whether the file makes enough of the model's choices
     * @param figures one sentence, without a full stop
     */
    public record Result(boolean agrees, String figures) {}

    /**
     * @param rows the most rows to compare
     * @throws NoVerdictException with the reason, if no comparison is possible
     */
    public ExportCheck(Path model, ModelText text, int rows) {
        this.model = model;
        this.text = text;
        this.stored = HeldOutQuestions.ofModel(model);
        this.questions = stored.questions().stream().limit(rows).toList();
        if (questions.isEmpty()) { throw new NoVerdictException("no run has stored held-out rows beside " + model); }
        if ((double) GpuWeights.count(model).parameters() * Float.BYTES > MEMORY_SHARE
                * Machine.memoryAvailable(Device.CPU)) {
            throw new NoVerdictException("the model does not fit into the free memory in fp32");
        }
    }

    public int rows() { return questions.size(); }

    /** Opens the model and the GGUF file on the CPU, one after the other. */
    public Result compare(Path file) {
        List<Rollout> expected = replies(model);
        Path extracted = GgufFolder.of(file);
        try {
            return stored.graded() ? answers(expected, replies(extracted)) : tokens(expected, replies(extracted));
        } finally {
            HubFolder.remove(extracted);
        }
    }

    private List<Rollout> replies(Path folder) {
        try (Decoder decoder = Models.decoder(folder, DType.FLOAT32, Device.CPU, WeightFormat.AUTO)) {
            ReplyWriter writer = ReplyWriter.of(decoder, text, TrainedAnswers.of(model).schema(), () -> {});
            List<int[]> prompts = questions.stream().map(Question::prompt).toList();
            return stored.graded()
                    ? writer.replies(prompts, questions.stream().map(Question::limit).toList(), Sampling.GREEDY)
                    : writer.generate(prompts, Collections.nCopies(rows(), TEXT_TOKENS), Sampling.GREEDY);
        }
    }

    /** Two right answers count as equal. */
    private Result answers(List<Rollout> expected, List<Rollout> found) {
        AnswerMatch match = new AnswerMatch(stored.form(), stored.labels());
        int equal = 0;
        int rightOfModel = 0;
        int rightOfFile = 0;
        for (int row = 0; row < rows(); row++) {
            ReplyParts ofModel = text.replies().read(expected.get(row));
            ReplyParts ofFile = text.replies().read(found.get(row));
            List<HeldOutQuestions.Answer> accepted = questions.get(row).answers();
            boolean before = accepted.stream().anyMatch(answer -> match.isRight(ofModel, answer.parts()));
            boolean after = accepted.stream().anyMatch(answer -> match.isRight(ofFile, answer.parts()));
            rightOfModel += before ? 1 : 0;
            rightOfFile += after ? 1 : 0;
            boolean same = Arrays.equals(expected.get(row).completionIds(), found.get(row).completionIds());
            equal += same || before == after && (before || match.isRight(ofFile, ofModel)) ? 1 : 0;
        }
        return new Result(equal >= EQUAL_ANSWERS * rows(), String.format(Locale.ROOT,
                "the file gives the model's answer for %d of %d held-out rows (%.1f %%); right answers: model %d, file %d",
                equal, rows(), 100.0 * equal / rows(), rightOfModel, rightOfFile));
    }

    /** A reply counts up to its first different token, because both sides read different texts after it. */
    private Result tokens(List<Rollout> expected, List<Rollout> found) {
        int equal = 0;
        int different = 0;
        for (int row = 0; row < rows(); row++) {
            int at = Arrays.mismatch(expected.get(row).completionIds(), found.get(row).completionIds());
            equal += at < 0 ? expected.get(row).completionIds().length : at;
            different += at < 0 ? 0 : 1;
        }
        double share = different == 0 ? 1 : (double) equal / (equal + different);
        return new Result(share >= EQUAL_TOKENS, String.format(Locale.ROOT,
                "the file chooses the model's next token in %d of %d places (%.1f %%) of %d held-out rows", equal,
                equal + different, 100 * share, rows()));
    }
}
