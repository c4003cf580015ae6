package dev.hone.text.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.TemplateException;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.RatingCell;
import dev.hone.text.data.file.Row;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.Meanings;
import dev.hone.text.data.rating.Rating;
import dev.hone.text.data.rating.RatingColumn;
import dev.hone.text.data.rating.RatingColumn.Cell;
import dev.hone.text.data.rating.Ratings;
import dev.hone.text.data.rating.Vote;
import dev.hone.text.template.TemplateVariables;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.BooleanNode;
import tools.jackson.databind.node.DoubleNode;
import tools.jackson.databind.node.ObjectNode;

/** Creates the samples of a row according to a schema. */
public final class SampleReader extends PassageReader {
    private final Ratings ratings;

    SampleReader(Row row, Schema schema, Ratings ratings) {
        super(row, schema);
        this.ratings = ratings;
    }

    /**
     * The samples of the row: usually one, but one for each instance of an instruction and for each ranked message of a
     * tree.
     */
    List<Sample> read() {
        Map<String, Object> variables = variables(row);
        return samples().stream().map(sample -> with(variables, sample).at(row.origin())).toList();
    }

    /** The row's variables of the chat template: an object, or its JSON text in a cell. */
    public static Map<String, Object> variables(Row row) {
        String field = TemplateVariables.NAME;
        String expected = "an object such as {\"enable_thinking\": false}";
        JsonNode cell = row.fields().path(field);
        if (cell.isMissingNode() || cell.isNull() || cell.isString() && cell.stringValue().isBlank()) {
            return Map.of();
        }
        JsonNode object = cell.isString() ? row.json(cell.stringValue(), field, expected) : cell;
        if (!object.isObject()) { throw row.unexpected(field, object, expected); }
        Map<String, Object> variables = new LinkedHashMap<>();
        object.properties().stream().filter(each -> !each.getValue().isNull()) // Arrow gives all rows the same keys
                .forEach(each -> variables.put(each.getKey(), JsonText.plain(each.getValue())));
        try {
            return TemplateVariables.checked(variables);
        } catch (TemplateException reserved) {
            throw row.bad(field, String.valueOf(reserved.getMessage()));
        }
    }

    private static Sample with(Map<String, Object> variables, Sample sample) {
        return !variables.isEmpty() && sample.prompt() instanceof Passage.Dialogue prompt
                ? sample.withPrompt(new Passage.Dialogue(prompt.messages(), prompt.tools(), variables))
                : sample;
    }

    private List<Sample> samples() {
        if (schema.turnRating().isPresent()) { return ratedTurns(schema.turnRating().get()); }
        return switch (schema.shape()) {
            case TEXT -> List.of(text());
            case MESSAGES -> List.of(conversation(turns(column("messages"))));
            case PROMPT_COMPLETION -> List.of(promptAndCompletion());
            case INSTRUCTION -> instructions();
            case PREFERENCE ->
                List.of(withSafety(new PairReader(row, schema, column("chosen"), column("rejected")).read(), 0));
            case JUDGED -> List.of(labelled(Label.DESIRABLE, answer -> truth("label", cell("label", answer))));
            case RANKED -> schema.column("tree").isPresent() ? tree() : List.of(ranked());
            case SCORED -> List.of(scored());
            case COMPARED -> List.of(compared());
            case GRADED -> List.of(graded());
            case SAFETY -> List.of(safety());
            case STEPS -> List.of(steps());
            case PROMPT -> List.of(new PromptReader(row, schema).read());
        };
    }

    private Sample text() {
        String field = column("text");
        if (schema.column("first text").isPresent() || field.contains("+") && !row.fields().has(field)) {
            return new Sample(new Passage.Plain(schema.column("first text").map(this::joined).orElse("")),
                    List.of(new Passage.Plain(joined(field))), Map.of());
        }
        return marked || isTurns(row.required(field))
                ? conversation(turns(field, Message::user))
                : Sample.document(row.text(field));
    }

