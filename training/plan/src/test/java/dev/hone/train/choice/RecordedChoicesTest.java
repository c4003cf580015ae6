package dev.hone.train.choice;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.objective.registry.Objectives;
import dev.hone.objective.registry.Supervision;
import dev.hone.testkit.Clone;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.Origin;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.ClassNames;
import dev.hone.train.choice.SettingRules.ModelProfile;
import dev.hone.train.choice.SettingRules.Stacks;
import dev.hone.train.task.AnswerForm;
import dev.hone.train.task.Task;
import org.junit.jupiter.api.Test;

/**
 * The choices for a grid of tasks, models and sizes equal the recorded ones. Each line has the choices for a user who sets
 * no key, and a hash of the choices and notices for {@link #GIVEN}. {@code -Dhone.choices=write} records them again.
 */
class RecordedChoicesTest {
    private static final Map<String, ModelProfile> MODELS = new TreeMap<>(Map.of(
            "1M", model(1e6, 64, false, 0), "135M", model(135e6, 576, false, 0), "1.7B", model(1.7e9, 2048, false, 1),
            "14B", model(14e9, 5120, false, 1), "14Bx3", model(14e9, 5120, false, 3),
            "encoder", model(22e6, 384, true, 0),
            "adapter",
            new ModelProfile((long) 4e9, 2560, Stacks.DECODER, 8e9, 24e9, 1, 1, true, false, 36, List.of(),
                    OptionalDouble.of(0.02))));
    private static final List<Map<String, Object>> GIVEN = List.of(Map.of(), Map.of("learning_rate", 1e-5),
            Map.of("train_mode", "full"), Map.of("train_mode", "prompt_tuning"), Map.of("optim", "sgd"),
            Map.of("lora_r", 8, "lora_alpha", 16.0, "use_rslora", true), Map.of("use_dora", true),
            Map.of("quantisation", "int8"), Map.of("sharding", "zero3", "lora_dropout", 0.1),
            Map.of("lisa_activated_layers", 2), Map.of("max_steps", 2000), Map.of("eval_split", 0.3),
            Map.of("num_train_epochs", 5, "per_device_train_batch_size", 2), Map.of("eval_data", List.of("held")),
            Map.of("gradient_accumulation_steps", 2, "warmup_steps", 3, "early_stopping_patience", 1),
            Map.of("target_accuracy", 0.9), Map.of("head_fit", "first"), Map.of("label_smoothing", 0.1),
            Map.of("reward", List.of("numeric_match"), "num_generations", 6), Map.of("reward_model", "scorer"),
            Map.of("reward", List.of("model(path=scorer)"), "environment", "tools", "value_model", "critic"),
            Map.of("critic", "separate", "merge_adapter", false), Map.of("verdict", false));

    private record Case(String name, String method, Task task) {}

    private static ModelProfile model(double parameters, int width, boolean encoder, int gpus) {
        return new ModelProfile((long) parameters, width, encoder ? Stacks.ENCODER : Stacks.DECODER,
                2 * parameters, 24e9, gpus, Math.max(1, gpus), false,
                true, 12, List.of(), OptionalDouble.of(encoder ? 0.063 : parameters == 135e6 ? 0.19 : 0.02));
    }

    private static Task task(Supervision supervision, AnswerForm answers, boolean facts, int rows) {
        return new Task(supervision, Optional.empty(), answers, Optional.empty(), facts, rows, rows, List.of(),
                Optional.empty());
    }

    private static List<Case> cases(int rows) {
        List<Case> cases = new ArrayList<>();
        for (Supervision each : EnumSet.complementOf(EnumSet.of(Supervision.CLASSES, Supervision.HINT))) {
            cases.add(new Case("long", each.method(), task(each, AnswerForm.LONG, false, rows)));
        }
        cases.add(new Case("facts", "sft", task(Supervision.DEMONSTRATIONS, AnswerForm.SHORT, true, rows)));
        cases.add(new Case("short", "sft", task(Supervision.DEMONSTRATIONS, AnswerForm.SHORT, false, rows)));
        cases.add(new Case("json", "sft", task(Supervision.DEMONSTRATIONS, AnswerForm.STRUCTURED, false, rows)));
        cases.add(new Case("long", "reward", task(Supervision.PAIRS, AnswerForm.LONG, false, rows)));
        cases.add(new Case("long", "ppo", task(Supervision.REWARD, AnswerForm.LONG, false, rows)));
        List<Sample> samples = IntStream.range(0, Math.min(rows, 1000))
                .mapToObj(row -> new Sample(new Passage.Plain(""), List.of(new Passage.Plain("t" + row)), Map.of(),
                        Map.of("label", "c" + row % 10), Origin.NOWHERE))
                .toList();
        for (String first : List.of("", "premise")) {
            ClassColumns columns = new ClassColumns(first, "text", "label", false);
            cases.add(new Case(first.isEmpty() ? "texts" : "pairs", "reward-bins",
                    new Task(Supervision.CLASSES, Optional.of(columns), AnswerForm.LABELS, Optional.empty(), false,
                            rows,
                            rows, List.of(), Optional.of(new ClassNames(columns, samples, List.of(), false)))));
        }
        return cases;
    }

    @Test
    void aRateChangesNoOtherChoice() {
        for (Case each : Stream.of(12, 2500, 60_000).flatMap(rows -> cases(rows).stream()).toList()) {
            Objectives.Entry method = Objectives.find(each.method()).orElseThrow();
            MODELS.forEach((name, model) -> {
                Function<Map<String, Object>, Map<String, Object>> others = given -> {
                    Map<String, Object> chosen = SettingRules
                            .choose(method, each.task(), model, given, true, Optional.empty())
                            .settings();
                    chosen.remove("learning_rate");
                    return chosen;
                };
                assertThat(List.of("learning_rate", "head_learning_rate", "layerwise_lr_decay"))
                        .as("%s %s %s", each.method(), each.name(), name)
                        .allSatisfy(
                                key -> assertThat(others.apply(Map.of(key, 2e-4))).isEqualTo(others.apply(Map.of())));
            });
        }
    }

    @Test
    void aRateForAHeadThatIsOnlyFittedIsRefused() {
        Case texts = cases(12).stream().filter(each -> each.name().equals("texts")).findFirst().orElseThrow();
        Map<String, Object> given = Map.of("learning_rate", 3e-5);
        Map<String, Object> chosen = SettingRules.choose(texts.task(), MODELS.get("encoder"), given, true).settings();
        assertThatThrownBy(() -> ClassRules.requireSteps(given, chosen)).hasMessageContaining("set head_fit first");
    }

    @Test
    void theChoicesEqualTheRecord() throws IOException {
        List<String> lines = new ArrayList<>();
        for (int rows : List.of(12, 400, 2500, 60_000)) {
            for (Case each : cases(rows)) {
                Objectives.Entry method = Objectives.find(each.method()).orElseThrow();
                MODELS.forEach((name, model) -> {
                    List<SettingRules.Chosen> all = GIVEN.stream().map(given -> SettingRules.choose(method, each.task(),
                            model, given, !given.containsKey("verdict"), Optional.empty())).toList();
                    lines.add("%s %s %d %s %s %08x".formatted(each.method(), each.name(), rows, name,
                            all.getFirst().settings(), all.toString().hashCode()));
                });
            }
        }
        Path record = Clone.path("training/plan/src/test/resources").resolve("choices.txt");
        if ("write".equals(System.getProperty("hone.choices"))) { Files.write(record, lines); }
        assertThat(lines).containsExactlyElementsOf(Files.readAllLines(record));
    }
}
