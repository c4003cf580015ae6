package dev.hone.train.choice;

import module java.base;
import dev.hone.train.data.RowGroups;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.registry.MethodKind;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;
import dev.hone.text.encode.PrefixTree;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ThinkingSwitch;
import dev.hone.train.data.EpochBatches;
import dev.hone.train.data.Mixture;
import dev.hone.train.data.NamedClasses;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.offline.ScoreKind;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.LabelledSettings;
import dev.hone.train.settings.ScoreSettings;
import dev.hone.train.task.DataSample;

/**
 * The size of a run's data in rows and tokens. It is read as the run reads it, but large data is measured on a sample.
 *
 * @param rows of an epoch. With packing, all rows here are packed sequences.
 * @param tokens the mean of a row with all its completions. A row of an online method is only a prompt.
 * @param shared the mean tokens that a row has in common with the other rows of a step
 * @param trained the mean tokens of a row that have a loss
 * @param longest the longest prompt with one completion
 * @param completion the longest completion or expected answer
 * @param reasons whether the model's template lets it reason before it answers
 * @param mapping how the rows were read
 */
record RowLengths(int rows, int heldOut, double tokens, double shared, double trained, int longest, int completion,
        boolean reasons, List<Notice> mapping) {
    private static final int SAMPLE = 1000;

    /** @throws dev.hone.text.DataException if the run would refuse its data */
    static RowLengths read(RunPlan plan) {
        DataSample sample = DataSample.forPlan(plan.settings());
        return sample.during(() -> plan.kind().isOnline() ? prompts(plan.settings(), sample) : examples(plan, sample));
    }

    private static RowLengths examples(RunPlan plan, DataSample sample) {
        JobSettings job = plan.settings();
        SampleOrder.Reads reads = new SampleOrder.Reads(SAMPLE, true, 0);
        LabelledSettings labelled = job.find(LabelledSettings.class).orElseGet(LabelledSettings::defaults);
        Optional<NamedClasses> classes = job.objective() instanceof ClassObjective counted && !counted.ofSteps()
                ? NamedClasses.of(job)
                : Optional.empty();
        TrainingData data = classes.isPresent()
                ? TrainingData.classes(classes.get(), job.text(), job.data(), labelled)
                : plan.kind() == MethodKind.REWARD_MODEL
                        ? TrainingData.forScores(kind(plan), job.text(), job.data(), labelled, reads,
                                ScoreSettings.reading(job).input())
                        : TrainingData.load(kind(plan), job.text(), job.data(), labelled, reads);
        String groupBy = job.run().groupBy();
        List<Example> units = data.units(job.data());
        int rows = job.data().packing() ? units.size() : data.order().size();
        List<Packed> packed = units.stream().map(Example::packed).toList();
        int heldOut = data.evaluation().map(held -> job.data().packing()
                ? (int) Math.ceilDiv(held.tokens(), data.binLength(job.data()))
                : held.size()).orElse(0);
        return new RowLengths(sample.training(rows), sample.heldOut(heldOut),
                packed.stream().mapToInt(Packed::tokens).average().orElse(1),
                job.data().packing()
                        ? 0
                        : shared(units, ScoreSettings.rowsPerPrompt(job)),
                packed.stream().mapToInt(Packed::trained).average().orElse(1),
                job.data().packing() ? data.binLength(job.data()) : most(packed, Packed::length),
                most(packed, Packed::trained), reasons(data.template(), job.data()),
                data.report().mapping().withUsed(groupBy.isEmpty() ? RowGroups.COLUMN : groupBy).lines().stream()
                        .map(line -> Notice.info("plan: " + line)).toList());
    }

    private static DataKind kind(RunPlan plan) {
        return switch (plan.kind()) {
            case PAIRS -> DataKind.PREFERENCES;
            case LABELS -> DataKind.JUDGED;
            case OFFLINE_RL -> DataKind.GRADED;
            case REWARD_MODEL -> ScoreKind.of(plan.settings().objective()).data();
            default -> DataKind.DEMONSTRATIONS;
        };
    }

    private static int most(List<Packed> rows, ToIntBiFunction<Packed, Integer> ofSequence) {
        return rows.stream()
                .flatMapToInt(row -> IntStream.range(0, row.sequences()).map(i -> ofSequence.applyAsInt(row, i)))
                .reduce(1, Math::max);
    }

    private static RowLengths prompts(JobSettings job, DataSample sample) {
        PromptText text = PromptText.load(job.text(), job.data());
        List<PromptRow> all = text.training();
        List<PromptRow> rows = RowList.spaced(all, SAMPLE);
        List<int[]> ids = rows.stream().map(PromptRow::ids).toList();
        int answer = rows.stream().map(PromptRow::prompt).map(Sample::expected)
                .mapToInt(text.tokenizer().longTexts()::count).max().orElse(0);
        return new RowLengths(sample.training(text.mixture().map(Mixture::size).orElse(all.size())),
                sample.heldOut(text.evaluation().size()),
                ids.stream().mapToInt(row -> row.length).average().orElse(1), shared(ids), 0,
                Stream.concat(rows.stream(), text.evaluation().stream()).mapToInt(row -> row.ids().length).max()
                        .orElse(1),
                answer, reasons(text.template(), job.data()), List.of());
    }

    /** The rows in a group of {@code rows_per_prompt} also share their prompt and their equal answers. */
    private static double shared(List<Example> rows, int rowsPerPrompt) {
        double beginning = shared(rows.stream().map(row -> row.packed().ids()).toList());
        if (rowsPerPrompt == 1 || rows.isEmpty()) { return beginning; }
        return EpochBatches.promptGroups(rows, IntStream.range(0, rows.size()).toArray(), rowsPerPrompt).stream()
                .mapToDouble(group -> {
                    PrefixTree tree = new PrefixTree();
                    group.forEach(row -> tree.add(rows.get(row).packed()));
                    return beginning + tree.saved();
                }).sum() / rows.size();
    }

    /** Compares distant rows, because neighbours in a sorted file have more in common than the rows of a step. */
    private static double shared(List<int[]> rows) {
        int half = rows.size() / 2;
        return IntStream.range(0, half).map(i -> Math.max(0, Arrays.mismatch(rows.get(i), rows.get(i + half))))
                .average().orElse(0);
    }

    private static boolean reasons(Optional<ChatTemplate> template, DataSettings data) {
        return template.filter(each -> each.replyFormat().mentionsReasoning(each.source())).isPresent()
                && ThinkingSwitch.NAMES.stream().map(data.chatTemplateKwargs()::get)
                        .noneMatch("false"::equalsIgnoreCase);
    }
}
