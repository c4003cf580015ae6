package dev.hone.pipeline.compare;

import module java.base;
import dev.hone.config.Config;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.StoredManifest;
import dev.hone.model.hub.WeightFormat;
import dev.hone.model.layer.Quantisation;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.Rater;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.text.data.Sample;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.report.Verdict;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.Measurement.Reply;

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
        Optional<List<Rater.Group>> written = answers(text, planned);
        if (written.isEmpty()) { return Optional.empty(); }
        List<Rater.Group> groups = select(written.get(), planned, draw -> !settings().byPeople() || !draw.isGreedy());
        List<Rater.Group> samples = select(written.get(), planned, draw -> !draw.isGreedy());
        Optional<Set<RewardInput>> harmful = judge.harmful(groups);
        if (harmful.isEmpty()) { return Optional.empty(); }
        List<Contestant> models = new ArrayList<>();
        for (int i = 0; i < names().size(); i++) {
            models.add(new Contestant(names().get(i), replies(groups, i), replies(samples, i), checks(i), knowsJudge(i)));
        }
        Optional<List<Ranking>> rankings = rater.isPresent()
                ? rater.get().rate(groups, settings().ratings(), context)
                : judge.rank(groups, harmful.get());
        return rankings.map(all -> new Contest(models, all, earlier, harmful.get(), rater.isPresent()));
    }

    private static List<Rater.Group> select(List<Rater.Group> groups, List<Draw> draws, Predicate<Draw> wanted) {
        return IntStream.range(0, groups.size()).filter(i -> wanted.test(draws.get(i))).mapToObj(groups::get).toList();
    }

    private static List<Reply> replies(List<Rater.Group> groups, int model) {
        List<Sample> rows = groups.stream().map(Rater.Group::row).toList();
        return groups.stream().map(group -> Reply.of(rows.indexOf(group.row()), group.row(),
                PromptRow.dialogue(group.row().messages()), group.answers().get(model))).toList();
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

    /** Whether a model's training had the judge as a reward, or ratings from a stage of this pipeline. */
    private boolean knowsJudge(int model) {
        StoredManifest run = stage(CompareStage.models(config).get(model)).map(StoredManifest::read).orElse(StoredManifest.NONE);
        Optional<Path> scorer = sibling(run.text("reward_model"));
        Stream<String> rules = rater.isPresent() ? Stream.of(settings().rater()) : settings().reward().stream();
        if (run.settings().get("reward") instanceof List<?> own && rules.anyMatch(own::contains)) { return true; }
        if (rater.isEmpty()) { return scorer.isPresent() && scorer.equals(settings().rewardModel().map(Path::toString).flatMap(this::sibling)); }
        return !run.text("ratings_folder").isEmpty() || scorer.map(StoredManifest::read).orElse(run).digests().keySet()
                .stream().flatMap(file -> sibling(file).stream()).map(RatingFolder::ofStage).anyMatch(Files::isDirectory);
    }

    /** The stage with a stored path's file. The pipeline may have moved since. */
    private Optional<Path> sibling(String path) {
        return Optional.ofNullable(new File(path).getParentFile()).map(folder -> settings().out().resolveSibling(folder.getName()));
    }

    private List<Verdict.Check> checks(int model) {
        return stage(CompareStage.models(config).get(model)).filter(_ -> model > 0)
                .flatMap(folder -> Verdict.readOfBaseline(folder).or(() -> Verdict.read(folder))).map(Verdict::checks)
                .orElse(List.of());
    }
}
