package dev.hone.reward.judge.grader;

import module java.base;
import dev.hone.reward.judge.chat.ChatReply;
import dev.hone.reward.judge.chat.ChatRequest;
import dev.hone.reward.judge.chat.JudgePrompt;
import dev.hone.text.Message;
import dev.hone.text.Role;
import tools.jackson.databind.JsonNode;

/** Parses grader definitions. Unknown fields are ignored. Python graders are rejected, since they execute code. */
public final class Graders {
    private static final int TOKENS = 1024;
    private static final int MOST = 32;

    private final Optional<GraderModels> models;

    /** @param models available judges */
    public Graders(Optional<GraderModels> models) { this.models = models; }

    /** @throws GraderException with the invalid field */
    public Grader read(JsonNode grader) { return read(grader, "grader", true); }

    private Grader read(JsonNode grader, String at, boolean outer) {
        String type = text(grader, "type", at);
        return switch (type) {
            case "string_check" -> stringCheck(grader, at);
            case "text_similarity" -> similarity(grader, at);
            case "score_model", "label_model" -> judge(grader, type, at);
            case "multi" -> {
                if (!outer) { throw new GraderException(at, at + " is a multi grader inside of another one"); }
                yield multi(grader, at);
            }
            case "python" -> throw new GraderException(at, "unsupported_grader", at
                    + " is Python code, which this server"
                    + " never runs. Express it with string_check, text_similarity and multi, whose calculate_output is a"
                    + " formula");
            default -> throw new GraderException(at + ".type", at + ".type is '" + type
                    + "', expected string_check, text_similarity, score_model, label_model or multi");
        };
    }

    private static String text(JsonNode grader, String field, String at) {
        if (!grader.path(field).isString()) {
            throw new GraderException(at + "." + field, at + "." + field + " is "
                    + (grader.has(field) ? String.valueOf(grader.get(field)) : "missing") + ", expected a text");
        }
        return grader.get(field).stringValue();
    }

    private static Template template(JsonNode grader, String field, String at) {
        return new Template(text(grader, field, at), at + "." + field);
    }

    /** A grader of any type. Converts missing values to faults. */
    private record Kind(String type, Scoring scoring) implements Grader {
        @Override public Grade grade(GraderInput input) throws InterruptedException {
            try {
                return scoring.grade(input);
            } catch (Template.MissingException missing) {
                return Grade.fault(missing.isInAnswer() ? Grade.Cause.ANSWER : Grade.Cause.ROW,
                        String.valueOf(missing.getMessage()));
            }
        }
    }

    /** The work of a grader. */
    private interface Scoring {
        Grade grade(GraderInput input) throws InterruptedException;
    }

    private static Grader stringCheck(JsonNode grader, String at) {
        Template input = template(grader, "input", at);
        Template reference = template(grader, "reference", at);
        String operation = text(grader, "operation", at);
        BiPredicate<String, String> holds = switch (operation) {
            case "eq" -> String::equals;
            case "ne" -> (one, other) -> !one.equals(other);
            case "like" -> String::contains;
            case "ilike" -> (one, other) -> one.toLowerCase(Locale.ROOT).contains(other.toLowerCase(Locale.ROOT));
            default -> throw new GraderException(at + ".operation",
                    at + ".operation is '" + operation + "', expected eq, ne, like or ilike");
        };
        return new Kind("string_check",
                given -> Grade.of(holds.test(input.fill(given), reference.fill(given)) ? 1 : 0));
    }

    private static Grader similarity(JsonNode grader, String at) {
        Template input = template(grader, "input", at);
        Template reference = template(grader, "reference", at);
        String name = text(grader, "evaluation_metric", at);
        Similarity metric = Similarity.named(name).orElseThrow(() -> new GraderException(at + ".evaluation_metric",
                name.equals("cosine") ? "unsupported_grader" : "invalid_grader", at + ".evaluation_metric is '" + name
                        + "', expected one of " + Arrays.stream(Similarity.values()).map(Similarity::key)
                                .collect(Collectors.joining(", "))));
        return new Kind("text_similarity", given -> Grade.of(metric.of(input.fill(given), reference.fill(given))));
    }

    private Grader multi(JsonNode grader, String at) {
        JsonNode given = grader.path("graders");
        Map<String, Grader> graders = new LinkedHashMap<>();
        if (given.isArray() || given.path("type").isString()) { // each grader has a name field
            List<JsonNode> all = given.isArray() ? given.valueStream().toList() : List.of(given);
            for (int i = 0; i < all.size(); i++) {
                String place = at + ".graders[" + i + "]";
                graders.put(text(all.get(i), "name", place), read(all.get(i), place, false));
            }
        } else {
            given.properties().forEach(entry -> graders.put(entry.getKey(),
                    read(entry.getValue(), at + ".graders." + entry.getKey(), false)));
        }
        if (graders.isEmpty() || graders.size() > MOST) {
            throw new GraderException(at + ".graders", at + ".graders has " + graders.size()
                    + " graders, expected 1 to " + MOST);
        }
        Formula formula = new Formula(text(grader, "calculate_output", at), graders.keySet());
        return new Kind("multi", input -> {
            Map<String, Double> parts = new LinkedHashMap<>();
            Optional<Grade.Fault> fault = Optional.empty();
            for (Map.Entry<String, Grader> each : graders.entrySet()) {
                Grade grade = each.getValue().grade(input);
                parts.put(each.getKey(), grade.reward());
                // faults of the answer only set their own part to 0
                fault = fault.or(() -> grade.fault().filter(one -> one.cause() != Grade.Cause.ANSWER));
            }
            double reward = fault.isPresent() ? 0 : formula.of(parts);
            return Double.isFinite(reward)
                    ? new Grade(reward, parts, fault)
                    : new Grade(0, parts, Optional.of(new Grade.Fault(Grade.Cause.FORMULA,
                            "calculate_output gives " + reward)));
        });
    }

