package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.text.Message;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.guess.DatasetReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChatCommandTest {
    @TempDir
    Path folder;

    private static Cli chat(String input, String... more) {
        return Cli.withInput(input, java.util.stream.Stream.concat(
                java.util.stream.Stream.of("chat", "--model", Cli.MODEL.toString(), "--dtype", "fp32",
                        "--chat_template",
                        "chatml", "--max_new_tokens", "5"),
                java.util.stream.Stream.of(more)).toArray(String[]::new));
    }

    private List<Message> saved(Path file, int row) {
        Dataset rows = DatasetReader.read(List.of(file.toString()), ReadOptions.defaults());
        return rows.samples().get(row).messages();
    }

    @Test
    void everyLineGetsAReplyAndTheChatIsSavedAsARowToTrainOn() {
        Path file = folder.resolve("chat.jsonl");
        Cli cli = chat("Hello\nAnd now?\n/save " + file + "\n/exit\nnever read\n", "--system", "Be brief.");
        assertThat(cli.code()).isZero();
        List<Message> messages = saved(file, 0);
        assertThat(messages).extracting(message -> message.role().text()).containsExactly("system", "user",
                "assistant", "user", "assistant");
        assertThat(messages.get(3).content()).isEqualTo("And now?");
        assertThat(cli.out()).isEqualTo(messages.get(2).content() + System.lineSeparator() + messages.get(4).content()
                + System.lineSeparator());
        assertThat(cli.err()).contains("saved as a row of");
    }

    @Test
    void theModelSeesTheChatSoFarUntilItIsReset() {
        String fresh = chat("Hello\n").out();
        Path file = folder.resolve("chat.jsonl");
        Cli cli = chat("What is it?\nHello\n/reset\nHello\n/save " + file + "\n/system Other.\n/save " + file + "\n");
        assertThat(cli.out()).endsWith(fresh);
        assertThat(saved(file, 0)).hasSize(2);
        assertThat(cli.err()).contains("new chat", "new chat with the system message: Other.", "nothing to save");
    }

    @Test
    void aLineMayGoOnInTheNext() {
        Path file = folder.resolve("chat.jsonl");
        chat("one\\\ntwo\n\n/save " + file + "\n");
        assertThat(saved(file, 0).getFirst().content()).isEqualTo("one\ntwo");
    }

    @Test
    void unknownCommandsAndFilesThatCannotBeWrittenDoNotEndTheChat() {
        Cli cli = chat("/rest\n/help\nHello\n/save " + folder.resolve("no/such/folder.jsonl") + "\nHello\n");
        assertThat(cli.code()).isZero();
        assertThat(cli.err()).contains("no command /rest; did you mean /reset?", "/save FILE", "not saved");
        assertThat(cli.lines()).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void theOldestTurnsAreForgottenWhereTheModelCouldNotReadThem() {
        Cli cli = chat("one two three four five six seven eight nine ten\n".repeat(12));
        assertThat(cli.code()).isZero();
        assertThat(cli.err()).contains("the oldest question is forgotten").doesNotContain("not answered");
        Cli huge = chat("word ".repeat(400) + "\nHello\n");
        assertThat(huge.code()).isZero();
        assertThat(huge.err()).contains("not answered", "shorten the prompt");
        assertThat(huge.out()).isEqualTo(chat("Hello\n").out());
    }

    @Test
    void withoutATemplateEachLineIsContinuedAlone() {
        Cli cli = Cli.withInput("Hello\nHello\n", "chat", "--model", Cli.MODEL.toString(), "--chat_template", "none",
                "--max_new_tokens", "5");
        assertThat(cli.code()).isZero();
        assertThat(cli.err()).contains("no chat template");
        String out = cli.out();
        assertThat(out.substring(0, out.length() / 2)).isEqualTo(out.substring(out.length() / 2));
    }

    /** The n-th reply of a chat has the n-th random numbers, so a retry equals the same question after a reset. */
    @Test
    void aReplyIsReplacedAtANewTemperature() {
        Path file = folder.resolve("chat.jsonl");
        Cli cli = chat("/retry\nHello\n/temperature 1.5\n/retry\n/save " + file + "\n");
        String greedy = chat("Hello\n").out();
        String second = cli.out().substring(greedy.length());
        assertThat(cli.out()).startsWith(greedy);
        assertThat(second).isNotBlank().isNotEqualTo(greedy);
        assertThat(chat("Hello\n/reset\nHello\n", "--temperature", "1.5").out()).endsWith(second);
        assertThat(saved(file, 0)).extracting(Message::content).containsExactly("Hello",
                second.substring(0, second.length() - System.lineSeparator().length()));
        assertThat(cli.err()).contains("no reply to replace", "temperature is 1.5 now");
    }

    @Test
    void aTinyTopPIsGreedyAndWrongValuesChangeNothing() {
        String greedy = chat("Hello\n").out();
        assertThat(chat("/top_p 0.0001\nHello\n", "--temperature", "2").out()).isEqualTo(greedy);
        Cli cli = chat("/temperature hot\n/temperature -1\n/top_p 2\nHello\n/retry\n");
        assertThat(cli.out()).isEqualTo(greedy + greedy);
        assertThat(cli.err()).contains("found 'hot'", "found '-1'", "top_p is unchanged", "the reply stays the same");
    }

    @Test
    void aDraftModelChangesNoGreedyChat() {
        String input = "Hello\nAnd now?\n/retry\nMore\n";
        assertThat(chat(input, "--draft_model", Cli.MODEL.toString(), "--num_assistant_tokens", "2").out())
                .isEqualTo(chat(input).out());
    }
}
