package dev.hone.eval.statistics;

import module java.base;
import dev.hone.train.offline.RewardQuality.Interval;
import org.hipparchus.linear.MatrixUtils;

/**
 * Bradley-Terry ratings of several models from pairwise comparisons, on the Elo scale: a model with 400 more points
 * wins ten times as often as it loses. The mean rating is 1000. A tie is half a win for each model.
 *
 * @param ratings by model, the best first
 * @param intervals of the ratings, 95 %, by bootstrap
 * @param prior whether half a tie was added for each pair of models. Without it, ratings would be infinite if a model
 *     never lost or never won, or if groups of models never met
 */
public record Ratings(Map<String, Double> ratings, Map<String, Interval> intervals, boolean prior) {
    private static final double CENTRE = 1000;
    private static final double SCALE = 400 / Math.log(10);
    private static final double HALF_A_TIE = 0.25;
    private static final int DRAWS = 200;

    /**
     * A comparison.
     *
     * @param score of the first model: 1 = win, 0.5 = tie, 0 = loss
     */
    public record Game(String first, String second, double score) {
        public Game {
            if (first.equals(second) || !(score >= 0 && score <= 1)) {
                throw new IllegalArgumentException("a game of " + first + " against " + second + " with the score "
                        + score + ": expected two models and a score from 0 to 1");
            }
        }
    }

    /** Rates all models of the games. */
    public static Ratings of(List<Game> games, long seed) {
        List<String> models = games.stream().flatMap(game -> Stream.of(game.first(), game.second())).distinct().sorted()
                .toList();
        SplittableRandom random = new SplittableRandom(seed);
        return of(games, models, Stream.generate(() -> {
            int[] counts = new int[games.size()];
            for (int i = 0; i < counts.length; i++) { counts[random.nextInt(counts.length)]++; }
            return counts;
        }).limit(games.isEmpty() ? 0 : DRAWS));
    }

    /** @param draws for each bootstrap sample, the number of times that each game was drawn */
    static Ratings of(List<Game> games, List<String> models, Stream<int[]> draws) {
        if (games.isEmpty()) { return new Ratings(Map.of(), Map.of(), false); }
        double[][] wins = wins(games, models, Optional.empty());
        boolean prior = !connected(wins);
        double[] best = fit(wins, prior);
        List<double[]> drawn = draws.map(counts -> {
            double[][] again = wins(games, models, Optional.of(counts));
            return fit(again, prior || !connected(again));
        }).toList();
        Map<String, Double> ratings = new LinkedHashMap<>();
        Map<String, Interval> intervals = new LinkedHashMap<>();
        IntStream.range(0, models.size()).boxed().sorted(Comparator.comparingDouble(model -> -best[model]))
                .forEach(model -> {
                    ratings.put(models.get(model), best[model]);
                    intervals.put(models.get(model),
                            Sample.middle(drawn.stream().mapToDouble(each -> each[model]).toArray()));
                });
        return new Ratings(ratings, intervals, prior);
    }

    /** Returns the rank: 1 plus the number of significantly better models. */
    public int rank(String model) {
        Interval interval = Objects.requireNonNull(intervals.get(model), () -> "no games of " + model);
        return 1 + (int) intervals.values().stream().filter(other -> other.low() > interval.high()).count();
    }

    private static double[][] wins(List<Game> games, List<String> models, Optional<int[]> counts) {
        double[][] wins = new double[models.size()][models.size()];
        for (int i = 0; i < games.size(); i++) {
            Game game = games.get(i);
            int first = models.indexOf(game.first());
            int second = models.indexOf(game.second());
            double count = counts.isPresent() ? counts.get()[i] : 1;
            wins[first][second] += count * game.score();
            wins[second][first] += count * (1 - game.score());
        }
        return wins;
    }

    /** Whether each model is connected to every other one by a chain of losses. */
    private static boolean connected(double[][] wins) {
        boolean[][] above = new boolean[wins.length][wins.length];
        for (int i = 0; i < wins.length; i++) {
            for (int j = 0; j < wins.length; j++) { above[i][j] = i == j || wins[i][j] > 0; }
        }
        for (int k = 0; k < wins.length; k++) {
            for (int i = 0; i < wins.length; i++) {
                for (int j = 0; j < wins.length; j++) { above[i][j] |= above[i][k] && above[k][j]; }
            }
        }
        return Arrays.stream(above).allMatch(row -> IntStream.range(0, row.length).allMatch(j -> row[j]));
    }

    /** The maximum-likelihood estimate. The penalty keeps the sum of the strengths at 0. */
    private static double[] fit(double[][] wins, boolean prior) {
        int models = wins.length;
        double added = prior ? HALF_A_TIE : 0;
        List<Regression.Row> pairs = new ArrayList<>();
        for (int i = 0; i < models; i++) {
            for (int j = 0; j < i; j++) {
                double[] lead = new double[models];
                lead[i] = 1;
                lead[j] = -1;
                pairs.add(new Regression.Row(lead, wins[i][j] + added, wins[i][j] + wins[j][i] + 2 * added));
            }
        }
        return Arrays
                .stream(Regression.fit(pairs, MatrixUtils.createRealMatrix(models, models).scalarAdd(1.0 / models)))
                .map(each -> CENTRE + SCALE * each).toArray();
    }
}
