package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.reward.BatchReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.judge.HttpService;
import tools.jackson.databind.json.JsonMapper;

/**
 * A grader as a reward. An answer without the required format scores 0; problems with the row or one reply make the
 * completion unusable.
 *
 * @param column holds the row's values for the grader as a JSON object
 * @param concurrency number of answers that are graded at the same time
 */
public record GraderReward(Grader grader, String column, int concurrency) implements BatchReward {
    private static final JsonMapper JSON = new JsonMapper();

    /** Runs on the caller's thread, so that a failing judge or a spent budget ends the run. */
    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        return HttpService.together(inputs.stream().<Callable<Score>>map(input -> () -> graded(input)).toList(),
                concurrency);
    }

    private Score graded(RewardInput input) throws InterruptedException {
        Grade grade = grader.grade(GraderInput.of(JSON.readTree(input.fact(column).orElse("{}")), input.answer(),
                input.parts().toMessage(0).toolCalls()));
        return grade.fault().filter(fault -> fault.cause() != Grade.Cause.ANSWER)
                .map(fault -> Score.unusable(fault.message())).orElseGet(() -> Score.of(grade.reward()));
    }
}
