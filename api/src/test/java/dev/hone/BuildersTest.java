package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.BuilderSources.Key;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigException;
import dev.hone.config.ConfigReader;
import dev.hone.eval.Evaluate;
import dev.hone.objective.registry.Objectives;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.Methods;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The builders have the settings of the commands, and no others. */
class BuildersTest {
    private static final Set<Method> COMPARED = ConcurrentHashMap.newKeySet();

    static Stream<String> methods() { return Objectives.commands().stream().map(Objectives.Entry::name); }

    /**
     * Each setting in turn gets a value. Builder and command accept it alike, or refuse it for the same reason. Methods
     * that several builders inherit are compared once.
     */
    @Tag("slow")
    @ParameterizedTest
    @MethodSource("methods")
    void builderAndCommandGiveTheSameSettings(String name) throws ReflectiveOperationException {
        Objectives.Entry entry = Objectives.find(name).orElseThrow();
        ConfigReader command = Main.COMMANDS.require(name).reader();
        List<String> usual = List.of("--model=m", "--data=d", "--out=o");
        assertThat(builder(entry).settings()).isEqualTo(command.parse(usual).toMap());
        List<String> tried = new ArrayList<>();
        for (Class<? extends Record> type : JobSettings.types(Methods.settings(entry))) {
            for (Key key : BuilderSources.keys(type)) {
                tried.add(key.name());
                TrainingBuilder<?> builder = builder(entry);
                if (!COMPARED.add(method(builder, key))) { continue; }
                List<String> words = new ArrayList<>(usual);
                words.removeIf(word -> word.startsWith("--" + key.name() + "="));
                words.add("--" + key.name() + "=" + set(builder, key));
                assertThat(outcome(builder::settings)).as(words.getLast())
                        .isEqualTo(outcome(() -> command.parse(words).toMap()));
            }
        }
        assertThat(tried).isNotEmpty().isEqualTo(command.keys());
    }

    @Test
    void anEvaluationHasTheSettingsOfItsCommand() throws ReflectiveOperationException {
        ConfigReader command = Main.COMMANDS.require("evaluate").reader();
        assertThat(ConfigReader.of(Evaluate.SETTINGS).keys()).containsExactlyInAnyOrderElementsOf(command.keys());
        for (Class<? extends Record> type : Evaluate.SETTINGS) {
            for (Key key : BuilderSources.keys(type)) { assertThat(set(Hone.evaluate("m"), key)).isNotEmpty(); }
        }
    }

    @Test
    void shortFormsAndKeys() {
        assertThat(Hone.grpo("m").data("d").with("out", Path.of("o")).qlora(lora -> lora.rank(4).useDora(true))
                .epochs(2)
                .batchSize(16).optim(OptimizerKind.MUON).reward("exact_match").reward("numeric_match:2").settings())
                .containsAllEntriesOf(Map.of("out", "o", "train_mode", "qlora", "lora_r", 4, "use_dora", true,
                        "num_train_epochs", 2.0, "per_device_train_batch_size", 16, "optim", "muon", "reward",
                        List.of("exact_match", "numeric_match:2")));
        assertThat(Hone.method("simpo").model("m").data("d").out(Path.of("o")).with("simpo_gamma", 1).settings())
                .isEqualTo(Hone.simpo("m").data("d").out(Path.of("o")).simpoGamma(1).settings());
    }

    @Test
    void allMistakesAreReportedBeforeARowIsRead() {
        Stream<Demonstration> unread = Stream.generate(() -> { throw new AssertionError("read"); });
        assertThatThrownBy(() -> Hone.sft("m").data(unread).learningRate(-1).with("max_step", 1).start())
                .isInstanceOf(ConfigException.class).hasMessageContainingAll("3 mistakes", "learning_rate",
                        "Did you mean max_steps?", "out: found no value");
    }

