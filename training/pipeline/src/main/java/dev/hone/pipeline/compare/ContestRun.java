package dev.hone.pipeline.compare;

import module java.base;

import dev.hone.config.Config;
import dev.hone.pipeline.rater.AnswerSampler;
import dev.hone.pipeline.rater.AnswerSampler.Draw;
import dev.hone.pipeline.rater.GuidelineJudge;
import dev.hone.pipeline.rater.Rater;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.stored.StoredVerdict;
import dev.hone.text.data.Sample;
import dev.hone.train.data.PromptRow;
import dev.hone.train.report.Advice;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.run.InputDigests;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.verdict.CheckName;
import dev.hone.train.verdict.CheckResult;
import dev.hone.train.verdict.CheckResult.Effect;
import dev.hone.train.verdict.Measurement.Reply;
import dev.hone.train.verdict.Witness;

/** Has the answers of a comparison written and ranked. */
record ContestRun(Config config, Optional<Rater> rater, RewardJudge judge, TrainingJob.RunContext context) {
    /** The share of a time limit for generating. Loading and rating need the rest. */
    private static final double GENERATING = 0.7;

    private CompareSettings settings() { return config.get(CompareSettings.class); }

    /** Empty if the stage was stopped, or if people have not finished. */
    Optional<ContestVerdict> run() {
        ContestPrompts input = ContestPrompts.of(config, CompareStage.models(config).getFirst());
        String models = InputDigests.sha256(CompareStage.models(config).stream()
                .map(model -> InputDigests.of(List.of(AnswerSampler.files(config, model))).toString()));
        Looks looks = Looks.read(settings(), models, settings().ratedAnswers() + input.more().size());
        long begun = System.nanoTime();
        List<AnswerSet> asked = settings().byPeople() ? new RatingFolder(settings().ratings()).asked() : List.of();
        ContestAnswers writer = ContestAnswers.of(config, input, asked, context);
        List<Draw> draws = writer.draws();
        List<Draw> rated = draws.stream().filter(Draw::isDelivered).toList();
        double seconds = looks.extended() ? Double.POSITIVE_INFINITY : settings().seconds();
        if (!asked.isEmpty() && Double.isFinite(seconds)) { // another limit must not change people's prompts
            draws = draws.subList(0, asked.size() < rated.size()
                    ? draws.indexOf(rated.get(asked.size()))
                    : draws.size());
            seconds = Double.POSITIVE_INFINITY;
        }
        Optional<List<Rater.Group>> written = writer.groups(draws, GENERATING * seconds);
        if (written.isEmpty()) { return Optional.empty(); }
        List<Rater.Group> groups = select(written.get(), draws, Draw::isDelivered);
        looks.write(settings().out());
        Optional<ContestVerdict> result = rank(groups, select(written.get(), draws, draw -> !draw.isDelivered()), input,
                looks)
                .map(contest -> new ContestVerdict(contest, contest.matches(),
                        rater.map(Rater::name).orElseGet(judge::name),
                        rater.filter(GuidelineJudge.class::isInstance).map(GuidelineJudge.class::cast),
                        CompareStage.groups(config), settings().out().getFileName().toString(),
                        continuing(contest, writer), remarks(contest, writer)));
        if (result.isEmpty() || settings().bestOf() == 1) { return result; }
        return new PickCheck(writer, rater.orElseThrow())
                .measure(result.get().winner(), rated.subList(0, groups.size()),
                        GENERATING * (seconds - (System.nanoTime() - begun) / 1e9))
                .map(result.get()::with);
    }

    private Optional<String> missing() {
        return settings().byPeople() ? new RatingFolder(settings().ratings()).missing() : Optional.empty();
    }

    private List<CheckResult> remarks(Contest contest, ContestAnswers writer) {
        List<CheckResult> remarks = new ArrayList<>(
                List.of(CheckResult.of(Verdict.Check.of("decoding", Status.REMARK, writer.describe()))));
        missing().ifPresent(claim -> remarks.add(CheckResult.doubtful(CheckName.JUDGE, claim).with(Effect.MENTIONED)));
        long unscored = contest.rankings().stream().filter(each -> each.state() == Ranking.State.SKIPPED).count();
        if (unscored > 0) {
            remarks.add(CheckResult
                    .doubtful(CheckName.JUDGE,
                            unscored + " of " + contest.rankings().size() + " prompts have no rating")
                    .with(!settings().byPeople() && unscored > contest.rankings().size() / 5
                            ? Effect.UNMEASURED
                            : Effect.MENTIONED));
        }
        return remarks;
    }

    private Optional<Contest> rank(List<Rater.Group> groups, List<Rater.Group> samples, ContestPrompts input,
            Looks looks) {
        RatedAnswers earlier = RatedAnswers.read(settings(), config.get(DataSettings.class), input.text().modelText());
        Optional<Set<RewardInput>> harmful = judge.harmful(groups);
        if (harmful.isEmpty()) { return Optional.empty(); }
        List<Contestant> models = new ArrayList<>();
        for (String name : settings().names()) {
            int i = models.size();
            Path model = CompareStage.models(config).get(i);
            Optional<Path> stage = settings().stage(model).filter(_ -> i > 0);
            List<Verdict.Check> own = stage.flatMap(StoredVerdict::read).map(Verdict::checks).orElse(List.of());
            models.add(new Contestant(name, replies(groups, i), replies(samples, i),
                    stage.flatMap(StoredVerdict::readOfBaseline).map(Verdict::checks).orElse(own), own,
                    i > 0 && Witness.knows(settings().judges(), model)));
        }
        Optional<List<Ranking>> rankings = rater.isPresent()
                ? rater.get().rate(groups, settings().ratings(), context)
                : judge.rank(groups, harmful.get());
        if (rankings.isEmpty()) { return Optional.empty(); }
        Looks now = looks.after(rankings.get(), missing().isPresent());
        now.write(settings().out());
        return Optional.of(new Contest(models, rankings.get(), earlier, harmful.get(), rater.isPresent(),
                now.repeated(), input.borrowsPrompt()));
    }

    /** The flags that continue an undecided comparison. */
    private Advice continuing(Contest contest, ContestAnswers writer) {
        String stage = settings().out().getFileName() + ".";
        if (Math.min(contest.rankings().size(), settings().ratedAnswers()) < writer.heldOut().size()
                || contest.rankings().stream().anyMatch(each -> each.state() == Ranking.State.OPEN)) {
            return Advice.of("To compare more answers, repeat the command with").with("resume", true)
                    .with(stage + "comparisons", 2 * settings().ratedAnswers());
        }
        return settings().morePrompts().isEmpty()
                ? Advice.of("To compare on a file of new prompts too, repeat the command with").with("resume", true)
                        .with(stage + "more_prompts", "FILE")
                : Advice.of("To compare further, add prompts to " + settings().morePrompts().getLast()
                        + ", and repeat the command with").with("resume", true);
    }

    private static List<Rater.Group> select(List<Rater.Group> groups, List<Draw> draws, Predicate<Draw> wanted) {
        return IntStream.range(0, groups.size()).filter(i -> wanted.test(draws.get(i))).mapToObj(groups::get).toList();
    }

    private static List<Reply> replies(List<Rater.Group> groups, int model) {
        Map<Sample, Integer> rows = new IdentityHashMap<>();
        return groups.stream().map(group -> Reply.of(rows.computeIfAbsent(group.row(), _ -> rows.size()), group.row(),
                PromptRow.dialogue(group.row().messages()), group.answers().get(model))).toList();
    }
}
