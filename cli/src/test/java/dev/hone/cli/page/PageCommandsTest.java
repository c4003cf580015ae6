package dev.hone.cli.page;

import static dev.hone.serve.Waiting.patiently;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.serve.Json;
import dev.hone.serve.openai.SmallServer;
import dev.hone.text.Message;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import module java.net.http;

/** The commands with pages, from the printed link to their end. */
@Tag("slow")
class PageCommandsTest {
    private static final String ADA = "{\"annotator\": \"ada\"}";

    @TempDir
    private Path folder;

    /** Runs a command, logs in with its link, and passes a function that sends requests. */
    private String during(List<String> command, Function<BiFunction<String, String, String>, String> use) {
        try (RunningCommand server = RunningCommand.start(command.toArray(String[]::new))) {
            return during(server, use);
        }
    }

    private String during(RunningCommand server, Function<BiFunction<String, String, String>, String> use) {
        try (HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
            URI link = URI.create(server.address());
            send(client, link.toString(), "");
            return use.apply((path, body) -> send(client, link.resolve(path).toString(), body));
        }
    }

    /** Prefers the answer that comes first in the alphabet. Returns all responses. */
    private static String rate(BiFunction<String, String, String> ask, int records) {
        StringBuilder seen = new StringBuilder(ask.apply("/annotate/task", ""));
        for (int i = 0; i < records; i++) {
            JsonNode record = Json.MAPPER.readTree(ask.apply("/annotate/next", ADA));
            JsonNode answers = record.path("answers");
            int best = answers.path(0).asString().compareTo(answers.path(1).asString()) < 0 ? 0 : 1;
            seen.append(record).append(ask.apply("/annotate/status?annotator=ada", ""))
                    .append(ask.apply("/annotate/latest?annotator=ada", ""))
                    .append(ask.apply("/annotate/judge", Json.text(Map.of("id", UUID.randomUUID(), "annotator", "ada",
                            "item", record.path("item"), "state", "done", "groups",
                            List.of(List.of(best), List.of(1 - best))))));
        }
        return seen.toString();
    }

    /** Ends the round, and returns the status with its result. */
    private static String finish(BiFunction<String, String, String> ask) {
        ask.apply("/annotate/finish", ADA);
        return patiently().until(() -> ask.apply("/annotate/status?annotator=ada", ""), text -> text.contains("win"));
    }

    private static String send(HttpClient client, String address, String body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(address)).header("Content-Type",
                "application/json");
        try {
            return client.send((body.isEmpty() ? request : request.POST(HttpRequest.BodyPublishers.ofString(body)))
                    .build(), HttpResponse.BodyHandlers.ofString()).body();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void aBlindComparisonEndsWithItsCountAndNamesNoModelBefore() throws IOException {
        new RatingFolder(folder).ask(IntStream.range(0, 12)
                .mapToObj(i -> new AnswerSet(List.of(Message.user("q" + i)),
                        List.of(new AnswerSet.Answer("tuned", i < 9 ? "a" : i < 11 ? "b" : "c", false),
                                new AnswerSet.Answer("former", "b", false)),
                        Map.of("topic", "t")))
                .toList());
        assertThatThrownBy(this::pairs).hasMessageContaining("no rows yet");
        String[] words = {"annotate", "--out", folder.toString(), "--port", "0"};
        assertThat(during(List.of(words), ask -> rate(ask, 4))).doesNotContain("tuned", "former", "wins");
        assertThat(Cli.run("ratings", folder.toString()).out()).contains("6 open", "provisional");
        try (RunningCommand again = RunningCommand.start(words)) {
            assertThat(during(again, ask -> rate(ask, 6) + ask.apply("/annotate/undo", ADA) + rate(ask, 1)))
                    .doesNotContain("tuned", "former", "wins");
            assertThat(during(again, PageCommandsTest::finish)).contains("9 wins");
            // Bonett and Price: 8 / 14 ± 0.382 for the lead
            assertThat(again.ended()).endsWith("better: tuned against former has 9 wins, 2 ties, 1 loss;"
                    + " win rate 83 % (59 to 98 %)" + System.lineSeparator());
        }
        assertThat(Cli.run("ratings", folder.toString(), "--json").out()).contains("\"wins\":9", "\"equal\":2");
        for (String name : List.of("records", "annotations", "pairs", "rankings", "trees")) {
            assertThat(Files.readString(folder.resolve(name + ".jsonl"))).doesNotContain("tuned", "former");
        }
        assertThat(pairs().size()).isEqualTo(10);
        assertThat(pairs().schema().unused()).containsExactly("topic");
    }

    private Dataset pairs() {
        return DatasetReader.read(List.of(folder.toString()), ReadOptions.defaults().withKind(DataKind.PREFERENCES));
    }

    @Test
    void twoModelsAnswerOnceAndOtherSettingsKeepTheRatings() throws IOException {
        Path other = SmallServer.folder(Files.createDirectory(folder.resolve("other")));
        Files.writeString(other.resolve("generation_config.json"), "{\"do_sample\": true}");
        Path prompts = Files.writeString(folder.resolve("prompts.txt"), "Hi\nBye\nHi\n");
        Function<String, String[]> words = tokens -> new String[]{"annotate", "--model", Cli.MODEL.toString(),
                other.toString(), "--data", prompts.toString(), "--out", folder.resolve("out").toString(), "--port",
                "0",
                "--chat_template", "none", "--max_new_tokens", tokens};
        String headline;
        try (RunningCommand command = RunningCommand.start(words.apply("4"))) {
            during(command, ask -> rate(ask, 2) + finish(ask));
            headline = command.ended().lines().toList().getLast();
        }
        assertThat(headline).contains(Cli.MODEL + " against " + other, "0 ties");
        assertThat(Cli.run(words.apply("5")).refusal()).contains("Name a new folder, or continue that comparison");
        Cli again = Cli.run(words.apply("4"));
        assertThat(again.out()).contains(headline);
        assertThat(again.err()).doesNotContain("answers 2 prompts");
    }

    @Test
    void theTotalIncludesPromptsThatTheModelHasYetToAnswer() throws IOException {
        Path prompts = Files.write(folder.resolve("prompts.txt"),
                IntStream.range(0, 160).mapToObj(i -> "Say " + i).toList());
        assertThat(during(List.of("annotate", "--model", Cli.MODEL.toString(), "--data", prompts.toString(), "--out",
                folder.resolve("out").toString(), "--port", "0", "--chat_template", "none", "--max_new_tokens", "4",
                "--keep_truncated"), ask -> {
                    patiently().until(() -> ask.apply("/annotate/next", ADA).contains("Say"));
                    rate(ask, 1);
                    return ask.apply("/annotate/status?annotator=ada", "");
                })).contains("\"total\":160,\"left\":159,\"pairs\":1,");
    }

    @Test
    void theBoardListsTheFolder() {
        assertThat(during(List.of("board", folder.toString(), "--port", "0"), ask -> ask.apply("/board/runs", "")))
                .contains("\"exists\":true", "\"starts\":true", "\"runs\":[]");
    }
}
