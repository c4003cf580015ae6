package dev.hone.train.run;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.model.HubFolder;
import dev.hone.model.TokenBatch;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.head.Scorer;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.autograd.Tape;
import dev.hone.tensor.collective.RankThreads;
import dev.hone.tensor.safetensors.SafetensorsFile;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Pixels;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.Packer;
import dev.hone.text.image.TileIndex;
import dev.hone.train.data.SampleOrder;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.RecipeRuns;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.LabelledSettings;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;
import tools.jackson.databind.json.JsonMapper;

/** Whole runs on rows with no, one and two images. */
@Tag("slow")
class VisionRunsTest {
    private static final Path MODEL = Golden.path("vision", "qwen3_vl");
    private static final int IMAGES = Integer.getInteger("hone.images", 2000);
    private static final String LENGTH = "length(target=200,unit=characters)";
    private static final List<String> UNFROZEN = List.of("--freeze_vision_tower", "false",
            "--freeze_multi_modal_projector", "false");

    @TempDir
    Path folder;

    static Stream<Path> models() {
        return Golden.folders("vision").stream().filter(model -> Files.exists(model.resolve("model.safetensors")));
    }

    private RecipeRuns runs() { return RecipeRuns.in(folder); }

    /** The usual rows of a command, with images. Other seeds give other images of the same sizes. */
    private Path data(String command, int seed) throws IOException {
        List<String> lines = new ArrayList<>(Files.readAllLines(runs().data(command.equals("sft") ? "gkd" : command)));
        for (int row = 0; row < lines.size(); row++) {
            StringJoiner images = new StringJoiner(",", "{\"images\": [", "], ");
            for (int i = 0; i < row % 3; i++) {
                Path file = folder.resolve(seed + "-" + row + "-" + i + ".png");
                Files.write(file,
                        Pixels.filled(16 + 8 * i, 24, new Random(1000 * seed + 10 * row + i).nextInt()).png());
                images.add("\"" + file.getFileName() + "\"");
            }
            lines.set(row, images + lines.get(row).substring(1));
        }
        return runs().write(command + seed, lines);
    }

    private List<String> words(String out, Path model, Path data, String settings) {
        return runs().words(out, model, data, Stream.concat(Stream.of("--chat_template", "", "--max_steps", "2",
                "--learning_rate", "1e-2"), Stream.of(settings.split(" ")).filter(word -> !word.isEmpty()))
                .toArray(String[]::new));
    }

    private RunSummary run(String command, List<String> words) { return runs().run(command, () -> false, words); }

    private static List<String> with(List<String> words, List<String> more) {
        return Stream.concat(words.stream(), more.stream()).toList();
    }

