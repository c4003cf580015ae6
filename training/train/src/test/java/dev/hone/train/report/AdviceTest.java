package dev.hone.train.report;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.api.Test;

class AdviceTest {
    @Test
    void onlyFurtherStepsNeedALargerBudget() {
        Optional<String> budget = Optional.of("2h");
        Advice steps = Advice.of("Train longer").with("max_steps", 8);
        assertThat(steps.withinBudget(budget).text()).isEqualTo("Train longer, and raise time_budget: --max_steps 8");
        assertThat(steps.withinBudget(Optional.empty())).isEqualTo(steps);
        assertThat(Advice.of("Add rows.").withinBudget(budget).text()).isEqualTo("Add rows.");
    }
}
