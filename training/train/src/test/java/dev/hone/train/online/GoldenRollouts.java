package dev.hone.train.online;

import module java.base;
import dev.hone.tensor.Scope;
import dev.hone.tensor.safetensors.Fixture;
import dev.hone.text.encode.Column;
import dev.hone.text.encode.Example;

/** The answers of one step as TRL had them, and what it made of them. */
public record GoldenRollouts(int[][] prompts, int[][] completions, float[] advantages, Optional<float[][]> old,
        Optional<float[][]> reference) {
    public static GoldenRollouts of(Fixture batches, int step) {
        String prefix = "step" + step + ".micro0.";
        int[][] completions = unpadded(batches, prefix + "completion");
        return new GoldenRollouts(unpadded(batches, prefix + "prompt"), completions,
                floats(batches, prefix + "advantages"),
                table(batches, prefix + "old_per_token_logps", completions),
                table(batches, prefix + "ref_per_token_logps", completions));
    }

    /** Which answers belong to the same prompt, in the order in which prompts appear. */
    List<List<Integer>> groups() {
        Map<List<Integer>, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < prompts.length; i++) {
            groups.computeIfAbsent(Arrays.stream(prompts[i]).boxed().toList(), key -> new ArrayList<>()).add(i);
        }
        return List.copyOf(groups.values());
    }

    List<Example> rows(boolean sharesPrompt) {
        List<Example> rows = new ArrayList<>();
        for (List<Integer> group : sharesPrompt ? groups() : singles()) {
            Example row = Example.of(prompts[group.getFirst()], group.stream().map(i -> completions[i]).toList())
                    .shared(sharesPrompt)
                    .with(Column.ADVANTAGE,
                            group.stream().map(i -> filled(completions[i].length, advantages[i])).toList())
                    .with(Column.WEIGHT, group.stream().map(i -> filled(completions[i].length, 1)).toList());
            for (Map.Entry<Column, Optional<float[][]>> each : Map
                    .of(Column.BEHAVIOUR, old, Column.REFERENCE, reference)
                    .entrySet()) {
                if (each.getValue().isPresent()) {
                    row = row.with(each.getKey(), group.stream().map(i -> each.getValue().get()[i]).toList());
                }
            }
            rows.add(row);
        }
        return rows;
    }

    private List<List<Integer>> singles() { return IntStream.range(0, prompts.length).mapToObj(List::of).toList(); }

    private static float[] filled(int length, float value) {
        float[] all = new float[length];
        Arrays.fill(all, value);
        return all;
    }

    static float[] floats(Fixture batches, String name) {
        try (Scope scope = Scope.open()) {
            return batches.get(name).reshape(-1).toFloats();
        }
    }

    private static int width(Fixture batches, String name) {
        try (Scope scope = Scope.open()) {
            return (int) batches.get(name).size(1);
        }
    }

    private static int[][] unpadded(Fixture batches, String name) {
        int[] ids = batches.ints(name + "_ids");
        int[] mask = batches.ints(name + "_mask");
        int width = width(batches, name + "_ids");
        return IntStream.range(0, ids.length / width).mapToObj(row -> IntStream.range(row * width, (row + 1) * width)
                .filter(i -> mask[i] != 0).map(i -> ids[i]).toArray()).toArray(int[][]::new);
    }

    /** Completions are padded on the right. */
    private static Optional<float[][]> table(Fixture batches, String name, int[][] completions) {
        if (!batches.names().contains(name)) { return Optional.empty(); }
        float[] all = floats(batches, name);
        int width = width(batches, name);
        return Optional.of(IntStream.range(0, completions.length)
                .mapToObj(i -> Arrays.copyOfRange(all, i * width, i * width + completions[i].length))
                .toArray(float[][]::new));
    }
}
