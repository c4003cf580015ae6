package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.config.io.Sha256;
import dev.hone.testkit.Clone;
import dev.hone.testkit.TinyReward;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;

/** Fills {@code --out} with a user's files, under the names that a command uses. {@code -Dhone.seed} draws others. */
@Tag("slow")
class UsersFilesTest {
    private static final String MODEL = " --model {model} --dtype fp32";
    private static final String STEPS = MODEL + " --max_steps 2 --per_device_train_batch_size 4";
    private static final String SAMPLES = " --num_generations 4 --max_completion_length 8";
    private static final List<String> CONTENTS = List.of("my own text\n", "{\"id\": 1, \"model\": \"mine\"}\n",
            "{\"prompt\": \"Mine?\", \"chosen\": \"Yes\", \"rejected\": \"No\"}\n", "# mine\nstages: []\n");
    private static final Map<String, String> COMMANDS = new TreeMap<>(Map.ofEntries(
            Map.entry("sft", STEPS + " --data {rows} --eval_split 0.25 --train_mode lora --merge_adapter --overwrite"),
            Map.entry("ppo", STEPS + " --data {rows} --reward regex(pattern=a) --max_completion_length 8 --overwrite"),
            Map.entry("rlhf", STEPS + SAMPLES + " --preferences {sums} --chat_template chatml --gate_accuracy 0.01"
                    + " --fail_if_length_suffices false --overwrite"),
            Map.entry("pipeline", " {inputs}/stages.yaml --overwrite"),
            Map.entry("sweep", " sft" + STEPS + " --data {rows} --eval_split 0.25 --verdict false"
                    + " --learning_rate 1e-4,1e-3 --reduction_factor 1 --overwrite"),
            Map.entry("evaluate",
                    MODEL + " --before {inputs}/other --data {rows} --reward exact_match --max_new_tokens 2"),
            Map.entry("benchmark", MODEL + " --suite text --data {inputs}/texts.jsonl"),
            Map.entry("gate",
                    " --reward_model {inputs}/reward --data {pairs} --gate_accuracy 0.01 --fail_if_length_suffices false"),
            Map.entry("annotate", MODEL + " --before {inputs}/other --data {rows} --max_new_tokens 2 --write_only"),
            Map.entry("generate", MODEL + " --prompt Hello --max_new_tokens 2 --out {out}/rows.jsonl"),
            Map.entry("score", MODEL + " --data {rows} --out {out}/rows.jsonl"),
            Map.entry("label", " --data {pairs} --reward regex(pattern=a) --out {out}/rows.jsonl"),
            Map.entry("export", " --model {model} --type f16 --out {out}/model.gguf"),
            Map.entry("merge", " --model {inputs}/adapter/model"),
            Map.entry("new", " --like {model}")));
    @TempDir
    private static Path inputs;
    @TempDir
    private Path folder;

    @BeforeAll
    static void writeInputs() throws IOException {
        Files.writeString(inputs.resolve("texts.jsonl"), "{\"text\": \"The capital of France is Paris.\"}\n");
        Files.writeString(inputs.resolve("stages.yaml"), filled("""
                model: {model}
                stages:
                  - {command: generate, data: {rows}, max_new_tokens: 2}
                  - {command: sft, data: {rows}, max_steps: 2, verdict: false}
                  - {command: evaluate, data: {rows}, reward: exact_match, max_new_tokens: 2}
                """, inputs));
        TinyReward.write(inputs.resolve("reward"));
        succeeds("new --like {model}", inputs.resolve("other"));
        succeeds("sft" + STEPS + " --data {rows} --train_mode lora --verdict false", inputs.resolve("adapter"));
    }

    private static String filled(String text, Path out) {
        return text.replace("{model}", Cli.MODEL.toString()).replace("{inputs}", inputs.toString())
                .replace("{rows}", Clone.path("examples/capitals.jsonl").toString())
                .replace("{pairs}", Clone.path("examples/capital-pairs.jsonl").toString())
                .replace("{sums}", Clone.releases().resolve("sum-pairs.jsonl").toString())
                .replace("{out}", out.toString());
    }

    private static Cli run(String words, Path out) {
        return Cli.run(Stream.of((words.contains("{out}") ? words : words + " --out {out}").split(" "))
                .map(word -> filled(word, out)).toArray(String[]::new));
    }

    private static void succeeds(String words, Path out) {
        Cli cli = run(words, out);
        assertThat(cli.code()).as(cli.err()).isZero();
    }

