package dev.hone.pipeline.teach;

import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.train.data.PromptRow;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;

/** A hosted or a local model that replies to dialogues. Both store their replies, so a resumed stage gets the same ones. */
interface Author {
    /**
     * The replies in the order of the dialogues; empty for one without a usable reply.
     *
     * @param sample selects the random numbers
     * @throws CancellationException if the stage was stopped
     */
    List<Optional<String>> reply(List<List<Message>> dialogues, int sample);

    static Author hosted(JudgeReward model, BooleanSupplier stop) {
        return (dialogues, sample) -> {
            if (stop.getAsBoolean()) { throw new CancellationException(); }
            return model.ask(dialogues.stream().map(turns -> model.request(turns, OptionalLong.of(sample))).toList())
                    .stream()
                    .map(ChatReply::text).toList();
        };
    }

    /** A teacher answers greedily. So does a student at first; it then samples, and its finished sentences count if it is cut off. */
    static Author local(AnswerSampler.Source source, ModelText text, boolean isTeacher) {
        return (dialogues, sample) -> source.answers(dialogues.stream()
                .map(turns -> new Passage.Dialogue(turns, List.of(), Map.of("enable_thinking", false)))
                .map(prompt -> new AnswerSampler.Draw(
                        new PromptRow(0, new Sample(prompt, List.of(), Map.of()), text.encode(prompt)),
                        sample, isTeacher || sample == 0))
                .toList(), Double.POSITIVE_INFINITY).orElseThrow(CancellationException::new).stream()
                .map(reply -> reply.stop() != StopReason.LENGTH
                        ? Optional.of(reply.answer())
                        : Optional.of(Draft.finished(reply.answer())).filter(part -> !isTeacher && !part.isEmpty()))
                .toList();
    }
}
