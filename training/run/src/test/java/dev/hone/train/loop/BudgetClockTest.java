package dev.hone.train.loop;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.tensor.collective.Collective;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.JobSettings;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class BudgetClockTest {
    private static final int PLANNED = 100;

    /** A run in simulated seconds. Of a budget of 1,000, its start and its end leave 800 for the steps. */
    private static final class Simulation {
        final Map<String, Double> spent = new HashMap<>(Map.of("loading", 20.0, "checks", 80.0));
        final List<Long> schedule = new ArrayList<>();

        BudgetClock clock(int budget, Collective ranks) {
            return new BudgetClock(Duration.ofSeconds(budget), () -> spent, 1, ranks);
        }

        List<Long> run(BudgetClock clock, int until, IntToDoubleFunction seconds) {
            clock.beforeSteps();
            while (schedule.size() < until && !clock.hasExpired()) {
                schedule.add(clock.scheduled(schedule.size()));
                spent.merge("steps", seconds.applyAsDouble(schedule.size()), Double::sum);
                clock.afterStep(schedule.size(), PLANNED);
            }
            return schedule;
        }
    }

    private static List<Long> schedule(int budget, Collective ranks, double seconds) {
        Simulation run = new Simulation();
        return run.run(run.clock(budget, ranks), PLANNED, _ -> seconds);
    }

    @Test
    void aRunOnTimeKeepsItsSchedule() {
        assertThat(schedule(1000, Collective.ALONE, 7)).isEqualTo(LongStream.range(0, PLANNED).boxed().toList());
    }

    @ParameterizedTest
    @CsvSource({"24, 24", "7, 30", "30, 7"})
    void slowStepsEndOnTimeAtTheEndOfTheSchedule(double early, double late) {
        Simulation run = new Simulation();
        List<Long> schedule = run.run(run.clock(1000, Collective.ALONE), PLANNED, step -> step < 20 ? early : late);
        assertThat(run.spent.get("steps")).isBetween(770.0, 830.0);
        assertThat(schedule).isSorted();
        assertThat(schedule.getLast()).isBetween(85L, 99L);
    }

    @Test
    void aBudgetThatTheStartUsesUpStillAllowsSomeSteps() {
        assertThat(schedule(100, Collective.ALONE, 5)).hasSize(5);
        assertThat(schedule(1, Collective.ALONE, 5)).containsExactly(0L, 50L);
    }

    @Test
    void aResumedRunContinuesItsSchedule() {
        Simulation run = new Simulation();
        BudgetClock first = run.clock(1000, Collective.ALONE);
        run.run(first, 10, _ -> 24);
        BudgetClock second = run.clock(1000, Collective.ALONE);
        second.loadStateDict(first.stateDict());
        assertThat(run.run(second, PLANNED, _ -> 24)).isEqualTo(schedule(1000, Collective.ALONE, 24));
    }

    @Test
    void ranksWithDifferentClocksAgree() throws Exception {
        assertThat(RankThreads.run(2, ranks -> schedule(1000, ranks, ranks.isFirst() ? 24 : 3)))
                .containsOnly(schedule(1000, Collective.ALONE, 24));
    }

    /** The origin marks the steps as an estimate, which is wrong on any machine. Only the first step imitates. */
    @Test
    void aRunThatTheClockHasEndedStaysFinished(@TempDir Path folder) {
        RecipeRuns runs = RecipeRuns.in(folder);
        List<String> words = runs.words("run", RecipeRuns.POLICY, runs.data("dpo"), "--time_budget", "0.001s",
                "--learning_rate", "1e-3", "--imitation_share", "0.3", "--resume");
        JobSettings job = RunPlan.of(RecipeRuns.settings("dpo", words)).with(Map.of("max_steps", 100), "time_budget")
                .settings();
        for (int start = 0; start < 2; start++) {
            assertThat(Recipes.job(job, new TrainingJob.RunContext(words, new PrintStream(runs.told()), () -> false))
                    .run().end()).isEqualTo(RunLoop.End.EARLY_STOPPED);
            assertThat(runs.history("run").curve("learning_rate").ys()).containsExactly(2.5e-3, 5e-4);
        }
    }
}