    /** The texts of several columns, as in {@code subject+body}. */
    private String joined(String columns) {
        String joined = Stream.of(columns.split("\\+")).map(String::strip).map(row::optionalText)
                .filter(part -> !part.isBlank()).collect(Collectors.joining("\n\n"));
        if (joined.isEmpty()) { throw row.bad(columns, "found no text, expected some"); }
        return joined;
    }

    private Sample promptAndCompletion() {
        String prompt = column("prompt");
        String completion = column("completion");
        requirePrompt();
        if (marked && row.required(prompt).isString() && row.required(completion).isString()) {
            return conversation(split(row.text(prompt) + row.text(completion), prompt));
        }
        return conversation(Stream.concat(promptMessages().stream(), answerMessages(completion)).toList());
    }

    private Stream<Message> answerMessages(String field) {
        JsonNode value = one(row.required(field), field);
        return isTurns(value) ? turns(value, field).stream() : Stream.of(reply(row.text(value, field), field));
    }

    /** Creates a sample for each instance of an instruction. */
    private List<Sample> instructions() {
        String instruction = row.text(column("instruction"));
        String field = column("instances");
        String expected = "{\"input\", \"output\"}";
        JsonNode list = row.required(field);
        if (!list.isArray() || list.isEmpty()) { throw row.unexpected(field, list, "a list of " + expected); }
        List<Sample> samples = new ArrayList<>();
        for (JsonNode instance : list) {
            if (!(instance instanceof ObjectNode fields)) {
                throw row.unexpected(field + "[" + samples.size() + "]", instance, expected);
            }
            Row inner = new Row(fields, row.origin());
            samples.add(conversation(List.of(withInput(instruction, inner.optionalText("input")),
                    Message.assistant(inner.text(AnswerText.written(inner.required("output")), "output")))));
        }
        return samples;
    }

    private static Message withInput(String instruction, String input) {
        return input.isBlank()
                ? Message.user(instruction)
                : new Message(Role.USER, instruction + "\n\n" + input,
                        Map.of("instruction", instruction, "input", input));
    }

    private Sample conversation(List<Message> messages) {
        Message last = messages.getLast();
        if (last.role() == Role.ASSISTANT && last.content().isBlank() && last.extras().isEmpty()) {
            throw empty(Stream.of("completion", "output", "messages")
                    .flatMap(part -> schema.column(part).stream()).findFirst().orElse("text"));
        }
        Passage.Dialogue whole = withSystem(messages);
        return Sample.dialogue(whole.messages(), whole.tools());
    }

    private Sample ranked() {
        String field = column("answers");
        Optional<String> prefix = schema.column("prefix");
        boolean alone = schema.column("prompt").isEmpty() && prefix.isEmpty();
        List<Passage> answers = new ArrayList<>();
        for (JsonNode value : several(field)) {
            String at = field + "[" + answers.size() + "]";
            Passage answer = alone && value.isString() ? plain(value.stringValue(), at) : answer(value, at);
            if (answers.contains(answer)) {
                throw row.bad(at, "the same answer already has rank " + (answers.indexOf(answer) + 1)
                        + "; remove one of the two");
            }
            answers.add(answer);
        }
        Passage prompt = answers.stream().anyMatch(Passage.Plain.class::isInstance)
                ? new Passage.Plain("")
                : prefix.isEmpty() ? prompt() : withSystem(turns(prefix.get(), Message::user));
        // A column that the user names as ranks can have grades, of which even the best in a list is bad.
        boolean graded = schema.column("ranks").filter(name -> ratings.setting(name).isPresent()
                || ratings.use() == Ratings.Use.JUDGEMENTS && ratings.isNamed(name)).isPresent();
        if (!graded) { return new Sample(prompt, answers, Map.of(Label.PLACE, places(answers))); }
        List<Double> scores = cells("ranks", answers).map(cell -> score("ranks", cell)).toList();
        return new Sample(prompt, answers, Map.of(Label.PLACE, AnswerChoice.places(scores), Label.SCORE, scores));
    }

