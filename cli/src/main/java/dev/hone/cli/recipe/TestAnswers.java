package dev.hone.cli.recipe;

import module java.base;
import dev.hone.eval.statistics.Comparison;
import dev.hone.train.report.ReportPage;

/**
 * The greedy answers of a recipe's models to the same test prompts.
 *
 * @param byModel in the order of the training. The last model is compared with the one before it
 */
record TestAnswers(SequencedMap<String, List<Answer>> byModel) {
    record Answer(String prompt, String text, boolean good) {}

    List<Map<String, String>> table() {
        return byModel.keySet().stream().map(model -> ReportPage.row("model", model, "good answers",
                String.format(Locale.ROOT, "%.0f %%", 100 * Arrays.stream(marks(model)).average().orElse(0))))
                .toList();
    }

    /** The paired difference, and the first prompt that only one of the two models answers well. */
    List<String> lines() {
        List<String> models = List.copyOf(byModel.keySet()).subList(byModel.size() - 2, byModel.size());
        double[] before = marks(models.getFirst());
        double[] after = marks(models.getLast());
        List<String> lines = new ArrayList<>();
        if (after.length > 1) {
            Comparison gain = Comparison.of(after, before);
            lines.add(String.format(Locale.ROOT,
                    "%s against %s: %+.0f points on %d prompts (95 %% interval %+.0f to %+.0f)",
                    models.getLast(), models.getFirst(), 100 * gain.difference(), after.length,
                    100 * gain.interval().low(), 100 * gain.interval().high()));
        }
        IntStream.range(0, after.length).filter(row -> before[row] != after[row]).findFirst().ifPresent(row -> {
            lines.add("The first prompt with only one good answer: "
                    + byModel.lastEntry().getValue().get(row).prompt.strip());
            for (String model : models) {
                Answer answer = Objects.requireNonNull(byModel.get(model)).get(row);
                lines.add("  " + model + (answer.good ? " (good): " : " (bad): ") + answer.text.strip());
            }
        });
        return lines;
    }

    private double[] marks(String model) {
        return Objects.requireNonNull(byModel.get(model)).stream().mapToDouble(answer -> answer.good ? 1 : 0).toArray();
    }
}