    /** Only the pixels differ between the two runs, so a method that lost the images would have equal gradients. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            sft    | --packing true --max_length 200 --neftune_noise_alpha 1
            sft    | --train_mode prompt_tuning --num_virtual_tokens 3
            sft    | --train_mode prefix_tuning --num_virtual_tokens 3
            dpo    | --train_mode qlora --quant_block_size 32 --lora_r 2 --eval_split 2
            kto    | --beta 0.1
            orpo   | --beta 0.1
            reward | --eval_split 2
            grpo   | --num_generations 4 --per_device_train_batch_size 12 --beta 0.1 ONLINE
            ppo    | --train_mode lora --lora_r 2 ONLINE
            gkd    | --teacher_model qwen2_5_vl --max_new_tokens 4
            gkd    | --teacher_model resized --max_new_tokens 4
            gold   | --teacher_model gemma3 --max_new_tokens 4""")
    void everyMethodSeesTheImages(String command, String settings) throws IOException {
        String all = settings.replace("ONLINE", "--max_completion_length 4 --reward " + LENGTH)
                .replace("resized", settings.contains("resized") ? resized().toString() : "")
                .replaceAll("qwen2_5_vl|gemma3", Matcher.quoteReplacement(MODEL.getParent() + File.separator) + "$0");
        double[][] norms = new double[2][];
        for (int seed = 0; seed < 2; seed++) {
            run(command, words("run" + seed, MODEL, data(command, seed), all));
            norms[seed] = runs().history("run" + seed).curve("grad_norm").ys();
        }
        assertThat(norms[0]).hasSize(2).isNotEqualTo(norms[1]);
    }

    /** A teacher whose processor makes more tokens of an image. */
    private Path resized() throws IOException {
        Path copy = folder.resolve("teacher");
        HubFolder.copyCompanions(MODEL, copy);
        Stream.of("config.json", "model.safetensors").forEach(name -> HubFolder.copy(MODEL, copy, name));
        Path file = copy.resolve("processor_config.json");
        Files.writeString(file,
                Files.readString(file).replaceAll("\"shortest_edge\": \\d+", "\"shortest_edge\": 1500"));
        return copy;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            smolvlm    | dpo  | --sharding zero3 | --freeze_vision_tower false
            gemma3     | dpo  | --sharding none  | --freeze_multi_modal_projector false
            qwen3_5    | sft  | --sharding zero2 | --freeze_vision_tower false --per_device_train_batch_size 2
            qwen2_5_vl | grpo | --sharding none  | --num_generations 4 --temperature 3 --max_completion_length 6 LENGTH""")
    void resumedEqualsUnbrokenAndTwoRanksEqualOne(String family, String command, String sharding, String more)
            throws Exception {
        Path model = Golden.path("vision", family);
        Path data = data(command, 0);
        String settings = "--dtype fp64 " + more.replace("LENGTH", "--reward " + LENGTH);
        run(command, words("whole", model, data, settings));
        AtomicInteger steps = new AtomicInteger();
        List<String> broken = words("broken", model, data, settings);
        assertThat(runs().run(command, () -> steps.incrementAndGet() == 1, broken).steps()).isOne();
        List<String> otherImages = words("broken", model, data(command, 1), settings + " --resume true");
        assertThatThrownBy(() -> run(command, otherImages)).hasMessageContaining("sha256");
        run(command, with(broken, List.of("--resume", "true")));
        assertThat(folder.resolve("broken/model/model.safetensors"))
                .hasSameBinaryContentAs(folder.resolve("whole/model/model.safetensors"));

        List<String> shared = words("two", model, data, settings + " " + sharding);
        RankThreads.run(2, ranks -> Recipes.job(RecipeRuns.settings(command, shared), new TrainingJob.RunContext(shared,
                new PrintStream(OutputStream.nullOutputStream()), () -> false, ranks)).run());
        assertThat(runs().history("two").curve("grad_norm").ys()).usingComparatorWithPrecision(1e-4)
                .containsExactly(runs().history("whole").curve("grad_norm").ys());
    }

    /** With {@code -Dhone.saved=FOLDER}, the models stay there for {@code testing/checks/vision.py}. */
    @ParameterizedTest
    @MethodSource("models")
    void savedModelsSeeAsInTraining(Path base) throws IOException {
        Path data = data("sft", 0);
        folder = Optional.ofNullable(System.getProperty("hone.saved")).map(Path::of).orElse(folder);
        String name = base.getFileName().toString();
        String processor = name.equals("smolvlm") ? " --image_processor do_image_splitting=false" : "";
        boolean reports = base.equals(MODEL) || !processor.isEmpty();
        List<String> tower = name.equals("gemma3") ? UNFROZEN.subList(0, 2) : UNFROZEN; // its projector has no modules
        Path frozen = run("sft", words(name + "-frozen", base, data, (reports ? "--samples 3" : "") + processor))
                .model();
        Path full = run("sft", with(words(name + "-full", base, data, "--verdict false" + processor), UNFROZEN))
                .model();
        Path lora = run("sft",
                with(words(name + "-lora", base, data, "--verdict false --train_mode lora --lora_r 2"), tower)).model();
        assertThat(changed(base, frozen)).isNotEmpty().noneMatch(VisionRunsTest::sees);
        assertThat(changed(base, full)).anyMatch(each -> each.matches(".*patch_(embed|dense).*"))
                .anyMatch(each -> each.matches(".*(projector|connector|merger|embedding_projection).*"));
        try (SafetensorsFile adapter = SafetensorsFile.open(lora.resolve("adapter_model.safetensors"))) {
            assertThat(adapter.names()).anyMatch(VisionRunsTest::sees);
        }
        if (reports) {
            assertThat(frozen.resolveSibling("report.html")).content().contains("src=\"data:image/png;base64,");
        }
        List<Double> totals = new ArrayList<>();
        for (Path model : List.of(frozen, full, lora)) { totals.add(writeExpected(model)); }
        assertThat(totals).doesNotHaveDuplicates();
    }

    private static boolean sees(String tensor) { return tensor.matches(".*(vis|projector|connector).*"); }

    private static List<String> changed(Path base, Path trained) {
        try (SafetensorsFile before = SafetensorsFile.ofModel(base);
                SafetensorsFile after = SafetensorsFile.ofModel(trained)) {
            assertThat(after.names()).containsExactlyInAnyOrderElementsOf(before.names());
            return before.names().stream().filter(name -> before.data(name).mismatch(after.data(name)) >= 0).toList();
        }
    }

    private static double writeExpected(Path saved) throws IOException {
        Path image = MODEL.resolve("images/wide.png").toAbsolutePath();
        ModelText text = ModelText.open(saved, "");
        Encoded row = ExampleEncoder.of(text.tokenizer(), text.template(), EncodeOptions.of(500))
                .encode(Sample.dialogue(Message.user(List.of(Image.of(image)), "What?"), Message.assistant("Waves.")));
        try (Decoder model = Models.decoder(saved, DType.FLOAT32, Device.CPU)) {
            Scorer.Score score = new Scorer(model, 500).score(List.of(row)).getFirst();
            Files.writeString(saved.resolveSibling("expected.json"), JsonMapper.shared().writeValueAsString(Map.of(
                    "image", image.toString(), "question", "What?", "answer", "Waves.", "logprobs", score.logProbs(),
                    "positions", IntStream.of(score.positions()).map(position -> position - 1).toArray())));
            return score.total();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"--train_mode full", "--train_mode lora --lora_r 2 --merge_adapter true"})
    void aRewardModelKeepsItsTowerAndRewardsAnotherFamily(String settings) throws IOException {
        Path reward = run("reward", words("reward", Golden.path("vision", "gemma3"), data("reward", 0), settings))
                .model();
        run("grpo", words("policy", MODEL, data("grpo", 0),
                "--num_generations 2 --max_completion_length 4 --reward_model " + reward));
        assertThat(runs().history("policy").curve("reward").ys()).hasSize(2).doesNotContain(0.0);
        assertThat(Files.readString(folder.resolve("policy/metrics.jsonl"))).doesNotContain("NaN");
    }

    @Test
    void rowsThatWouldLoseAnImageAreReported() throws IOException {
        String file = data("dpo", 0).toString();
        DataSettings demonstrations = ConfigReader.record(DataSettings.class,
                Map.of("data", List.of(data("sft", 0).toString()), "max_length", 40, "truncation_mode", "keep_end"));
        TrainingData data = TrainingData.demonstrations(MODEL, demonstrations, SampleOrder.Reads.ALL);
        assertThat(data.report().render(false)).contains("sft0.jsonl, line 3: the row has", "would cut an image",
                "images          4 in 4 of 8 rows", "smallest 16 × 24", "image tokens    shortest 6");
        DataSettings pairs = ConfigReader.record(DataSettings.class, Map.of("data", List.of(file), "max_length", 45));
        assertThatThrownBy(() -> TrainingData.load(DataKind.PREFERENCES, MODEL, pairs, LabelledSettings.defaults(),
                SampleOrder.Reads.ALL))
                .hasMessageContainingAll("dpo0.jsonl, line ", "would cut an image");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            vision/qwen3_vl | --packing true --packing_strategy wrapped --max_length 70 | would split a row with an image
            vision/gemma3   | --train_mode lora --freeze_multi_modal_projector false    | changes no module of this part
            runs/init       | --freeze_vision_tower false --assistant_only_loss true    | reads only text
            runs/init       | --image_processor max_pixels=9                            | reads only text""")
    void mistakesAreRefused(String model, String settings, String message) throws IOException {
        List<String> words = words("run", Golden.path(model), data("sft", 0), settings);
        assertThatThrownBy(() -> run("sft", words)).hasMessageContaining(message);
    }

