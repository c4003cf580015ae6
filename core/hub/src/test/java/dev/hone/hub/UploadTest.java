package dev.hone.hub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.testkit.HubServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Uploads, with the variables of the process, as a program has them. */
class UploadTest {
    private static final byte[] WEIGHTS = new byte[3_000_000];

    @TempDir
    Path folder;

    private final HubServer server = new HubServer();
    private final List<String> told = new ArrayList<>();

    @BeforeEach
    void model() throws IOException {
        new Random(1).nextBytes(WEIGHTS);
        System.setProperty("HF_HUB_OFFLINE", "0");
        System.setProperty("HF_ENDPOINT", server.address().toString());
        System.setProperty("HF_TOKEN", HubServer.TOKEN);
        Files.write(folder.resolve("model.safetensors"), WEIGHTS);
        Files.writeString(folder.resolve("config.json"), "{}");
        Files.writeString(folder.resolve("empty.bin"), "");
        Files.writeString(folder.resolve(".hidden"), "no");
    }

    @AfterEach
    void close() {
        server.close();
        List.of("HF_HUB_OFFLINE", "HF_ENDPOINT", "HF_TOKEN").forEach(System::clearProperty);
    }

    private void push(String name) { push(name, true); }

    private void push(String name, boolean hidden) { Hub.push(folder, name, hidden, "first", told::add); }

    private void arrived(Map<String, byte[]> files) {
        assertThat(files).containsOnlyKeys(".gitattributes", "config.json", "empty.bin", "model.safetensors");
        assertThat(files.get("model.safetensors")).isEqualTo(WEIGHTS);
        assertThat(files.get("config.json")).asString().isEqualTo("{}");
    }

    @Test
    void aFolderBecomesARepository() {
        server.busy(1);
        push("org/new");
        arrived(server.files("models/org/new"));
        assertThat(server.isPrivate("models/org/new")).isTrue();
        assertThat(told).containsExactly("pushing model.safetensors, 3.0 MB");
        assertThat(server.requests()).noneMatch(request -> request.startsWith("storage") && request.endsWith("+token"));
        push("org/new");
        assertThat(told).hasSize(2);
        assertThat(told.getLast()).contains("already has all of these files");
    }

    @Test
    void aRepositoryIsPublicOnRequest() {
        server.privateByDefault(true);
        push("org/new", false);
        assertThat(server.isPrivate("models/org/new")).isFalse();
    }

    @Test
    void aTokenThatCreatesNothingWritesToWhatExists() throws IOException {
        server.put("models/org/old", HubServer.Access.OWNER, Map.of(".gitattributes", new byte[0]));
        System.setProperty("HF_TOKEN", HubServer.FINE_GRAINED_TOKEN);
        push("org/old");
        arrived(server.files("models/org/old"));
        assertThatThrownBy(() -> push("org/new")).hasMessageContainingAll(
                "does not let the current token write to org/new (403: You don't have the rights to create a model",
                "/settings/tokens", "to all of org");
        System.setProperty("HF_TOKEN", HubServer.READ_TOKEN);
        Files.writeString(folder.resolve("config.json"), "{ }");
        assertThatThrownBy(() -> push("org/old")).hasMessageContainingAll("does not let the current token write",
                "(403: Forbidden", "write access to this repository");
    }

    @Test
    void aCommitIsSentOnce() {
        server.loseCommitAnswers(1);
        push("org/new");
        arrived(server.files("models/org/new"));
        assertThat(server.commits("models/org/new")).isEqualTo(2);
        push("org/new");
        assertThat(server.commits("models/org/new")).isEqualTo(2);
        assertThat(told.getLast()).contains("org/new already has all of these files");
    }

    @Test
    void aCommitThatWasNotMadeIsReported() throws IOException {
        HubSettings settings = HubSettings.here(true);
        HubName name = HubName.of("org/new").orElseThrow();
        Upload upload = new Upload(new HubClient(settings, Duration.ofMillis(1), told::add), name, line -> {
            if (line.startsWith("pushing")) { server.busy("/commit/"); }
        }, Duration.ofMillis(1));
        Map<String, Path> files = Map.of("model.safetensors", folder.resolve("model.safetensors"));
        assertThatThrownBy(() -> upload.push(files, true, "first"))
                .hasMessageContainingAll("did not confirm the commit", "run the same command again");
        assertThat(server.requests().stream().filter(request -> request.contains("/commit/"))).hasSize(1);
        push("org/new", false);
        arrived(server.files("models/org/new"));
    }

    @Test
    void aRepositoryThatVanishesOnTheWay() {
        Consumer<String> remove = line -> server.remove("models/org/new");
        assertThatThrownBy(() -> Hub.push(folder, "org/new", true, "first", remove))
                .hasMessageContainingAll("no longer has org/new (404", "run the same command again");
        push("org/new");
        arrived(server.files("models/org/new"));
        assertThat(told).noneMatch(line -> line.startsWith("pushing")); // the large file is there already
    }

    @Test
    void nothingThatShallBePrivateGoesToAPublicRepository() {
        server.put("models/org/open", HubServer.Access.ALL, Map.of("README.md", new byte[0]));
        assertThatThrownBy(() -> push("org/open"))
                .hasMessageContainingAll("org/open exists and is public", "/org/open/settings", "--private=false");
        push("org/open", false);
        assertThat(server.files("models/org/open")).hasSize(4);
    }

    @Test
    void aRateLimitIsWaitedFor() {
        server.limit(5, Duration.ofSeconds(1));
        push("org/new");
        arrived(server.files("models/org/new"));
    }

    @Test
    void largeFilesInPartsAndToABranch() {
        server.partSize(290_000);
        push("org/new@second");
        arrived(server.files("models/org/new", "second"));
        assertThat(server.files("models/org/new")).containsOnlyKeys(".gitattributes");
        assertThat(server.requests().stream().filter(request -> request.startsWith("storage PUT"))).hasSize(11);
    }

    @Test
    void whatIsMissing() {
        assertThatThrownBy(() -> push("new")).hasMessageContainingAll("not a name on the hub", "org/name");
        System.setProperty("HF_TOKEN", "hf_another");
        assertThatThrownBy(() -> push("org/new"))
                .hasMessageContainingAll("the token in HF_TOKEN is not valid", "(401)", "/settings/tokens")
                .message().doesNotContain("hf_another");
        System.setProperty("HF_TOKEN", " ");
        System.setProperty("HF_TOKEN_PATH", folder.resolve("none").toString());
        assertThatThrownBy(() -> push("org/new")).hasMessageContainingAll("there is no token", "/settings/tokens");
        System.clearProperty("HF_TOKEN_PATH");
    }
}
