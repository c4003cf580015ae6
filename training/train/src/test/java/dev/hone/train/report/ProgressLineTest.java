package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class ProgressLineTest {
    private static final String CLEAR = "\r\u001b[K";

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private long nanos = 5_000;

    private ProgressLine line(boolean rewrite, long total, Duration time) {
        return new ProgressLine(new PrintStream(bytes, true, StandardCharsets.UTF_8), rewrite, total, time,
                () -> nanos);
    }

    private void seconds(double seconds) { nanos += Math.round(seconds * 1e9); }

    private String printed() { return bytes.toString(StandardCharsets.UTF_8); }

    private static Map<String, Double> values() {
        return Map.of("loss", 2.3141, "tokens_per_second", 5309.7, "learning_rate", 1.8e-4, "grad_norm", 1.0);
    }

    @Test
    void aPlainLineSaysWhereTheRunStands() {
        ProgressLine line = line(false, 640, Duration.ZERO);
        line.step(119, values());
        seconds(190.0 / 520);
        line.step(120, values());
        assertThat(printed().lines()).containsExactly("step 119/640 · loss 2.314 · 5,310 tok/s · lr 1.8e-4",
                "step 120/640 · loss 2.314 · 5,310 tok/s · lr 1.8e-4 · 3 min 10 s left");
    }

    @Test
    void plainLinesComeAfterTheTimeAndAtBothEnds() {
        ProgressLine line = line(false, 100, Duration.ofSeconds(10));
        for (int step = 1; step <= 100; step++) {
            seconds(step <= 30 ? 1 : 0.01);
            line.step(step, values());
        }
        line.close();
        assertThat(printed().lines().map(text -> text.substring(5, text.indexOf('/')))).containsExactly("1", "11", "21",
                "100");
        assertThat(printed()).doesNotContain("\r", "\u001b").endsWith(" · took 31 s" + System.lineSeparator());
    }

    @Test
    void aTerminalLineIsRewrittenAtMostTenTimesASecondAndLeftStandingAtTheEnd() {
        ProgressLine line = line(true, 30, Duration.ofHours(1));
        for (int step = 1; step <= 30; step++) {
            seconds(0.02);
            line.step(step, values());
        }
        line.close();
        line.close();
        String[] paints = printed().split(CLEAR.replace("[", "\\["), -1);
        assertThat(paints[0]).isEmpty();
        assertThat(paints).hasSizeBetween(7, 9);
        assertThat(paints[paints.length - 1]).startsWith("step 30/30").endsWith("took 1 s" + System.lineSeparator());
        assertThat(printed().chars().filter(c -> c == '\n')).hasSize(1);
    }

    @Test
    void aTerminalLineNeverWraps() {
        ProgressLine line = line(true, 1_000_000_000, Duration.ZERO);
        for (int step = 1; step <= 3; step++) {
            seconds(1);
            line.step(999_999_900 + step,
                    Map.of("loss", -123.4567, "tokens_per_second", 123456789012345.0, "learning_rate", 1.23e-14));
        }
        assertThat(List.of(printed().split(CLEAR.replace("[", "\\["), -1))).allMatch(paint -> paint.length() < 80);
        assertThat(printed()).endsWith("s left").contains("loss -123.5");
    }

    @Test
    void messagesAndEvaluationsGetLinesOfTheirOwn() {
        ProgressLine line = line(true, 10, Duration.ZERO);
        line.step(1, values());
        line.message("saved checkpoint");
        line.metrics(1, Map.of("eval_loss", 2.5));
        String shown = "step 1/10 · loss 2.314 · 5,310 tok/s · lr 1.8e-4";
        String end = System.lineSeparator();
        assertThat(printed()).isEqualTo(CLEAR + shown + CLEAR + "saved checkpoint" + end + shown + CLEAR
                + "step 1/10 · held-out loss 2.500" + end + shown);
    }

    @Test
    void timeLeftFallsSteadilyWhateverOneSlowStepDoes() {
        ProgressLine line = line(false, 50, Duration.ZERO);
        for (int step = 1; step <= 50; step++) {
            seconds(step == 20 || step == 35 ? 90 : 2);
            line.step(step, values());
        }
        List<String> left = printed().lines().filter(text -> text.endsWith("left"))
                .map(text -> text.substring(text.lastIndexOf('·') + 2)).toList();
        assertThat(left).hasSize(48).startsWith("1 min 36 s left", "1 min 34 s left").endsWith("2 s left");
        ProgressLine.StepClock clock = new ProgressLine.StepClock(0);
        Duration before = Duration.ofDays(1);
        for (int step = 0; step < 200; step++) {
            clock.done(step, step * 1_000_000L + (step > 100 ? 700_000_000L : 0));
            Duration now = clock.left(200).orElse(before.minusNanos(1));
            assertThat(now).isLessThan(before);
            before = now;
        }
    }

    @Test
    void theTimeLeftCountsTheStepsThatGenerate() {
        ProgressLine.StepClock clock = new ProgressLine.StepClock(0);
        long seconds = 0;
        for (int step = 0; step < 60; step++) {
            seconds += step % 4 == 0 ? 17 : 1;
            clock.done(step, seconds * 1_000_000_000L);
            if (step > 20) { assertThat(clock.left(step + 100).orElseThrow().toSeconds()).isBetween(440L, 560L); }
        }
    }

    @Test
    void stepsMayBeRecordedEveryFewAndTwice() {
        ProgressLine.StepClock clock = new ProgressLine.StepClock(0);
        clock.done(300, 1_000_000_000L);
        assertThat(clock.left(400)).isEmpty();
        clock.done(310, 21_000_000_000L);
        clock.done(310, 99_000_000_000L);
        assertThat(clock.left(400)).hasValue(Duration.ofSeconds(180));
        assertThat(clock.left(305)).hasValue(Duration.ZERO);
        assertThat(clock.elapsed(99_000_000_000L)).isEqualTo(Duration.ofSeconds(99));
    }

    @Test
    void worksWithoutATotalALossOrUnicode() {
        ProgressLine line = new ProgressLine(new PrintStream(bytes, true, StandardCharsets.US_ASCII), false, 0,
                Duration.ZERO, () -> nanos);
        line.step(1, Map.of("reward", 0.00012, "learning_rate", 0.0));
        seconds(1);
        line.step(2, Map.of("loss", Double.NaN));
        assertThat(printed().lines()).containsExactly("step 1 | reward 1.2e-4 | lr 0", "step 2 | loss NaN");
    }

    @Test
    void showsWhatMattersInSuchARun() {
        ProgressLine line = line(false, 9, Duration.ZERO);
        line.step(1, Map.of("loss", 1e-9, "reward", 0.83, "objective/kl", 1.94, "completions/mean_length", 48.23));
        line.step(2, Map.of("loss", 0.6, "rewards/margins", 0.42, "rewards/accuracies", 0.81, "rewards/chosen", 1.0));
        line.step(3, Map.of("loss", 0.6, "accuracy", 0.75, "margin", 2.0));
        line.metrics(3, Map.of("eval_loss", 0.6, "eval_accuracy", 0.5, "eval_runtime", 2.0));
        assertThat(printed().lines()).containsExactly("step 1/9 · reward 0.830 · length 48.2 · kl 1.940",
                "step 2/9 · accuracy 0.810 · margin 0.420 · 0 s left", "step 3/9 · accuracy 0.750 · 0 s left",
                "step 3/9 · held-out accuracy 0.500");
    }

    @Test
    void rewritesOnlyATerminalThatCanAndThatNobodySilenced() {
        assertThat(ProgressLine.rewrites(true, Map.of("TERM", "xterm-256color"))).isTrue();
        assertThat(ProgressLine.rewrites(true, Map.of("NO_COLOR", "", "CI", ""))).isTrue();
        assertThat(ProgressLine.rewrites(false, Map.of("TERM", "xterm"))).isFalse();
        assertThat(ProgressLine.rewrites(true, Map.of("TERM", "dumb"))).isFalse();
        assertThat(ProgressLine.rewrites(true, Map.of("NO_COLOR", "1"))).isFalse();
        assertThat(ProgressLine.rewrites(true, Map.of("CI", "true"))).isFalse();
    }

    @Test
    void aStreamForStepsGetsNoMessages() {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        try (ProgressLine line = ProgressLine.standard(new ProgressLine.StepsOnly(printed))) {
            line.message("step 3 is a message");
            line.step(1, Map.of("loss", 2.0));
        }
        assertThat(printed.toString(StandardCharsets.UTF_8)).contains("loss 2").doesNotContain("message");
    }
}
