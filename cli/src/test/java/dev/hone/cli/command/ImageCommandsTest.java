package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Commands with a model that sees. */
@Tag("slow")
class ImageCommandsTest {
    private static final Path MODEL = Golden.path("vision", "smolvlm");
    private static final JsonNode DIALOGUE = Golden.json(MODEL.resolve("golden.json")).at("/dialogues/one");
    private static final String QUESTION = DIALOGUE.at("/prompt/0/content/1/text").asString();
    private static final String IMAGE = MODEL.resolve("images").resolve(DIALOGUE.at("/images/0").asString()).toString();

    @TempDir
    Path folder;

    private static Cli run(String input, String command, String... more) {
        Cli cli = Cli.withInput(input, Stream.concat(Stream.of(command, "--model", MODEL.toString(), "--dtype", "fp32"),
                Stream.of(more)).toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        return cli;
    }

    private static JsonNode generated(String... more) {
        return JsonMapper.shared().readTree(run("", "generate", Stream.concat(Stream.of("--temperature", "0",
                "--max_new_tokens", "4", "--json"), Stream.of(more)).toArray(String[]::new)).out());
    }

    @Test
    void generateChatAndScoreSeeAPicture() throws IOException {
        JsonNode row = generated("--prompt", QUESTION, "--image", IMAGE);
        assertThat(row.path("prompt").asString()).isEqualTo("<image>" + QUESTION);
        assertThat(row.path("policy_logprobs")).isNotEqualTo(generated("--prompt", QUESTION).path("policy_logprobs"));
        assertThat(row.path("policy_logprobs")).isNotEqualTo(generated("--prompt", QUESTION, "--image", IMAGE,
                "--image_processor", "do_image_splitting=false").path("policy_logprobs"));
        Path written = Files.writeString(folder.resolve("written.jsonl"), row.toString());
        assertThat(generated("--data", written.toString()).path("policy_logprobs"))
                .isEqualTo(row.path("policy_logprobs"));

        Path saved = folder.resolve("chat.jsonl");
        Cli chat = run("/image gone.png\n/image '" + IMAGE + "'\n" + QUESTION + "\n/save " + saved + "\n", "chat",
                "--temperature", "0", "--max_new_tokens", "4");
        assertThat(chat.err()).contains("gone.png cannot be used: there is no such file");
        assertThat(chat.out()).contains(row.path("completion").asString().strip());
        assertThat(run("", "score", "--data", saved.toString()).out()).contains("<image>" + QUESTION, "\"images\":[");
    }

    @Test
    void aModelForTextRefusesAPicture() {
        Cli cli = Cli.model("generate", "--prompt", "What?", "--image", IMAGE);
        assertThat(cli.code()).isNotZero();
        assertThat(cli.err()).contains("the model reads only text");
    }

    @Test
    void namesOfFilesCanHaveCommas() throws IOException {
        Path copy = Files.copy(Path.of(IMAGE), folder.resolve("Oslo, May 1,2.png"));
        assertThat(generated("--prompt", QUESTION, "--image", copy + "," + IMAGE).path("images")).hasSize(2);
    }
}
