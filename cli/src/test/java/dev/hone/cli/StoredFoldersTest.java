package dev.hone.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.Main;
import dev.hone.testkit.Clone;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The folders that {@code annotate}, {@code serve} and {@code evaluate} of a released version wrote open whole. */
@Tag("slow")
class StoredFoldersTest {
    private static final Path STORED = Clone.path("cli/src/test/resources/stored/657a36ff");
    private static final Path INPUTS = Clone.path("training/run/src/test/resources/stored");
    private static final String MODEL = INPUTS.resolve("model").toString();

    @TempDir
    Path folder;

    @Test
    void theAnnotationsGiveTheSamePairs() throws Exception {
        Path out = copy("annotate");
        Files.delete(out.resolve("pairs.jsonl"));
        try (Server server = new Server("annotate", "--data", STORED.resolve("capital-answers.jsonl").toString(),
                "--out", out.toString())) {
            server.get(server.printed("(http://\\S+/login\\?code=\\S+)"));
            assertThat(server.get(server.printed("(http://[^/]+)/login") + "/annotate/status?annotator=ada"))
                    .contains("\"total\":8", "\"left\":3", "\"mine\":3");
        }
        for (String name : List.of("pairs.jsonl", "rankings.jsonl", "annotations.jsonl", "records.jsonl")) {
            assertThat(out.resolve(name)).hasSameTextualContentAs(STORED.resolve("annotate", name));
        }
    }

    @Test
    void theJobItsFilesAndItsModelAreServed() throws Exception {
        try (Server server = new Server("serve", "--model", MODEL, "--chat_template", "chatml", "--dtype", "fp32",
                "--jobs", copy("serve").toString())) {
            String address = server.printed("(http://\\S+/v1)");
            String job = address + "/fine_tuning/jobs/ftjob-0my3x63je04up1i7";
            assertThat(server.get(job)).contains("\"status\":\"succeeded\"", "\"trained_tokens\":708");
            assertThat(server.get(job + "/events")).contains("fine_tuning.job.event");
            assertThat(server.get(address + "/files/file-0my3x62oe5xl7qmb/content")).contains("capital of France");
            String results = server.get(address + "/files/file-0my3x6qgiwkrwk4c/content");
            assertThat(STORED.resolve("serve/files/file-0my3x6qgiwkrwk4c/content"))
                    .hasBinaryContent(Base64.getDecoder().decode(results));
            assertThat(server.post(address + "/chat/completions", """
                    {"model": "ft:model:hone:capitals:e04up1i7", "max_tokens": 8, "temperature": 0,
                     "messages": [{"role": "user", "content": "What is the capital of France?"}]}"""))
                    .contains("\"content\":\"))))))))\"");
        }
    }

    @Test
    void theEvaluationIsComparedWithANewOne() throws IOException {
        String earlier = copy("evaluate").toString();
        Path now = folder.resolve("now");
        Cli evaluated = Cli.run("evaluate", "--model", MODEL, "--chat_template", "chatml", "--dtype", "fp32", "--data",
                INPUTS.resolve("capitals.jsonl").toString(), "--reward", "exact_match,length(target=20)",
                "--max_new_tokens", "8", "--earlier", earlier, "--out", now.toString());
        assertThat(evaluated.code()).as(evaluated.err()).isZero();
        assertThat(evaluated.out()).contains("length", "0.400", "no difference found");
        Cli compared = Cli.run("compare", "--runs", earlier + "," + now);
        assertThat(compared.code()).as(compared.err()).isZero();
        assertThat(compared.out()).contains("0.400");
    }

    /** Only the run's manifest says that the base was NF4. */
    @Test
    void aQloraAdapterOpensOnTheWeightsOfItsRun() throws IOException {
        String adapter = copy(INPUTS.resolve("6fde07b1/qlora-finished")).resolve("model").toString();
        String rows = INPUTS.resolve("capitals.jsonl").toString();
        assertThat(Cli.run("score", "--model", adapter, "--data", rows, "--dtype", "fp32").err())
                .contains("perplexity 117.0");
        assertThat(
                Cli.run("score", "--model", adapter, "--data", rows, "--dtype", "fp32", "--quantisation", "none").err())
                .contains("perplexity 118.2");
    }

    private Path copy(String name) throws IOException { return copy(STORED.resolve(name)); }

    /** Copies a stored folder. Its files name the model by the path that it had, so they get the present one. */
    private Path copy(Path from) throws IOException {
        Path to = folder.resolve(from.getFileName());
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Path copy = Files.copy(file, to.resolve(from.relativize(file).toString()));
                if (copy.endsWith("adapter_config.json") || copy.endsWith("ftjob-0my3x63je04up1i7/run.json")) {
                    Files.writeString(copy, Files.readString(copy).replace("/data/model", MODEL));
                }
            }
        }
        return to;
    }

    /** A command that serves on a free port until it is closed. */
    private static final class Server implements AutoCloseable {
        private final ByteArrayOutputStream output = new ByteArrayOutputStream();
        private final HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build();
        private final Thread thread;

        Server(String... command) {
            PrintStream terminal = new PrintStream(output, true, StandardCharsets.UTF_8);
            List<String> words = Stream.concat(Stream.of(command), Stream.of("--port", "0")).toList();
            thread = Thread.ofPlatform()
                    .start(() -> Main.run(words, InputStream.nullInputStream(), terminal, terminal));
        }

        /** Waits until the command prints a match, and returns its first group. */
        String printed(String regex) {
            Pattern pattern = Pattern.compile(regex);
            await().atMost(Duration.ofMinutes(2)).until(() -> !thread.isAlive() || pattern.matcher(text()).find());
            return pattern.matcher(text()).results().findFirst().orElseThrow(() -> new AssertionError(text())).group(1);
        }

        private String text() { return output.toString(StandardCharsets.UTF_8); }

        String get(String address) throws IOException, InterruptedException {
            return send(HttpRequest.newBuilder(URI.create(address)));
        }

        String post(String address, String json) throws IOException, InterruptedException {
            return send(HttpRequest.newBuilder(URI.create(address)).header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(json)));
        }

        private String send(HttpRequest.Builder request) throws IOException, InterruptedException {
            return client.send(request.build(), HttpResponse.BodyHandlers.ofString()).body();
        }

        @Override public void close() throws InterruptedException {
            client.close();
            thread.interrupt();
            assertThat(thread.join(Duration.ofMinutes(2))).isTrue();
        }
    }
}
