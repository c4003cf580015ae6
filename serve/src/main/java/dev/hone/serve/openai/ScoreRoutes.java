package dev.hone.serve.openai;

import module java.base;
import dev.hone.decision.Prediction;
import dev.hone.model.ModelException;
import dev.hone.model.head.ClassifierSpec;
import dev.hone.model.head.ScoreMeaning;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.Example;
import tools.jackson.databind.JsonNode;

/** The routes of reward models and classifiers, in the forms of vLLM. */
record ScoreRoutes(ServedModels models) {
    private static final int MOST_TEXTS = 4096;
    private static final String ACTIVATION = "use_activation";
    private static final String ROW_TOKENS = "truncate_prompt_tokens";
    private static final String QUERY_TOKENS = "max_tokens_per_query";
    private static final String DOCUMENT_TOKENS = "max_tokens_per_doc";
    private static final String PAIR = "text_pair";
    private static final String SIDE = "truncation_side";
    /** The names of both sides of the pairs in different versions of vLLM. */
    private static final List<String> FIRST = List.of("text_1", "queries", "data_1");
    private static final List<String> SECOND = List.of("text_2", "documents", "items", "data_2");

    List<Route> routes() {
        String rerank = "The same as `/v1/rerank`.";
        return List.of(
                Route.post("/v1/score", "Scores pairs of a prompt and an answer with a reward model.", this::score),
                Route.post("/score", "The same as `/v1/score`.", this::score),
                Route.post("/classify", "Returns the probabilities of a classifier's labels.", this::classify),
                Route.post("/v1/rerank", "Orders documents by their scores for a query.", this::rerank),
                Route.post("/rerank", rerank, this::rerank), Route.post("/v2/rerank", rerank, this::rerank));
    }

    /** A request with its model. The URL can name the model and the label, for clients that only take a URL. */
    private record Call(Fields body, String name, ScoringModel model, Optional<String> label,
            ScoringModel.Limits limits) {
        Example encode(int index, Passage prompt, Passage answer) {
            try {
                return model.encode(prompt, answer, limits);
            } catch (DataException | ModelException mistake) {
                throw ApiException
                        .badRequest("the text at index " + index + " cannot be scored: " + mistake.getMessage());
            }
        }

        /** Returns the function that reduces the scores of a row to one number. */
        ToDoubleFunction<double[]> number() {
            List<String> labels = model.labels();
            boolean activated = body.flag(ACTIVATION).orElse(false);
            if (label.isEmpty() && model.meaning().kind() != ScoreMeaning.Kind.LABELS) {
                if (activated) { throw body.wrong(ACTIVATION, "false for a model with bins or steps"); }
                return model.judgesSteps()
                        ? steps -> Arrays.stream(steps).min().orElseThrow()
                        : model.meaning()::number;
            }
            int index = label.map(labels::indexOf).orElse(labels.size() == 1 ? 0 : -1);
            if (index < 0 || model.judgesSteps()) {
                throw ApiException.badField("label", "label is " + label.orElse("missing") + ", expected "
                        + (model.judgesSteps() ? "none for a model that judges steps" : "one of " + labels));
            }
            return scores -> (activated ? model.probabilities(scores) : scores)[index];
        }

        /** Scores rows, and sends the fields that the function makes of the scores. */
        Response respond(String prefix, List<Example> rows, Function<List<double[]>, Map<String, Object>> fields)
                throws InterruptedException {
            ScoringModel.Scoring scoring = Answering.begun(() -> model.new Scoring(rows));
            return scoring.respond(() -> {
                Map<String, Object> answer = Json.object("id", prefix + UUID.randomUUID().toString().replace("-", ""),
                        "object", "list", "created", Instant.now().getEpochSecond(), "model", name);
                answer.putAll(fields.apply(scoring.scores()));
                answer.put("usage", Answering.usage(rows.stream().mapToInt(row -> row.sequence(0).length()).sum(), 0));
                return answer;
            });
        }
    }

    private Call call(Request request, Fields body, List<String> fields) {
        body.requireOnly(Stream
                .of(fields, GenerationFields.HARMLESS,
                        List.of("model", ACTIVATION, ROW_TOKENS, QUERY_TOKENS, DOCUMENT_TOKENS, SIDE))
                .flatMap(Collection::stream).toList(), Map.of("encoding_format", "float", "add_special_tokens", true));
        Map.Entry<String, ScoringModel> model = models.scoring(body.text("model").or(() -> request.query("model")));
        return new Call(body, model.getKey(), model.getValue(), body.text("label").or(() -> request.query("label")),
                limits(body));
    }

