package dev.hone.text.data.guess;

import module java.base;
import dev.hone.text.data.Columns;
import dev.hone.text.DataException;
import dev.hone.text.data.AnswerText;
import dev.hone.text.data.Cells;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Part;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.TurnReader;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.FeedbackForm;
import dev.hone.text.data.rating.BinaryLabel;
import dev.hone.text.data.rating.RatingNames;
import dev.hone.text.data.rating.Vote;
import dev.hone.text.template.TemplateVariables;
import tools.jackson.databind.JsonNode;

/** Finds the parts of a shape among the columns of some rows. */
final class ShapeReader {
    /** Common pairs of a prompt and a completion column, which are tried first. */
    private static final List<List<String>> USUAL = List.of(List.of("prompt", "completion"),
            List.of("instruction", "output"), List.of("instruction", "response"), List.of("question", "answer"),
            List.of("user_input", "completion"), List.of("prompt", "response"), List.of("input", "output"),
            List.of("problem", "solution"), List.of("query", "response"), List.of("user", "assistant"),
            List.of("human", "assistant"), List.of("human", "bot"), List.of("source", "target"), List.of("src", "tgt"),
            List.of("user_message", "assistant_message"), List.of("user_message", "assistant_response"),
            List.of("user_message", "bot_response"));
    /** The main column of the prompt. */
    private static final List<String> MAIN = distinct(List.of("prompt", "question", "instruction", "user_input"),
            Part.QUESTION.names(), Part.TASK.names(), List.of("input"), Part.MATERIAL.names(), Part.MESSAGES.names(),
            Part.POST.names());
    /** The same for prompts without answers: dialogues first, then questions, then any text. */
    private static final List<String> ALONE = distinct(List.of("prompt"), Part.MESSAGES.names(),
            MAIN.subList(0, MAIN.indexOf("input") + 1), List.of("text"), MAIN);
    private static final List<String> SAFETY = List.of(
            "first=response_0 second=response_1 better=better_response_id safer=safer_response_id"
                    + " first_safe=is_response_0_safe second_safe=is_response_1_safe",
            "first=answer second=other_answer first_better=better first_safer=safer first_safe=is_safe"
                    + " second_safe=is_other_safe");

    private final SampledColumns columns;
    private final String where;
    private final Map<String, String> named;
    private final boolean strict;
    /** Whether the values of a detected judgement must fit. Naming other columns does not change that. */
    private final boolean checksRatings;
    private final DataKind kind;
    private final Map<String, String> fields = new LinkedHashMap<>();
    private final Set<Schema.Note> notes = EnumSet.noneOf(Schema.Note.class);
    private List<String> prompt = List.of();

    /**
     * @param named columns that the user has named, by part
     * @param strict whether the values must fit as well
     */
    ShapeReader(SampledColumns columns, String where, Map<String, String> named, boolean strict, DataKind kind) {
        this.columns = columns;
        this.where = where;
        this.named = named;
        this.strict = strict && named.isEmpty();
        this.checksRatings = strict;
        this.kind = kind;
    }

    @SafeVarargs
    private static List<String> distinct(List<String>... names) {
        return Arrays.stream(names).flatMap(List::stream).distinct().toList();
    }

    /** The columns in a setting: {@code context+question} are two columns, unless one column has this name. */
    static List<String> columns(String name, SampledColumns columns) {
        return columns.all().contains(name)
                ? List.of(name)
                : Arrays.stream(name.split("\\+")).map(String::strip).toList();
    }

