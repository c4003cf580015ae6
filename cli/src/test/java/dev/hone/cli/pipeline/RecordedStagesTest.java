package dev.hone.cli.pipeline;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Cli;
import dev.hone.cli.main.TinyEncoder;
import dev.hone.config.YamlFile;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Compares the stages of {@code hone rlhf} with recorded ones. {@code -Dhone.docs=write} records them again. */
@Tag("slow")
class RecordedStagesTest {
    private static final List<String> GRID = List.of("DIR/pairs.jsonl",
            "DIR/pairs.jsonl --method ppo --demonstrations DIR/many.jsonl --train_mode lora --verdict_time 9",
            "DIR/pairs.jsonl --method rloo --reward_base DIR/encoder --chat_template chatml --system_prompt Hi"
                    + " --num_train_epochs 2 --skip_bad_rows --gate.accuracy 0.7",
            "DIR/texts.jsonl --method raft --max_completion_length 5 --sft.devices 2 --raft.max_steps 3 --seed 7",
            "DIR/equal.jsonl --demonstrations DIR/many.jsonl --demonstrations.max_steps 4");

    @TempDir
    Path folder;

    @Test
    void theStagesHaveTheirRecordedSettings() throws IOException {
        write("pairs", 60, "{'prompt': 'Say #', 'chosen': 'good #', 'rejected': 'bad'}");
        write("texts", 60, "{'chosen': 'Film # is good', 'rejected': 'Film # is bad'}");
        write("equal", 10, "{'prompt': 'Say #', 'responses': ['a', 'b'], 'scores': [4, 4]}");
        write("many", 1000, "{'prompt': 'Ask #', 'completion': 'fine #'}");
        TinyEncoder.write(folder.resolve("encoder"));
        StringBuilder found = new StringBuilder();
        for (String flags : GRID) { found.append(stages(flags)); }

        Path recorded = Clone.path("cli/src/test/resources/dev/hone/cli/pipeline/rlhf-stages.txt");
        if ("write".equals(System.getProperty("hone.docs"))) { Files.writeString(recorded, found); }
        assertThat(recorded).hasContent(found.toString());
    }

    private void write(String name, int count, String row) throws IOException {
        Files.write(folder.resolve(name + ".jsonl"),
                IntStream.range(0, count).mapToObj(i -> row.replace('\'', '"').replace("#", "" + i)).toList());
    }

    /** The first line of the pipeline file, and then the sorted keys of each stage. */
    private String stages(String flags) throws IOException {
        String command = "rlhf " + flags + " --model MODEL --out DIR/out --dtype fp32 --write_only --overwrite";
        Cli cli = Cli.run(Stream.of(command.split(" "))
                .map(word -> word.equals("MODEL") ? Cli.MODEL.toString() : word.replace("DIR", folder.toString()))
                .toArray(String[]::new));
        assertThat(cli.code()).as(cli.err()).isZero();
        Path file = folder.resolve("out/pipeline.yaml");
        YamlFile.Staged staged = YamlFile.staged(file, "stages");
        return Stream.concat(Stream.of(staged.shared()), staged.sections().stream())
                .map(stage -> stage.keys().stream().sorted()
                        .map(key -> key + "=" + String.join(",", stage.texts(key)).replaceFirst("\\.0$", ""))
                        .collect(Collectors.joining(" ")))
                .collect(Collectors.joining("\n", Files.readAllLines(file).getFirst() + "\n", "\n"))
                .replace(folder.toString(), "DIR").replace(Cli.MODEL.toString(), "MODEL");
    }
}
