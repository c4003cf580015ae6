package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.Setting.Names;
import dev.hone.testkit.HubServer;
import dev.hone.testkit.HubServer.Access;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Downloads from a hub that speaks the protocol, and fails now and then. */
class HubTest {
    private static final byte[] WEIGHTS = new byte[1 << 20];
    private static final Map<String, byte[]> MODEL = Map.of("config.json", bytes("{}"), "tokenizer.json", bytes("{ }"),
            "model.safetensors", WEIGHTS, "pytorch_model.bin", bytes("no"), "README.md", bytes("no"), "onnx/model.onnx",
            bytes("no"));
    private static final HubName NAME = name("org/model");

    @TempDir
    Path home;

    private final HubServer server = new HubServer();
    private final List<String> told = new CopyOnWriteArrayList<>();
    private final Map<String, String> variables = new HashMap<>();

    static {
        new Random(1).nextBytes(WEIGHTS);
    }

    private static byte[] bytes(String text) { return text.getBytes(StandardCharsets.UTF_8); }

    private static HubName name(String text) { return HubName.of(text).orElseThrow(); }

    @BeforeEach
    void variables() {
        variables.put("HF_HOME", home.toString());
        variables.put("HF_ENDPOINT", server.address().toString());
    }

    @AfterEach
    void close() { server.close(); }

    private Hub hub() {
        return new Hub(() -> HubSettings.of(name -> Optional.ofNullable(variables.get(name)), false),
                Duration.ofMillis(1),
                told::add);
    }

    private Path model() { return hub().fetch(Names.MODEL, NAME).getFirst(); }

    private void refused(Names wanted, String name, String... words) {
        assertThatThrownBy(() -> hub().fetch(wanted, name(name))).isInstanceOf(HubException.class)
                .hasMessageContainingAll(words).message().doesNotContain(HubServer.TOKEN);
    }

    private Path repository() { return home.resolve("hub/models--org--model"); }

    @Test
    void whatIsNeededLiesWhereEveryClientLooks() throws IOException {
        String commit = server.put("models/org/model", Access.ALL, MODEL);
        Path folder = model();
        assertThat(folder).isEqualTo(repository().resolve("snapshots").resolve(commit));
        assertThat(folder.toFile().list()).containsExactlyInAnyOrder("config.json", "tokenizer.json",
                "model.safetensors");
        assertThat(repository().resolve("refs/main")).hasContent(commit);
        assertThat(Files.readSymbolicLink(folder.resolve("model.safetensors")).toString()).startsWith("../../blobs/");
        assertThat(folder.resolve("model.safetensors")).hasBinaryContent(WEIGHTS);
        assertThat(told).hasSize(2);
        assertThat(told.getFirst()).contains("fetching org/model (1.0 MB) into");
        assertThat(told.getLast()).startsWith("org/model: all 1.0 MB fetched");
        assertThat(Hub.nameOf(folder)).contains(new HubName("org/model", commit, ""));
    }

    @Test
    void aModelWhoseFolderWasDeletedIsFetchedAgain() throws IOException {
        server.put("models/org/cleared", Access.ALL, MODEL);
        Map<String, String> properties = Map.of("HF_HOME", home.toString(), "HF_ENDPOINT", server.address().toString(),
                "HF_HUB_OFFLINE", "0");
        properties.forEach(System::setProperty);
        try {
            Path folder = Hub.model("org/cleared");
            Files.move(home.resolve("hub"), home.resolve("elsewhere"));
            assertThat(Hub.model("org/cleared")).isEqualTo(folder).isDirectoryContaining("glob:**config.json");
        } finally {
            properties.keySet().forEach(System::clearProperty);
        }
    }

    @Test
    void whatIsThereIsNotFetchedAgain() {
        server.put("models/org/model", Access.ALL, MODEL);
        Path first = model();
        int before = server.requests().size();
        assertThat(model()).isEqualTo(first);
        assertThat(server.requests().subList(before, server.requests().size()))
                .containsExactly("hub GET /api/models/org/model");
        variables.put("HF_HUB_OFFLINE", "1");
        assertThat(model()).isEqualTo(first);
        variables.remove("HF_HUB_OFFLINE");
        server.close();
        assertThat(model()).isEqualTo(first);
        assertThat(told.getLast()).contains("cannot be reached", "using the cached copy of");
        assertThat(server.requests()).hasSize(before + 1);
    }