    private static ScoringModel.Limits limits(Fields body) {
        String side = body.text(SIDE).orElse("right");
        if (!side.equals("left") && !side.equals("right")) { throw body.wrong(SIDE, "left or right"); }
        return new ScoringModel.Limits(body.whole(ROW_TOKENS, -1, Integer.MAX_VALUE).orElse(0L).intValue(),
                body.whole(QUERY_TOKENS, 0, Integer.MAX_VALUE).orElse(0L).intValue(),
                body.whole(DOCUMENT_TOKENS, 0, Integer.MAX_VALUE).orElse(0L).intValue(), side.equals("left"));
    }

    /** Reads one text or a list of texts. Cohere's clients send each text as an object. */
    private static List<String> texts(Fields body, String field) {
        JsonNode given = body.node(field).orElseThrow(() -> body.missing(field));
        List<JsonNode> all = (given.isArray() ? given.valueStream() : Stream.of(given))
                .map(each -> each.isObject() ? each.path("text") : each).toList();
        if (all.isEmpty() || all.size() > MOST_TEXTS || !all.stream().allMatch(JsonNode::isString)) {
            throw body.wrong(field, "a text or a list of 1 to " + MOST_TEXTS + " texts");
        }
        return all.stream().map(JsonNode::stringValue).toList();
    }

    private static String oneOf(Fields body, List<String> names) {
        List<String> given = names.stream().filter(body::has).toList();
        if (given.size() > 1) { throw body.wrong(given.getLast(), "no value together with " + given.getFirst()); }
        return (given.isEmpty() ? names : given).getFirst();
    }

    private static List<Example> pairs(Call call, String firstField, String secondField) {
        List<String> first = texts(call.body, firstField);
        List<String> second = texts(call.body, secondField);
        if (first.size() != 1 && first.size() != second.size()) {
            throw call.body.wrong(firstField, "one text, or " + second.size() + " texts as in " + secondField);
        }
        return IntStream.range(0, second.size()).mapToObj(i -> call.encode(i,
                new Passage.Dialogue(List.of(Message.user(first.get(first.size() == 1 ? 0 : i)))),
                Passage.assistant(second.get(i)))).toList();
    }

    private Response score(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        if (body.has("completions")) {
            return rewards(call(request, body, List.of("prompts", "completions", "answers", "tool_calls", "messages",
                    "facts", "label")));
        }
        Call call = call(request, body, Stream.of(FIRST, SECOND, List.of("label")).flatMap(List::stream).toList());
        ToDoubleFunction<double[]> number = call.number();
        return call.respond("score-", pairs(call, oneOf(body, FIRST), oneOf(body, SECOND)), scores -> Map.of("data",
                IntStream.range(0, scores.size()).mapToObj(i -> Json.object("index", i, "object", "score", "score",
                        finite(number.applyAsDouble(scores.get(i))))).toList()));
    }

    private static double finite(double score) {
        if (!Double.isFinite(score)) {
            throw new IllegalStateException("a score is " + score + ": check the weights, or set dtype to fp32");
        }
        return score;
    }

    /**
     * Answers the reward {@code http}. As in the reward {@code model}, a model that judges steps reads whole
     * completions, and other models read answers and tool calls. An unreadable completion gets null.
     */
    private Response rewards(Call call) throws InterruptedException {
        List<String> prompts = texts(call.body, "prompts");
        List<String> completions = texts(call.body,
                call.body.has("answers") && !call.model.judgesSteps() ? "answers" : "completions");
        List<JsonNode> dialogues = call.body.items("messages");
        List<JsonNode> calls = call.body.items("tool_calls");
        if (Stream.of(prompts, dialogues, calls)
                .anyMatch(list -> !list.isEmpty() && list.size() != completions.size())) {
            throw call.body.wrong("completions", "as many texts as prompts, messages and tool_calls have");
        }
        ToDoubleFunction<double[]> number = call.number();
        List<Example> rows = new ArrayList<>();
        List<Optional<Integer>> places = new ArrayList<>();
        for (int i = 0; i < completions.size(); i++) {
            List<Message> messages = dialogues.isEmpty()
                    ? List.of()
                    : messages(dialogues.get(i), "messages[" + i + "]");
            Message answer = Message.assistant(completions.get(i))
                    .withToolCalls(calls.isEmpty() ? List.of() : calls(calls.get(i), "tool_calls[" + i + "]"));
            try {
                rows.add(messages.isEmpty()
                        ? call.model.encode(new Passage.Plain(prompts.get(i)), new Passage.Plain(completions.get(i)),
                                call.limits)
                        : call.model.encode(new Passage.Dialogue(messages), new Passage.Dialogue(List.of(answer)),
                                call.limits));
                places.add(Optional.of(rows.size() - 1));
            } catch (DataException | ModelException unreadable) {
                places.add(Optional.empty());
            }
        }
        return call.respond("score-", rows, scores -> Map.of("scores", places.stream()
                .map(place -> Json.orNull(place.map(scores::get).map(number::applyAsDouble).filter(Double::isFinite)))
                .toList()));
    }

