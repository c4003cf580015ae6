package dev.hone.serve.annotate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.Fields;
import dev.hone.serve.Json;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.pages.RunPage;
import dev.hone.text.Message;
import dev.hone.text.annotation.Item;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.RatingRules;
import dev.hone.text.annotation.SyncedLog;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rounds of a run, without a browser and without a training. */
class RoundTest {
    private static final List<List<Integer>> FIRST = List.of(List.of(0), List.of(1));

    @TempDir
    private Path run;

    private RatingFolder ask(int prompts) {
        RatingFolder folder = new RatingFolder(run.resolve("ratings/rate"));
        folder.ask(IntStream.range(0, prompts).mapToObj(i -> new AnswerSet(List.of(Message.user("q" + i)),
                Stream.of("a", "b").map(text -> new AnswerSet.Answer(RatingFolder.MODEL, text, false)).toList(),
                Map.of())).toList());
        return folder;
    }

    private static Map<String, Object> next(AnnotationService service, String name) {
        return service.next(name, Optional.empty());
    }

    private static void judge(AnnotationService service, Map<String, Object> record, Object... fields) {
        Map<String, Object> form = new HashMap<>(record);
        form.putAll(Json.object("id", UUID.randomUUID().toString(), "state", "done", "groups", FIRST));
        form.putAll(Json.object(fields));
        String name = String.valueOf(record.get("annotator"));
        service.judge(name, Fields.parse(Json.MAPPER.writeValueAsBytes(form)));
        next(service, name); // as the route does
    }

    @Test
    void aMajorityForAllBadLeavesOnlyTheWrittenAnswer() throws IOException {
        RatingFolder folder = ask(1);
        Files.writeString(run.resolve("pipeline.json"), "{}");
        new RatingRules(3, RatingRules.guidelines(
                Files.writeString(run.resolve("rules.txt"), "Be fair.", StandardCharsets.UTF_16)))
                .write(run.resolve("ratings"));
        try (Annotation page = Annotation.of(folder, _ -> {})) {
            assertThat(page.about()).containsEntry("guidelines", "Be fair.");
            judge(page, next(page, "one"), "all_bad", true, "text", "right");
            judge(page, next(page, "two"), "all_bad", true);
            judge(page, next(page, "three"), "text", "a");
        }
        assertThat(folder.rankings()).extracting(Ranking::state).containsExactly(Ranking.State.ALL_BAD);
        assertThat(Files.readAllLines(folder.path().resolve("pairs.jsonl")))
                .map(row -> Json.MAPPER.readTree(row).at("/chosen/0/content").asString())
                .containsExactly("right", "right");
        assertThat(folder.path().resolve("rankings.jsonl")).doesNotExist();
        for (String name : List.of("demonstrations.jsonl", "trees.jsonl")) {
            assertThat(folder.path().resolve(name)).content().contains("right").doesNotContain("\"a\"", "\"b\"");
        }
    }

    @Test
    void aStaleTabChangesNothingAndUndoRestoresAReplacedRating() {
        RatingFolder folder = ask(1);
        try (Annotation page = Annotation.of(folder, _ -> {})) {
            Map<String, Object> record = next(page, "one");
            judge(page, record, "id", "first");
            List<Ranking> rated = folder.rankings();
            for (String state : List.of("done", "draft", "skipped")) {
                assertThatThrownBy(() -> judge(page, record, "state", state, "all_bad", true))
                        .hasMessageContaining("another window");
            }
            judge(page, record, "replaces", "first", "state", "skipped");
            assertThat(page.done()).isZero();
            page.undo("one", Optional.empty());
            assertThat(folder.rankings()).isEqualTo(rated);
            page.undo("one", Optional.empty());
            assertThat(folder.open()).isEqualTo(1);
        }
    }

    @Test
    void ordersAreIndependentButARecordThatWasLeftOpenKeepsItsOrder() throws IOException {
        RatingFolder folder = ask(200);
        List<Item> items = folder.asked().stream().map(AnswerSet::item).toList();
        assertThat(items).filteredOn(item -> item.order("rater1").equals(item.order("rater2"))).hasSizeBetween(75, 125);
        Function<Item, List<Integer>> shown = item -> item.shuffled(31L * item.id().hashCode() + "A".hashCode());
        Item open = items.stream().filter(item -> !item.order("A").equals(shown.apply(item))).findFirst()
                .orElseThrow();
        Path file = Files.writeString(run.resolve("open.jsonl"),
                Json.text(Map.of("annotator", "A", "items", Map.of(open.id(), Instant.EPOCH.toString()))));
        new OpenRecords(file).set("A", Map.of());
        assertThat(new OpenRecords(file).order(open, "A")).isEqualTo(shown.apply(open));
    }