    /** Ranks from 0; without explicit ranks the order of the answers counts. */
    private List<Double> places(List<Passage> list) {
        int answers = list.size();
        if (schema.column("best").isPresent()) {
            String field = column("best");
            int best = Cells.place(row.required(field), row.list(column("answers")));
            if (best < 0 || best >= answers) {
                throw row.unexpected(field, row.required(field),
                        "the number of an answer, 0 to " + (answers - 1) + ", its letter or its text");
            }
            return IntStream.range(0, answers).mapToObj(i -> i == best ? 0.0 : 1.0).toList();
        }
        if (schema.column("ranks").isEmpty()) { return IntStream.range(0, answers).mapToObj(i -> (double) i).toList(); }
        List<Double> ranks = cells("ranks", list).map(cell -> number(cell.value(), cell.at())).toList();
        List<Double> distinct = ranks.stream().distinct().sorted().toList();
        return ranks.stream().map(rank -> (double) distinct.indexOf(rank)).toList();
    }

    /** The ratings of several answers, from a separate list or from the answers themselves. */
    private Stream<Cell> cells(String part, List<Passage> answers) {
        String list = column("answers");
        int count = answers.size();
        String field = column(part);
        boolean apart = row.fields().has(field) || !field.startsWith(list + ".");
        String name = apart ? "" : field.substring(list.length() + 1);
        List<JsonNode> values = apart
                ? row.list(field)
                : row.list(list).stream().map(answer -> Columns.value(answer, name)).toList();
        if (values.size() != count) {
            throw row.bad(field, "found " + values.size() + " " + part + " for " + count
                    + " answers, expected one for each");
        }
        return IntStream.range(0, count).mapToObj(i -> new Cell(row,
                apart ? field + "[" + i + "]" : list + "[" + i + "]." + name, values.get(i), answers.get(i).text()));
    }

    private Cell cell(String part, Passage answer) {
        return new Cell(row, column(part), row.required(column(part)), answer.text());
    }

    private RatingColumn rating(String part) {
        Rating.Kind kind = switch (part) {
            case "label", "labels" -> Rating.Kind.LABEL;
            case "first_safe", "second_safe" -> Rating.Kind.SAFETY;
            case "ranks" -> Rating.Kind.RANK;
            case "first_score" ->
                Vote.COUNTS.matcher(ColumnNames.normal(column(part))).find() ? Rating.Kind.VOTES : Rating.Kind.SCORE;
            default -> Rating.Kind.SCORE;
        };
        return ratings.column(column(part), kind, this::answerWords);
    }

    private Set<String> answerWords() {
        return Stream.of("chosen", "rejected", "first", "second").flatMap(part -> schema.column(part).stream())
                .flatMap(name -> Vote.words(name).stream()).collect(Collectors.toSet());
    }

    /** The score in a cell, for which higher is better. */
    private double score(String part, Cell cell) { return rating(part).score(cell); }

    /** The number of a single answer. A class, or the target of a regression, stays as it is unless it has a scale. */
    private double grade(Cell cell) {
        String part = schema.column("score").isPresent() ? "score" : "ranks";
        boolean judges = ratings.use() == Ratings.Use.JUDGEMENTS && schema.ratesAnswers()
                || ratings.setting(column(part)).isPresent();
        if (judges) { return score(part, cell); }
        double number = number(cell.value(), cell.at());
        return part.equals("ranks") ? 0 - number : number;
    }

    /** Whether the row marks its first (0) or its second (1) answer as unsafe. */
    boolean isUnsafe(int place, Passage answer) {
        String part = Schema.SAFETY.get(place);
        return schema.column(part).map(name -> new Cell(row, name, row.fields().path(name), answer.text()))
                .filter(cell -> !RatingCell.isMissing(cell.value()) && truth(part, cell) == 0).isPresent();
    }

    private double number(JsonNode found, String at) {
        JsonNode value = RatingCell.value(found);
        return value.isBoolean() ? value.booleanValue() ? 1 : 0 : row.number(value, at);
    }

