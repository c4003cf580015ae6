package dev.hone.eval;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.eval.statistics.Ratings;
import dev.hone.eval.statistics.Ratings.Game;
import dev.hone.reward.Score;
import dev.hone.train.offline.RewardQuality.Interval;
import dev.hone.train.report.ReportPage;
import org.jspecify.annotations.Nullable;

/**
 * A comparison of several evaluations on the same questions.
 *
 * @param scores of each evaluation, by the name of its folder
 * @param ratings Bradley-Terry ratings: on each question, the answer with the higher score wins
 * @param questions number of questions that all evaluations share
 */
public record ModelTable(Map<String, List<ScoreSummary>> scores, Ratings ratings, int questions) {
    private static final String TOTAL = "reward";
    private static final Set<String> UNSUMMED = Set.of(Arena.COST, "judge", "pair_judge");
    private static final double ROUNDING = 1e-4;

    /**
     * Reads the results of {@code hone evaluate}.
     *
     * @param folders of evaluations with two or more models in all; one with {@code before} has two
     * @throws dev.hone.config.ConfigException if they have no question in common, or other rewards
     */
    public static ModelTable read(List<Path> folders) {
        Map<String, List<StoredAnswer>> all = answers(folders.stream().distinct().toList());
        new Checks().require(all.size() > 1, "runs", folders, "folders of two or more evaluations",
                "An evaluation with --before has two models and is enough.").done();
        List<StoredAnswer> first = all.values().iterator().next();
        List<PromptKey> prompts = first.stream().map(StoredAnswer::prompt).toList();
        List<List<String>> expected = first.stream().map(StoredAnswer::expected).toList();
        boolean complete = first.stream().allMatch(StoredAnswer::complete);
        Map<String, List<Optional<StoredAnswer>>> paired = new LinkedHashMap<>();
        all.forEach((name, answers) -> paired.put(name, StoredAnswer.pair(prompts, expected, complete, answers)));
        List<Integer> shared = Copies.of(prompts).rows().stream().map(List::getFirst)
                .filter(row -> paired.values().stream().allMatch(answers -> answers.get(row).isPresent())).toList();
        new Checks().require(!shared.isEmpty(), "runs", folders, "evaluations of the same questions",
                "Only questions that are in all evaluations are compared.").done();
        Map<String, List<Answer>> answered = new LinkedHashMap<>();
        paired.forEach((name, answers) -> answered.put(name,
                shared.stream().map(row -> answers.get(row).orElseThrow().answer()).toList()));
        requireSameRewards(answered, folders);
        Map<String, List<ScoreSummary>> scores = new LinkedHashMap<>();
        answered.forEach((name, answers) -> scores.put(name, scores(answers)));
        List<Game> games = new ArrayList<>();
        List<String> models = List.copyOf(answered.keySet());
        List<List<Answer>> columns = List.copyOf(answered.values());
        for (int question = 0; question < shared.size(); question++) {
            for (int i = 0; i < models.size(); i++) {
                for (int j = i + 1; j < models.size(); j++) {
                    Score one = columns.get(i).get(question).total();
                    Score other = columns.get(j).get(question).total();
                    if (one.usable() && other.usable()) {
                        games.add(new Game(models.get(i), models.get(j),
                                (1 + Math.signum(one.total() - other.total())) / 2));
                    }
                }
            }
        }
        return new ModelTable(scores, Ratings.of(games, 0), shared.size());
    }

