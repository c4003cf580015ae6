package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.io.Notice;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.rater.RoundPair;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.data.Sample;
import dev.hone.train.data.PromptRow;
import dev.hone.train.report.Advice;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.verdict.Collapse;
import dev.hone.train.verdict.TrainedPrompts;

/**
 * Lets the models of a comparison answer one after another, as they answer their users.
 *
 * @param prompts one entry for each model
 * @param asked the answers that people have got so far
 * @param replaced receives the models of which people rate samples
 */
record ContestAnswers(Config config, List<ContestPrompts> prompts, List<AnswerSet> asked, Set<Integer> replaced,
        TrainingJob.RunContext context) {
    private static final int MOST_SAMPLES = 4;

    static ContestAnswers of(Config config, ContestPrompts input, List<AnswerSet> asked,
            TrainingJob.RunContext context) {
        return new ContestAnswers(config, Stream.concat(Stream.of(input), CompareStage.models(config).stream().skip(1)
                .map(model -> ContestPrompts.of(config, model))).toList(), asked, new HashSet<>(), context);
    }

    CompareSettings settings() { return config.get(CompareSettings.class); }

    Sampling decoding(int model) {
        Sampling own = AnswerSampler.decoding(prompts.get(model).text());
        return settings().answerTemperature().map(own::withTemperature).orElse(own);
    }

    /** The decodings of all models, for the report. */
    String describe() {
        if (!replaced.isEmpty()) { return "people have rated samples, which can differ from the greedy answers"; }
        return IntStream.range(0, prompts.size()).mapToObj(this::decoding)
                .map(each -> each.greedy() ? "greedily" : "at temperature " + Advice.format(each.temperature()))
                .distinct()
                .collect(Collectors.joining(" or ", "the models have answered ", ", as they do in use"));
    }

    /** The held-out prompts in a random order. Those that people have got come first, so their ratings count. */
    List<PromptRow> heldOut() {
        Map<UUID, Integer> places = new HashMap<>();
        asked.forEach(set -> places.putIfAbsent(RoundPair.key(set.prompt()), places.size()));
        long seed = config.get(AnswerSampler.Settings.class).seed();
        return usable(AnswerSampler.shuffled(prompts.getFirst().text().training(), seed)).stream()
                .sorted(Comparator.comparingInt(row -> places.isEmpty()
                        ? 0
                        : places.getOrDefault(
                                RoundPair.key(AnswerSet.of(row.prompt(), List.of()).prompt()), places.size())))
                .toList();
    }

    /** The different prompts that all models can read. */
    private List<PromptRow> usable(List<PromptRow> rows) {
        Set<String> seen = new HashSet<>();
        return rows.stream().filter(row -> prompts.stream().allMatch(each -> each.find(row).isPresent()))
                .filter(row -> seen.add(Arrays.toString(row.ids()))).toList();
    }

    /**
     * Each prompt gets a rated answer, and the first ones also a sample that shows the variety. If the prompts are few
     * and a model samples by default, further rated answers follow.
     */
    List<Draw> draws() {
        List<PromptRow> heldOut = heldOut().stream().limit(settings().ratedAnswers()).toList();
        List<Draw> draws = new ArrayList<>();
        for (PromptRow row : withMore(heldOut)) {
            if (draws.size() < 2 * Collapse.ENOUGH) { draws.add(new Draw(row, 0, false)); }
            draws.add(Draw.delivered(row, 0));
        }
        boolean varies = IntStream.range(0, prompts.size()).anyMatch(model -> !decoding(model).greedy());
        if (varies && (!settings().byPeople() || settings().comparisons().isPresent())) {
            IntStream.range(1, MOST_SAMPLES).boxed()
                    .flatMap(sample -> heldOut.stream().map(row -> Draw.delivered(row, sample)))
                    .limit(settings().ratedAnswers() - heldOut.size()).forEach(draws::add);
        }
        return draws;
    }

    private List<PromptRow> withMore(List<PromptRow> heldOut) {
        List<PromptRow> more = prompts.getFirst().more();
        if (more.isEmpty()) { return heldOut; }
        Predicate<Sample> trained = Stream.concat(CompareStage.models(config).stream(),
                settings().rewardModel().stream())
                .map(model -> TrainedPrompts.of(model, List.of()).has()).reduce(_ -> false, Predicate::or);
        List<PromptRow> all = usable(
                Stream.concat(heldOut.stream(), more.stream().filter(row -> !trained.test(row.prompt()))).toList());
        int left = heldOut.size() + more.size() - all.size();
        if (left > 0) {
            Stage.notices(context).notice(Notice.warning("data", left + " of the " + more.size()
                    + " rows of more_prompts"
                    + " are left out, because they were trained on, repeat a prompt or are too long"));
        }
        return all;
    }

    /** The answers to the first draws, as far as all models have come in their time. Empty if the stage was stopped. */
    Optional<List<Rater.Group>> groups(List<Draw> planned, double seconds) {
        List<String> names = settings().names();
        List<List<RewardInput>> answers = new ArrayList<>();
        int count = planned.size();
        for (int model = 0; model < names.size(); model++) {
            Stage.notices(context).accept(names.get(model) + " writes " + count + " answers");
            var written = write(model, planned.subList(0, count), decoding(model), seconds / names.size());
            if (written.isEmpty()) { return Optional.empty(); }
            answers.add(written.get());
            count = written.get().size();
        }
        if (count < planned.size()) {
            Stage.notices(context).accept("the time limit allows " + count + " of " + planned.size() + " answers");
        }
        return Optional.of(IntStream.range(0, count).mapToObj(i -> new Rater.Group(planned.get(i).prompt().prompt(),
                names, answers.stream().map(each -> each.get(i)).toList())).toList());
    }

    Optional<List<RewardInput>> write(int model, List<Draw> draws, Sampling decoding, double seconds) {
        List<Path> models = CompareStage.models(config);
        try (AnswerSampler.Source source = new AnswerSampler(
                asTrained(config, models.get(model), Stage.notices(context)),
                prompts.get(model).text(), settings().out(), context).open(models.get(model), decoding)) {
            List<Draw> encoded = prompts.get(model).encode(draws);
            if (encoded.stream().anyMatch(source::isReplaced)) { replaced.add(model); }
            return source.answers(encoded, seconds);
        }
    }

    /** A whole model is quantised like the base of a QLoRA candidate, because it may not fit otherwise. */
    static Config asTrained(Config config, Path model, Consumer<String> notes) {
        Path last = CompareStage.models(config).getLast();
        Quantisation.Kind kind = WeightFormat.trained(AnswerSampler.files(config, last).model()).kind();
        boolean open = !AdapterFolder.isAdapter(AnswerSampler.files(config, model).model())
                && config.get(AnswerSampler.Settings.class).quantisation() == WeightFormat.AUTO;
        if (!open || kind != Quantisation.Kind.NF4 && kind != Quantisation.Kind.INT8) { return config; }
        notes.accept("it is quantised as in the training, so the comparison ignores the cost of that."
                + " If the dense model fits, set --" + config.get(CompareSettings.class).out().getFileName()
                + ".quantisation none");
        return config.with(Map.of("quantisation", WeightFormat.valueOf(kind.name())));
    }
}