    /** A message of a judge's prompt. */
    private record Turn(Role role, Template text) {}

    private Grader judge(JsonNode grader, String type, String at) {
        String asked = text(grader, "model", at);
        GraderModels judges = models.orElseThrow(() -> new GraderException(at, "unsupported_grader",
                at + " needs a judge, and this server has none: its operator can name one in judge_url"));
        String model = judges.names().apply(asked).orElseThrow(() -> new GraderException(at + ".model",
                "model_not_found", at + ".model is '" + asked + "', which is not a judge model of this server"));
        List<Turn> turns = new ArrayList<>();
        JsonNode input = grader.path("input");
        for (int i = 0; i < input.size(); i++) {
            String place = at + ".input[" + i + "]";
            JsonNode content = input.get(i).path("content");
            String text = content.isArray()
                    ? content.path(0).path("text").asString("")
                    : content.path("text")
                            .asString(content.asString(""));
            turns.add(new Turn(switch (input.get(i).path("role").asString("")) {
                case "system", "developer" -> Role.SYSTEM;
                case "assistant" -> Role.ASSISTANT;
                case "user" -> Role.USER;
                default -> throw new GraderException(place + ".role", place + ".role is "
                        + input.get(i).path("role") + ", expected system, developer, user or assistant");
            }, new Template(text, place + ".content")));
        }
        if (turns.isEmpty()) { throw new GraderException(at + ".input", at + ".input has no messages"); }
        return type.equals("label_model")
                ? labels(grader, at, judges, model, turns)
                : scores(grader, judges, model, turns);
    }

    private static Grader scores(JsonNode grader, GraderModels judges, String model, List<Turn> turns) {
        double lowest = grader.path("range").path(0).asDouble(0);
        double highest = grader.path("range").path(1).asDouble(1);
        String form = "Reply with a JSON object and nothing else: {\"steps\": [{\"description\": \"…\", \"conclusion\": \"…\"}],"
                + " \"result\": N}, where N is a number from " + lowest + " to " + highest + ".";
        return new Kind("score_model", input -> ask(grader, judges, model, turns, form, input, reply -> {
            OptionalDouble score = JudgePrompt.readNumber(reply);
            return score.isEmpty()
                    ? Optional.empty()
                    : Optional.of(Math.clamp(score.getAsDouble(), lowest, highest));
        }));
    }

    private static Grader labels(JsonNode grader, String at, GraderModels judges, String model, List<Turn> turns) {
        List<String> labels = grader.path("labels").valueStream().map(JsonNode::asString).toList();
        List<String> passing = grader.path("passing_labels").valueStream().map(JsonNode::asString).toList();
        if (labels.isEmpty() || !labels.containsAll(passing)) {
            throw new GraderException(at + ".labels", at + " has the labels " + labels + " and the passing_labels "
                    + passing + ", expected every passing label to be among the labels");
        }
        String form = "Reply with a JSON object and nothing else: {\"result\": LABEL}, where LABEL is one of "
                + labels.stream().map(label -> "\"" + label + "\"").collect(Collectors.joining(", ")) + ".";
        return new Kind("label_model", input -> ask(grader, judges, model, turns, form, input,
                reply -> JudgePrompt.field(reply, List.of("result", "label")).map(JsonNode::asString)
                        .or(() -> Optional.of(reply.strip())).filter(labels::contains)
                        .map(label -> passing.contains(label) ? 1.0 : 0.0)));
    }

    private static Grade ask(JsonNode grader, GraderModels judges, String model, List<Turn> turns, String form,
            GraderInput input, Function<String, Optional<Double>> read) throws InterruptedException {
        List<Message> messages = new ArrayList<>();
        for (Turn turn : turns) { messages.add(new Message(turn.role(), turn.text().fill(input))); }
        Message last = messages.removeLast();
        messages.add(new Message(last.role(), last.content() + "\n\n" + form));
        JsonNode sampling = grader.path("sampling_params");
        ChatReply reply = judges.service().ask(new ChatRequest(model, messages,
                Math.clamp(sampling.path("max_completions_tokens").asInt(TOKENS), 1, 16 * TOKENS),
                Math.clamp(sampling.path("temperature").asDouble(0), 0, 2),
                sampling.path("seed").isIntegralNumber()
                        ? OptionalLong.of(sampling.path("seed").longValue())
                        : OptionalLong.empty()));
        if (reply.text().isEmpty()) { return Grade.fault(Grade.Cause.JUDGE_SILENT, reply.failure()); }
        return read.apply(reply.text().get()).map(Grade::of).orElseGet(
                () -> Grade.fault(Grade.Cause.JUDGE_UNREADABLE, "the judge's reply has no usable result"));
    }
}