    @Test
    void sentenceModulesAreFetchedAndAnOlderCopyOpensWithoutThem() throws IOException {
        List<String> modules = List.of("modules.json", "config_sentence_transformers.json", "sentence_bert_config.json",
                "1_Pooling/config.json", "2_Dense/config.json", "2_Dense/model.safetensors",
                "3_Dense/pytorch_model.bin");
        Map<String, byte[]> files = new HashMap<>(MODEL);
        modules.forEach(file -> files.put(file, bytes(file)));
        files.put("2_Dense/pytorch_model.bin", bytes("no"));
        server.put("models/org/model", Access.ALL, files);
        Path folder = model();
        assertThat(folder.resolve("2_Dense/pytorch_model.bin")).doesNotExist();
        for (String file : modules) {
            assertThat(folder.resolve(file)).hasContent(file);
            Files.delete(folder.resolve(file));
        }
        variables.put("HF_HUB_OFFLINE", "1");
        refused(Names.MODEL, "org/model", "modules.json", "HF_HUB_OFFLINE", "give the folder " + folder);
        variables.remove("HF_HUB_OFFLINE");
        assertThat(model()).isEqualTo(folder);
        assertThat(modules).allMatch(file -> Files.exists(folder.resolve(file)));

        server.close();
        Files.delete(folder.resolve("modules.json"));
        refused(Names.MODEL, "org/model", "Without the files of sentence");
        Files.delete(folder.resolve("model.safetensors"));
        refused(Names.MODEL, "org/model", "org/model");
    }

    @Test
    void aResumedRunKeepsItsChoiceOfFiles() {
        String commit = server.put("datasets/org/rows", Access.ALL, Map.of("train/a.csv", bytes("1"),
                "train/a.jsonl", bytes("2"), "train/code_eval.jsonl", bytes("3"), "test/b.csv", bytes("4")));
        String at = "org/rows@" + commit + ":train/";
        BiFunction<String, List<String>, List<String>> files = (name, stored) -> hub()
                .resuming(Map.of("org/rows", stored.stream().map(at::concat).toList())).fetch(Names.DATASET, name(name))
                .stream().map(file -> file.getFileName().toString()).toList();
        List<String> first = List.of("a.csv", "a.jsonl");
        List<String> current = List.of("a.jsonl", "code_eval.jsonl");
        assertThat(files.apply("org/rows", List.of())).isEqualTo(current);
        assertThat(files.apply("org/rows", current)).isEqualTo(current);
        assertThat(files.apply("org/rows", first)).isEqualTo(first);
        assertThat(files.apply("org/rows", List.of("{a.csv,a.jsonl}(size=2)"))).isEqualTo(first);
        assertThat(files.apply("org/rows", List.of("a.csv", "deleted.csv"))).isEqualTo(current);
        assertThat(files.apply("org/rows:test", first)).containsExactly("b.csv");
    }

    @Test
    void aNewCommitTakesOnlyWhatChanged() {
        server.put("models/org/model", Access.ALL, MODEL);
        Path first = model();
        server.put("models/org/model", Access.ALL, Map.of("config.json", bytes("{\"new\": 1}")));
        int before = server.requests().size();
        assertThat(model()).isNotEqualTo(first).satisfies(folder -> {
            assertThat(folder.resolve("config.json")).hasContent("{\"new\": 1}");
            assertThat(folder.resolve("model.safetensors")).hasBinaryContent(WEIGHTS);
        });
        assertThat(server.requests().stream().skip(before)).noneMatch(request -> request.startsWith("storage"));
    }

    @Test
    void aVocabularyInPlaceOfTokenizerJsonIsFetchedAndNoCode() {
        server.put("models/org/model", Access.ALL, Map.of("config.json", bytes("{}"), "rwkv_vocab_v20230424.txt",
                bytes("1 '\\x00' 1"), "hf_rwkv_tokenizer.py", bytes("pass")));
        assertThat(hub().fetch(Names.TOKENIZER, NAME).getFirst().toFile().list())
                .containsExactlyInAnyOrder("config.json", "rwkv_vocab_v20230424.txt");
    }

    @Test
    void aPlanGetsTheModulesOfASentenceModelWithoutTheirWeights() {
        server.put("models/org/model", Access.ALL, Map.of("config.json", bytes("{}"), "modules.json", bytes("[]"),
                "1_Pooling/config.json", bytes("{ }"), "2_Dense/model.safetensors", WEIGHTS));
        assertThat(hub().fetch(Names.CONFIG, NAME).getFirst().toFile().list())
                .containsExactlyInAnyOrder("config.json", "modules.json", "1_Pooling");
    }

