package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PublishedRatesTest {
    /** Each line has the rates of the recipes in docs/training.md. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sft           | DEMONSTRATIONS | lora qlora | tinker=2e-4 zephyr=2e-4 unsloth=2e-4
            sft           | DEMONSTRATIONS | full       | openrlhf=5e-6 tulu=5e-6
            reward cost   | PAIRS          | lora qlora | tinker=3e-4 llamafactory=1e-4
            reward cost   | PAIRS          | full       | openrlhf=9e-6 tulu=3e-6
            dpo           | PAIRS          | lora qlora | zephyr=5e-6 tinker=1e-5
            dpo           | PAIRS          | full       | zephyr=5e-7
            grpo ppo rloo | REWARD         | lora qlora | tinker=1e-5 llamafactory=1e-5
            grpo ppo rloo | REWARD         | full       | openrlhf=5e-7 tulu=3e-7 trl=3e-6 deepspeed=9.65e-6
            """)
    void eachRateIsWithinAFactorOfTwoOfTheRecipes(String methods, Supervision supervision, String modes,
            String recipes) {
        DoubleSummaryStatistics published = Stream.of(recipes.split(" "))
                .mapToDouble(recipe -> Double.parseDouble(recipe.split("=")[1])).summaryStatistics();
        for (String method : methods.split(" ")) {
            Objectives.Entry entry = Objectives.find(method).orElseThrow();
            for (String mode : modes.split(" ")) {
                tasks(supervision).forEach(task -> models().forEach(model -> {
                    Object rate = SettingRules
                            .choose(entry, task, model, Map.of("train_mode", mode), true, Optional.empty()).settings()
                            .get("learning_rate");
                    assertThat((Double) rate).as("%s %s %s %s", method, mode, task, model)
                            .isBetween(published.getMin() / 2, published.getMax() * 2);
                }));
            }
        }
    }

    private static Stream<Task> tasks(Supervision supervision) {
        return Stream.of(200, 10_000, 112_000)
                .flatMap(rows -> Stream.of(AnswerForm.SHORT, AnswerForm.STRUCTURED, AnswerForm.LONG)
                        .map(answers -> SettingRulesTest.task(supervision, rows, answers)));
    }

    private static Stream<SettingRules.ModelProfile> models() {
        return Stream.of(OptionalDouble.empty(), OptionalDouble.of(0.003), OptionalDouble.of(0.19))
                .flatMap(scale -> Map.of(0.999e9, 1152, 1.7e9, 2048, 4e9, 2560, 8.2e9, 4096).entrySet().stream()
                        .map(size -> SettingRulesTest.model(size.getKey(), size.getValue(), 80, scale)));
    }
}