    /** The digests of all files that are not hidden. */
    private static Map<String, String> files(Path out) throws IOException {
        Map<String, String> files = new TreeMap<>();
        try (Stream<Path> all = Files.walk(out)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(out.relativize(file).toString().replace('\\', '/'), Sha256.hex(Files.readAllBytes(file)));
            }
        }
        files.keySet().removeIf(name -> name.startsWith(".") || name.contains("/."));
        return files;
    }

    private static void plant(Path out, String name, Random random) throws IOException {
        Files.createDirectories(out.resolve(name).getParent());
        Files.writeString(out.resolve(name), CONTENTS.get(random.nextInt(CONTENTS.size())));
    }

    static Set<String> commands() { return COMMANDS.keySet(); }

    @ParameterizedTest
    @MethodSource("commands")
    void aCommandLeavesThemUnchangedOrRefusesBeforeItStarts(String command) throws IOException {
        Random random = new Random(Long.getLong("hone.seed", 1) + command.hashCode());
        String words = command + COMMANDS.get(command);
        Path first = folder.resolve("first");
        succeeds(words, first);
        List<String> names = new ArrayList<>(files(first).keySet());
        assertThat(names).isNotEmpty();
        for (int draw = 0; draw <= names.size() + 3; draw++) { // each name alone, then some together, then all
            Path out = folder.resolve("draw-" + draw);
            for (int i = 0; i < names.size(); i++) {
                if (i == draw || draw >= names.size() && random.nextInt(3) <= draw - names.size()) {
                    plant(out, names.get(i), random);
                }
            }
            if (!Files.exists(out)) { continue; }
            Map<String, String> before = files(out);
            assertThat(run(words, out).refusal()).as(before.toString()).contains("out: found");
            assertThat(files(out)).isEqualTo(before);
        }
        if (List.of("merge", "new").contains(command)) { return; }
        for (String name : List.of("notes.txt", "data/mine.jsonl", "model/notes.txt")) { plant(first, name, random); }
        Map<String, String> mine = files(first);
        mine.keySet().removeAll(names);
        succeeds(words, first);
        assertThat(files(first)).containsAllEntriesOf(mine);
    }

    /** A new command with {@code out} needs a row above, or a test of its own. */
    @Test
    void allCommandsThatWriteAreCovered() {
        Stream<String> writers = Main.COMMANDS.all().stream().filter(command -> command.reader().knows("out"))
                .filter(command -> command.stage().filter(stage -> stage.makes().isModel()).isEmpty())
                .map(Command::name);
        assertThat(writers.filter(name -> !COMMANDS.containsKey(name))).containsExactlyInAnyOrder("quickstart",
                "train", "episodes", "doctor");
    }

    @ParameterizedTest
    @CsvSource({"quickstart, data/questions.jsonl", "quickstart, base/config.json",
            "train --model {model} --data {rows}, report.html",
            "doctor --report --out {out}/page.md, page.md", "export --model {model} --type onnx, hone-onnx.json",
            "annotate --data {pairs}, pairs.jsonl", "annotate --data {pairs}, records.jsonl",
            "episodes --model {model} --data {rows} --environment calculator --out {out}/rows.jsonl, rows.jsonl",
            "rlhf --model {model} --prompts {rows} --rater people, ratings/rate/to-rate.jsonl"})
    void longCommandsRefuseToo(String words, String name) throws IOException {
        plant(folder, name, new Random(0));
        Map<String, String> before = files(folder);
        assertThat(run(words, folder).refusal()).contains("which this command has not written");
        assertThat(files(folder)).containsAllEntriesOf(before);
    }

    @Test
    void aFailedOverwriteKeepsTheModel() throws IOException {
        String sft = "sft" + STEPS + " --data {rows} --verdict false";
        succeeds(sft + " --train_mode lora --merge_adapter", folder);
        Map<String, String> model = files(folder.resolve("model"));
        Cli failed = run("grpo" + STEPS + SAMPLES + " --data {rows} --reward regex(pattern=zebra) --overwrite", folder);
        assertThat(failed.code()).as(failed.err()).isNotZero();
        assertThat(files(folder.resolve("model"))).isEqualTo(model);
        succeeds(sft + " --overwrite", folder);
        assertThat(files(folder.resolve("model"))).isNotEqualTo(model);
        assertThat(folder.resolve("model-adapter")).doesNotExist();
    }

    @Test
    void rlhfDoesNotReplaceItsOwnRowsWhileItReadsThem() throws IOException {
        String rlhf = "rlhf --model {model} --write_only --overwrite --preferences ";
        succeeds(rlhf + "{sums}", folder);
        Map<String, String> before = files(folder);
        assertThat(run(rlhf + folder.resolve("data/pairs.jsonl"), folder).refusal())
                .contains("overwrite its own input");
        assertThat(files(folder)).isEqualTo(before);
    }
}