    @Test
    void onlyTheConfigurationWhereNothingElseIsRead() {
        server.put("models/org/model", Access.ALL, MODEL);
        assertThat(hub().fetch(Names.CONFIG, NAME).getFirst().toFile().list()).containsExactly("config.json");
        assertThat(hub().fetch(Names.TOKENIZER, NAME).getFirst().toFile().list()).hasSize(2);
        variables.put("HF_HUB_OFFLINE", "1");
        refused(Names.MODEL, "org/model", "lacks model.safetensors", "HF_HUB_OFFLINE");
    }

    @Test
    void aBrokenTransferGoesOnWhereItWas() throws IOException {
        server.put("models/org/model", Access.ALL, Map.of("config.json", bytes(""), "model.safetensors", WEIGHTS));
        server.busy(1);
        server.cut(3);
        assertThat(model().resolve("model.safetensors")).hasBinaryContent(WEIGHTS);
        server.put("models/org/other", Access.ALL, Map.of("model.safetensors", Arrays.copyOf(WEIGHTS, 1 << 19)));
        server.cut(5);
        refused(Names.MODEL, "org/other", "model.safetensors of org/other could not be downloaded",
                "downloaded data is kept");
        try (Stream<Path> blobs = Files.list(home.resolve("hub/models--org--other/blobs"))) {
            assertThat(blobs).singleElement().asString().endsWith(".incomplete");
        }
        assertThat(hub().fetch(Names.MODEL, name("org/other")).getFirst().resolve("model.safetensors"))
                .hasBinaryContent(Arrays.copyOf(WEIGHTS, 1 << 19));
    }

    @Test
    void whatWasChangedOnTheWayIsNotTaken() {
        server.put("models/org/model", Access.ALL, Map.of("model.safetensors", WEIGHTS));
        server.change(1);
        refused(Names.MODEL, "org/model", "model.safetensors", "digest", "expected", "corrupted in transit");
        assertThat(repository().resolve("blobs").toFile().listFiles()).allMatch(file -> file.length() == 0);
        assertThat(model().resolve("model.safetensors")).hasBinaryContent(WEIGHTS);
        server.put("models/org/small", Access.ALL, Map.of("config.json", bytes("{}"), "model.safetensors", WEIGHTS));
        server.change(1);
        refused(Names.CONFIG, "org/small", "config.json", "digest");
    }

    @Test
    void sizesAreBelievedUpToWhatArrives() {
        server.put("models/org/model", Access.ALL, Map.of("model.safetensors", WEIGHTS));
        server.claim(100);
        refused(Names.MODEL, "org/model", "digest");
        server.claim(WEIGHTS.length + 1);
        refused(Names.MODEL, "org/model", "could not be downloaded");
    }

    @Test
    void aFullDiskIsNoticedBeforeAnythingComes() {
        Map<String, byte[]> files = new TreeMap<>();
        for (int i = 0; i < 300; i++) { files.put("train-%05d-of-00300.parquet".formatted(i), bytes("x")); }
        server.put("datasets/org/data", Access.ALL, files);
        server.claim(49_000_000_000L);
        refused(Names.DATASET, "org/data", "is full", "free", "14,700,000.0 MB still to download", "HF_HOME");
        assertThat(server.requests()).noneMatch(request -> request.startsWith("storage"));
    }

    @Test
    void theTokenOpensWhatIsHiddenAndGoesToTheHubAlone() {
        server.put("models/org/model", Access.GATED, MODEL);
        server.put("models/org/hidden", Access.OWNER, MODEL);
        refused(Names.MODEL, "org/model", "is gated and no token is set", "/org/model", "HF_TOKEN");
        refused(Names.MODEL, "org/hidden", "no repository of that name", "401", "HF_TOKEN");
        variables.put("HF_TOKEN", HubServer.TOKEN);
        assertThat(model().resolve("model.safetensors")).hasBinaryContent(WEIGHTS);
        assertThat(hub().fetch(Names.MODEL, name("org/hidden"))).hasSize(1);
        assertThat(server.requests()).anyMatch(request -> request.startsWith("storage GET"))
                .noneMatch(request -> request.startsWith("storage") && request.endsWith("+token"));
        variables.put("HF_HUB_DISABLE_IMPLICIT_TOKEN", "1");
        server.put("models/org/third", Access.OWNER, MODEL);
        refused(Names.MODEL, "org/third", "no token is set");
    }

