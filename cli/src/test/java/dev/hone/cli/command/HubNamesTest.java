package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.Golden;
import dev.hone.testkit.HubServer;
import dev.hone.testkit.HubServer.Access;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Commands that are given names on a hub instead of folders and files. */
@Tag("slow")
class HubNamesTest {
    private static final String ROWS = "{\"prompt\": \"a\", \"completion\": \"b\"}\n".repeat(4);

    @TempDir
    Path folder;

    private final HubServer server = new HubServer();
    private String commit = "";

    @BeforeEach
    void hub() throws IOException {
        Map<String, byte[]> model = new HashMap<>();
        try (Stream<Path> files = Files.list(Cli.MODEL)) {
            for (Path file : files.toList()) { model.put(file.getFileName().toString(), Files.readAllBytes(file)); }
        }
        commit = server.put("models/org/tiny", Access.ALL, model);
        server.put("datasets/org/rows", Access.ALL,
                Map.of("train.jsonl", ROWS.getBytes(), "test.jsonl", "{}".getBytes()));
        Map.of("HF_HUB_OFFLINE", "0", "HF_ENDPOINT", server.address().toString(), "HF_HOME",
                folder.resolve("hf").toString(),
                "HF_TOKEN", HubServer.TOKEN).forEach(System::setProperty);
    }

    @AfterEach
    void close() {
        server.close();
        List.of("HF_HUB_OFFLINE", "HF_ENDPOINT", "HF_HOME", "HF_TOKEN").forEach(System::clearProperty);
    }

    private static Cli good(String... words) {
        Cli cli = Cli.run(words);
        assertThat(cli.code()).as(cli::err).isZero();
        return cli;
    }

    /** Gigabytes would come for nothing. */
    @Test
    void theWeightsOfAnUnknownFamilyStayWhereTheyAre() throws IOException {
        server.put("models/org/other", Access.ALL, Map.of("config.json", "{\"model_type\": \"other\"}".getBytes(),
                "model.safetensors", new byte[2_000_000]));
        Cli cli = Cli.run("generate", "--model", "org/other", "--prompt", "Hello");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("model_type is other", "llama").doesNotContain("fetching");
        try (Stream<Path> files = Files.walk(folder)) {
            assertThat(files.filter(file -> file.endsWith("model.safetensors"))).isEmpty();
        }
    }

    /** What one command wrote, the next can use, on any machine: names stay names. */
    @Test
    void fromTheHubToAnAdapterAndBack() throws IOException {
        Path run = folder.resolve("run");
        good("sft", "--model", "org/tiny", "--data", "org/rows", "--out", run.toString(), "--train_mode", "lora",
                "--max_steps",
                "1", "--dtype", "fp32");
        JsonNode settings = Golden.json(run.resolve("manifest.json")).path("configuration");
        assertThat(settings.path("model").asString()).isEqualTo("org/tiny@" + commit);
        assertThat(settings.path("data").path(0).asString()).startsWith("org/rows@").endsWith(":train.jsonl");
        JsonNode adapter = Golden.json(run.resolve("model/adapter_config.json"));
        assertThat(adapter.path("base_model_name_or_path").asString()).isEqualTo("org/tiny");
        assertThat(adapter.path("revision").asString()).isEqualTo(commit);

        good("push", run.resolve("model").toString(), "org/taught", "--private");
        assertThat(server.isPrivate("models/org/taught")).isTrue();
        assertThat(new String(server.files("models/org/taught").get("README.md"), StandardCharsets.UTF_8)).contains(
                "base_model: org/tiny\n", "datasets:\n- org/rows\n", "`hone sft`", "| train_mode | lora |", "| loss | ",
                "hone chat --model org/taught").doesNotContain(folder.toString());

        Path card = run.resolve("model/README.md");
        assertThat(ModelCard.isMade(card)).isTrue();
        Files.writeString(card, Files.readString(card).replace("## Use", "My own words.\n\n## Use"));
        good("push", run.resolve("model").toString(), "org/taught");
        assertThat(card).content().contains("My own words.");
        Files.writeString(card, "# My own\n");
        good("push", run.resolve("model").toString(), "org/taught");
        assertThat(server.files("models/org/taught").get("README.md")).asString().isEqualTo("# My own\n");

        server.privateByDefault(true);
        good("push", run.resolve("model").toString(), "org/second");
        good("push", run.resolve("model").toString(), "org/third", "--private=false");
        assertThat(server.isPrivate("models/org/second")).isTrue();
        assertThat(server.isPrivate("models/org/third")).isFalse();

        server.put("models/org/few-bits", Access.ALL,
                Map.of("a.gguf", Files.readAllBytes(Golden.path("gguf", "llama_bpe", "model.gguf"))));
        good("generate", "--model", "org/few-bits:a.gguf", "--prompt", "a", "--max_new_tokens", "2");

        System.setProperty("HF_HOME", folder.resolve("elsewhere").toString());
        good("generate", "--model", "org/taught", "--prompt", "a", "--max_new_tokens", "2");
        assertThat(folder.resolve("elsewhere/hub/models--org--taught")).isDirectory();
    }

