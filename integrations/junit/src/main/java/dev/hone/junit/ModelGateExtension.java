package dev.hone.junit;

import module java.base;

import dev.hone.eval.Evaluate;
import dev.hone.eval.Evaluation;
import dev.hone.eval.GateException;
import dev.hone.reward.RewardInput;
import dev.hone.reward.guideline.ProgramGuidelines;
import dev.hone.runtime.JarModels;
import java.lang.reflect.Field;
import org.junit.jupiter.api.extension.BeforeTestExecutionCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Runs the evaluation of a {@link ModelGate}, once for each test. */
public final class ModelGateExtension implements BeforeTestExecutionCallback, ParameterResolver {
    private static final Namespace STORE = Namespace.create(ModelGateExtension.class);

    @Override public void beforeTestExecution(ExtensionContext context) { result(context); }

    @Override public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
        return parameter.getParameter().getType() == Evaluation.Result.class;
    }

    @Override
    public Object resolveParameter(ParameterContext parameter, ExtensionContext context) { return result(context); }

    private static Evaluation.Result result(ExtensionContext context) {
        return context.getStore(STORE).computeIfAbsent(context.getUniqueId(), id -> evaluated(context),
                Evaluation.Result.class);
    }

    private static Evaluation.Result evaluated(ExtensionContext context) {
        ModelGate gate = AnnotationSupport.findAnnotation(context.getRequiredTestMethod(), ModelGate.class)
                .orElseThrow(() -> new IllegalStateException("no @ModelGate at " + context.getDisplayName()));
        String out = gate.out().isEmpty()
                ? "target/evaluation/" + context.getRequiredTestClass().getSimpleName() + "."
                        + context.getRequiredTestMethod().getName()
                : gate.out();
        Evaluate evaluation = Evaluate.model(model(gate.model()), gate.questions(), out);
        if (gate.reward().length > 0) { evaluation = evaluation.with("reward", List.of(gate.reward())); }
        if (gate.minScore().length > 0) { evaluation = evaluation.with("min_score", pairs(gate.minScore())); }
        if (!gate.earlier().isEmpty()) {
            evaluation = evaluation.with("earlier", gate.earlier()).with("fail_if_worse", true);
        }
        for (Map.Entry<String, String> setting : pairs(gate.settings()).entrySet()) {
            evaluation = evaluation.with(setting.getKey(), value(setting.getValue()));
        }
        ProgramGuidelines guidelines = guidelines(gate, context.getRequiredTestClass());
        Optional<Path> given = Optional.of(gate.guidelines()).filter(file -> !file.isEmpty()).map(Path::of);
        Optional<Path> file = guidelines.write(Path.of(out + "-guidelines"), given).or(() -> given);
        if (file.isPresent()) { evaluation = evaluation.with("guidelines", file.get()); }
        if (!gate.rater().isEmpty()) { evaluation = evaluation.with("rater", gate.rater()); }
        try {
            Evaluation.Result result = guidelines.during(evaluation::run);
            result.scores().forEach(score -> score.lines().forEach(line -> IO.println(gate.model() + ": " + line)));
            return result;
        } catch (GateException failed) {
            throw new AssertionError(failed.getMessage(), failed);
        }
    }

    @SuppressWarnings("unchecked") // the annotation states the type
    private static ProgramGuidelines guidelines(ModelGate gate, Class<?> test) {
        ProgramGuidelines all = new ProgramGuidelines();
        Stream.of(gate.guideline()).forEach(all::add);
        for (Field field : AnnotationSupport.findAnnotatedFields(test, ModelGate.Guideline.class)) {
            if (!(ReflectionSupport.tryToReadFieldValue(field, null).toOptional()
                    .orElse(null) instanceof Predicate<?> kept)) {
                throw new IllegalArgumentException(
                        "the guideline " + field.getName() + ": expected a static Predicate<RewardInput>");
            }
            all.add(Objects.requireNonNull(field.getAnnotation(ModelGate.Guideline.class)).value(),
                    (Predicate<RewardInput>) kept);
        }
        return all;
    }

    /** A number or truth value as such: settings take no texts for them. */
    private static Object value(String text) {
        if (text.matches("true|false")) { return Boolean.valueOf(text); }
        if (text.matches("-?\\d{1,18}")) { return Long.valueOf(text); }
        return text.matches("-?\\d*\\.\\d+([eE]-?\\d+)?|-?\\d+[eE]-?\\d+") ? (Object) Double.valueOf(text) : text;
    }

    private static String model(String name) {
        return Files.isDirectory(Path.of(name)) || !JarModels.exists(name)
                ? name
                : JarModels.folder(name).toString();
    }

    private static Map<String, String> pairs(String[] texts) {
        Map<String, String> pairs = new LinkedHashMap<>();
        for (String text : texts) {
            int equals = text.indexOf('=');
            if (equals < 1) { throw new IllegalArgumentException("'" + text + "' in @ModelGate: expected name=value"); }
            pairs.put(text.substring(0, equals).strip(), text.substring(equals + 1).strip());
        }
        return pairs;
    }
}
