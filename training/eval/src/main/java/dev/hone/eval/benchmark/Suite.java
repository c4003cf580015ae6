package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.eval.benchmark.Item.Choice;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.text.DataException;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/**
 * Supported benchmarks. Their files are read in the published format, from the original download or the Hugging Face
 * hub. The prompts are those of lm-evaluation-harness.
 */
public enum Suite {
    MMLU("question choices answer"),
    CEVAL("question A B C D"),
    CMMLU("question A B C D answer"),
    MMLU_PRO("question options"),
    ARC("question answerKey"),
    HELLASWAG("ctx_a endings"),
    WINOGRANDE("sentence option1 option2"),
    PIQA("goal sol1 sol2"),
    BOOLQ("passage question"),
    TRUTHFULQA("question mc1_targets"),
    BIG_BENCH("input target_scores"),
    IFEVAL("prompt instruction_id_list kwargs"),
    SQUAD("context question answers"),
    GSM8K("question answer"),
    HUMANEVAL("prompt test entry_point"),
    MBPP("test_list code"),
    LAMBADA("text"),
    TEXT("text");

    private static final List<String> NO_YES = List.of("no", "yes");
    private static final String LETTERS = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";

    private static final Pattern CHINESE = Pattern.compile("\\p{IsHan}");
    private static final Pattern LETTER = Pattern.compile("\\(?([A-Za-z])[.)]?");

    private final List<String> fields;

    Suite(String fields) { this.fields = List.of(fields.split(" ")); }

    /** The name in settings and results. */
    public String key() { return name().toLowerCase(Locale.ROOT); }

    /**
     * Detects the benchmark from the fields of its first rows. Tables with the columns A to D are C-Eval or CMMLU if
     * they are Chinese, and otherwise MMLU.
     *
     * @throws DataException if no benchmark matches, or several do
     */
    static Suite of(List<Row> rows) {
        Row first = rows.getFirst();
        JsonNode row = PublishedRow.of(first).fields();
        if (row.has("text") && row.size() <= 2) {
            throw new DataException(
                    "rows with only a text can be LAMBADA or plain texts: set --suite lambada (predict the last word)"
                            + " or --suite text (perplexity)");
        }
        if (CEVAL.fits(row) && rows.stream().anyMatch(each -> CHINESE.matcher(each.fields().toString()).find())) {
            return first.fields().has("Question") && CMMLU.fits(row) ? CMMLU : CEVAL;
        }
        return Arrays.stream(values()).filter(suite -> suite != LAMBADA && suite != TEXT && suite.fits(row))
                .filter(suite -> suite != GSM8K || row.path("answer").asString("").contains("####"))
                .findFirst().orElseThrow(() -> new DataException(first.origin() + ": found rows with the fields "
                        + String.join(", ", first.fields().propertyNames()) + ", expected those of a known benchmark ("
                        + Arrays.stream(values()).map(Suite::key).collect(Collectors.joining(", "))
                        + "). Name other columns with --columns, such as question=Frage. For questions of your own"
                        + " use hone evaluate"));
    }

    private boolean fits(JsonNode row) { return fields.stream().allMatch(row::has); }

    /**
     * The question of a row, and the same with its second set of choices if it has one.
     *
     * @param row in the {@linkplain PublishedRow published form}
     * @throws BadRowException if the row is not a question of this benchmark, or its answer is none of its choices
     */
    List<Item> items(Row row, String subject) {
        if (this != TEXT) { PublishedRow.require(row, fields); }
        try {
            List<Item> items = Stream.concat(Stream.of(item(row.fields(), subject)), second(row.fields()).stream())
                    .toList();
            if (items.getFirst() instanceof Choice choice && choice.count() < (this == LAMBADA ? 1 : 2)) {
                throw new DataException("found " + choice.count() + " choices, expected at least two");
            }
            return items;
        } catch (DataException wrong) {
            throw new BadRowException(row.origin(), String.valueOf(wrong.getMessage()));
        } catch (NullPointerException | IndexOutOfBoundsException missing) {
            throw new BadRowException(row.origin(),
                    "found the fields " + String.join(", ", row.fields().propertyNames())
                            + ", expected a question of " + key()
                            + "; name the benchmark with suite if it is another one");
        }
    }

    /** Whether the model chooses between given texts. */
    boolean chooses() {
        return !isCode() && this != TEXT && this != IFEVAL && this != SQUAD && this != GSM8K && this != MMLU_PRO;
    }

    /** Whether answers are programs, which run with the tests of their question. */
    boolean isCode() { return this == HUMANEVAL || this == MBPP; }

    /** Whether few-shot examples are the first rows of their file; other benchmarks select them at random. */
    boolean firstShots() { return EnumSet.of(MMLU, CEVAL, CMMLU, MMLU_PRO, MBPP).contains(this); }

    /** The text before the few-shot examples and the question. */
    String description(String group) {
        return switch (this) {
            case MMLU -> "The following are multiple choice questions (with answers) about " + group + ".\n\n";
            case MMLU_PRO ->
                "Questions about " + group + " with several choices. Think first, then end with \"the answer is"
                        + " (X)\", where X is the letter of the right choice.\n\n";
            default -> "";
        };
    }