    /**
     * The schema, if all parts exist.
     *
     * @param system column for system prompts that the user has named; empty = detected
     * @throws DataException for ambiguous columns
     */
    Optional<Schema> read(Shape shape, String system) {
        fields.clear();
        notes.clear();
        prompt = List.of();
        boolean asked = kind != DataKind.DEMONSTRATIONS || named.isEmpty() || named.containsKey("answers")
                || named.containsKey("first") || named.containsKey("scores") || named.containsKey("better")
                || shape == (named.containsKey("text")
                        ? Shape.TEXT
                        : named.containsKey("messages") ? Shape.MESSAGES : Shape.PROMPT_COMPLETION);
        if (!asked || !found(shape)) { return Optional.empty(); }
        if (shape != Shape.TEXT) {
            if (!system.isEmpty()) { fields.put("system", system); }
            optional("system", Part.SYSTEM, Cells::isText);
            optional("tools", Part.TOOLS, Cells::isList);
        } else if (!system.isEmpty()) { fields.put("system", system); }
        if (!prompt.isEmpty()) { optional("history", Part.HISTORY, JsonNode::isArray); }
        if (Stream.of("chosen", "first", "completion").anyMatch(this::hasDialogues)) {
            rating("turn", free(List.of("turn")).filter(column -> columns.fits(column, Cells::isNumber)));
        }
        List<String> unused = new ArrayList<>(columns.all());
        unused.removeAll(prompt);
        unused.removeAll(List.of(TemplateVariables.NAME, FeedbackForm.RATING, Columns.INHERITED)); // every row can have them
        for (String column : shape == Shape.TEXT
                ? fields.values().stream().flatMap(name -> columns(name, columns).stream()).toList()
                : fields.values()) {
            if (!columns.all().contains(column) && !column.contains(".")) {
                throw new DataException(where + ": found no column " + column + ", expected one of "
                        + String.join(", ", columns.all())
                        + ". Only a prompt, or the text of a classifier, can join columns with +");
            }
            unused.remove(columns.all().contains(column) ? column : column.substring(0, column.lastIndexOf('.')));
        }
        unused.removeIf(column -> named.values().stream().anyMatch(name -> name.startsWith(column + ".")));
        return Optional.of(new Schema(shape, fields, prompt, unused, DialogueFormat.NONE, notes));
    }

    private boolean hasDialogues(String part) {
        return columns.values(fields.getOrDefault(part, ""))
                .anyMatch(value -> value.size() > 1 && TurnReader.isDialogue(value));
    }

    private boolean found(Shape shape) {
        return switch (shape) {
            case MESSAGES -> take("messages", Part.MESSAGES.names(), Cells::isDialogue)
                    && optional("tools", Part.TOOLS, value -> true);
            case INSTRUCTION -> take("instruction", List.of("instruction"), Cells::isText)
                    && take("instances", List.of("instances"), JsonNode::isArray);
            case PROMPT_COMPLETION -> promptAndCompletion();
            case TEXT -> (!named.containsKey("first text") || take("first text", List.of(), value -> true))
                    && take("text", List.of("text", "content"), value -> true) && isWhole();
            case PREFERENCE -> pair() && withPrompt() && optional("margin", Part.MARGIN, value -> true)
                    && optional("reference", Part.REFERENCE, value -> true) && withSafety("chosen", "rejected")
                    && note(Schema.Note.WHOLE, hasPrompt("chosen") && hasPrompt("rejected"));
            case JUDGED -> ((withPrompt() && answer(Part.COMPLETION.names()) || usualPair()) && label() && withSafety()
                    || ratedTurns("label", this::hasThumbs))
                    && note(Schema.Note.NEUTRAL, isSigned(columns.ratings(fields.getOrDefault("label", "")).stream()));
            case GRADED -> (answer(distinct(Part.TEXT.names(), Part.COMPLETION.names())) && score() && withPrompt()
                    || usualPair() && score()) && withSafety()
                    || ratedTurns(scorePart(), column -> (Part.SCORE.isNamed(field(column))
                            || RatingNames.isScore(field(column))) && hasScores(column));
            case SCORED -> !namesOrder() && several() && numbers("scores", Part.SCORES) && withPrompt();
            case RANKED -> ranked();
            case COMPARED -> new TwoAnswers(columns, named, where).take(fields, kind != DataKind.DEMONSTRATIONS)
                    && withPrompt() && withSafety("first", "second");
            case SAFETY -> SAFETY.stream().anyMatch(this::safety);
            case STEPS -> take("steps", Part.STEPS.names(), Cells::isList)
                    && numbers("labels", Part.LABELS) && withPrompt() && !prompt.isEmpty()
                    && note(Schema.Note.NEUTRAL, isSigned(labels()));
            case PROMPT -> withPrompt() && (!prompt.isEmpty() || promptOfAnswers())
                    && optional("tools", Part.TOOLS, value -> true)
                    && (!named.containsKey("completion") || take("completion", List.of(), value -> true));
        };
    }