    @Test
    void aRunThatReadTwoFormatsResumesWithBoth() throws IOException {
        server.put("datasets/org/rows", Access.ALL, Map.of("train.csv", "prompt,completion\nc,d\n".getBytes()));
        Path run = folder.resolve("run");
        for (String more : List.of("org/rows:train.csv org/rows:train.jsonl --max_steps 1",
                "org/rows --max_steps 2 --resume")) {
            String words = "sft --model org/tiny --dtype fp32 --save_steps 1 --samples 0 --data " + more + " --out";
            good(Stream.concat(Stream.of(words.split(" ")), Stream.of(run.toString())).toArray(String[]::new));
            Path manifest = run.resolve("manifest.json"); // as if the name had selected both files
            Files.writeString(manifest, Files.readString(manifest)
                    .replaceFirst("\"org/rows:train.csv\",\\s*\"org/rows:train.jsonl\"", "\"org/rows\""));
        }
        assertThat(run.resolve("checkpoint-2")).isDirectory();
        assertThat(Golden.json(run.resolve("manifest.json")).at("/configuration/data")).hasSize(2);
    }

    @Test
    void rlhfKeepsTheRowsOfTwoFormats() throws IOException {
        BiFunction<String, String, byte[]> rows = (heading, row) -> IntStream.range(0, 150).mapToObj(row::formatted)
                .collect(Collectors.joining("\n", heading, "\n")).getBytes(StandardCharsets.UTF_8);
        server.put("datasets/org/pairs", Access.ALL, Map.of(
                "train.csv", rows.apply("prompt,chosen,rejected\n", "a %d,yes,no"),
                "train.tsv", rows.apply("prompt\tchosen\trejected\n", "b %d\tyes\tno")));
        String out = folder.resolve("run").toString();
        good("rlhf", "org/pairs:train.csv", "org/pairs:train.tsv", "--model", "org/tiny", "--out", out, "--write_only");
        Path file = Path.of(out, "pipeline.yaml");
        Files.writeString(file, Files.readString(file).replaceFirst(":train.csv.*org/pairs:train.tsv", ""));
        Files.delete(Path.of(out, "rlhf.json")); // the version that read both files did not write it
        assertThat(good("rlhf", "org/pairs", "--model", "org/tiny", "--out", out, "--write_only").err())
                .contains("keeps the rows with which it began");
    }

    @Test
    void onlyWhatACommandReads() {
        good("plan", "org/tiny");
        assertThat(folder.resolve("hf/hub/models--org--tiny/snapshots").resolve(commit).toFile().list())
                .containsExactly("config.json");
        good("data", "org/rows", "--model", "org/tiny");
        assertThat(server.requests()).noneMatch(request -> request.startsWith("storage"));
    }

    @Test
    void mistakesAreToldBeforeAnythingIsFetched() {
        Cli cli = Cli.run("grpo", "--model", "org/tiny", "--data", "org/rows", "--out", folder.resolve("o").toString(),
                "--reward", "nothing_such");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("nothing_such");
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void aPipelineTakesNamesAndSaysWhatItCannotFind() throws IOException {
        Path file = Files.writeString(folder.resolve("p.yaml"), """
                out: %s
                model: org/tiny
                data: org/rows:train
                max_steps: 1
                dtype: fp32
                stages:
                  - command: sft
                """.formatted(folder.resolve("pipeline")));
        good("pipeline", file.toString());
        assertThat(folder.resolve("pipeline/sft/model/model.safetensors")).exists();
        Cli missing = Cli.run("chat", "--model", "org/nothing");
        assertThat(missing.err()).contains("there is no folder org/nothing here");
        assertThat(missing.code()).isEqualTo(2);
    }

    @Test
    void dataIsCheckedBeforeAModelIsFetched() throws IOException {
        String odd = Files.writeString(folder.resolve("odd.csv"), "Customer asks,Our reply\nHow long?,27 days\n")
                .toString();
        String broken = Files.writeString(folder.resolve("faq.xlsx"), "PK").toString();
        for (String command : List.of("train", "sft", "dpo", "reward", "grpo --reward exact_match",
                "evaluate --reward exact_match", "generate", "score")) {
            Map.of(odd, "do not fit", broken, "cannot be read as a workbook", "none.xlsx", "does not exist")
                    .forEach((data, message) -> {
                        Stream<String> flags = Stream.of("--model", "org/tiny", "--data", data, "--out",
                                folder.resolve("out").toString());
                        assertThat(Cli.run(Stream.concat(Stream.of(command.split(" ")), flags).toArray(String[]::new))
                                .refusal()).contains(message);
                        assertThat(folder.resolve("hf")).as(command).doesNotExist();
                    });
        }
    }

    @Test
    void aMistakeInTheLastRowIsFoundBeforeAModelIsFetched() throws IOException {
        String rows = IntStream.range(0, 300).mapToObj(i -> "Question " + i + ",One,Two,A\n")
                .collect(Collectors.joining());
        String header = "prompt,answer_a,answer_b,winner\n";
        Path vote = Files.writeString(folder.resolve("vote.csv"), header + rows + "Last,One,Two,A-ish");
        Path bytes = Files.writeString(folder.resolve("bytes.csv"), header + rows.repeat(50) + "Café,One,Two,A",
                StandardCharsets.ISO_8859_1);
        for (String command : List.of("train --data", "dpo --data", "reward --data", "rlhf --preferences")) {
            Map.of(vote, "line 302: the column winner has the unknown value", bytes,
                    "line 15002: the line is not UTF-8")
                    .forEach((data, message) -> {
                        String words = command + " " + data + " --model org/tiny --out " + folder.resolve("out");
                        assertThat(Cli.run(words.split(" ")).refusal()).as(command).contains(message);
                        assertThat(folder.resolve("hf")).as(command).doesNotExist();
                    });
        }
    }
}