    @Test
    void aTokenThatTheHubDoesNotKnowIsNamed() {
        server.put("models/org/model", Access.ALL, MODEL);
        variables.put("HF_TOKEN", "hf_expired");
        refused(Names.MODEL, "org/model", "HF_TOKEN", "is not valid", "/settings/tokens");
        variables.remove("HF_TOKEN");
        assertThat(model()).isDirectory();
    }

    @Test
    void aMirrorAnswersWithAddressesOfTheHub() {
        HubClient client = new HubClient(HubSettings.of(name -> Optional.ofNullable(variables.get(name)), false),
                Duration.ZERO, told::add);
        assertThat(client.mirrored("https://huggingface.co/verify")).hasToString(server.address() + "/verify");
        assertThat(client.mirrored("https://storage.example.org/a")).hasToString("https://storage.example.org/a");
    }

    @Test
    void termsOfADataSetHaveAnAddressOfTheirOwn() {
        server.put("datasets/org/data", Access.GATED, Map.of("train.jsonl", bytes("{}")));
        refused(Names.DATASET, "org/data", server.address() + "/datasets/org/data");
    }

    @Test
    void aRateLimitIsWaitedFor() {
        server.put("models/org/model", Access.ALL, MODEL);
        server.limit(5, Duration.ofSeconds(1));
        assertThat(model()).isDirectory();
        assertThat(told).anySatisfy(line -> assertThat(line).contains("limits requests (429)", "retrying in 1 s",
                "HF_TOKEN"));
        server.limit(0, Duration.ofHours(1));
        assertThat(model()).isDirectory();
        assertThat(told.getLast()).contains("limits requests", "using the cached copy of");
        refused(Names.MODEL, "org/other", "limits requests", "run the same command again in 60 min", "HF_TOKEN");
    }

    @Test
    void aRepositoryThatVanishedIsTakenFromTheCache() {
        server.put("models/org/model", Access.ALL, MODEL);
        Path folder = model();
        server.remove("models/org/model");
        assertThat(model()).isEqualTo(folder);
        assertThat(told.getLast()).contains("no repository of that name", "Using the cached copy of org/model");
    }

    @Test
    void filesThatAreTooLargeForPlainHttpAreNamed() {
        server.put("models/org/model", Access.ALL, MODEL);
        server.claim(60_000_000_000L);
        refused(Names.MODEL, "org/model", "model.safetensors", "60,000.0 MB", "hf download org/model");
    }

    @Test
    void theIndexNamesTheWeights() {
        server.put("models/org/model", Access.ALL,
                Map.of("config.json", bytes("{}"), "model.safetensors.index.json",
                        bytes("{\"weight_map\": {\"a\": \"model.safetensors-00001-of-00001.safetensors\"}}"),
                        "model.safetensors-00001-of-00001.safetensors", WEIGHTS, "consolidated.safetensors",
                        bytes("no")));
        assertThat(model().toFile().list()).containsExactlyInAnyOrder("config.json", "model.safetensors.index.json",
                "model.safetensors-00001-of-00001.safetensors");
        server.put("models/org/part", Access.ALL, Map.of("model.safetensors.index.json",
                bytes("{\"weight_map\": {\"a\": \"gone.safetensors\"}}")));
        refused(Names.MODEL, "org/part", "org/part lacks gone.safetensors", "model.safetensors.index.json");
        server.put("models/org/bare", Access.ALL, Map.of("consolidated.safetensors", WEIGHTS));
        refused(Names.MODEL, "org/bare", "weights only as consolidated.safetensors", "expected model.safetensors");
    }

    @Test
    void whatIsNotThere() {
        server.put("models/org/model", Access.ALL, MODEL);
        refused(Names.MODEL, "org/nothing", "there is no folder org/nothing", "no repository of that name");
        refused(Names.MODEL, "org/model@v9", "org/model has no revision v9", "branch, tag or commit");
        variables.put("HF_HUB_OFFLINE", "1");
        refused(Names.MODEL, "org/model", "HF_HUB_OFFLINE is set", "unset it");
        variables.remove("HF_HUB_OFFLINE");
        server.close();
        refused(Names.MODEL, "org/model", "127.0.0.1 cannot be reached", "network");
    }