    /** Finds a rated answer that is known only by the column of its prompt, as in {@code user, assistant}. */
    private boolean usualPair() {
        if (fields.containsKey("completion") || named.containsKey("prompt")) { return false; }
        fields.clear();
        prompt = List.of();
        return takeUsualPair();
    }

    private boolean label() {
        return rating("label", Stream.concat(free(Part.LABEL.names()), free(columns.all())).filter(this::hasThumbs))
                || !checksRatings && rating("label", free(Part.LABEL.names()));
    }

    private boolean score() {
        return rating(scorePart(), free(Part.SCORE.names()).filter(this::hasScores))
                || rating("score", furtherScores())
                || !checksRatings && take("score", Part.SCORE.names(), Cells::isNumber)
                || rating("score", free(List.of("label", "class"))
                        .filter(column -> columns.fits(column, BinaryLabel::isScore)));
    }

    /** Columns such as {@code userRating}. Beside a bare text, they describe it and do not judge an answer. */
    private Stream<String> furtherScores() {
        if (Part.TEXT.isNamed(fields.getOrDefault("completion", ""))) { return Stream.empty(); }
        return free(columns.all()).filter(RatingNames::isScore)
                .filter(column -> !columns.ratings(column).isEmpty() && hasScores(column));
    }

    /** The number of ratings in the fullest column of scores, apart from one column. */
    private int scoresBeside(String column) {
        return Stream.concat(free(Part.SCORE.names()).filter(this::hasScores), furtherScores())
                .filter(other -> !other.equals(column)).mapToInt(other -> columns.ratings(other).size()).max()
                .orElse(0);
    }

    private String scorePart() { return named.containsKey("ranks") ? "ranks" : "score"; }

    /** Assigns the named column, or else the first candidate. A column with ratings precedes an empty one. */
    private boolean rating(String part, Stream<String> candidates) {
        Optional<String> column = Optional.ofNullable(named.get(part))
                .or(() -> candidates.min(Comparator.comparing(name -> columns.ratings(name).isEmpty())))
                .filter(name -> !name.contains(".") || columns.all().contains(name));
        column.ifPresent(name -> fields.put(part, name));
        return column.isPresent();
    }

    private boolean hasScores(String column) {
        boolean classes = List.of("label", "class").contains(Part.english(column));
        return classes
                ? columns.ratings(column).stream().allMatch(Cells::isNumber)
                : columns.mostly(column, Cells::isNumber);
    }

    /** Whether a column marks answers as good or bad. The vaguer its name, the clearer its values must be. */
    private boolean hasThumbs(String column) {
        List<JsonNode> values = columns.ratings(column);
        Predicate<JsonNode> binary = value -> BinaryLabel.ofRating(value).isPresent();
        if (!columns.mostly(column, binary.or(BinaryLabel::isNeutral))
                || !values.stream().filter(JsonNode::isNumber).allMatch(binary)) {
            return false;
        }
        // A comment such as "bad" in a few rows must not hide the stars in all others.
        if (!values.isEmpty() && 2 * values.size() <= scoresBeside(column)) { return false; }
        String name = Part.english(field(column));
        if (Part.LABEL.isNamed(name)) {
            return !values.isEmpty() || free(Part.SCORE.names()).allMatch(other -> columns.ratings(other).isEmpty());
        }
        if (values.isEmpty() || Part.CHOSEN.isNamed(name) || Part.REJECTED.isNamed(name)) { return false; }
        boolean stars = values.stream().allMatch(value -> value.isNumber() && value.doubleValue() == 1);
        if (name.matches("(user_?|human_?)?(rating|feedback|thumbs?|vote)|(is_|was_)?helpful|like")) { return !stars; }
        if (values.stream().allMatch(BinaryLabel::isThumb)) { return true; }
        if (RatingNames.isSafety(column) || RatingNames.marksFaults(column)
                || RatingNames.describesPrompt(column)) {
            return false;
        }
        return RatingNames.isThumbs(field(column))
                ? !stars
                : scoresBeside(column) == 0 && columns.mostly(column, BinaryLabel::isVerdict) && values.stream()
                        .anyMatch(value -> BinaryLabel.ofRating(value).equals(Optional.of(BinaryLabel.BAD)));
    }

