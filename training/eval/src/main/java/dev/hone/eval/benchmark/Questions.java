package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.hub.Hub;
import dev.hone.text.data.SampleReader;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.file.Row;

/**
 * The questions of a benchmark run, one for each row.
 *
 * @param seconds the second set of choices of each question, as in TruthfulQA; otherwise empty
 * @param shots the few-shot examples before each question, as one text
 * @param variables of the chat template for each question
 */
record Questions(Suite suite, List<Item> items, List<Item> seconds, List<String> shots,
        List<Map<String, Object>> variables) {
    /** The number of rows that decide the benchmark. */
    private static final int FIRST_ROWS = 20;
    private static final Pattern DECOMPOSED = Pattern.compile("[a-zA-Z][\\u0300-\\u0328]");
    /** The tasks of MBPP's test split, and those that its authors use as examples. */
    private static final IntPredicate MBPP_TEST = id -> id >= 11 && id <= 510;
    private static final IntPredicate MBPP_EXAMPLES = id -> id >= 2 && id <= 10;

    static Questions read(BenchmarkSettings settings, Consumer<String> notes) {
        BenchmarkFiles files = new BenchmarkFiles(settings);
        List<Row> all = files.read("data", settings.data(), DataFolder::forEvaluation);
        Suite suite = settings.suite()
                .orElseGet(() -> Suite.of(all.subList(0, Math.min(FIRST_ROWS, all.size()))));
        new Checks()
                .require(!suite.isCode() || settings.runPrograms(), "run_programs", false, "true for " + suite.key(),
                        "The programs that the model writes run on this machine.")
                .done();
        if (suite.isCode()) { ProgramTests.requireSandbox(settings.sandbox()); }
        List<Row> rows = all.stream().map(PublishedRow::of).toList();
        rows.stream().filter(row -> DECOMPOSED.matcher(row.fields().toString()).find()).findFirst()
                .ifPresent(row -> Notice.warning("data", row.origin()
                        + " has decomposed accents (Unicode NFD), which"
                        + " a model reads as other characters; if the published file has none, save it as NFC")
                        .sendTo(notes));
        List<Item> items = new ArrayList<>();
        List<Optional<Item>> seconds = new ArrayList<>();
        List<Map<String, Object>> variables = new ArrayList<>();
        for (Row row : suite == Suite.MBPP ? mbppTest(rows, notes) : rows) {
            if (settings.maxSamples() > 0 && items.size() == settings.maxSamples()) { break; }
            List<Item> sets = items(suite, row, files);
            if (!sets.isEmpty()) {
                items.add(sets.getFirst());
                variables.add(SampleReader.variables(row));
                seconds.add(sets.stream().skip(1).findFirst());
            }
        }
        if (items.isEmpty()) { throw files.none(settings.data()); }
        List<String> shots = shots(settings, suite, items, files);
        files.warning().ifPresent(warning -> Notice.warning("data", warning).sendTo(notes));
        boolean two = seconds.stream().anyMatch(Optional::isPresent);
        return new Questions(suite, List.copyOf(items), IntStream.range(0, two ? items.size() : 0)
                .mapToObj(i -> seconds.get(i).orElseGet(() -> unanswered((Item.Choice) items.get(i)))).toList(), shots,
                variables);
    }

    /** A second set of choices that gets no score. */
    private static Item unanswered(Item.Choice first) {
        return new Item.Choice(first.contexts(), first.choices(), Set.of(), true, Optional.empty(), first.group());
    }

    /** The question of a row with each of its sets of choices; empty if the row is skipped. */
    private static List<Item> items(Suite suite, Row row, BenchmarkFiles files) {
        try {
            return suite.items(row,
                    suite == Suite.TEXT ? Hub.named(row.origin().file().toString()) : BenchmarkFiles.subject(row));
        } catch (BadRowException bad) {
            files.skip(bad);
            return List.of();
        }
    }

    /** The published file of MBPP has all splits. */
    private static List<Row> mbppTest(List<Row> rows, Consumer<String> notes) {
        List<Row> test = tasks(rows, MBPP_TEST);
        if (test.isEmpty()) {
            Notice.warning("data", "no task belongs to the test split of MBPP (task_id 11 to 510); all are scored")
                    .sendTo(notes);
        } else if (test.size() < rows.size()) {
            notes.accept(rows.size() - test.size() + " tasks are left out: the test split of MBPP has the task_id 11"
                    + " to 510");
        }
        return test.isEmpty() ? rows : test;
    }

    private static List<Row> tasks(List<Row> rows, IntPredicate ids) {
        return rows.stream().filter(row -> ids.test(row.fields().path("task_id").asInt(0))).toList();
    }

    /** Returns the few-shot examples for each question, from the same subject if possible. */
    private static List<String> shots(BenchmarkSettings settings, Suite suite, List<Item> items, BenchmarkFiles files) {
        if (settings.shots() == 0) { return Collections.nCopies(items.size(), ""); }
        List<Row> rows = files.read("shot_data", settings.shotData(), DataFolder::forTraining).stream()
                .map(PublishedRow::of).toList();
        if (suite == Suite.MBPP && tasks(rows, MBPP_EXAMPLES).size() >= settings.shots()) {
            rows = tasks(rows, MBPP_EXAMPLES);
        }
        List<Item> all = rows.stream().flatMap(row -> items(suite, row, files).stream().limit(1))
                .filter(item -> item.shot().isPresent()).toList();
        new Checks().require(all.size() >= settings.shots(), "shot_data", settings.shotData(),
                "at least " + settings.shots() + " questions with answers").done();
        return IntStream.range(0, items.size()).mapToObj(i -> {
            Item item = items.get(i);
            List<Item> sameGroup = all.stream().filter(shot -> shot.group().equals(item.group())).toList();
            List<String> pool = new ArrayList<>((sameGroup.size() >= settings.shots() ? sameGroup : all).stream()
                    .map(shot -> shot.shot().orElseThrow()).filter(shot -> !Optional.of(shot).equals(item.shot()))
                    .toList());
            if (!suite.firstShots()) { Collections.shuffle(pool, new Random(settings.seed() + i)); }
            return pool.stream().limit(settings.shots()).map(shot -> shot + "\n\n").collect(Collectors.joining());
        }).toList();
    }
}