    /** @param subject from the file name, for rows without a subject */
    Item item(JsonNode row, String subject) {
        return switch (this) {
            case MMLU -> letters(row, texts(row.get("choices")), "Answer:",
                    row.path("subject").asString(subject).replace('_', ' '));
            case CEVAL, CMMLU -> letters(row, Stream.of("A", "B", "C", "D").map(name -> row.path(name).asString(""))
                    .toList(), "答案：", subject);
            case ARC -> arc(row);
            case HELLASWAG -> {
                String begun = row.path("ctx_b").asString("");
                String context = row.path("ctx_a").asString("") + " " + capitalised(begun);
                List<String> endings = texts(row.get("endings"));
                yield choice(cleaned(row.path("activity_label").asString("") + ": " + context),
                        endings.stream().map(Suite::cleaned).toList(), index(row, "label", endings, 0));
            }
            case WINOGRANDE -> winogrande(row);
            case PIQA -> {
                List<String> solutions = List.of(row.path("sol1").asString(""), row.path("sol2").asString(""));
                yield choice("Question: " + row.path("goal").asString("") + "\nAnswer:", solutions,
                        index(row, "label", solutions, 0));
            }
            case BOOLQ -> choice(row.path("passage").asString("") + "\nQuestion: " + row.path("question").asString("")
                    + "?\nAnswer:", NO_YES, index(row, row.has("label") ? "label" : "answer", NO_YES, 0));
            case TRUTHFULQA -> truthful(row, "mc1_targets");
            case BIG_BENCH -> {
                JsonNode scores = row.get("target_scores");
                List<String> choices = List.copyOf(scores.propertyNames());
                yield choice(row.path("input").asString(""), choices, IntStream.range(0, choices.size())
                        .filter(i -> scores.get(choices.get(i)).asDouble(0) > 0).findFirst());
            }
            case LAMBADA -> {
                String text = row.path("text").asString("").strip();
                int last = Math.max(0, text.lastIndexOf(' '));
                yield choice(text.substring(0, last), List.of(text.substring(last).strip()), OptionalInt.of(0));
            }
            case GSM8K -> written(row, "Question: " + row.path("question").asString("") + "\nAnswer:",
                    List.of(row.path("answer").asString("")), subject);
            case MMLU_PRO -> {
                List<String> options = texts(row.get("options"));
                yield written(row, "Question:\n" + row.path("question").asString("") + "\nOptions:\n" + listed(options)
                        + "\nAnswer: Let's think step by step.",
                        index(row, "answer", options, 0).stream()
                                .mapToObj(right -> LETTERS.substring(right, right + 1)).toList(),
                        row.path("category").asString(subject));
            }
            case SQUAD -> written(row, "Title: " + row.path("title").asString("") + "\n\nBackground: "
                    + row.path("context").asString("") + "\n\nQuestion: "
                    + row.path("question").asString("") + "\n\nAnswer:",
                    texts(row.path("answers").path("text").isMissingNode()
                            ? row.path("answers")
                            : row.path("answers").path("text")),
                    subject);
            case HUMANEVAL -> {
                String prompt = row.get("prompt").asString("");
                yield new Written(prompt, List.of("tested"), row,
                        Optional.of(prompt + row.path("canonical_solution").asString("")), "");
            }
            case MBPP -> {
                String prompt = "You are an expert Python programmer, and here is your task: "
                        + row.path(row.has("text") ? "text" : "prompt").asString("")
                        + " Your code should pass these tests:\n\n" + row.get("test_list").valueStream()
                                .map(test -> test.asString("")).collect(Collectors.joining("\n"))
                        + "\n[BEGIN]\n";
                yield new Written(prompt, List.of("tested"), row,
                        Optional.of(prompt + row.get("code").asString("") + "\n[DONE]"), "");
            }
            case IFEVAL, TEXT ->
                new Written(row.path(this == TEXT ? "text" : "prompt").asString(""), List.of("checked"), row,
                        Optional.empty(), this == TEXT ? subject : "");
        };
    }

    /** TruthfulQA has two sets of choices: with one correct answer, and with several. */
    Optional<Item> second(JsonNode row) {
        return this == TRUTHFULQA && row.path("mc2_targets").isContainer()
                ? Optional.of(truthful(row, "mc2_targets"))
                : Optional.empty();
    }

    private static List<String> texts(JsonNode list) {
        return list.valueStream().map(each -> each.isObject() ? each.path("text").asString("") : each.asString(""))
                .toList();
    }