    @Test
    void aTypeSelectsItsFileWithAllParts() {
        Map<String, byte[]> files = new HashMap<>();
        Stream.of("a-Q4_K.gguf", "a.q4_k_m.gguf", "a.q4_k_m-00001-of-00002.gguf", "a-BF16.gguf", "a-F16.gguf",
                "mmproj-a-F16.gguf", "Q8_0/a-Q8_0-00001-of-00002.gguf", "Q8_0/a-Q8_0-00002-of-00002.gguf",
                "a-Q6_K-00001-of-00002.gguf", "a-Q2_K.gguf", "a-UD-Q2_K.gguf")
                .forEach(file -> files.put(file, bytes(file)));
        server.put("models/org/types", Access.ALL, files);
        Map.of("Q4_K_M", "a.q4_k_m.gguf", "q4_k", "a-Q4_K.gguf", "F16", "a-F16.gguf")
                .forEach((type, file) -> assertThat(
                        hub().fetch(Names.MODEL, name("org/types:" + type)).getFirst()).hasFileName(file));
        for (String part : List.of("Q8_0", "Q8_0/a-Q8_0-00002-of-00002.gguf")) {
            List<Path> found = hub().fetch(Names.MODEL, name("org/types:" + part));
            assertThat(found).map(file -> file.getFileName().toString()).containsExactly("a-Q8_0-00001-of-00002.gguf");
            assertThat(found.getFirst().resolveSibling("a-Q8_0-00002-of-00002.gguf")).exists();
        }
        refused(Names.MODEL, "org/types:Q6_K", "lacks its part a-Q6_K-00002-of-00002.gguf", "another type");
        refused(Names.MODEL, "org/types:Q2_K", "several files", "a-Q2_K.gguf, a-UD-Q2_K.gguf");
        assertThat(server.requests()).noneMatch(request -> request.contains("Q6_K") || request.contains("Q2_K"));
    }

    @Test
    void oneFileOfARepositoryWithSeveralModels() {
        server.put("models/org/small", Access.ALL, Map.of("a-Q8_0.gguf", WEIGHTS, "a-Q4_K.gguf", bytes("other")));
        assertThat(hub().fetch(Names.MODEL, name("org/small:a-Q8_0.gguf")).getFirst()).hasBinaryContent(WEIGHTS);
        assertThat(server.requests()).noneMatch(request -> request.contains("Q4_K"));
        refused(Names.MODEL, "org/small:train", "one of a-Q4_K.gguf, a-Q8_0.gguf", "colon");
        refused(Names.MODEL, "org/small", "weights only as", "org/small:FILE.gguf");
    }

    @Test
    void aCometModelConsistsOfTwoFiles() {
        server.put("models/org/comet", Access.ALL, Map.of("hparams.yaml", bytes("class_identifier: regression_metric"),
                "checkpoints/model.ckpt", WEIGHTS, "README.md", bytes("A metric.")));
        Path folder = hub().fetch(Names.MODEL, name("org/comet")).getFirst();
        assertThat(folder.resolve("hparams.yaml")).isNotEmptyFile();
        assertThat(folder.resolve("checkpoints/model.ckpt")).hasBinaryContent(WEIGHTS);
        assertThat(folder.resolve("README.md")).doesNotExist();
    }

    @Test
    void otherWeightsAreRefusedWithTheWayOut() {
        server.put("models/org/model", Access.ALL, Map.of("config.json", bytes("{}"), "tf_model.h5", WEIGHTS));
        refused(Names.MODEL, "org/model", "tf_model.h5", "@refs/pr/1");
        assertThat(server.requests()).hasSize(1);
    }

    @Test
    void aNameThatLeadsOutsideIsRefused() {
        for (String file : List.of("../../evil.parquet", "/etc/evil.parquet", "a//evil.parquet", "C:\\evil.parquet")) {
            server.put("datasets/org/data", Access.ALL, Map.of(file, bytes("x")));
            refused(Names.DATASET, "org/data", "evil.parquet", "a path inside", "do not use");
        }
        assertThat(home).isEmptyDirectory();
    }

    @Test
    void anyNameOfAFileCanBeAskedFor() {
        Map<String, byte[]> files = Map.of("train é #1+2%20?.jsonl", bytes("{}"), "train é #1.parquet.jsonl",
                bytes("{ }"));
        server.put("datasets/org/data", Access.ALL, files);
        assertThat(hub().fetch(Names.DATASET, name("org/data"))).hasSize(2)
                .allSatisfy(file -> assertThat(file).hasBinaryContent(files.get(file.getFileName().toString())));
    }

