package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Config;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;

/** Lets the models of a comparison answer one after another, and has the answers ranked. */
record ContestRun(Config config, Optional<Rater> rater, RewardJudge judge, TrainingJob.RunContext context) {
    private static final int MOST_SAMPLES = 4;
    /** The share of a time limit for generating. Loading and rating need the rest. */
    private static final double GENERATING = 0.7;

    private CompareSettings settings() { return config.get(CompareSettings.class); }

    /** Empty if the stage was stopped, or if people have not finished. */
    Optional<Contest> run() {
        PromptText text = AnswerSampler.prompts(config);
        RatedAnswers earlier = RatedAnswers.read(settings(), config.get(DataSettings.class), text.modelText());
        List<Draw> planned = draws(text.training());
        return answers(text, planned).flatMap(groups -> judge.costs(groups).flatMap(costs -> {
            List<Draw> draws = planned.subList(0, groups.size());
            List<Contestant> models = IntStream.range(0, names().size())
                    .mapToObj(i -> new Contestant(names().get(i),
                            groups.stream().map(group -> group.answers().get(i)).toList(),
                            costs.stream().map(group -> group.get(i)).toList(), checks(i)))
                    .toList();
            return rank(draws, groups, models)
                    .map(rankings -> new Contest(models, rankings, new DamageChecks(draws, earlier),
                            rater.isPresent()));
        }));
    }

    /** Each prompt gets a sample and a greedy answer. If the prompts are few, further samples follow. */
    private List<Draw> draws(List<PromptRow> rows) {
        Set<String> seen = new HashSet<>();
        List<PromptRow> prompts = rows.stream().filter(row -> seen.add(Arrays.toString(row.ids())))
                .collect(Collectors.toCollection(ArrayList::new));
        Collections.shuffle(prompts, new Random(config.get(AnswerSampler.Settings.class).seed()));
        Stream<Draw> first = prompts.stream().flatMap(row -> Stream.of(new Draw(row, 0), Draw.greedy(row)));
        if (settings().byPeople()) { return first.limit(2L * settings().ratedAnswers()).toList(); }
        return Stream.concat(first, IntStream.range(1, MOST_SAMPLES).boxed()
                .flatMap(sample -> prompts.stream().map(row -> new Draw(row, sample)))).limit(settings().ratedAnswers())
                .toList();
    }

    /** The answers to the first draws, as far as all models have come in their time. */
    private Optional<List<Rater.Group>> answers(PromptText text, List<Draw> planned) {
        List<Path> models = CompareStage.models(config);
        double seconds = GENERATING * settings().seconds() / models.size();
        int count = planned.size();
        int asked = settings().byPeople() ? new RatingFolder(settings().ratings()).asked().size() : 0;
        if (asked > 0 && Double.isFinite(seconds)) { // another limit must not change the prompts that people have rated
            count = Math.min(count, 2 * asked);
            seconds = Double.POSITIVE_INFINITY;
        }
        List<List<RewardInput>> answers = new ArrayList<>();
        for (Path model : models) {
            Stage.notices(context).accept(names().get(answers.size()) + " writes " + count + " answers");
            try (AnswerSampler.Source source = new AnswerSampler(asTrained(model, models.getLast()), text,
                    settings().out(), context).open(model)) {
                Optional<List<RewardInput>> written = source.answers(planned.subList(0, count), seconds);
                if (written.isEmpty()) { return Optional.empty(); }
                answers.add(written.get());
                count = written.get().size();
            }
        }
        if (count < planned.size()) {
            Stage.notices(context).accept("the time limit allows " + count + " of " + planned.size() + " answers");
        }
        List<String> names = names();
        return Optional.of(IntStream.range(0, count).mapToObj(i -> new Rater.Group(planned.get(i).prompt().prompt(),
                names, answers.stream().map(each -> each.get(i)).toList())).toList());
    }

    /** A whole model is quantised like the base of a QLoRA candidate, because it may not fit otherwise. */
    private Config asTrained(Path model, Path last) {
        Quantisation.Kind kind = WeightFormat.trained(AnswerSampler.files(config, last).model()).kind();
        boolean open = !AdapterFolder.isAdapter(AnswerSampler.files(config, model).model())
                && config.get(AnswerSampler.Settings.class).quantisation() == WeightFormat.AUTO;
        if (!open || kind != Quantisation.Kind.NF4 && kind != Quantisation.Kind.INT8) { return config; }
        Stage.notices(context).accept("it is quantised as in the training, so the comparison ignores the cost of that."
                + " If the dense model fits, set --" + settings().out().getFileName() + ".quantisation none");
        return config.with(Map.of("quantisation", WeightFormat.valueOf(kind.name())));
    }

    /** People rate only the samples. The greedy answers are still checked for damage. */
    private Optional<Map<Draw, Ranking>> rank(List<Draw> draws, List<Rater.Group> groups, List<Contestant> models) {
        List<Integer> rated = IntStream.range(0, draws.size())
                .filter(i -> !settings().byPeople() || !draws.get(i).isGreedy()).boxed().toList();
        Optional<List<Ranking>> rankings = rater.isPresent()
                ? rater.get().rate(rated.stream().map(groups::get).toList(), settings().ratings(), context)
                : judge.rank(groups, models);
        return rankings.map(all -> IntStream.range(0, all.size()).boxed()
                .collect(Collectors.toMap(i -> draws.get(rated.get(i)), all::get)));
    }

    /** The folder of the stage that has trained a candidate. */
    private Optional<Path> stage(Path model) {
        return Optional.ofNullable(model.getParent()).filter(folder -> model.endsWith("model")
                && Objects.equals(folder.getParent(), settings().out().getParent()));
    }

    private List<String> names() {
        return Stream.concat(Stream.of(Contestant.INPUT), settings().candidates().stream()
                .map(model -> stage(Path.of(model)).map(folder -> folder.getFileName().toString())
                        .orElse(Hub.named(model))))
                .toList();
    }

    private List<Verdict.Check> checks(int model) {
        return stage(CompareStage.models(config).get(model)).filter(_ -> model > 0)
                .flatMap(folder -> Verdict.readOfBaseline(folder).or(() -> Verdict.read(folder))).map(Verdict::checks)
                .orElse(List.of());
    }
}
