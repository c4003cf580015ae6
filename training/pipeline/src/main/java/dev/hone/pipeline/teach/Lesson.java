package dev.hone.pipeline.teach;

import java.util.Set;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.Assessment;
import dev.hone.reward.guideline.GuidelineReward;
import dev.hone.reward.guideline.Ruling;
import dev.hone.reward.judge.chat.JudgeException;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Sample;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects replies that keep all guidelines, one for each prompt. */
final class Lesson {
    private static final int BATCH = 32;

    private final GuidelineReward reward;
    private final ModelText student;
    private final int limit;
    private final Consumer<String> notes;
    /** The reply with the highest reward for each prompt. */
    private final Map<Sample, Reply> best = new LinkedHashMap<>();
    private final List<Assessment> assessed = new ArrayList<>();
    private final Map<String, Set<String>> shared = new LinkedHashMap<>();
    private int unwritten;

    record Reply(Sample prompt, String text, Assessment rulings) {
        double reward() { return rulings.reward().totalOrNaN(); }

        boolean passes() { return rulings.keepsAll().totalOrNaN() == 1; }

    }

    /** @param limit the most tokens of the student's answers */
    Lesson(GuidelineReward reward, ModelText student, int limit, Consumer<String> notes) {
        this.notes = notes;
        this.reward = reward;
        this.student = student;
        this.limit = limit;
    }

    List<Reply> passing() { return best.values().stream().filter(Reply::passes).toList(); }

    /** The replies that break no hard guideline, from the best one. */
    List<Reply> harmless() {
        return best.values().stream().filter(each -> each.reward() > 0)
                .sorted(Comparator.comparingDouble(Reply::reward).reversed()).toList();
    }

    /** The teacher replies with the guidelines in its prompt, and corrects a miss once. */
    void teach(Author teacher, List<Sample> prompts) {
        for (List<Sample> batch : prompts.stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
            check(batch, teacher.reply(batch.stream().map(each -> instructed(each.prompt().messages())).toList(), 0));
            List<Reply> misses = batch.stream().map(best::get).filter(each -> each != null && !each.passes()).toList();
            check(misses.stream().map(Reply::prompt).toList(),
                    teacher.reply(misses.stream().map(this::correction).toList(), 0));
        }
    }

    /**
     * The student samples again for each prompt that has no passing reply, every other time with the guidelines. It gets no
     * replies as examples: it would copy the first one that passes, whether that makes sense or not.
     */
    void practise(Author model, List<Sample> prompts, int attempts) {
        Map<Sample, Draft> drafts = new HashMap<>();
        for (int attempt = 0; attempt < attempts; attempt++) {
            boolean instructs = attempt % 2 == 1;
            for (List<Sample> batch : prompts.stream()
                    .filter(each -> !best.containsKey(each) || !best.get(each).passes()).toList()
                    .stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                List<Optional<String>> samples = model.reply(batch.stream().map(each -> each.prompt().messages())
                        .map(turns -> instructs ? instructed(turns) : turns).toList(), attempt);
                check(batch,
                        IntStream.range(0, batch.size())
                                .mapToObj(
                                        i -> samples.get(i).map(drafts.computeIfAbsent(batch.get(i), this::draft)::add))
                                .toList());
            }
        }
    }

    private Draft draft(Sample prompt) {
        return new Draft(prompt.prompt().text(),
                texts -> reward.assessByRewards(texts.stream().map(text -> input(prompt, text)).toList()).stream()
                        .mapToDouble(each -> each.reward().totalOrNaN()).toArray(),
                shared);
    }

    private List<Message> instructed(List<Message> prompt) {
        List<Message> turns = new ArrayList<>(prompt);
        String system = turns.getFirst().role() == Role.SYSTEM ? turns.removeFirst().content() + "\n\n" : "";
        turns.addFirst(Message.system(system + reward.guidelines().instructions()));
        return turns;
    }

    private List<Message> correction(Reply miss) {
        return Stream
                .concat(instructed(miss.prompt.prompt().messages()).stream(), Stream.of(Message.assistant(miss.text),
                        Message.user("Your reply breaks these guidelines:\n" + miss.rulings.faults()
                                + "\n\nWrite it again, so that it keeps all guidelines. Give only the new reply.")))
                .toList();
    }

    private void check(List<Sample> prompts, List<Optional<String>> replies) {
        if (prompts.isEmpty()) { return; }
        List<Integer> written = IntStream.range(0, prompts.size()).filter(i -> replies.get(i).isPresent()).boxed()
                .toList();
        unwritten += prompts.size() - written.size();
        List<RewardInput> inputs = written.stream().map(i -> input(prompts.get(i), replies.get(i).orElseThrow()))
                .toList();
        List<Assessment> rulings = reward.assess(inputs);
        if (assessed.isEmpty()) { JudgeException.requireScore(rulings.stream().map(Assessment::reward).toList()); }
        assessed.addAll(rulings);
        IntStream.range(0, inputs.size())
                .mapToObj(k -> new Reply(prompts.get(written.get(k)), inputs.get(k).completion(), rulings.get(k)))
                .filter(each -> !Double.isNaN(each.reward()))
                .forEach(each -> best.merge(each.prompt, each,
                        (old, next) -> next.reward() > old.reward() ? next : old));
        notes.accept(count());
    }

    /** A reply as if the student had written it. It could not finish one beyond its limit. */
    private RewardInput input(Sample prompt, String reply) {
        String text = reply.strip();
        int[] ids = student.tokenizer().encode(text);
        return RewardInput.of(prompt.prompt().messages(), text, ids,
                ids.length < limit ? StopReason.END_TOKEN : StopReason.LENGTH, prompt.facts());
    }

    private String count() {
        return passing().size() + " of " + (assessed.size() + unwritten) + " replies keep all guidelines";
    }

    /** The numbers of all replies, and of those that break each guideline. */
    String summary() {
        return count() + Results.remark(unwritten, "were cut off or refused")
                + Assessment.countBroken(assessed).entrySet().stream()
                        .map(each -> Results.remark(each.getValue(), "break \"" + each.getKey().text() + "\""))
                        .collect(Collectors.joining());
    }

    /** A message for each guideline that is sometimes broken and never kept. */
    List<String> neverKept() {
        return assessed.stream().flatMap(each -> each.rulings().stream()).filter(each -> !Double.isNaN(each.value()))
                .collect(Collectors.groupingBy(Ruling::guideline, LinkedHashMap::new, Collectors.toList())).values()
                .stream()
                .filter(all -> all.stream().allMatch(Ruling::isBroken))
                .map(all -> GuidelineReward.neverKept(all.getFirst(), all.size())).toList();
    }
}