    @Test
    void withoutLinksFilesHaveTwoNames() {
        variables.put("HF_HUB_DISABLE_SYMLINKS", "1");
        server.put("models/org/model", Access.ALL, MODEL);
        assertThat(model().resolve("model.safetensors")).hasBinaryContent(WEIGHTS)
                .satisfies(file -> assertThat(Files.isSymbolicLink(file)).isFalse());
    }

    record Settings(
            @Setting(required = true, names = Names.MODEL, doc = "A model.")
            Path model,
            @Setting(names = Names.DATASET, doc = "Data.")
            List<String> data,
            @Setting(doc = "Another.")
            Optional<Path> out,
            @Setting(names = Names.MODEL, doc = "Another model.")
            Optional<Path> before) {}

    @Test
    void settingsThatNameModelsGetTheirFolders() throws IOException {
        server.put("models/org/model", Access.ALL, MODEL);
        server.put("datasets/org/data", Access.ALL,
                Map.of("train-0.jsonl", bytes("a"), "train-1.jsonl", bytes("b"), "test.jsonl", bytes("c")));
        Path file = Files.writeString(home.resolve("rows.jsonl"), "");
        Settings given = ConfigReader.record(Settings.class, Map.of("model", "org/model", "data",
                List.of(file.toString(), "org/data", "org/data:test", "squad", "rows/missing.jsonl"), "out",
                "org/model"));
        Settings found = hub().resolve(given);
        assertThat(found.model()).isDirectory().hasParent(repository().resolve("snapshots"));
        assertThat(found.out()).isEqualTo(given.out());
        assertThat(found.data()).hasSize(6).startsWith(file.toString()).endsWith("squad", "rows/missing.jsonl")
                .satisfies(data -> assertThat(data.subList(1, 4)).allMatch(each -> Files.isRegularFile(Path.of(each))));
        assertThat(hub().resolve(found)).isEqualTo(found);
        assertThat(Hub.nameOf(Path.of(found.data().get(3))).orElseThrow().part()).isEqualTo("test.jsonl");
    }

    @Test
    void pickledShardsAreFetchedIfThereAreNoSafetensors() {
        server.put("models/org/model", Access.ALL,
                Map.of("config.json", bytes("{}"), "a.bin", bytes("a"), "training_args.bin",
                        bytes("no"), "pytorch_model.bin.index.json", bytes("{\"weight_map\": {\"w\": \"a.bin\"}}")));
        assertThat(model().toFile().list()).containsExactlyInAnyOrder("config.json", "a.bin",
                "pytorch_model.bin.index.json");
    }

    @Test
    void anIncompleteListIsReadPageByPage() {
        server.pageSize(2);
        server.put("datasets/org/rows", Access.ALL, IntStream.range(0, 5).boxed()
                .collect(Collectors.toMap(i -> "data/train-0000" + i + "-of-00005.jsonl", i -> bytes("row " + i))));
        server.trees(false);
        refused(Names.DATASET, "org/rows", "may be incomplete", "give their folder");
        server.trees(true);
        assertThat(hub().fetch(Names.DATASET, name("org/rows"))).hasSize(5);
        variables.put("HF_HUB_OFFLINE", "1");
        assertThat(hub().fetch(Names.DATASET, name("org/rows"))).hasSize(5);
    }

    @Test
    void theReadmeNamesTheFilesOfAConfiguration() {
        server.put("datasets/org/rows", Access.ALL,
                Map.of("a.csv", bytes("a"), "b.csv", bytes("b"), "README.md", bytes("""
                        ---
                        loop: &loop [*loop, *loop]
                        configs:
                        - config_name: north
                          data_files: a.csv
                        - config_name: south
                          default: true
                          data_files:
                          - split: train
                            path: [b.csv]
                        ---
                        Text""")));
        assertThat(hub().fetch(Names.DATASET, name("org/rows"))).map(file -> file.getFileName().toString())
                .containsExactly("b.csv");
        assertThat(told).contains("org/rows is b.csv");
    }

    @Test
    void theFormatOfQuantisedWeightsArrivesBeforeThem() {
        server.put("models/org/model", Access.ALL, MODEL);
        server.put("models/org/model", Access.ALL, Map.of("hf_quant_config.json", bytes("{  }")));
        List<String> first = new ArrayList<>();
        hub().looking(folder -> first.addAll(List.of(folder.toFile().list()))).fetch(Names.MODEL, NAME);
        assertThat(first).containsExactlyInAnyOrder("config.json", "hf_quant_config.json");
    }
}