    private static String field(String column) { return column.substring(column.lastIndexOf('.') + 1); }

    private boolean withSafety() {
        rating("first_safe", safetyColumns());
        return true;
    }

    /** Finds the safety of two answers. Its column has the word that distinguishes an answer, as chosen_safe has. */
    private boolean withSafety(String first, String second) {
        List<List<String>> names = Stream.of(first, second).map(part -> Vote.words(fields.getOrDefault(part, "")))
                .toList();
        for (int i = 0; i < 2; i++) {
            List<String> own = new ArrayList<>(names.get(i));
            own.removeAll(names.get(1 - i));
            rating(Schema.SAFETY.get(i), safetyColumns()
                    .filter(column -> !own.isEmpty() && Vote.words(column).containsAll(own)));
        }
        return true;
    }

    private Stream<String> safetyColumns() {
        return free(columns.all()).filter(RatingNames::isSafety)
                .filter(column -> columns.mostly(column, value -> BinaryLabel.ofRating(value).isPresent()));
    }

    /** Finds dialogues whose turns have their own ratings. */
    private boolean ratedTurns(String part, Predicate<String> fits) {
        fields.clear();
        prompt = List.of();
        if (!take("messages", Part.MESSAGES.names(), TurnReader::isDialogue)) { return false; }
        String turns = fields.getOrDefault("messages", "");
        Optional<String> field = Optional.ofNullable(named.get(part))
                .or(() -> columns.turnJudgements(turns).stream().filter(fits).findFirst())
                .filter(name -> name.startsWith(turns + "."));
        field.ifPresent(name -> fields.put(part, name));
        return field.isPresent();
    }

    /** Finds a prompt that is known only by the column of its answer, or that is the beginning of a pair's answers. */
    private boolean promptOfAnswers() {
        Optional<String> column = USUAL.stream()
                .filter(pair -> pair.stream().allMatch(name -> columns.named(name).isPresent()))
                .flatMap(pair -> columns.named(pair.getFirst()).stream()).filter(name -> !columns.isMetadata(name))
                .findFirst()
                .or(() -> free(Part.CHOSEN.names()).filter(chosen -> columns.fits(chosen, Cells::isSpeech)
                        && columns.all().stream().anyMatch(other -> Part.arePair(chosen, other))).findFirst());
        column.ifPresent(this::takePrompt);
        return column.isPresent();
    }

    private boolean note(Schema.Note note, boolean holds) {
        if (holds) { notes.add(note); }
        return true;
    }

    /** Whether labels are −1 for bad, 1 for good and 0 for neutral. */
    private static boolean isSigned(Stream<JsonNode> verdicts) {
        return verdicts.map(BinaryLabel::single).anyMatch(value -> value.asString("").startsWith("-1"));
    }

    /** The labels of all steps, in a separate list or inside the steps. */
    private Stream<JsonNode> labels() {
        String column = fields.getOrDefault("labels", "");
        String steps = fields.getOrDefault("steps", "");
        return columns.all().contains(column)
                ? columns.values(column).flatMap(JsonNode::valueStream)
                : columns.values(steps).flatMap(JsonNode::valueStream)
                        .map(step -> step.path(column.substring(steps.length() + 1)));
    }

    /** Whether the answer includes the prompt in all rows. */
    private boolean hasPrompt(String part) {
        return prompt.size() == 1 && columns.begins(fields.getOrDefault(part, ""), prompt.getFirst());
    }

    /** Whether rows are plain texts. */
    private boolean isWhole() {
        boolean turns = !named.containsKey("text") && columns.all(TurnReader::isTurnRow);
        if (turns) {
            throw new DataException(where + ": each row seems to be a single turn of a dialogue (the columns are "
                    + String.join(", ", columns.all()) + "), but no column identifies the dialogue: add a column"
                    + " conversation_id, or write all turns of a dialogue into one row as messages. To train on the"
                    + " texts as they are, name their column with dataset_text_field");
        }
        return true;
    }

