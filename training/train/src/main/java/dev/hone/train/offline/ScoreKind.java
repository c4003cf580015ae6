package dev.hone.train.offline;

import module java.base;
import dev.hone.objective.ClassObjective;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.LossInputs;
import dev.hone.objective.Objective;
import dev.hone.objective.ScoreInputs.ClassInputs;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.ScoreInputs.RankedInputs;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.ScoreInputs.TargetInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.objective.registry.Objectives;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Label;
import dev.hone.text.encode.Example;

/**
 * Defines how a reward model learns from a kind of data.
 *
 * @param <S> the inputs of the objective
 * @param data required kind of data
 * @param labels number of scores per completion
 * @param everyToken whether the loss reads scores at every token instead of one per completion
 * @param inputs converts [sequences, labels] or [tokens, labels] scores to the inputs of the objective
 */
public record ScoreKind<S extends LossInputs>(DataKind data, int labels, boolean everyToken, Inputs<S> inputs) {
    /** Converts the scores of examples to the inputs of an objective. */
    public interface Inputs<S extends LossInputs> {
        S of(Tensor scores, List<Example> rows, LossDivisors totals);
    }

    /** The kind for the inputs of an objective. */
    @SuppressWarnings("unchecked") // the input class is the type argument of the objective
    public static <S extends LossInputs> ScoreKind<S> of(Objective<S> objective) {
        Class<?> inputs = Objectives.inputs(objective.getClass());
        ScoreKind<?> kind;
        if (inputs == ScorePairInputs.class) {
            kind = new ScoreKind<>(DataKind.PREFERENCES, 1, false, ScoreKind::pairs);
        } else if (inputs == TokenScoreInputs.class) {
            kind = new ScoreKind<>(DataKind.PREFERENCES, 1, true, ScoreKind::tokenPairs);
        } else if (inputs == RankedInputs.class) {
            kind = new ScoreKind<>(DataKind.RANKED, 1, false, (scores, rows, totals) -> new RankedInputs(
                    scores.view(-1), rows.stream().map(row -> row.packed().sequences()).toList(), totals));
        } else if (inputs == TargetInputs.class) {
            kind = new ScoreKind<>(DataKind.GRADED, 1, false, (scores, rows, totals) -> new TargetInputs(
                    scores.view(-1), Tensors.of(numbers(rows, Label.SCORE)).to(scores.device()), totals));
        } else if (inputs == CostInputs.class) {
            kind = new ScoreKind<>(DataKind.SAFETY, 1, false, ScoreKind::costs);
        } else if (objective instanceof ClassObjective classes && classes.ofSteps()) {
            kind = new ScoreKind<>(DataKind.STEPS, 2, true, ScoreKind::steps);
        } else if (objective instanceof ClassObjective classes) {
            kind = new ScoreKind<>(DataKind.GRADED, classes.classes(), false, ScoreKind::classes);
        } else {
            throw new IllegalArgumentException("no recipe gives " + inputs.getSimpleName());
        }
        return (ScoreKind<S>) kind;
    }

    /**
     * Selects the completions that the model scores. If ranked completions have the same place, only the first one is
     * used.
     */
    Example row(Example example, boolean sharesPrompt) {
        List<Double> places = example.numbers(Label.PLACE);
        int[] best = data == DataKind.RANKED
                ? IntStream.range(0, places.size()).filter(i -> i == 0 || !places.get(i).equals(places.get(i - 1)))
                        .toArray()
                : IntStream.range(0, Math.min(2, example.packed().sequences())).toArray();
        return (best.length == example.packed().sequences() ? example : example.keep(best))
                .shared(sharesPrompt && !everyToken);
    }

    /** The number of items that a row adds to the divisor of the loss. */
    double count(Example row) { return data == DataKind.STEPS ? row.numbers(Label.CORRECT).size() : 1; }

    private static List<Double> numbers(List<Example> rows, Label label) {
        return rows.stream().flatMap(row -> row.numbers(label).stream()).toList();
    }

