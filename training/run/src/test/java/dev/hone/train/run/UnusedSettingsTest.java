package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.Descriptions;
import dev.hone.config.io.Notice;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class UnusedSettingsTest {
    private static final UnusedSettings.RunFacts PLAIN = new UnusedSettings.RunFacts(1, false, false, false, false);

    private static JobSettings settings(String method, String flags) {
        return RecipeRuns.settings(method, List.of(("--model m --data d --out o " + flags).split(" ")));
    }

    private static List<String> warnings(JobSettings settings, UnusedSettings.RunFacts facts) {
        return new UnusedSettings(RunPlan.of(settings), facts).warnings().stream().map(Notice::text).toList();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sft     | --momentum 0.9                  | --optim sgd
            sft     | --packing_strategy wrapped      | --packing true
            sft     | --resume_anyway true            | --resume true
            sft     | --eval_max_completion_length 9  | --eval_questions q
            dpo     | --discopop_tau 0.1              | --loss_type sigmoid,discopop
            dpo     | --ref_model_sync_steps 4        | --sync_ref_model true
            cpo     | --simpo_gamma 1                 | --loss_type simpo
            grpo    | --sapo_temperature_pos 2        | --loss_type sapo
            grpo    | --epsilon_high 0.28             | --num_iterations 2
            grpo    | --generation_kl_limit 0.1       | --num_mini_batches 2
            grpo    | --ref_model other               | --beta 0.1
            grpo    | --max_turns 3                   | --environment tools
            grpo    | --importance_sampling_cap 2     | --max_staleness 1
            ppo     | --kl_horizon 100                | --kl_target 6
            grpo    | --use_bias_correction_kl true   | --beta 0.1
            grpo    | --epsilon_high 0.5              | --loss_type cispo
            ppo     | --ptx_coef 2                    | --ptx_data more
            gkd     | --teacher_retries 2             | --teacher_url http://localhost/v1
            """)
    void aSettingWithoutItsConditionIsNamed(String method, String setting, String condition) {
        String key = setting.substring(2, setting.indexOf(' '));
        assertThat(warnings(settings(method, setting), PLAIN)).singleElement().asString()
                .startsWith(key + " has no effect. It needs ");
        assertThat(warnings(settings(method, setting + " " + condition), PLAIN)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"raft", "rft", "online-dpo", "xpo", "nash-md"})
    void someMethodsCannotLimitTheirChange(String method) {
        assertThat(warnings(settings(method, "--generation_kl_limit 0.1 --num_iterations 2"), PLAIN)).singleElement()
                .asString().contains("generation_kl_limit has no effect", "Use kl_limit");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            gkd     | --seq_kd true                    | --lmbda 1             | lmbda below 1
            ppo-lag | --lambda_lr 0.5                  | --cost_penalty 0      | a run without cost_penalty
            dpo     | --ref_model other                | --reference_free true | reference_free false
            grpo    | --epsilon 0.1 --num_iterations 2 | --loss_type vespo     | loss_type other than sapo
            """)
    void anotherSettingCanRemoveTheEffect(String method, String setting, String other, String need) {
        assertThat(warnings(settings(method, setting), PLAIN)).isEmpty();
        assertThat(warnings(settings(method, setting + " " + other), PLAIN)).singleElement().asString().contains(need);
    }

    @Test
    void someConditionsAreFactsOfTheRun() {
        JobSettings settings = settings("sft", "--train_mode lora --lora_dropout 0.1 --sharding zero2 --eval_steps 2"
                + " --early_stopping_patience 2 --router_aux_loss_coef 0.1 --image_folder images");
        assertThat(warnings(settings, PLAIN)).hasSize(5)
                .anyMatch(text -> text.startsWith("eval_steps, early_stopping_patience have no effect"))
                .anyMatch(text -> text.contains("lora_dropout") && text.contains("disable_dropout"));
        assertThat(warnings(settings, new UnusedSettings.RunFacts(2, true, true, true, true))).isEmpty();
    }

    @Test
    void defaultsAndValuesThatSwitchOffAreNotNamed() {
        assertThat(warnings(settings("sft", "--momentum 0 --load_best_model_at_end false --eval_strategy no"), PLAIN))
                .isEmpty();
    }

    @Test
    void settingsThatHoneChoseAreNotNamed() {
        JobSettings read = settings("sft", "--momentum 0.9");
        assertThat(warnings(new JobSettings(read.model(), read.data(), read.training(), read.learning(), read.adapter(),
                read.run(), read.own(), Map.of("momentum", TrainingChoice.ORIGIN)), PLAIN)).isEmpty();
    }

    @Test
    void recordsFromCodeAreComparedWithTheDefaults() {
        JobSettings read = settings("sft", "--momentum 0.9");
        assertThat(warnings(new JobSettings(read.model(), read.data(), read.training(), read.learning(), read.adapter(),
                read.run(), read.own(), Map.of()), PLAIN)).singleElement().asString().startsWith("momentum ");
    }

    @Test
    void everyConditionNamesAFactOrARealSettingAndValue() {
        Set<String> unknown = new TreeSet<>();
        Set<String> known = new HashSet<>();
        for (Objectives.Entry method : Objectives.commands()) {
            JobSettings job = settings(method.name(), "--seed 1");
            known.addAll(new UnusedSettings(RunPlan.of(job), PLAIN).facts.keySet());
            Map<String, String> help = Descriptions.byKey(Methods.reader(method));
            for (String need : job.records().stream().flatMap(record -> Config.declarations(record).values().stream())
                    .flatMap(setting -> Stream.of(setting.needs())).toList()) {
                Matcher parts = UnusedSettings.CONDITION.matcher(need);
                boolean real = parts.matches() && help.containsKey(parts.group(2))
                        && Stream.ofNullable(parts.group(4)).flatMap(text -> Stream.of(text.split(", "))).allMatch(
                                value -> value.matches("true|false|\\d") || help.get(parts.group(2)).contains(value));
                (real ? known : unknown).add(need);
            }
        }
        assertThat(unknown).isNotEmpty().isSubsetOf(known);
    }
}
