package dev.hone.serve.jobs;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.openai.ResponseFormat;
import tools.jackson.databind.JsonNode;

/**
 * A validated request for a job. It never contains paths, commands or arbitrary settings.
 *
 * @param model requested name of the base model
 * @param suffix part of the new model's name, reduced to letters, digits and hyphens
 * @param hyperparameters values from the client; missing and {@code auto} ones are chosen after the data is read
 * @param grader of a reinforcement job
 * @param responseFormat of its answers, as in chat requests; see {@link #schema}
 */
record JobRequest(String model, String trainingFile, Optional<String> validationFile, Optional<String> suffix,
        long seed, Map<String, String> metadata, Method method, Map<String, Double> hyperparameters,
        Optional<String> effort, Optional<JsonNode> grader, Optional<JsonNode> responseFormat, int integrations) {
    private static final long SEEDS = Integer.MAX_VALUE;
    private static final int PAIRS = 16;
    private static final int KEY = 64;
    private static final int VALUE = 512;
    /** Maximum number of answers to a validation prompt. */
    private static final int EVALUATED = 100;
    private static final Set<String> EFFORTS = Set.of("default", "low", "medium", "high");

    /** The valid range of a number. */
    private record Range(double least, double most, boolean whole) {}

    private static final Map<String, Range> ALL = Map.of("n_epochs", new Range(1, 50, true), "batch_size",
            new Range(1, 256, true), "learning_rate_multiplier", new Range(Double.MIN_VALUE, 1e6, false));
    private static final Map<Method, Map<String, Range>> BY_METHOD = Map.of(Method.SUPERVISED, Map.of(), Method.DPO,
            Map.of("beta", new Range(Double.MIN_VALUE, 2, false)), Method.REINFORCEMENT,
            Map.of("compute_multiplier", new Range(0.00001, 10, false), "eval_interval", new Range(1, 1e9, true),
                    "eval_samples", new Range(1, 1e6, true)));

    /** @throws ApiException with status 400 for the first invalid field */
    static JobRequest of(Fields body) {
        Optional<Fields> chosen = body.object("method");
        Method method = chosen.map(each -> {
            String type = each.requiredText("type");
            return Method.of(type).orElseThrow(() -> each.wrong("type", "supervised, dpo or reinforcement"));
        }).orElse(Method.SUPERVISED);
        Optional<Fields> details = chosen.flatMap(each -> each.object(method.key()));
        Map<String, Double> numbers = new LinkedHashMap<>();
        if (method == Method.SUPERVISED) {
            body.object("hyperparameters").ifPresent(old -> numbers.putAll(numbers(old, method)));
        }
        Optional<Fields> parameters = details.flatMap(each -> each.object("hyperparameters"));
        parameters.ifPresent(each -> numbers.putAll(numbers(each, method)));
        Optional<JsonNode> grader = details.flatMap(each -> each.node("grader"));
        if (method == Method.REINFORCEMENT && grader.isEmpty()) {
            throw ApiException.badField("method.reinforcement.grader", "method.reinforcement.grader is missing: a"
                    + " reinforcement job learns from its scores").code("missing_required_parameter");
        }
        Optional<String> validation = body.text("validation_file");
        if (method == Method.REINFORCEMENT && validation.isEmpty()) { throw body.missing("validation_file"); }
        return new JobRequest(body.requiredText("model"), body.requiredText("training_file"), validation,
                body.text("suffix").filter(text -> !text.isEmpty()).map(text -> suffix(body, text)),
                body.whole("seed", 0, SEEDS).orElseGet(() -> ThreadLocalRandom.current().nextLong(SEEDS)),
                metadata(body), method, Map.copyOf(numbers),
                parameters.flatMap(each -> each.text("reasoning_effort").map(effort -> {
                    if (!EFFORTS
                            .contains(effort)) { throw each.wrong("reasoning_effort", "default, low, medium or high"); }
                    return effort;
                })), grader, details.flatMap(each -> each.node("response_format")),
                body.items("integrations").size());
    }

    /**
     * The JSON schema for the answers of a reinforcement job; empty if any text is allowed.
     *
     * @throws ApiException with status 400 for an invalid or unsupported schema
     */
    Optional<JsonNode> schema() {
        Fields fields = Fields.of(
                Json.MAPPER.valueToTree(Json.object(ResponseFormat.FIELD, Json.orNull(responseFormat))),
                "method." + method.key());
        Optional<JsonNode> schema = ResponseFormat.schema(fields);
        try {
            schema.ifPresent(FormattedAnswers::new);
        } catch (IllegalArgumentException unsupported) {
            String field = fields.path(ResponseFormat.FIELD);
            throw ApiException.badField(field, field + ": " + unsupported.getMessage()).code("invalid_value");
        }
        return schema;
    }

    /**
     * Checks that apply only to new jobs, because stored ones were accepted without them.
     *
     * @throws ApiException with status 400 for the first invalid field
     */
    void requireNew() {
        schema();
        double samples = hyperparameters.getOrDefault("eval_samples", 1.0);
        if (samples > EVALUATED) {
            String field = "method." + method.key() + ".hyperparameters.eval_samples";
            throw ApiException.badField(field, field + " is " + (long) samples + ", expected at most " + EVALUATED)
                    .code("invalid_value");
        }
    }

    private static Map<String, Double> numbers(Fields given, Method method) {
        Map<String, Range> ranges = new HashMap<>(ALL);
        ranges.putAll(BY_METHOD.getOrDefault(method, Map.of()));
        Map<String, Double> numbers = new LinkedHashMap<>();
        ranges.forEach((key, range) -> {
            if (given.node(key).filter(value -> !value.asString("").equals("auto")).isEmpty()) { return; }
            Optional<Double> number = range.whole()
                    ? given.whole(key, (long) range.least(), (long) range.most()).map(Long::doubleValue)
                    : given.number(key, range.least(), range.most());
            number.ifPresent(value -> numbers.put(key, value));
        });
        return numbers;
    }

    private static String suffix(Fields body, String suffix) {
        if (suffix.codePointCount(0, suffix.length()) > KEY) { throw body.wrong("suffix", "1 to 64 characters"); }
        return suffix;
    }

    private static Map<String, String> metadata(Fields body) {
        Map<String, String> pairs = new LinkedHashMap<>();
        body.object("metadata").ifPresent(given -> {
            for (String key : given.names()) {
                String value = given.requiredText(key);
                if (key.length() > KEY || value.length() > VALUE) {
                    throw body.wrong("metadata", "keys of at most " + KEY + " and values of at most " + VALUE
                            + " characters");
                }
                pairs.put(key, value);
            }
        });
        if (pairs.size() > PAIRS) { throw body.wrong("metadata", "at most " + PAIRS + " pairs"); }
        return Collections.unmodifiableMap(pairs);
    }
}
