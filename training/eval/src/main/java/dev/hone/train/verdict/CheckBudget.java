package dev.hone.train.verdict;

import dev.hone.train.report.NoVerdictException;
import dev.hone.tensor.Capability;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import java.util.Random;

/**
 * The work that one measurement may do. It is counted in tokens of a forward pass, so the same run always
 * checks the same rows.
 *
 * @param floor tokens that even the shortest run may use
 * @param runRows rows or completions that the whole run trains on
 * @param passes work of training on a token, in forward passes
 * @param runShare the work of the whole verdict, as a share of the run's work
 * @param share the part of the budget that is available
 */
public record CheckBudget(double floor, double runRows, double passes, double runShare, double share) {
    /** Five gains in five rows can still be chance: p = 0.0625. */
    public static final int LEAST_ROWS = 6;
    /** Work of generating a token in a batch. */
    public static final double GENERATED = 1.5;
    /** Tokens of a forward pass. */
    static final int MICROBATCH = 512;
    private static final int MOST_ROWS = 400;
    /** A short run checks no more rows than this, however cheap they are. They find a gain of 20 points. */
    private static final int SHORT_RUN_ROWS = 100;
    /** A verdict has two measurements, and half of one with examples in the prompt. */
    private static final double MEASUREMENTS = 2.5;
    /** Memory from which a GPU is made for data centres. */
    private static final double LARGE_GPU = 32e9;

    /**
     * Operations per second that turn {@code verdict_time} into tokens. They are cautious, and depend only on the kind
     * of device: two cores with AVX2, a GPU without bf16, a gaming card, or a large GPU.
     */
    static double speed(Device device) {
        if (device.isCpu()) { return 5.5e10; }
        if (!Capability.of(device).bf16()) { return 3e12; }
        return Machine.memory(device) < LARGE_GPU ? 1.5e13 : 6e13;
    }

    /** The most completions for this number of prompts that the verdict of a run on rewards samples at a time. */
    public static int samplesTogether(int prompts) {
        return (int) Math.min(RewardProbe.TOGETHER_LATER, (long) RewardProbe.MOST_PER_PROMPT * prompts);
    }

    public CheckBudget times(double factor) {
        return new CheckBudget(floor, runRows, passes, runShare, share * factor);
    }

    /** The budget that remains after {@code spent} tokens; {@code trained} is as in {@link #tokens}. */
    CheckBudget after(double trained, double spent) { return times(1 - spent / tokens(trained)); }

    /** @param trained tokens that the run computes for a row */
    public double tokens(double trained) {
        return share * Math.max(floor, runShare / MEASUREMENTS * runRows * passes * trained);
    }

    /** The number of rows that fit, if checking one costs {@code cost} tokens. */
    public int rows(double trained, double cost) {
        return (int) Math.min(mostRows(runRows), tokens(trained) / cost);
    }

    /** As {@link #rows}, but ends the check if too few fit. */
    public int requireRows(double trained, double cost) {
        int rows = rows(trained, cost);
        if (rows < LEAST_ROWS) {
            throw new NoVerdictException("the run is too short to leave time for checking " + LEAST_ROWS
                    + " rows. Repeat the command with --resume true and a higher --verdict_time");
        }
        return rows;
    }

    /** The most rows that one measurement checks after a run on this many. */
    public static int mostRows(double runRows) { return (int) Math.clamp(runRows, SHORT_RUN_ROWS, MOST_ROWS); }

    /** Indices of rows in a fixed random order, because files are often sorted. */
    public static int[] draw(int size) {
        return size == 0
                ? new int[0]
                : new Random(0).ints(0, size).distinct().limit(Math.min(size, MOST_ROWS)).toArray();
    }
}