    @Test
    void ratersEndARoundEarlyAndALateRatingIsStored() {
        RatingFolder folder = ask(30);
        RunRounds rounds = new RunRounds(run, _ -> {});
        rounds.begin(() -> Annotation.of(folder, _ -> {}));
        Map<String, Object> late = next(rounds, "two");
        assertThatThrownBy(() -> rounds.finish("one", Optional.empty())).hasMessageContaining("at least");
        for (int i = 0; i < 20; i++) { judge(rounds, next(rounds, "one")); }
        assertThatThrownBy(() -> rounds.finish("one", Optional.of("former"))).hasMessageContaining("already ended");
        rounds.finish("one", Optional.empty());
        rounds.pause();
        assertThat(folder.open()).isZero();
        assertThat(rounds.status("two")).containsEntry("between_rounds", true);
        judge(rounds, late);
        assertThat(folder.rankings()).flatExtracting(Ranking::pairs).hasSize(21);
    }

    @Test
    void aCompleteRoundWaitsForUndoAndForAnOpenRecord() {
        RatingFolder folder = ask(1);
        Item item = folder.asked().getFirst().item();
        Instant[] now = {Instant.EPOCH};
        try (SyncedLog log = SyncedLog.open(run.resolve("log"), _ -> {}, _ -> {})) {
            Annotations store = new Annotations(Task.RANK,
                    ConfigReader.record(AnnotationSettings.class, Map.of("out", run.toString())), () -> now[0],
                    _ -> log, new OpenRecords(run.resolve("open")), List.of());
            store.add(List.of(item));
            Round round = new Round(folder, store, () -> now[0]);
            store.submit(new Judgement("1", item.id(), "one", now[0], Judgement.State.SKIPPED, List.of(), false, "",
                    List.of(), 1), Optional.empty());
            assertThat(round.isOver()).isFalse();
            assertThat(store.next("two", Annotations.Queue.OPEN)).contains(item);
            now[0] = now[0].plusSeconds(300);
            assertThat(round.isOver()).isFalse();
            now[0] = now[0].plusSeconds(301);
            assertThat(round.isOver()).isTrue();
        }
    }

    @Test
    void theLinkSurvivesARestartAndThePageNeedsIt() throws IOException {
        URI link = RunPage.link(run, ServerSettings.local());
        try (RunPage page = RunPage.open(run, ServerSettings.local(), _ -> {})) {
            assertThat(page.link()).isEqualTo(link).hasHost("127.0.0.1");
            String login = "/login?" + link.getQuery();
            List<Integer> statuses = new ArrayList<>();
            for (String path : List.of(login, login, login + "0", "/annotate/task")) {
                statuses.add(new RawClient(link).send("GET", path, "").status());
            }
            assertThat(statuses).containsExactly(303, 303, 401, 401);
            assertThatThrownBy(() -> RunPage.open(run,
                    Config.with(ServerSettings.local(), Map.of("port", link.getPort())), _ -> {}))
                    .hasMessageContaining(String.valueOf(link.getPort()));
            List<String> notes = new ArrayList<>();
            RunPage.open(run, ServerSettings.local(), notes::add).close();
            assertThat(notes).singleElement().asString().contains(link.getPort() + " of the former link is taken");
        }
        assertThat(RunPage.link(run, ServerSettings.local())).isEqualTo(link);
    }

    @Test
    void aRatingAfterItsRoundIsStoredAndItsRaterIsTold() throws IOException {
        RatingFolder folder = ask(2);
        Files.writeString(run.resolve("pipeline.json"), "{}");
        RunRounds rounds = new RunRounds(run, _ -> {});
        rounds.begin(() -> Annotation.of(folder, _ -> {}));
        Map<String, Object> form = new HashMap<>(next(rounds, "late"));
        form.putAll(Json.object("id", "1", "state", "done", "groups", FIRST));
        folder.finish();
        rounds.pause();

        assertThat(rounds.judge("late", Fields.parse(Json.MAPPER.writeValueAsBytes(form))).orElseThrow())
                .contains("had ended", "--previous");
        assertThat(folder.rated()).hasSize(1);
    }

    @Test
    void anUnchangedCopyOfTheLoserIsNoDemonstration() {
        RatingFolder folder = ask(1);
        try (Annotation page = Annotation.of(folder, _ -> {})) {
            Map<String, Object> record = next(page, "one");
            judge(page, record, "text", ((List<?>) record.get("answers")).getLast());
        }
        assertThat(folder.path().resolve("demonstrations.jsonl")).doesNotExist();
        assertThat(folder.hasDemonstrations()).isFalse();
    }

    @Test
    void winnersThatAreCutOffCannotEndARoundUnlessTheyAreKept() {
        List<AnswerSet> sets = IntStream.range(0, 6).mapToObj(i -> new AnswerSet(List.of(Message.user("q" + i)),
                Stream.of("a", "b").map(text -> new AnswerSet.Answer(RatingFolder.MODEL, Message.assistant(text), true))
                        .toList(),
                Map.of())).toList();
        RatingFolder folder = new RatingFolder(run.resolve("ratings/rate"));
        folder.ask(sets);
        try (Annotation page = Annotation.of(folder, _ -> {})) {
            IntStream.range(0, 5).forEach(_ -> judge(page, next(page, "one")));
        }
        assertThat(folder.tooFew().orElseThrow()).contains("not cut off", "so far: 0");

        folder.ask(sets, _ -> false, true);
        assertThat(folder.tooFew()).isEmpty();
        try (Annotation page = Annotation.of(folder, _ -> {})) {
            assertThat(page.status("one")).containsEntry("pairs", 5);
        }
    }
}
