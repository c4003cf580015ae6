package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DataCommandTest {
    private static final String ROWS = """
            {"question": "One and one?", "answer": "Two."}
            {"question": "Two and two?", "answer": "Four."}
            {"question": "Three and three?", "answer": "Six."}
            """;

    @TempDir
    Path folder;

    private Path rows(String text) throws IOException { return Files.writeString(folder.resolve("rows.jsonl"), text); }

    private Cli data(Path file, String... more) {
        return Cli.run(java.util.stream.Stream.concat(
                java.util.stream.Stream.of("data", file.toString(), "--model", Cli.MODEL.toString()),
                java.util.stream.Stream.of(more)).toArray(String[]::new));
    }

    @Test
    void theReportShowsSchemaCountsAndTokens() throws IOException {
        Cli cli = data(rows(ROWS), "--chat_template", "chatml", "--packing", "--max_length", "64", "--eval_split",
                "0.34");
        assertThat(cli.err()).isEmpty();
        assertThat(cli.code()).isZero();
        assertThat(cli.out()).contains("prompt = question", "completion = answer", "samples         2", "⟦",
                "<|im_end|>",
                "evaluation      1 rows", "packing         1 bins of 64 tokens");
    }

    @Test
    void aBadRowIsToldWithFileAndLineAndLeftOutWhenAsked() throws IOException {
        Path file = rows(ROWS + "{\"question\": null, \"answer\": \"x\"}\n");
        Cli cli = data(file, "--chat_template", "chatml");
        assertThat(cli.code()).isEqualTo(2);
        assertThat(cli.err()).contains("rows.jsonl", "4", "question").doesNotContain("    at ");
        Cli skipped = data(file, "--chat_template", "chatml", "--skip_bad_rows");
        assertThat(skipped.code()).isZero();
        assertThat(skipped.out()).contains("1 rows were skipped");
    }

    @Test
    void filesThatAreMissingOrEmptyOrTeachNothingAreRefused() throws IOException {
        assertThat(data(folder.resolve("none.jsonl")).refusal()).contains("none.jsonl");
        Cli empty = data(rows(""));
        assertThat(empty.code()).isEqualTo(2);
        assertThat(empty.err()).contains("has no rows");
        Cli nothing = data(rows(ROWS), "--chat_template", "chatml", "--max_length", "4");
        assertThat(nothing.code()).isEqualTo(2);
        assertThat(nothing.err()).contains("has a trained token");
    }

    @Test
    void promptsThatRunIntoTheirCompletionsAreTold() throws IOException {
        assertThat(data(rows(ROWS), "--chat_template", "none").out()).contains("warning: 3 of 3 completions follow",
                "\"One and one?Two.\"");
        assertThat(data(rows(ROWS), "--chat_template", "chatml").out()).doesNotContain("completions follow");
        assertThat(data(rows(ROWS.replace("\"answer\": \"", "\"answer\": \" ")), "--chat_template", "none").out())
                .doesNotContain("completions follow");
    }

    @Test
    void toolsThatTheTemplateDoesNotWriteAreTold() throws IOException {
        Path file = rows(
                """
                        {"messages": [{"role": "user", "content": "Hi"}, {"role": "assistant", "content": "Ho"}], "tools": [{"name": "f"}]}
                        """);
        assertThat(data(file, "--chat_template", "chatml").out()).contains("messages (messages, tools)",
                "warning: the rows have tools");
    }

    @Test
    void preferencesAreShownWhenAskedForAndWhenTheRowsAreNothingElse() throws IOException {
        Path file = rows("""
                {"prompt": "One?", "chosen": "Two, or maybe three.", "rejected": "No."}
                {"prompt": "Four?", "chosen": "Five, I should say.", "rejected": "No."}
                """);
        Cli looked = data(file, "--chat_template", "chatml", "--eval_split", "0.5");
        assertThat(looked.code()).isZero();
        assertThat(looked.err()).contains("the rows look like", "preference pairs", "--kind preferences");
        assertThat(looked.out()).contains("preference pair (chosen, rejected, prompt)", "longer chosen   100.0 %",
                "  chosen: ",
                "⟦", "warning: the longer answer is the better one", "evaluation      1 rows held out from 1");
        Cli judged = data(file, "--chat_template", "chatml", "--kind", "judged");
        assertThat(judged.err()).isEmpty();
        assertThat(judged.out()).contains("desirable", "50.0 %");
        assertThat(data(file, "--chat_template", "chatml", "--kind", "ranked").out()).contains("longer best");
    }

    @Test
    void rowsOfAnotherKindAndOneLabelOnlyAreRefused() throws IOException {
        Path file = rows("{\"prompt\": \"p\", \"completion\": \"c\", \"label\": true}\n");
        Cli judged = data(file, "--chat_template", "chatml", "--kind", "judged");
        assertThat(judged.code()).isEqualTo(2);
        assertThat(judged.err()).contains("label true", "expected both true and false");
        assertThat(data(file, "--kind", "safety").refusal())
                .contains("judged answers, for which there are other methods");
        assertThat(data(file, "--chat_template", "chatml").refusal()).contains("--kind demonstrations");
        Cli shown = data(file, "--chat_template", "chatml", "--packing");
        assertThat(shown.code()).isZero();
        assertThat(shown.err()).contains("shown as demonstrations", "--kind judged");
        assertThat(Cli.run("data", file.toString()).out()).contains("1 judgement read, 0 combined");
        assertThat(data(file, "--pair_choice", "random").refusal()).contains("pair_choice");
    }

    @Test
    void pairsAfterAConversationAreShownAsPairs() throws IOException {
        Path file = rows("""
                {"conversations": [{"from": "human", "value": "Sky?"}], "chosen": "Blue.", "rejected": "Green."}""");
        assertThat(data(file, "--chat_template", "chatml").out()).contains("preference pair").doesNotContain("not use");
    }

    @Test
    void aRatingIsShownWithExamplesAndASettingOverridesIt() throws IOException {
        Path file = Files.writeString(folder.resolve("rows.csv"), "prompt,response,grade\nSky?,Blue.,1\nSea?,Pink.,5");
        assertThat(Cli.run("data", file.toString()).out()).contains("from 1 (worst) to 5 (best)", "good: \"Pink.\"");
        String[] meaning = {"grade is a score from 6 (worst) to 1 (best), and bad above 3.5",
                "good: \"Blue.\" (1, line 2); bad: \"Pink.\" (5, line 3)"};
        assertThat(data(file, "--rating_scale", "grade=6..1").out()).contains(meaning);
        assertThat(Cli.run("rlhf", "--model", Cli.MODEL.toString(), "--preferences", file.toString(), "--rating_scale",
                "grade=6..1", "--write_only", "--chat_template", "chatml", "--out", folder.resolve("run").toString())
                .err())
                .contains(meaning);
        assertThat(folder.resolve("run/data/preferred.jsonl")).content().contains("Blue.").doesNotContain("Pink.");
        assertThat(data(file, "--rating_scale", "note=6..1").refusal()).contains("the ratings are in grade");
        assertThat(data(file, "--rating_scale", "grade=6").refusal()).contains("rating_scale", "6..1");
    }

    @Test
    void aYamlFileInFrontIsAConfigurationAndNotData() throws IOException {
        Path config = Files.writeString(folder.resolve("look.yaml"),
                "model: " + Cli.MODEL + "\ndata: " + rows(ROWS) + "\nchat_template: chatml\n");
        assertThat(Cli.run("data", config.toString()).out()).contains("samples         3");
    }

    @Test
    void columnsAreCheckedWithoutAModel() throws IOException {
        String file = Files.writeString(folder.resolve("faq.csv"), "No,Customer asks,Our reply\n1,How long?,27 days\n")
                .toString();
        assertThat(Cli.run("data", file).refusal().lines().findFirst().orElseThrow())
                .contains("--prompt_field \"Customer asks\" --completion_field \"Our reply\"");
        assertThat(Cli.run("data", file, "--prompt_field", "Customer asks", "--completion_field", "Our reply").out())
                .contains("samples         1", "How long? → 27 days");
    }

    @Test
    void anOptionNamesAnUnclearEncoding() throws IOException {
        Path file = Files.write(folder.resolve("rows.csv"), "question,answer\nOpen?,예\n".getBytes("EUC-KR"));
        assertThat(Cli.run("data", file.toString()).refusal()).contains("line 2: the line is not UTF-8 text",
                "(encoding=");
        Cli named = Cli.run("data", file + "(share=2, encoding=euc-kr)", "--eval_data", folder + "(encoding=euc-kr)");
        assertThat(named.code()).isZero();
        assertThat(named.out()).contains("Open? → 예");
    }
}