    @Test
    void mistakesDoNotCompile(@TempDir Path folder) throws IOException {
        List<String> lines = List.of("import module java.base; import dev.hone.*; class Mistakes { void all() {",
                "Hone.dpo(\"m\").learningRate(1e-4).beta(0.1).data(List.of(Preference.of(\"a\", \"b\", \"c\")));",
                "Hone.sft(\"m\").learnignRate(1e-4);",
                "Hone.sft(\"m\").learningRate(\"1e-4\");",
                "Hone.sft(\"m\").lrSchedulerType(\"cosine\");",
                "Hone.sft(\"m\").beta(0.1);",
                "Hone.grpo(\"m\").cliprange(0.2);",
                "Hone.grpo(\"m\").rewardTimeout(10);",
                "Hone.sft(\"m\").data(List.of(Preference.of(\"a\", \"b\", \"c\")));",
                "Hone.grpo(\"m\").prompts(List.of(1), row -> \"a\").reward((row, reply) -> row.length());",
                "} }");
        StringWriter errors = new StringWriter();
        ToolProvider.findFirst("javac").orElseThrow().run(new PrintWriter(errors), new PrintWriter(errors),
                "-proc:none",
                "-d", folder.toString(), "-cp", System.getProperty("java.class.path"),
                Files.write(folder.resolve("Mistakes.java"), lines).toString());
        assertThat(Pattern.compile("java:(\\d+): ").matcher(errors.toString()).results()
                .map(error -> Integer.valueOf(error.group(1))).distinct()).as(errors::toString)
                .containsExactly(3, 4, 5, 6, 7, 8, 9, 10);
    }

    private static TrainingBuilder<?> builder(Objectives.Entry entry) throws ReflectiveOperationException {
        return ((TrainingBuilder<?>) Hone.class.getMethod(BuilderSources.factory(entry), String.class).invoke(null,
                "m"))
                .data("d").out(Path.of("o"));
    }

    /** The settings, or the keys and expectations of their mistakes. */
    private static Object outcome(Supplier<Map<String, Object>> settings) {
        try {
            return settings.get();
        } catch (ConfigException refused) {
            return refused.problems().stream().map(problem -> problem.key() + ": " + problem.expected()).toList();
        }
    }

    private static Method method(Object builder, Key key) {
        return Stream.of(builder.getClass().getMethods())
                .filter(each -> each.getName().equals(key.component().getName()) && each.getParameterCount() == 1)
                .filter(each -> example(each.getParameterTypes()[0], key).isPresent())
                .min(Comparator.comparing(Method::toString))
                .orElseThrow(() -> new AssertionError(key.name() + " has no builder method: see BuilderSourcesTest"));
    }

    /** Calls the builder's method for a setting, and returns the same value for the command line. */
    private static String set(Object builder, Key key) throws ReflectiveOperationException {
        Method method = method(builder, key);
        Object value = example(method.getParameterTypes()[0], key).orElseThrow();
        method.invoke(builder, value);
        return switch (value.getClass().isArray() ? java.lang.reflect.Array.get(value, 0) : value) {
            case Duration time -> Double.toString(time.toMillis() / 1000.0);
            case Map<?, ?> _ -> "a=1";
            case Enum<?> constant -> constant.name().toLowerCase(Locale.ROOT);
            case Object other -> other.toString();
        };
    }

    private static Optional<Object> example(Class<?> type, Key key) {
        if (type.isArray()) {
            return example(type.componentType(), key).map(entry -> {
                Object array = java.lang.reflect.Array.newInstance(type.componentType(), 1);
                java.lang.reflect.Array.set(array, 0, entry);
                return array;
            });
        }
        if (type.isEnum()) { return Optional.of(List.of(type.getEnumConstants()).getLast()); }
        return Optional.ofNullable(Map.<Class<?>, Object>of(int.class, 64, long.class, 7L, double.class, 0.375,
                boolean.class, !key.help().endsWith("true)"), String.class, "text", Path.class, Path.of("folder"),
                Duration.class, Duration.ofMillis(1500), Map.class, Map.of("a", 1)).get(type));
    }
}