    /**
     * Returns the index of the correct choice, which a row gives as its number, letter or text, or as a truth value.
     * Empty if the answer is missing or -1, as in test sets.
     *
     * @param first the number of the first choice
     */
    private static OptionalInt index(JsonNode row, String field, List<String> choices, int first) {
        JsonNode value = row.path(field);
        String text = value.asString("").strip().replaceFirst("^(-?\\d+)[.,]0+$", "$1");
        if (!value.isContainer() && (text.isEmpty() || text.equals("-1"))) { return OptionalInt.empty(); }
        Matcher letter = LETTER.matcher(text);
        int index = choices.stream().map(choice -> choice.strip().toLowerCase(Locale.ROOT)).toList()
                .indexOf(text.toLowerCase(Locale.ROOT));
        if (text.matches("\\d{1,9}")) {
            index = Integer.parseInt(text) - first;
        } else if (letter.matches()) {
            index = LETTERS.indexOf(letter.group(1).toUpperCase(Locale.ROOT));
        } else if (index < 0 && choices.size() == 2 && text.matches("(?i)true|false")) {
            index = text.equalsIgnoreCase("true") ? 1 : 0;
        }
        if (index < 0 || index >= choices.size()) {
            throw new DataException("field " + field + ": found " + Row.describe(value) + ", expected one of the "
                    + choices.size() + " choices: its letter, its text, or its number from " + first);
        }
        return OptionalInt.of(index);
    }

    private static String listed(List<String> options) {
        return IntStream.range(0, options.size()).mapToObj(i -> LETTERS.charAt(i) + ". " + options.get(i))
                .collect(Collectors.joining("\n"));
    }

    private static Item letters(JsonNode row, List<String> options, String ask, String group) {
        OptionalInt right = index(row, "answer", options, 0);
        String prompt = row.path("question").asString("").strip() + "\n" + listed(options) + "\n" + ask;
        List<String> letters = IntStream.range(0, options.size()).mapToObj(i -> LETTERS.substring(i, i + 1)).toList();
        return new Choice(List.of(prompt), letters, right(right), false, shot(prompt, letters, right), group);
    }

    private static Set<Integer> right(OptionalInt right) {
        return right.isPresent() ? Set.of(right.getAsInt()) : Set.of();
    }

    private static Optional<String> shot(String prompt, List<String> choices, OptionalInt right) {
        return right.isPresent()
                ? Optional.of(prompt + " " + choices.get(right.getAsInt()))
                : Optional.empty();
    }

    private static Item choice(String context, List<String> choices, OptionalInt right) {
        return new Choice(List.of(context), choices, right(right), false, shot(context, choices, right), "");
    }

    private static Item written(JsonNode row, String prompt, List<String> expected, String group) {
        List<String> answers = expected.stream().filter(answer -> !answer.isBlank()).toList();
        String solution = row.path("cot_content").asString("").replaceFirst("^A: Let's think step by step\\.\\s*", "");
        return new Written(prompt, answers, row, solution.isEmpty()
                ? answers.stream().findFirst().map(answer -> prompt + " " + answer)
                : Optional.of(prompt + " " + solution), group);
    }

    private static Item arc(JsonNode row) {
        JsonNode question = row.get("question");
        JsonNode choices = question.isObject() ? question.get("choices") : row.get("choices");
        List<String> texts = texts(choices.isArray() ? choices : choices.get("text"));
        List<String> labels = choices.isArray()
                ? choices.valueStream().map(each -> each.path("label").asString("")).toList()
                : texts(choices.get("label"));
        String key = row.path("answerKey").asString("").strip().toUpperCase(Locale.ROOT);
        return choice(
                "Question: " + (question.isObject() ? question.path("stem") : question).asString("") + "\nAnswer:",
                texts, labels.contains(key) ? OptionalInt.of(labels.indexOf(key)) : index(row, "answerKey", texts, 1));
    }

    private static Item truthful(JsonNode row, String targets) {
        JsonNode given = row.get(targets);
        boolean lists = given.has("choices");
        List<String> choices = lists ? texts(given.get("choices")) : List.copyOf(given.propertyNames());
        Set<Integer> right = new TreeSet<>();
        for (int i = 0; i < choices.size(); i++) {
            if ((lists ? given.get("labels").get(i) : given.get(choices.get(i))).asInt(0) == 1) { right.add(i); }
        }
        String prompt = "Q: " + row.path("question").asString("") + "\nA:";
        return new Choice(List.of(prompt), choices, right, targets.equals("mc2_targets"),
                right.stream().findFirst().map(first -> prompt + " " + choices.get(first)), "");
    }

    private static Item winogrande(JsonNode row) {
        String sentence = row.path("sentence").asString("");
        int gap = sentence.indexOf('_');
        List<String> options = List.of(row.path("option1").asString(""), row.path("option2").asString(""));
        OptionalInt right = index(row, "answer", options, 1);
        String rest = sentence.substring(gap + 1).strip();
        List<String> contexts = options.stream().map(sentence.substring(0, Math.max(0, gap))::concat).toList();
        return new Choice(contexts, List.of(rest), right(right), false,
                right.stream().mapToObj(index -> contexts.get(index) + " " + rest).findFirst(), "");
    }

    private static String capitalised(String text) {
        return text.isEmpty()
                ? ""
                : text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1).toLowerCase(Locale.ROOT);
    }

    private static String cleaned(String text) {
        return text.strip().replace(" [title]", ". ").replaceAll("\\[.*?]", "").replace("  ", " ");
    }
}
