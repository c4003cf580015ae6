package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.pipeline.io.Results;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The dropout that InstructGPT's recipe needs, on a model whose configuration has none. */
@Tag("slow")
class ResidualDropoutTest {
    @TempDir
    Path folder;

    private Cli run(String method, Path model, String out, String... more) throws IOException {
        Path data = Files.writeString(folder.resolve("rows.jsonl"), method.equals("sft")
                ? "{\"prompt\": \"Say one\", \"completion\": \"One\"}"
                : "{\"prompt\": \"Say one\", \"chosen\": \"One\", \"rejected\": \"No\"}");
        return Cli.run(Stream.concat(Stream.of(method, "--model=" + model, "--data=" + data, "--dtype=fp32",
                "--out=" + folder.resolve(out), "--max_steps=2", "--logging_steps=1", "--samples=0",
                "--learning_rate=1e-3"), Stream.of(more)).toArray(String[]::new));
    }

    private List<Double> gradients(String method, Path model, String out, String... more) throws IOException {
        Cli cli = run(method, model, out, more);
        assertThat(cli.code()).as(cli.err()).isZero();
        return Results.rows(folder.resolve(out).resolve("metrics.jsonl"), 8).stream()
                .filter(row -> row.has("grad_norm")).map(row -> row.path("grad_norm").asDouble()).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"sft", "dpo"})
    void theSettingEqualsTheKeyOfTheConfiguration(String method) throws IOException {
        Path edited = Files.createDirectory(folder.resolve("edited"));
        try (Stream<Path> files = Files.list(Cli.MODEL)) {
            for (Path file : files.toList()) { Files.copy(file, edited.resolve(file.getFileName())); }
        }
        Path config = edited.resolve("config.json");
        Files.writeString(config, Files.readString(config).replaceFirst("\\{", "{\"resid_pdrop\": 0.2,"));

        List<Double> set = gradients(method, Cli.MODEL, "set", "--residual_dropout=0.2", "--gradient_checkpointing=on");
        assertThat(set).hasSize(2).isNotEqualTo(gradients(method, Cli.MODEL, "plain"))
                .isEqualTo(gradients(method, edited, "key", "--disable_dropout=false", "--gradient_checkpointing=on"));
        assertThat(gradients(method, edited, "off", "--residual_dropout=0"))
                .isEqualTo(gradients(method, Cli.MODEL, "again"));
        assertThat(folder.resolve("set/model/config.json")).content().doesNotContain("resid_pdrop");
    }

    @Test
    void contradictsDisableDropout() throws IOException {
        assertThat(run("sft", Cli.MODEL, "both", "--residual_dropout=0.2", "--disable_dropout").refusal())
                .contains("residual_dropout", "Remove one of the two settings");
    }
}
