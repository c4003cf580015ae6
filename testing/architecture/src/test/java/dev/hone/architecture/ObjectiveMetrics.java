package dev.hone.architecture;

import module java.base;
import dev.hone.objective.AlignedInputs;
import dev.hone.objective.ScoreInputs.ClassInputs;
import dev.hone.objective.CompletionInputs;
import dev.hone.objective.ScoreInputs.CostInputs;
import dev.hone.objective.IlqlInputs;
import dev.hone.objective.MetricTotals;
import dev.hone.objective.Objective;
import dev.hone.objective.PairInputs;
import dev.hone.objective.ScoreInputs.RankedInputs;
import dev.hone.objective.RolloutInputs;
import dev.hone.tensor.RunningMeanStd;
import dev.hone.objective.ScoreInputs.ScorePairInputs;
import dev.hone.objective.LossInputs;
import dev.hone.objective.LossDivisors;
import dev.hone.objective.ScoreInputs.TargetInputs;
import dev.hone.objective.ScoreInputs.TokenScoreInputs;
import dev.hone.objective.TeacherInputs;
import dev.hone.objective.TokenInputs;
import dev.hone.objective.UnpairedInputs;
import dev.hone.objective.XpoInputs;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;

/** The names under which an objective reports, read from what it reports about two rows. */
final class ObjectiveMetrics {
    private static final LossDivisors TOTALS = new LossDivisors(2, 4);

    private ObjectiveMetrics() {}

    static List<String> of(Objective<?> objective) {
        try (Scope scope = Scope.open()) {
            return List.copyOf(report(objective).reported().keySet());
        }
    }

    /** What the objective is computed from. */
    private static Class<?> inputs(Class<?> objective) {
        return Arrays.stream(objective.getMethods())
                .filter(method -> method.getName().equals("compute") && !method.isBridge()).findFirst().orElseThrow()
                .getParameterTypes()[0];
    }

    @SuppressWarnings("unchecked") // the inputs are of the type that its compute takes
    private static MetricTotals report(Objective<?> objective) {
        return ((Objective<LossInputs>) objective).metrics(example(inputs(objective.getClass()))).read();
    }

    private static LossInputs example(Class<?> type) {
        return switch (type.getSimpleName()) {
            case "TokenInputs" -> new TokenInputs(numbers(-1, -2), numbers(-3, -3), numbers(1, 1), 2);
            case "TeacherInputs" -> new TeacherInputs(Tensors.of(new double[4], 2, 2), Tensors.of(new double[4], 2, 2),
                    numbers(1, 1), 2, Optional.empty());
            case "AlignedInputs" -> new AlignedInputs(Tensors.of(new double[4], 2, 2), Tensors.of(new double[4], 2, 2),
                    new AlignedInputs.Common(places(0), places(1), places(1), places(0)), numbers(1, 1),
                    Tensors.of(new double[1]).sum());
            case "PairInputs" -> new PairInputs(completions(), completions(), Optional.of(completions()),
                    Optional.of(numbers(1, 2)), TOTALS);
            case "UnpairedInputs" -> new UnpairedInputs(completions(), numbers(1, 0), Optional.of(completions()),
                    Optional.of(numbers(1, 1)), RunningMeanStd.NONE, TOTALS);
            case "ScorePairInputs" -> new ScorePairInputs(numbers(1, 2), numbers(0, 3), Optional.empty(), TOTALS);
            case "RankedInputs" -> new RankedInputs(numbers(3, 1, 2, 0), List.of(2, 2), TOTALS);
            case "TokenScoreInputs" -> new TokenScoreInputs(numbers(1, 2), numbers(0, 3), places(0, 1), 2, TOTALS);
            case "TargetInputs" -> new TargetInputs(numbers(1, 2), numbers(1, 3), TOTALS);
            case "ClassInputs" -> new ClassInputs(Tensors.of(new double[10], 2, 5), places(0, 4), TOTALS);
            case "CostInputs" ->
                new CostInputs(numbers(-1, 1), numbers(2, 2), numbers(1, -1), numbers(-1, -1), TOTALS);
            case "RolloutInputs" -> new RolloutInputs(completions(), fours(-1), fours(1), fours(1),
                    Optional.of(fours(2)),
                    List.of(new RolloutInputs.Critic(fours(0), fours(0), fours(1), Optional.empty())), TOTALS,
                    4, List.of(2),
                    Optional.of(new RolloutInputs.Taught(fours(-1), fours(1), Optional.empty())));
            case "XpoInputs" -> new XpoInputs(new PairInputs(completions(), completions(), Optional.empty(),
                    Optional.empty(), TOTALS), numbers(1, 0));
            case "IlqlInputs" ->
                new IlqlInputs(fours(-1), List.of(new IlqlInputs.QHead(fours(1), fours(2))), fours(1),
                        fours(0), fours(0), fours(1), fours(1), TOTALS);
            default -> throw new IllegalArgumentException(type + ": give this class an example of them");
        };
    }

    private static CompletionInputs completions() {
        return new CompletionInputs(numbers(-1, -2, -1, -3), Optional.of(numbers(-2, -2, -2, -2)), numbers(1, 1, 1, 1),
                places(0, 0, 1, 1), 2, Optional.of(numbers(-1, -1, -1, -1)));
    }

    private static Tensor fours(double value) { return numbers(value, value, value, value); }

    private static Tensor numbers(double... values) { return Tensors.of(values); }

    private static Tensor places(long... values) { return Tensors.of(values); }
}
