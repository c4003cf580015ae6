package dev.hone.train.online.experience;

import module java.base;
import dev.hone.objective.advantage.MissingEosPenalty;
import dev.hone.objective.policy.SolutionHint;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.Packer;
import dev.hone.train.checkpoint.StateDict;
import dev.hone.train.data.Microbatches;
import dev.hone.train.data.RowColumns;
import dev.hone.train.distillation.TeacherPrompts;
import dev.hone.train.offline.CompletionReader;
import dev.hone.train.offline.ReferenceModel;
import dev.hone.train.online.collect.RolloutGroup;

/**
 * Adds the log-probs of a teacher whose prompt contains another, correct completion.
 *
 * @param inner makes the rows
 * @param temperature of sampling
 * @param later whether to add only the teacher's prompts, because the teacher is read in each step
 */
public record SolutionTeacher(ExperienceMaker inner, ReferenceModel teacher, SolutionHint hint,
        MissingEosPenalty penalty, ExampleEncoder encoder, double temperature, boolean later,
        Microbatches microbatches) implements ExperienceMaker {
    /** The position of a completion: its row, and its index in the row. */
    private record Place(int row, int answer) {}

    @Override public Result make(List<RolloutGroup> groups, Turn turn) {
        Result made = inner.make(groups, turn);
        List<RolloutGroup> judged = groups.stream().filter(RolloutGroup::usable).toList();
        Map<Place, Example> hinted = new LinkedHashMap<>();
        for (int g = 0; g < made.rows().size(); g++) { ask(judged.get(g), g, hinted); }
        Map<Place, float[]> logProbs = later ? zeros(hinted) : read(hinted);
        List<Example> rows = IntStream.range(0, made.rows().size()).mapToObj(g -> {
            Example row = made.rows().get(g);
            Example taught = row.with(Column.TAUGHT, IntStream.range(0, row.packed().sequences()).mapToObj(
                    i -> logProbs.getOrDefault(new Place(g, i), nothing(row.packed().trained(i)))).toList());
            List<Packed> longer = hinted.entrySet().stream().filter(each -> later && each.getKey().row() == g)
                    .map(each -> each.getValue().packed()).toList();
            return longer.isEmpty() ? taught : taught.withMismatched(new Example(Packer.join(longer)));
        }).toList();
        return new Result(rows, made.metrics(), made.log(), made.rivals());
    }

    private Map<Place, float[]> read(Map<Place, Example> hinted) {
        if (hinted.isEmpty()) { return Map.of(); }
        Iterator<float[]> read = teacher.reading(() -> new CompletionReader(teacher.decoder(), temperature)
                .logProbs(List.copyOf(hinted.values()), microbatches)).iterator();
        Map<Place, float[]> logProbs = new HashMap<>();
        hinted.keySet().forEach(place -> logProbs.put(place, read.next()));
        return logProbs;
    }

    private static Map<Place, float[]> zeros(Map<Place, Example> hinted) {
        Map<Place, float[]> logProbs = new HashMap<>();
        hinted.forEach((place, row) -> logProbs.put(place, new float[row.packed().trained()]));
        return logProbs;
    }

    private static float[] nothing(int tokens) { return RowColumns.constant(tokens, Float.NEGATIVE_INFINITY); }

    private void ask(RolloutGroup group, int row, Map<Place, Example> hinted) {
        int[] usable = IntStream.range(0, group.rollouts().size()).filter(i -> group.scores().get(i).usable())
                .toArray();
        int[] right = IntStream.of(usable)
                .filter(i -> group.score(i, penalty) >= hint.successRewardThreshold()).toArray();
        for (int place = 0; place < usable.length; place++) {
            int answer = usable[place];
            OptionalInt solutionIndex = IntStream.of(right)
                    .filter(i -> !hint.dontRepromptOnSelfSuccess() || i != answer)
                    .findFirst();
            if (solutionIndex.isEmpty()) { continue; }
            String solution = group.rollouts().get(solutionIndex.getAsInt()).text().orElse("");
            Sample longer = TeacherPrompts.asking(group.prompt().prompt(), prompt -> hint.ask(prompt, solution));
            hinted.put(new Place(row, place), Example.of(encoder.encode(longer, DataKind.PROMPTS).packed().ids(),
                    List.of(group.rollouts().get(answer).completionIds())));
        }
    }

    @Override public StateDict stateDict() { return inner.stateDict(); }

    @Override public void loadStateDict(StateDict state) { inner.loadStateDict(state); }
}