    private static List<Message> messages(JsonNode list, String path) {
        if (!list.isArray()) { throw ApiException.badField(path, path + " is not a list of messages"); }
        return IntStream.range(0, list.size())
                .mapToObj(i -> ChatBody.message(Fields.of(list.get(i), path + "[" + i + "]"))).toList();
    }

    private static List<Message.Call> calls(JsonNode list, String path) {
        if (!list.isArray()) { throw ApiException.badField(path, path + " is not a list of tool calls"); }
        return IntStream.range(0, list.size()).mapToObj(i -> Fields.of(list.get(i), path + "[" + i + "]"))
                .map(call -> ChatBody.call(call.text("id").orElse(Message.Call.id(0)), call.requiredObject("function")))
                .toList();
    }

    private Response rerank(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        Call call = call(request, body, List.of("query", "documents", "top_n", "return_documents", "label"));
        body.requiredText("query");
        List<String> documents = texts(body, "documents");
        long top = body.whole("top_n", 0, Integer.MAX_VALUE).filter(count -> count > 0).orElse((long) MOST_TEXTS);
        boolean repeats = body.flag("return_documents").orElse(true);
        ToDoubleFunction<double[]> number = call.number();
        return call.respond("rerank-", pairs(call, "query", "documents"), scores -> {
            double[] numbers = scores.stream().mapToDouble(number).map(ScoreRoutes::finite).toArray();
            List<Object> results = new ArrayList<>();
            for (int i : IntStream.range(0, numbers.length).boxed()
                    .sorted(Comparator.comparingDouble(each -> -numbers[each])).limit(top).toList()) {
                Map<String, Object> result = Json.object("index", i, "relevance_score", numbers[i]);
                if (repeats) { result.put("document", Map.of("text", documents.get(i))); }
                results.add(result);
            }
            return Map.of("results", results);
        });
    }

    private Response classify(Request request) throws IOException, InterruptedException {
        Fields body = request.json();
        Call call = call(request, body, List.of("input", "messages", PAIR));
        if (call.model.judgesSteps()) {
            throw ApiException.badField("model", call.name + " judges steps and has no labels: use /v1/score");
        }
        boolean activated = body.flag(ACTIVATION).orElse(true);
        List<Sample> texts = classified(call);
        List<Example> rows = IntStream.range(0, texts.size())
                .mapToObj(i -> call.encode(i, texts.get(i).prompt(), texts.get(i).answers().getFirst())).toList();
        return call.respond("classify-", rows, scores -> Map.of("data", IntStream.range(0, scores.size())
                .mapToObj(i -> result(call.model, i, scores.get(i), texts.get(i), activated)).toList()));
    }

    /** The texts of a request. A classifier of pairs takes the second texts from {@code text_pair}. */
    private static List<Sample> classified(Call call) {
        Fields body = call.body;
        boolean single = oneOf(body, List.of("input", "messages")).equals("input");
        boolean pairs = single && call.model.classifier().readsPairs();
        if (!pairs && body.has(PAIR)) {
            throw body.wrong(PAIR, "no value, except with input for a classifier of pairs");
        }
        if (!single) {
            List<Message> messages = messages(body.json().get("messages"), "messages");
            Sample dialogue = Answering.begun(() -> Sample.dialogue(messages, List.of()));
            if (dialogue.answers().isEmpty()) { throw body.wrong("messages", "an assistant's message at the end"); }
            return List.of(dialogue);
        }
        List<String> first = texts(body, "input");
        if (!pairs) { return first.stream().map(Sample::document).toList(); }
        List<String> second = texts(body, PAIR);
        if (first.size() != second.size()) { throw body.wrong(PAIR, first.size() + " texts, as in input"); }
        return IntStream.range(0, first.size()).mapToObj(i -> TextClassifier.row(first.get(i), second.get(i))).toList();
    }

    private static Map<String, Object> result(ScoringModel model, int index, double[] scores, Sample text,
            boolean activated) {
        Arrays.stream(scores).forEach(ScoreRoutes::finite);
        ClassifierSpec spec = model.classifier();
        Prediction found = TextClassifier.predict(spec, model.labels(), scores, text, false);
        Map<String, Object> result = Json.object("index", index, "label", found.answer(), "probs",
                activated ? model.probabilities(scores) : scores, "num_classes", scores.length);
        if (spec.multiLabel()) { result.put("labels", found.labels()); }
        if (spec.threshold() > 0) { result.put("declined", found.declined()); }
        return result;
    }
}