    private Sample scored() {
        String field = column("answers");
        List<JsonNode> values = several(field);
        boolean texts = schema.prompt().isEmpty() && values.stream().allMatch(JsonNode::isString);
        List<Passage> answers = IntStream.range(0, values.size()).mapToObj(i -> {
            String at = field + "[" + i + "]";
            return texts ? plain(values.get(i).stringValue(), at) : answer(values.get(i), at);
        }).toList();
        return new Sample(texts ? new Passage.Plain("") : prompt(), answers,
                Map.of(Label.SCORE, cells("scores", answers).map(cell -> score("scores", cell)).toList()));
    }

    /** Two answers: in their order if they have scores, otherwise the better one first. */
    private Sample compared() {
        List<String> columns = List.of(column("first"), column("second"));
        Sample both = new PairReader(row, schema, columns.getFirst(), columns.getLast()).read();
        if (schema.column("first_score").isPresent()) {
            // Both columns have the scale of the first.
            List<Double> scores = List.of(score("first_score", cell("first_score", both.answers().get(0))),
                    score("first_score", cell("second_score", both.answers().get(1))));
            return withSafety(new Sample(both.prompt(), both.answers(), Map.of(Label.SCORE, scores)), 0);
        }
        int better = better(columns);
        return withSafety(better < 0
                ? new Sample(both.prompt(), both.answers(), Map.of(Label.PLACE, List.of(0.0, 0.0)))
                : Sample.pair(both.prompt(), both.answers().get(better), both.answers().get(1 - better)),
                Math.max(0, better));
    }

    /** @param first 1 if the pair begins with the second answer of its row, and otherwise 0 */
    private Sample withSafety(Sample pair, int first) {
        return AnswerChoice.withSafety(pair, isUnsafe(first, pair.answers().get(0)),
                isUnsafe(1 - first, pair.answers().get(1)));
    }

    /** The index of the better of two answers; -1 for a tie. */
    private int better(List<String> columns) {
        boolean scale = schema.column("score").isPresent();
        String field = column(scale ? "score" : "better");
        JsonNode cell = row.required(field);
        if (!scale && Vote.isNegative(RatingCell.value(cell))) {
            throw Vote.unclearScale(row.origin().toString(), field, columns);
        }
        Vote vote = (scale && RatingCell.value(cell).isNumber()
                ? Optional.of(number(cell, field))
                        .map(lead -> lead == 0 ? Vote.NONE : lead < 0 ? Vote.FIRST : Vote.SECOND)
                : ratings.vote(cell, columns))
                .orElseThrow(() -> Meanings.unknown(row, field, cell, "first", "second", "none"));
        ratings.count(field, cell, vote.text());
        return vote == Vote.NONE ? -1 : vote.ordinal();
    }

    /** A sample for each rated reply of a dialogue. The turns before the reply are its prompt. */
    private List<Sample> ratedTurns(String key) {
        String field = column("messages");
        List<Message> turns = turns(field);
        List<Sample> rated = new ArrayList<>();
        for (int i = 0; i < turns.size(); i++) {
            JsonNode cell = JsonText.MAPPER.valueToTree(turns.get(i).extras().getOrDefault(key, ""));
            if (RatingCell.isMissing(cell) || isNeutral(cell, schema)) {
                if (turns.get(i).role() == Role.ASSISTANT) { ratings.count(field + "." + key, cell, "none"); }
                continue;
            }
            String at = field + "[" + i + "]." + key;
            if (turns.get(i).role() != Role.ASSISTANT) {
                throw row.unexpected(at, cell, "ratings only in the turns of the assistant");
            }
            boolean thumb = schema.shape() == Shape.JUDGED;
            Cell rating = new Cell(row, at, cell, turns.get(i).content());
            rated.add(Sample.labelled(withSystem(turns.subList(0, i)), dialogue(turns.subList(i, i + 1), field),
                    thumb ? Label.DESIRABLE : Label.SCORE, thumb ? truth("label", rating) : grade(rating)));
        }
        return rated;
    }

    /** Whether a label means neither good nor bad. */
    static boolean isNeutral(JsonNode cell, Schema schema) {
        JsonNode value = RatingCell.value(cell);
        return schema.shape() == Shape.JUDGED && (BinaryLabel.isNeutral(value)
                || schema.notes().contains(Schema.Note.NEUTRAL) && value.isNumber() && value.doubleValue() == 0);
    }