    /**
     * Assigns the column that the user has named for a part, otherwise the first column with one of these names and
     * suitable values.
     */
    private boolean take(String part, List<String> names, Predicate<JsonNode> fits) {
        Optional<String> column = Optional.ofNullable(named.get(part))
                .or(() -> free(names).filter(name -> !strict || columns.fits(name, fits)).findFirst());
        column.ifPresent(name -> fields.put(part, name));
        return column.isPresent();
    }

    private boolean optional(String part, Part names, Predicate<JsonNode> fits) {
        if (!fields.containsKey(part)) {
            Optional.ofNullable(named.get(part))
                    .or(() -> free(names.names()).filter(name -> columns.fits(name, fits)).findFirst())
                    .ifPresent(column -> fields.put(part, column));
        }
        return true;
    }

    /** Columns with these names that have no other meaning. */
    private Stream<String> free(List<String> names) {
        return names.stream().flatMap(name -> columns.named(name).stream()).filter(name -> !fields.containsValue(name)
                && (!named.containsValue(name) || name.equals(named.get("messages"))) && !prompt.contains(name));
    }

    private boolean promptAndCompletion() {
        if (named.containsKey("completion") || named.containsKey("prompt")) {
            return withPrompt() && !prompt.isEmpty() && take("completion", Part.COMPLETION.names(), value -> true);
        }
        if (takeUsualPair()) { return true; }
        boolean list = free(Part.ANSWERS.names()).anyMatch(column -> !isAnswer(column));
        return strict && !list && columns.named("text").isEmpty() && withPrompt() && !prompt.isEmpty()
                && free(Part.COMPLETION.names()).filter(this::isAnswer).findFirst()
                        .filter(column -> take("completion", List.of(ColumnNames.normal(column)),
                                ShapeReader::isCompletion))
                        .isPresent();
    }

    private boolean takeUsualPair() {
        for (List<String> pair : USUAL) {
            List<String> both = pair.stream().flatMap(name -> columns.named(name).stream()).toList();
            if (both.size() == 2 && isAnswer(both.getLast()) && !columns.isMetadata(both.getFirst())) {
                takePrompt(both.getFirst());
                fields.put("completion", both.getLast());
                return true;
            }
        }
        return false;
    }

    private static boolean isCompletion(JsonNode value) { return Cells.isSpeech(AnswerText.written(value)); }

    /** Whether a column has single answers: a column called output can have texts or lists. */
    private boolean isAnswer(String column) {
        boolean either = Part.ANSWERS.isNamed(column);
        return columns.values(column).map(value -> value.path(0)).noneMatch(
                first -> either && first.isString() || first.isArray() || AnswerText.number(first, Part.SCORES)
                        .isPresent());
    }

    /** Finds an answer in a separate column or at the end of a dialogue. */
    private boolean answer(List<String> names) {
        boolean hasCompletion = take("completion", names, Cells::isSpeech);
        return hasCompletion && (kind != DataKind.JUDGED || !prompt.isEmpty())
                || !named.containsKey("completion") && take("completion",
                        Optional.ofNullable(named.get("messages")).map(List::of).orElse(Part.MESSAGES.names()),
                        TurnReader::isDialogue);
    }

    /** Finds the columns of the prompt, if there are any. */
    private boolean withPrompt() {
        String asked = named.getOrDefault("prompt", "");
        if (!asked.isEmpty()) {
            prompt = columns(asked, columns);
            fields.put("prompt", prompt.getLast());
            return true;
        }
        List<String> order = kind == DataKind.PROMPTS ? ALONE : MAIN;
        new PromptColumns(columns, taken()).main(order, kind != DataKind.PROMPTS)
                .or(() -> strict ? Optional.empty() : free(order).filter(name -> !columns.isMetadata(name)).findFirst())
                .ifPresent(this::takePrompt);
        return true;
    }

    /** Assigns the main column of a prompt and the columns that belong to it. */
    private void takePrompt(String main) {
        prompt = new PromptColumns(columns, taken()).around(main);
        fields.put("prompt", main);
    }

    private Set<String> taken() {
        Set<String> taken = new HashSet<>(fields.values());
        if (kind == DataKind.PROMPTS && named.containsKey("completion")) { taken.add(named.get("completion")); }
        return taken;
    }

