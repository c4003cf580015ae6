package dev.hone.eval.judge;

import module java.base;
import dev.hone.eval.statistics.LengthControlled;
import dev.hone.model.HubConfig;
import dev.hone.model.ModelException;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.DTypeChoice;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.reward.Score;
import dev.hone.reward.judge.chat.AnswerPair;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.Criteria;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.judge.chat.PairVerdict;
import dev.hone.reward.registry.Judges;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Device;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.data.Columns;
import dev.hone.text.data.Passage;
import dev.hone.train.verdict.ReplyWriter;

/**
 * Compares the answers of two models. Each pair is judged in both orders, since judges are biased towards a position. A
 * model wins if both verdicts favour it; all other cases are ties. Equal answers are a tie without a request.
 *
 * @param service empty for a local model, which is loaded only while it compares
 */
public record PairJudge(JudgeSettings settings, Optional<JudgeReward> service) {
    private static final String WANTED = "helpfulness, correctness and depth";

    /**
     * The result of a comparison.
     *
     * @param scores for the first answers: 1 = win, 0.5 = tie, 0 = loss; unusable without two verdicts
     * @param firstPlace share of the replies that prefer the answer shown first, with ties as half; NaN without a reply
     * @param lengthControlled estimated win rate if all answers had the same length
     */
    public record Result(List<Score> scores, double firstPlace, double lengthControlled) {
        /** @throws JudgeException with the judge's reasons, if no pair has a score */
        public static Result of(List<AnswerPair> pairs, List<PairVerdict> verdicts) {
            List<Score> scores = verdicts.stream().map(PairVerdict::score).toList();
            JudgeException.requireScore(IntStream.range(0, scores.size()).filter(i -> !pairs.get(i).isEqual())
                    .mapToObj(scores::get).toList());
            int[] judged = IntStream.range(0, pairs.size()).filter(i -> scores.get(i).usable()).toArray();
            return new Result(scores, verdicts.stream().flatMap(verdict -> verdict.votes().stream())
                    .mapToDouble(JudgePrompt.Winner::points).average().orElse(Double.NaN),
                    judged.length < 2
                            ? Double.NaN
                            : LengthControlled
                                    .of(Arrays.stream(judged).mapToDouble(i -> scores.get(i).total()).toArray(),
                                            Arrays.stream(judged).map(i -> pairs.get(i).first().length()).toArray(),
                                            Arrays.stream(judged).map(i -> pairs.get(i).second().length()).toArray())
                                    .winRate());
        }
    }

    /**
     * Empty if the settings name no judge. A service is checked at once.
     *
     * @param owned receives the resources, which the caller closes
     */
    public static Optional<PairJudge> open(JudgeSettings settings, Judges judges, List<AutoCloseable> owned) {
        settings.judge().ifPresent(HubConfig::requireFolder);
        Optional<JudgeReward> service = settings.service().map(judges::open);
        service.ifPresent(owned::add);
        service.ifPresent(judges::check);
        return Optional.of(new PairJudge(settings, service))
                .filter(_ -> service.isPresent() || settings.judge().isPresent());
    }

    /** The reference for a question: the judge's column {@code fact}, or else the expected answers. */
    public Optional<String> reference(Map<String, String> facts, List<String> expected) {
        String column = service.map(judge -> judge.settings().fact()).orElse("");
        return (column.isEmpty() ? Optional.of(String.join("\n", expected)) : Columns.text(facts, column))
                .filter(text -> !text.isEmpty());
    }

    public Result compare(List<AnswerPair> pairs) {
        return service.map(judge -> Result.of(pairs, judge.compare(pairs)))
                .orElseGet(() -> compare(this::askLocally, pairs, settings.judgeInstruction()));
    }

    /**
     * @param judge replies to each prompt
     * @param instruction criteria, or {@code helpfulness} or {@code harmlessness} for ready ones; can be empty
     */
    public static Result compare(Function<List<String>, List<ChatReply>> judge, List<AnswerPair> pairs,
            String instruction) {
        JudgePrompt prompt = new JudgePrompt(criteria(instruction), 0, 1);
        return Result.of(pairs, PairVerdict.ofAll(pairs, orders -> judge.apply(orders.stream()
                .map(pair -> prompt.compare(pair).stream().map(Message::content).collect(Collectors.joining("\n\n")))
                .toList())));
    }

    private List<ChatReply> askLocally(List<String> asked) {
        Path folder = settings.judge().orElseThrow();
        ModelText text = ModelText.open(folder, "");
        if (text.template().isEmpty()) {
            throw new ModelException(folder + " has no chat template: expected a chat model as judge");
        }
        try (Decoder model = Models.decoder(folder, DTypeChoice.type(ComputeDType.AUTO, folder, Device.best()),
                Device.best(), WeightFormat.AUTO)) {
            ReplyWriter writer = new ReplyWriter(model, text, () -> {});
            List<int[]> prompts = asked.stream()
                    .map(each -> text
                            .encode(Passage.user(text.seesImages() ? each : Image.replace(each, _ -> "[image]"))))
                    .toList();
            Iterator<Rollout> replies = writer.generate(prompts.stream().filter(writer::fits).toList(),
                    Collections.nCopies(prompts.size(), settings.judgeLength()), Sampling.GREEDY).iterator();
            return prompts.stream().map(ids -> writer.fits(ids)
                    ? new ChatReply(Optional.of(text.replies().read(replies.next()).answer()), "", Map.of())
                    : new ChatReply(Optional.empty(), "the answers are too long for the judge", Map.of())).toList();
        }
    }

    /** Describes the win rate of a comparison. */
    public String describe(Result result) {
        boolean ordered = !Double.isNaN(result.firstPlace());
        return String.format(Locale.ROOT, "win rate by %s%s; %.3f at equal length", settings.label(),
                ordered ? ", each pair in both orders" : "", result.lengthControlled())
                + (ordered ? "; the answer shown first won " + Math.round(100 * result.firstPlace()) + " %" : "");
    }

    static String criteria(String instruction) {
        return "Judge by " + (instruction.isBlank() ? WANTED : Criteria.named(instruction).orElse(instruction))
                + ". Ignore the order and the length of the answers.";
    }
}