    private List<JsonNode> several(String field) {
        List<JsonNode> values = row.list(field);
        if (values.size() < 2) {
            throw row.bad(field, "found a list of " + values.size()
                    + ", expected at least two answers");
        }
        return values;
    }

    /**
     * A ranking for each message with at least two ranked assistant replies. In Open-Assistant's trees, replies have
     * ranks from 0 (the best).
     */
    private List<Sample> tree() {
        List<Sample> rankings = new ArrayList<>();
        walk(row.required(column("tree")), List.of(), column("tree"), rankings);
        return rankings;
    }

    private void walk(JsonNode node, List<Message> before, String at, List<Sample> rankings) {
        Role role = Role.of(node.path("role").asString(""))
                .orElseThrow(() -> row.unexpected(at + ".role", node.path("role"), "prompter or assistant"));
        List<Message> turns = new ArrayList<>(before);
        turns.add(new Message(role, row.text(node.path("text"), at + ".text"),
                role == Role.ASSISTANT ? labels(node) : Map.of()));
        JsonNode replies = node.path("replies");
        List<JsonNode> ranked = replies.valueStream()
                .filter(reply -> Cells.isNumber(reply.path("rank"))
                        && "assistant".equals(reply.path("role").asString("")))
                .sorted(Comparator.comparingDouble(reply -> reply.path("rank").asDouble())).toList();
        if (ranked.size() > 1) {
            rankings.add(new Sample(new Passage.Dialogue(turns),
                    ranked.stream().map(reply -> reply(reply, at)).toList(),
                    Map.of(Label.PLACE, ranked.stream().map(reply -> reply.path("rank").asDouble()).toList())));
        }
        for (int i = 0; i < replies.size(); i++) { walk(replies.path(i), turns, at + ".replies[" + i + "]", rankings); }
    }

    private Passage reply(JsonNode node, String at) {
        String text = answer(node.path("text"), at + ".text").text();
        return new Passage.Dialogue(List.of(new Message(Role.ASSISTANT, text, labels(node))));
    }

    /** The labels of a message in a tree: its language, and values such as quality from 0 to 1. */
    private static Map<String, Object> labels(JsonNode node) {
        Map<String, Object> labels = new LinkedHashMap<>();
        if (node.path("lang").isString()) { labels.put("lang", node.path("lang").stringValue()); }
        node.path("labels").forEachEntry((name, label) -> {
            if (label.path("value").isNumber()) { labels.put(name, label.path("value").doubleValue()); }
        });
        return labels;
    }

    private Sample graded() {
        String field = schema.rating().orElseThrow();
        JsonNode label = RatingCell.value(mean(row.required(field)));
        JsonNode value = Cells.isNumber(label)
                || !Part.LABEL.isNamed(field) && !ColumnNames.normal(field).equals("class")
                        ? mean(row.required(field))
                        : BinaryLabel.of(label).map(verdict -> BooleanNode.valueOf(verdict == BinaryLabel.GOOD))
                                .orElseThrow(() -> row.unexpected(field, label, "a number: 0, 1 … for the classes"));
        ToDoubleFunction<Passage> score = answer -> grade(new Cell(row, field, value, answer.text()));
        String text = column("completion");
        if (!schema.prompt().isEmpty() || !row.required(text).isString()) { return labelled(Label.SCORE, score); }
        Passage answer = marked ? dialogue(split(row.text(text), text), text) : plain(row.text(text), text);
        return Sample.labelled(marked ? withSystem(List.of()) : new Passage.Plain(""), answer, Label.SCORE,
                score.applyAsDouble(answer));
    }

    /** The mean of a list with the scores of several people; other cells do not change. */
    private static JsonNode mean(JsonNode cell) {
        JsonNode list = JsonText.unpacked(cell);
        return list.isArray() && list.size() > 1 && list.valueStream().allMatch(JsonNode::isNumber)
                ? DoubleNode.valueOf(list.valueStream().mapToDouble(JsonNode::doubleValue).sum() / list.size())
                : cell;
    }