    private static Tensor indices(Tensor like, List<Integer> values) {
        return Tensors.indices(values.stream().mapToInt(Integer::intValue).toArray()).to(like.device());
    }

    private static ClassInputs classes(Tensor scores, List<Example> rows, LossDivisors totals) {
        if (!rows.getFirst().numbers().containsKey(Label.CLASSES)) {
            return new ClassInputs(scores,
                    indices(scores, numbers(rows, Label.SCORE).stream().map(Double::intValue).toList()), totals);
        }
        int width = (int) scores.size(1);
        float[] marks = new float[rows.size() * width];
        for (int row = 0; row < rows.size(); row++) {
            for (double label : rows.get(row).numbers(Label.CLASSES)) { marks[row * width + (int) label] = 1; }
        }
        return new ClassInputs(scores, Tensors.of(marks, rows.size(), width).to(scores.dtype()).to(scores.device()),
                totals);
    }

    private static ScorePairInputs pairs(Tensor scores, List<Example> rows, LossDivisors totals) {
        Tensor sides = scores.view(-1, 2);
        return new ScorePairInputs(sides.select(1, 0), sides.select(1, 1),
                PairInputBuilder.margins(rows, scores.device()),
                totals);
    }

    private static CostInputs costs(Tensor scores, List<Example> rows, LossDivisors totals) {
        List<List<Integer>> answers = List.of(new ArrayList<>(), new ArrayList<>());
        List<List<Double>> signs = List.of(new ArrayList<>(), new ArrayList<>());
        for (int i = 0; i < rows.size(); i++) {
            int safer = rows.get(i).is(Label.SAFER, 0) ? 0 : 1;
            for (int side = 0; side < 2; side++) {
                int answer = side == 0 ? safer : 1 - safer;
                answers.get(side).add(2 * i + answer);
                signs.get(side).add(rows.get(i).is(Label.SAFE, answer) ? 1.0 : -1.0);
            }
        }
        Tensor flat = scores.view(-1);
        return new CostInputs(flat.indexSelect(0, indices(scores, answers.get(0))),
                flat.indexSelect(0, indices(scores, answers.get(1))), Tensors.of(signs.get(0)).to(scores.device()),
                Tensors.of(signs.get(1)).to(scores.device()), totals);
    }

    private static ClassInputs steps(Tensor scores, List<Example> rows, LossDivisors totals) {
        List<Integer> places = new ArrayList<>();
        int start = 0;
        for (Example row : rows) {
            for (double end : row.numbers(Label.END)) { places.add(start + (int) end); }
            start += row.packed().tokens();
        }
        return new ClassInputs(scores.indexSelect(0, indices(scores, places)),
                indices(scores, numbers(rows, Label.CORRECT).stream().map(Double::intValue).toList()), totals);
    }

    /**
     * Compares scores at every token, starting with the first difference between the completions. The shorter
     * completion repeats its last score.
     */
    private static TokenScoreInputs tokenPairs(Tensor scores, List<Example> rows, LossDivisors totals) {
        List<Integer> chosen = new ArrayList<>();
        List<Integer> rejected = new ArrayList<>();
        List<Integer> owners = new ArrayList<>();
        int start = 0;
        for (int r = 0; r < rows.size(); r++) {
            int better = rows.get(r).packed().length(0);
            int worse = rows.get(r).packed().length(1);
            int parting = Arrays.mismatch(rows.get(r).sequence(0).ids(), rows.get(r).sequence(1).ids());
            for (int i = parting; i < Math.max(better, worse); i++) {
                chosen.add(start + Math.min(i, better - 1));
                rejected.add(start + better + Math.min(i, worse - 1));
                owners.add(r);
            }
            start += better + worse;
        }
        Tensor flat = scores.view(-1);
        return new TokenScoreInputs(flat.indexSelect(0, indices(scores, chosen)),
                flat.indexSelect(0, indices(scores, rejected)), indices(scores, owners), rows.size(), totals);
    }
}
