package dev.hone.pipeline.teach;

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
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Collects replies that keep all guidelines, one for each prompt. */
final class Lesson {
    private static final int BATCH = 32;
    /** The replies that the student sees before a prompt. */
    private static final int EXAMPLES = 4;

    private final GuidelineReward reward;
    private final ModelText student;
    private final int limit;
    private final Consumer<String> notes;
    /** The reply with the highest reward for each prompt. */
    private final Map<Sample, Reply> best = new LinkedHashMap<>();
    private final List<Assessment> assessed = new ArrayList<>();
    private int unwritten;

    record Reply(Sample prompt, String text, Assessment rulings) {
        double reward() { return rulings.reward().totalOrNaN(); }

        boolean passes() { return rulings.keepsAll().totalOrNaN() == 1; }

        List<Boolean> applied() {
            return rulings.rulings().stream().map(each -> each.state() != Ruling.State.NOT_APPLICABLE).toList();
        }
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
     * The student samples again for each prompt that has no passing reply. It then sees its best replies as examples, which a
     * small model follows better than instructions. Every other batch also has the guidelines.
     */
    void practise(Author model, List<Sample> prompts, int attempts, Random random) {
        for (int attempt = 0; attempt < attempts; attempt++) {
            // The same guidelines apply to the prompts of a batch. They get the same examples, which are read only once.
            Map<List<Boolean>, List<Sample>> kinds = prompts.stream()
                    .filter(each -> reply(each).filter(Reply::passes).isEmpty())
                    .collect(Collectors.groupingBy(each -> reply(each).map(Reply::applied).orElse(List.of()),
                            LinkedHashMap::new,
                            Collectors.toList()));
            for (Map.Entry<List<Boolean>, List<Sample>> kind : kinds.entrySet()) {
                int turn = attempt;
                for (List<Sample> batch : kind.getValue().stream().gather(Gatherers.windowFixed(BATCH)).toList()) {
                    boolean instructs = turn++ % 2 == 0;
                    // Examples that break a guideline would outweigh its sentence.
                    List<Reply> examples = attempt == 0 ? List.of() : examples(kind.getKey(), instructs, random);
                    check(batch, model.reply(batch.stream().map(each -> after(examples, each))
                            .map(turns -> instructs ? instructed(turns) : turns).toList(), attempt));
                }
            }
        }
    }

    private Optional<Reply> reply(Sample prompt) { return Optional.ofNullable(best.get(prompt)); }

    /** @param applied empty if it is not known which guidelines apply */
    private List<Reply> examples(List<Boolean> applied, boolean onlyPassing, Random random) {
        List<Reply> all = new ArrayList<>(onlyPassing ? passing() : harmless());
        Collections.shuffle(all, random);
        return all.stream().filter(each -> applied.isEmpty() || each.applied().equals(applied))
                .sorted(Comparator.comparingDouble(Reply::reward).reversed()).limit(EXAMPLES).toList().reversed();
    }

    private static List<Message> after(List<Reply> examples, Sample prompt) {
        List<Message> turns = new ArrayList<>(prompt.prompt().messages());
        turns.addAll(turns.getFirst().role() == Role.SYSTEM ? 1 : 0, examples.stream()
                .flatMap(each -> Stream.of(each.prompt.prompt().messages().getLast(), Message.assistant(each.text)))
                .toList());
        return turns;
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
                + assessed.stream().flatMap(each -> each.broken().stream())
                        .collect(Collectors.groupingBy(each -> each.guideline().text(), LinkedHashMap::new,
                                Collectors.counting()))
                        .entrySet().stream()
                        .map(each -> Results.remark(each.getValue(), "break \"" + each.getKey() + "\""))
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