    /** An answer with its number. If a column has a complete dialogue, its last turn is the answer. */
    private Sample labelled(Label label, ToDoubleFunction<Passage> number) {
        String field = column("completion");
        if (!schema.prompt().isEmpty() || !TurnReader.isDialogue(row.required(field))) {
            Passage prompt = prompt();
            Passage answer = answer("completion");
            return Sample.labelled(prompt, answer, label, number.applyAsDouble(answer));
        }
        List<Message> turns = turns(field);
        Passage answer = dialogue(turns.subList(turns.size() - 1, turns.size()), field);
        return Sample.labelled(withSystem(turns.subList(0, turns.size() - 1)), answer, label,
                number.applyAsDouble(answer));
    }

    private Sample safety() {
        double better = first("better");
        double safer = first("safer");
        List<Passage> answers = List.of(answer("first"), answer("second"));
        return new Sample(prompt(), answers,
                Map.of(Label.PLACE, List.of(1 - better, better), Label.SAFER, List.of(safer, 1 - safer),
                        Label.SAFE, List.of(truth("first_safe", cell("first_safe", answers.get(0))),
                                truth("second_safe", cell("second_safe", answers.get(1))))));
    }

    /** 1 if the value refers to the first answer, as its id or as a truth value; otherwise 0. */
    private double first(String part) {
        boolean truths = schema.column("first_" + part).isPresent();
        String field = column(truths ? "first_" + part : part);
        Optional<Boolean> vote = BinaryLabel.ofRating(row.required(field)).filter(_ -> truths)
                .map(BinaryLabel.GOOD::equals)
                .or(() -> Vote.of(row.required(field), truths ? List.of("a", "b") : List.of("response_0", "response_1"))
                        .filter(side -> side != Vote.NONE).map(Vote.FIRST::equals));
        boolean first = vote.orElseThrow(() -> Meanings.unknown(row, field, row.required(field), "first", "second"));
        ratings.count(field, row.required(field), (first ? Vote.FIRST : Vote.SECOND).text());
        return first ? 1 : 0;
    }

    private double truth(String part, Cell cell) {
        JsonNode value = cell.value();
        String field = cell.at();
        if (schema.notes().contains(Schema.Note.NEUTRAL) && Cells.isNumber(value)
                && number(value, field) == 0) {
            if (schema.shape() == Shape.STEPS) { return 1; } // neutral steps are not wrong
            throw row.bad(field,
                    "found 0, which is neutral in data with -1 and 1: expected -1 or 1");
        }
        return rating(part).isGood(cell).orElseThrow(() -> part.endsWith("safe")
                ? Meanings.unknown(row, field, value, "unsafe", "safe", "none")
                : Meanings.unknown(row, field, value, "good", "bad", "none")) ? 1 : 0;
    }

    private Sample steps() {
        String stepsField = column("steps");
        String labelsField = column("labels");
        List<JsonNode> values = row.list(stepsField);
        List<Passage> steps = new ArrayList<>();
        for (JsonNode step : values) {
            String at = stepsField + "[" + steps.size() + "]";
            steps.add(plain(row.text(AnswerText.of(step), at), at));
        }
        boolean inside = !row.fields().has(labelsField) && labelsField.startsWith(stepsField + ".");
        String name = inside ? labelsField.substring(stepsField.length() + 1) : "";
        List<Double> correct = new ArrayList<>();
        for (JsonNode label : inside ? values.stream().map(step -> step.path(name)).toList() : row.list(labelsField)) {
            String step = correct.size() < steps.size() ? steps.get(correct.size()).text() : "";
            correct.add(truth("labels", new Cell(row, labelsField + "[" + correct.size() + "]", label, step)));
        }
        if (steps.isEmpty() || steps.size() != correct.size()) {
            throw row.bad(labelsField, "found " + correct.size() + " labels for " + steps.size()
                    + " steps, expected at least one step and a label for each");
        }
        return new Sample(prompt(), steps, Map.of(Label.CORRECT, correct));
    }
}
