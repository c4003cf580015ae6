package dev.hone.train.optim;

import module java.base;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;

/** Creates a schedule from the settings. */
final class ScheduleMaker {
    private final LearningSettings settings;
    private final long total;
    private final long warmup;

    ScheduleMaker(LearningSettings settings, long total) {
        this.settings = settings;
        this.total = total;
        double steps = settings.warmupSteps();
        this.warmup = steps >= 1
                ? (long) steps
                : (long) Math.ceil(total * (steps > 0 ? steps : settings.warmupRatio()));
    }

    /** @throws ConfigException if an option is out of range, missing or of the wrong type */
    Schedule make() {
        return switch (settings.lrSchedulerType()) {
            case CONSTANT -> step -> 1;
            case CONSTANT_WITH_WARMUP -> risen(step -> 1);
            case LINEAR -> risen(step -> Math.max(0, (double) (total - step) / Math.max(1, total - warmup)));
            case COSINE -> cosine(0);
            case COSINE_WITH_MIN_LR -> cosine(leastShare());
            case COSINE_WITH_RESTARTS -> {
                long cycles = whole("num_cycles", 1);
                require(cycles > 0, "num_cycles", cycles, "a whole number above 0");
                yield risen(step -> progress(step) >= 1 ? 0 : Math.max(0, wave(cycles * progress(step) % 1)));
            }
            case POLYNOMIAL -> {
                double end = number("lr_end", 1e-7) / settings.learningRate();
                double power = number("power", 1);
                require(end >= 0 && end < 1, "lr_end", end, "a share of learning_rate of at least 0 and below 1");
                yield risen(step -> step >= total ? end : (1 - end) * Math.pow(1 - progress(step), power) + end);
            }
            case INVERSE_SQRT -> {
                long timescale = whole("timescale", warmup == 0 ? 10_000 : warmup);
                require(timescale > 0, "timescale", timescale, "a whole number above 0");
                yield risen(step -> 1 / Math.sqrt((double) (step + timescale - warmup) / timescale));
            }
            case WARMUP_STABLE_DECAY -> warmupStableDecay();
        };
    }

    private Schedule risen(Schedule then) {
        return step -> step < warmup ? (double) step / Math.max(1, warmup) : then.factor(step);
    }

    private double progress(long step) { return (double) (step - warmup) / Math.max(1, total - warmup); }

    /** Half a cosine wave, from 1 at 0 to 0 at 1. */
    private static double wave(double progress) { return 0.5 * (1 + Math.cos(Math.PI * progress)); }

    private Schedule cosine(double least) {
        double cycles = number("num_cycles", 0.5);
        require(cycles > 0, "num_cycles", cycles, "a number above 0");
        require(least >= 0 && least <= 1, "min_lr_rate", least, "a share from 0 to 1 of learning_rate");
        return risen(step -> Math.max(0, wave(cycles * 2 * progress(step)) * (1 - least) + least));
    }

    private double leastShare() {
        Set<String> given = settings.lrSchedulerKwargs().keySet();
        boolean absolute = given.contains("min_lr");
        require(absolute != given.contains("min_lr_rate"), "min_lr", given, "one of min_lr and min_lr_rate");
        return absolute ? number("min_lr", 0) / settings.learningRate() : number("min_lr_rate", 0);
    }

    private Schedule warmupStableDecay() {
        require(settings.lrSchedulerKwargs().containsKey("num_decay_steps"), "num_decay_steps", "nothing",
                "a whole number");
        double length = number("num_decay_steps", 0); // below 1, a share of all steps, like warmup_steps
        long decay = length > 0 && length < 1 ? (long) Math.ceil(total * length) : whole("num_decay_steps", 0);
        long stable = whole("num_stable_steps", total - warmup - decay);
        double least = number("min_lr_ratio", 0);
        require(stable >= 0, "num_stable_steps", stable, "warm-up and decay that fit in the run");
        require(decay >= 0, "num_decay_steps", decay, "a whole number of at least 0");
        require(least >= 0 && least <= 1, "min_lr_ratio", least, "a share from 0 to 1 of learning_rate");
        String rise = settings.lrSchedulerKwargs().getOrDefault("warmup_type", "linear");
        DoubleUnaryOperator rising = rise.equals("linear")
                ? progress -> progress
                : backwards(fall("warmup_type", rise));
        DoubleUnaryOperator falling = fall("decay_type",
                settings.lrSchedulerKwargs().getOrDefault("decay_type", "cosine"));
        return step -> {
            long past = step - warmup - stable;
            if (step >= warmup && past < 0) { return 1; }
            if (past >= decay) { return least; }
            double share = step < warmup
                    ? rising.applyAsDouble((double) step / Math.max(1, warmup))
                    : falling.applyAsDouble((double) past / Math.max(1, decay));
            return Math.max(0, share * (1 - least) + least);
        };
    }

    private static DoubleUnaryOperator backwards(DoubleUnaryOperator fall) {
        return progress -> fall.applyAsDouble(1 - progress);
    }

    /** A decay function from 1 to 0. */
    private static DoubleUnaryOperator fall(String option, String shape) {
        return switch (shape) {
            case "linear" -> progress -> 1 - progress;
            case "cosine" -> ScheduleMaker::wave;
            case "1-sqrt" -> progress -> 1 - Math.sqrt(progress);
            default -> throw wrong(option, shape, "linear, cosine or 1-sqrt");
        };
    }

    private double number(String option, double otherwise) {
        String text = settings.lrSchedulerKwargs().get(option);
        if (text == null) { return otherwise; }
        require(text.matches("[-+]?[0-9.]+([eE][-+]?\\d+)?"), option, text, "a number");
        return Double.parseDouble(text);
    }

    private long whole(String option, long otherwise) {
        double value = number(option, otherwise);
        require(value == Math.rint(value) && Math.abs(value) < 1L << 53, option, value, "a whole number");
        return (long) value;
    }

    private static void require(boolean holds, String option, Object found, String expected) {
        if (!holds) { throw wrong(option, found, expected); }
    }

    private static ConfigException wrong(String option, Object found, String expected) {
        return new ConfigException(
                new Problem("lr_scheduler_kwargs." + option, String.valueOf(found), expected, "", ""));
    }
}
