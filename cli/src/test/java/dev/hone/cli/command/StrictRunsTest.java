package dev.hone.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.testkit.Golden;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs keep their mapping, obey the labels, and cut no row unasked. */
@Tag("slow")
class StrictRunsTest {
    private static final String FEW = " --chat_template chatml --samples 0 --verdict false --per_device_train_batch_size 1";

    @TempDir
    Path folder;

    private Path rows(String name, String header, int count, IntFunction<String> row) throws IOException {
        return Files.write(folder.resolve(name),
                Stream.concat(Stream.of(header), IntStream.range(0, count).mapToObj(row)).toList());
    }

    private Cli run(String command, Path model, Path data, String flags) {
        return Cli.run(
                (command + " --model " + model + " --data " + data + " --out " + folder.resolve("run") + " " + flags)
                        .split(" +"));
    }

    private static String good(Cli cli) {
        assertThat(cli.code()).as(cli::err).isZero();
        return cli.out() + cli.err();
    }

    private Path model(int positions) throws IOException {
        Path copy = Files.createDirectory(folder.resolve("model" + positions));
        try (Stream<Path> files = Files.list(Cli.MODEL)) {
            for (Path file : files.toList()) { Files.copy(file, copy.resolve(file.getFileName().toString())); }
        }
        Path config = copy.resolve("config.json");
        Files.writeString(config,
                Files.readString(config).replaceFirst("(\"max_position_embeddings\": )\\d+", "$1" + positions));
        return copy;
    }

    @Test
    void aRunPrintsAndStoresTheMappingOfHoneDataAndResumesWithoutItsFlags() throws IOException {
        Path data = rows("votes.csv", "prompt,answer_a,answer_b,winner,status", 6,
                i -> "Question " + i + ",One " + i + ",Two " + i + ","
                        + List.of("A", "A", "B++", "tie", "B++", "A").get(i) + ",rejected");
        String flags = " --meanings winner:B++=second --ignore_columns status";
        String steps = FEW + " --lr_scheduler_type constant --max_steps ";
        String values = "winner: \"A\" → first (3), \"B++\" → second (2), \"tie\" → none (1)";
        assertThat(run("dpo", Cli.MODEL, data, FEW + " --ignore_columns status").refusal()).contains("B++",
                "--meanings");
        assertThat(good(Cli.run(("data " + data + flags).split(" ")))).contains(values, "ignored: status");
        assertThat(good(run("dpo", Cli.MODEL, data, steps + 1 + flags))).containsOnlyOnce(values);
        assertThat(Golden.json(folder.resolve("run/manifest.json")).findValuesAsString("schema"))
                .anyMatch(text -> text.contains(values));
        assertThat(good(run("dpo", Cli.MODEL, data, steps + "2 --resume"))).contains(values, "ignored: status");
        good(run("dpo", Cli.MODEL, data, steps + "3 --resume"));
        assertThat(folder.resolve("run/checkpoint-3")).exists();
    }

    @Test
    void aRunResumesWhenItsFileNeedsTheOptionEncoding() throws IOException {
        String text = "prompt,completion\nCafé?,Oui.\nThé?,Non.\n";
        Path data = Files.writeString(folder.resolve("rows.csv"), text);
        good(run("sft", Cli.MODEL, data, FEW + " --max_steps 1"));
        Files.writeString(data, text, StandardCharsets.ISO_8859_1);
        assertThat(run("sft", Cli.MODEL, data, FEW + " --max_steps 2 --resume").refusal()).contains("rows.csv, line 2",
                "encoding=");
        good(run("sft", Cli.MODEL, Path.of(data + "(encoding=windows-1252)"), FEW + " --max_steps 2 --resume"));
    }

    @Test
    void withoutMaxLengthRowsStayWholeOrAreRefused() throws IOException {
        Path data = rows("long.csv", "prompt,completion", 3,
                i -> "Question " + i + "," + (i == 2 ? "x y ".repeat(700) : "") + "End.");
        Path wide = model(8192);
        String report = good(Cli.run("data", data.toString(), "--model", wide.toString(), "--chat_template", "chatml"));
        assertThat(report).containsPattern("longest [12],?\\d{3} tokens").contains("100.0 % of the rows end")
                .doesNotContain("shortened");
        assertThat(good(run("sft", wide, data, FEW + " --num_train_epochs 1"))).doesNotContain("truncated", "skipped");
        assertThat(good(run("sft", wide, data, FEW + " --num_train_epochs 1 --packing --overwrite")))
                .doesNotContain("truncated", "skipped");

        Path narrow = model(1200);
        assertThat(run("sft", narrow, data, FEW + " --overwrite").refusal()).contains("long.csv, line 4", "max_length");
        assertThat(good(run("sft", narrow, data, FEW + " --overwrite --max_steps 1 --max_length 64")))
                .contains("truncated");
    }

    @Test
    void aMethodThatImitatesTheChosenAnswerSkipsABadOne() throws IOException {
        Path data = rows("stars.csv", "prompt,response,rating (1-5)", 8,
                i -> "Question " + i / 2 + ",Reply " + i + "," + (i % 2 == 1 ? 1 : i < 2 ? 2 : 5));
        String flags = FEW + " --num_train_epochs 1 --overwrite";
        good(run("dpo", Cli.MODEL, data, flags));
        assertThat(folder.resolve("run/checkpoint-4")).exists();
        assertThat(good(run("orpo", Cli.MODEL, data, flags))).contains("even the better answer is bad");
        assertThat(folder.resolve("run/checkpoint-3")).exists();
    }
}
