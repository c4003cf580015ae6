package dev.hone.eval;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigException;
import dev.hone.config.Problem;
import dev.hone.config.io.AtomicFiles;
import dev.hone.reward.Score;
import dev.hone.text.template.ReplyFormat;
import dev.hone.train.checkpoint.CheckpointJson;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Reads and writes the files of an evaluation: {@code evaluation.json} with the scores, {@code answers.jsonl} with all
 * answers.
 */
final class EvaluationFiles {
    private static final String UNUSABLE = "unusable: ";

    private EvaluationFiles() {}

    /** Reads the answers of an earlier evaluation in their order. */
    static List<StoredAnswer> read(Path folder) { return read(folder, "earlier", "after"); }

    /**
     * The model of an evaluation, and the one that also answered its questions.
     *
     * @param before empty without a second model
     */
    record Models(String model, Optional<String> before) {}

    /** Reads the names of the models; they are empty if the folder has only the answers. */
    static Models models(Path folder) {
        Path file = folder.resolve("evaluation.json");
        try {
            JsonNode json = CheckpointJson.MAPPER
                    .readTree(Files.isRegularFile(file) ? AtomicFiles.read(file) : new byte[0]);
            boolean two = !json.path("before").isEmpty(); // an earlier evaluation gives no metrics
            return new Models(json.path("model").asString(""),
                    Optional.of(json.path("before_model").asString("before")).filter(name -> two));
        } catch (JacksonException damaged) {
            throw new ConfigException(new Problem("runs", file.toString(), "the file that hone evaluate wrote", "",
                    "Run that evaluation again."));
        }
    }

    /**
     * @param key the setting with the folder, for messages
     * @param side {@code after} for the answers of the model, {@code before} for those of the other one
     */
    static List<StoredAnswer> read(Path folder, String key, String side) {
        Path file = folder.resolve("answers.jsonl");
        new Checks().require(Files.isRegularFile(file), key, folder,
                "the folder of an evaluation, with answers.jsonl", "hone evaluate writes it into its out folder.")
                .done();
        List<StoredAnswer> answers = new ArrayList<>();
        List<String> lines = new String(AtomicFiles.read(file), StandardCharsets.UTF_8).lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            try {
                JsonNode row = CheckpointJson.MAPPER.readTree(lines.get(i));
                JsonNode after = row.get(side);
                Map<String, Score> scores = new LinkedHashMap<>();
                after.get("rewards").forEachEntry((name, value) -> scores.put(name, score(value)));
                String question = row.get("prompt").stringValue();
                String text = after.get("completion").stringValue();
                Answer answer = new Answer(question, text, after.path("cut").asBoolean(false),
                        score(after.get("reward")), scores,
                        after.path("answer").asString(ReplyFormat.DEFAULT.read(text).answer()));
                answers.add(new StoredAnswer(
                        new PromptKey(row.path("system").asString(""), row.path("history").asString(""), question),
                        row.has("history"), row.path("expected").valueStream().map(JsonNode::asString).toList(), answer,
                        after.path("marked").asString(text)));
            } catch (JacksonException | NullPointerException damaged) {
                new Checks().require(false, key, "line " + (i + 1) + " of " + file,
                        "an answer with its rewards, as hone evaluate writes it", "Run that evaluation again.").done();
            }
        }
        return answers;
    }

    private static Score score(JsonNode value) {
        return value.isNumber()
                ? Score.of(value.doubleValue())
                : Score.unusable(value.asString("").replaceFirst("^" + UNUSABLE, ""));
    }

    static void write(Path out, Evaluation.Result result, Responder.Answered now, String model,
            Optional<String> other) {
        ObjectNode json = CheckpointJson.MAPPER.createObjectNode();
        json.put("model", model).put("prompts", result.answers().size());
        numbers(json.putObject("after"), result.after());
        other.ifPresent(name -> {
            json.put("before_model", name);
            numbers(json.putObject("before"), result.before());
        });
        result.wins().ifPresent(wins -> json.putObject("wins").put("by", wins.by()).put("rate", wins.rate())
                .put("rate_low", wins.interval().low()).put("rate_high", wins.interval().high())
                .put("tie_rate", wins.ties()).put("pairs", wins.pairs()));
        result.arena().ifPresent(arena -> arena.counts().forEach(json.putObject("arena")::put));
        ObjectNode scores = json.putObject("scores");
        result.scores().forEach(score -> score.write(scores.putObject(score.name())));
        if (!result.findings().isEmpty()) {
            json.set("findings", CheckpointJson.MAPPER.valueToTree(result.findings()));
        }
        AtomicFiles.replace(out.resolve("evaluation.json"), CheckpointJson.bytes(json));
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < result.answers().size(); i++) {
            ObjectNode row = CheckpointJson.MAPPER.createObjectNode();
            row.put("prompt", result.answers().get(i).question());
            if (!result.expected().get(i).isEmpty()) {
                result.expected().get(i).forEach(row.withArray("expected")::add);
            }
            result.others().get(i).ifPresent(answer -> write(row.putObject("before"), answer));
            write(row.putObject("after"), result.answers().get(i));
            String marked = now.markedTexts().get(i);
            if (!marked.equals(result.answers().get(i).text())) {
                row.withObjectProperty("after").put("marked", marked);
            }
            PromptKey prompt = now.questions().get(i).key();
            if (!prompt.system().isEmpty()) { row.put("system", prompt.system()); }
            row.put("history", prompt.history());
            for (Map.Entry<String, List<Answer>> decoding : result.decodings().entrySet()) {
                write(row.withObjectProperty("decodings").putObject(decoding.getKey()), decoding.getValue().get(i));
            }
            lines.append(row).append('\n');
        }
        AtomicFiles.replace(out.resolve("answers.jsonl"), lines.toString().getBytes(StandardCharsets.UTF_8));
    }

    private static void numbers(ObjectNode json, Map<String, Double> numbers) {
        numbers.forEach((name, value) -> { if (Double.isFinite(value)) { json.put(name, value); } });
    }

    private static void write(ObjectNode json, Answer answer) {
        json.put("completion", answer.text());
        if (!answer.finalAnswer().equals(answer.text())) { json.put("answer", answer.finalAnswer()); }
        if (answer.cut()) { json.put("cut", true); }
        put(json, "reward", answer.total());
        ObjectNode rewards = json.putObject("rewards");
        answer.scores().forEach((name, score) -> put(rewards, name, score));
    }

    private static void put(ObjectNode json, String name, Score score) {
        switch (score) {
            case Score.Unusable(String reason) -> json.put(name, UNUSABLE + reason);
            case Score usable -> json.put(name, usable.total());
        }
    }
}