    /** Dead objects, soft caches and the threads' allocation buffers would count as used heap. The options remove them. */
    @Test
    void tenTimesTheImagesNeedNoMoreHeap() throws Exception {
        List<String> command = ChildJvm.optimised(ManyImages.class, "-Xmx48m",
                "-XX:MarkSweepAlwaysCompactCount=1", "-XX:SoftRefLRUPolicyMSPerMB=0", "-XX:TLABSize=8k",
                "-XX:-ResizeTLAB", "-Dhone.threads=1", "--add-modules=jdk.incubator.vector");
        command.add(Integer.toString(IMAGES));
        Process process = new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        List<Long> heaps = process.inputReader().lines().map(Long::valueOf).toList();
        assertThat(process.waitFor()).isZero();
        System.out.println("bytes of heap with a tenth of the images and with all: " + heaps);
        assertThat(heaps.getLast() - heaps.getFirst()).isLessThan(20L * IMAGES);
    }

    /** Opens and encodes images, runs the tower on each, and prints the heap after a tenth of them and after all. */
    static final class ManyImages {
        static void main(String[] words) throws InterruptedException {
            int count = Integer.parseInt(words[0]);
            ModelText text = ModelText.open(Golden.path("vision", "llava"), "");
            try (Decoder model = Decoder.load(text.folder(), DType.FLOAT32, Device.CPU)) {
                for (int done = 0; done < count; done += 50) {
                    int[] ids = text.tokenizer().encode(IntStream.range(done, done + 50)
                            .mapToObj(i -> Image.of(Pixels.filled(24, 24, i).png()).tag())
                            .collect(Collectors.joining()));
                    try (Scope scope = Scope.open()) {
                        model.hidden(Tape.inference(),
                                TokenBatch.of(Packer.batch(TileIndex.resolve(ids).images().stream()
                                        .map(run -> Arrays.copyOfRange(ids, run.start(), run.end()))
                                        .map(sequence -> new Encoded(sequence, new float[sequence.length])).toList()),
                                        model.vocabulary(),
                                        Device.CPU));
                    }
                    if (done + 50 == count / 10 || done + 50 == count) { System.out.println(liveHeap()); }
                }
            }
        }

        /** The records of dead image readers and inflaters stay until other threads of the JDK have disposed of them. */
        private static long liveHeap() throws InterruptedException {
            long least = Long.MAX_VALUE;
            for (int round = 0; round < 10; round++) {
                System.gc();
                least = Math.min(least, Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
                Thread.sleep(50);
            }
            return least;
        }
    }
}