    /** Sums of other rewards cannot be ranked. Other weights show as different sums of equal scores. */
    private static void requireSameRewards(Map<String, List<Answer>> answered, List<Path> folders) {
        Map<String, Set<String>> names = new LinkedHashMap<>();
        answered.forEach((model, answers) -> names.put(model, answers.stream()
                .flatMap(answer -> answer.scores().keySet().stream()).filter(name -> !UNSUMMED.contains(name))
                .collect(Collectors.toCollection(TreeSet::new))));
        boolean sameWeights = answered.values().stream().flatMap(List::stream).filter(answer -> answer.total().usable())
                .filter(answer -> !answer.scores().isEmpty())
                .collect(Collectors.groupingBy(Answer::scores,
                        Collectors.summarizingDouble(answer -> answer.total().total())))
                .values().stream().allMatch(sums -> sums.getMax() - sums.getMin() < ROUNDING);
        boolean sameNames = Set.copyOf(names.values()).size() == 1;
        new Checks().require(folders.size() == 1 || sameNames && sameWeights, "runs",
                sameNames ? "rewards with different weights" : "the rewards " + names,
                "evaluations with the same rewards",
                "Evaluate each model with the same --reward.").done();
    }

    /** The answers of each evaluation by its folder's name, and those of each further model by the model's name. */
    private static Map<String, List<StoredAnswer>> answers(List<Path> folders) {
        Map<String, List<StoredAnswer>> all = new LinkedHashMap<>();
        Set<String> models = new HashSet<>();
        for (Path folder : folders) {
            String name = String.valueOf(folder.toAbsolutePath().normalize().getFileName());
            all.put(all.containsKey(name) ? folder.toString() : name, EvaluationFiles.read(folder, "runs", "after"));
            models.add(EvaluationFiles.models(folder).model());
        }
        for (Path folder : folders) {
            EvaluationFiles.models(folder).before().filter(model -> models.add(model) || folders.size() == 1)
                    .ifPresent(model -> all.put(Evaluation.name(Path.of(model)) + " (before)",
                            EvaluationFiles.read(folder, "runs", "before")));
        }
        return all;
    }

    private static List<ScoreSummary> scores(List<Answer> answers) {
        Set<String> names = new LinkedHashSet<>();
        answers.forEach(answer -> names.addAll(answer.scores().keySet()));
        names.add(TOTAL);
        return names.stream()
                .map(name -> ScoreSummary.of(name, answers.stream().map(answer -> answer.score(name)).toList(),
                        List.of()))
                .toList();
    }

    /** Returns a row for each evaluation, the best first. */
    public List<Map<String, String>> rows() {
        List<String> order = new ArrayList<>(ratings.ratings().keySet());
        scores.keySet().stream().filter(name -> !order.contains(name)).forEach(order::add);
        return order.stream().map(name -> {
            Map<String, String> row = new LinkedHashMap<>();
            row.put("evaluation", name);
            @Nullable
            Interval around = ratings.intervals().get(name);
            if (around != null) {
                row.put("rank", Integer.toString(ratings.rank(name)));
                row.put("rating", String.format(Locale.ROOT, "%.0f (%.0f to %.0f)", ratings.ratings().get(name),
                        around.low(), around.high()));
            }
            scores.getOrDefault(name, List.of())
                    .forEach(score -> row.put(score.name(), ScoreSummary.number(score.value())
                            + score.range().map(" (%s)"::formatted).orElse("")));
            return row;
        }).toList();
    }

    /** Creates a page with the table and a bar chart for each score between 0 and 1. */
    public ReportPage page() {
        List<Map<String, String>> rows = rows();
        ReportPage page = new ReportPage("Comparison of models",
                rows.getFirst().get("evaluation") + " is rated highest")
                .subtitle(questions + " questions that are in all evaluations"
                        + (ratings.prior()
                                ? " · half a tie was added for each pair, because one model always won or always"
                                        + " lost"
                                : ""))
                .table("Scores", rows);
        Set<String> names = new LinkedHashSet<>();
        scores.values().forEach(all -> all.forEach(score -> names.add(score.name())));
        for (String name : names) {
            List<ReportPage.Bar> bars = new ArrayList<>();
            scores.forEach((model, all) -> all.stream()
                    .filter(score -> score.name().equals(name) && score.value() >= 0 && score.value() <= 1)
                    .forEach(score -> bars
                            .add(new ReportPage.Bar(model, score.value(), ScoreSummary.number(score.value())))));
            page.bars(name, bars);
        }
        return page;
    }
}