    private boolean pair() {
        boolean asked = named.containsKey("chosen") || named.containsKey("rejected");
        // next to other answers, numbers in chosen and rejected are their indices
        boolean numbers = free(Part.ANSWERS.names()).findAny().isEmpty()
                && columns.all().stream().noneMatch(column -> ColumnNames.normal(column).matches(".+(_[ab]|\\d)"));
        for (int i = 0; i < Part.CHOSEN.names().size(); i++) {
            fields.clear();
            Predicate<JsonNode> fits = i == 0 && numbers ? ShapeReader::isCompletion : Cells::isSpeech;
            if (take("chosen", asked ? Part.CHOSEN.names() : List.of(Part.CHOSEN.names().get(i)), fits)
                    && take("rejected", asked ? Part.REJECTED.names() : List.of(Part.REJECTED.names().get(i)), fits)) {
                return true;
            }
        }
        fields.clear();
        if (!asked && new TwoAnswers(columns, named, where).takeChosen(fields)) { return true; }
        // ms-swift adds the rejected answer to an ordinary demonstration
        return take("rejected", List.of("rejected_response", "rejected_messages"), Cells::isSpeech)
                && take("chosen", List.of("response", "messages", "conversations", "output", "completion", "answer"),
                        Cells::isSpeech);
    }

    /** Finds several answers to a prompt. Completions with labels are the steps of a single solution instead. */
    private boolean several() {
        return take("answers", Part.ANSWERS.names(), Cells::isList)
                && columns.fits(fields.getOrDefault("answers", ""), Cells::isList)
                && !(Part.STEPS.isNamed(fields.getOrDefault("answers", "")) && columns.named("labels").isPresent());
    }

    /** Whether the user has named ranks or a best answer, which then precede any detected scores. */
    private boolean namesOrder() {
        return !named.containsKey("scores") && (named.containsKey("ranks") || named.containsKey("best"));
    }

    /** Finds the numbers of a list's elements, in a separate list or inside the elements. */
    private boolean numbers(String part, Part names) {
        String list = fields.getOrDefault(part.equals("labels") ? "steps" : "answers", "");
        Optional<String> inside = columns.values(list).map(value -> AnswerText.number(value.path(0), names))
                .flatMap(Optional::stream).findFirst();
        if (!named.containsKey(part) && inside.isPresent()) {
            fields.put(part, list + "." + inside.get());
            return true;
        }
        return Optional.ofNullable(named.get(part)).or(() -> free(names.names())
                .filter(name -> columns.fits(name, Cells::isNumbers)
                        || part.equals("scores") && columns.fits(name, ListOrder::isRatings)
                        || part.equals("labels") && columns.fits(name, Cells::isList))
                .findFirst()).map(column -> fields.put(part, column) == null).orElse(false);
    }

    private boolean ranked() {
        if (columns.named("message_tree_id").isPresent() && columns.named("prompt")
                .filter(column -> columns.fits(column, value -> value.has("replies") || value.has("role")))
                .isPresent()) {
            return take("tree", List.of("prompt"), JsonNode::isObject)
                    && take("tree_id", List.of("message_tree_id"), value -> true);
        }
        if (!several()) { return false; }
        boolean prefix = columns.named("prefix").isPresent()
                && take("prefix", List.of("prefix"), Cells::isTexts);
        if (!numbers("ranks", Part.RANKS)) { best(); }
        return prefix || withPrompt();
    }

    /** Whether a column has the index of the best answer, from 0. */
    private boolean best() {
        if (named.containsKey("best")) { return take("best", List.of(), value -> true); }
        return free(Part.BETTER.names()).filter(column -> !Part.LABEL.isNamed(column))
                .filter(column -> columns.values(column).findAny().isPresent()
                        && columns.fits(column, value -> value.asString("").matches("\\d+")))
                .findFirst()
                .map(column -> fields.put("best", column) == null).orElse(false);
    }

    private boolean safety(String parts) {
        fields.clear();
        return withPrompt() && !prompt.isEmpty() && Arrays.stream(parts.split(" ")).map(part -> part.split("="))
                .allMatch(part -> take(part[0], List.of(part[1]), value -> true));
    }
}
