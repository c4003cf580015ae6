package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.config.ConfigReader;
import dev.hone.objective.registry.Objectives;
import dev.hone.pipeline.stage.Stage;
import dev.hone.runtime.Recorder;
import dev.hone.testkit.Clone;
import dev.hone.testkit.Golden;
import dev.hone.testkit.HubServer;
import dev.hone.testkit.QuickChildren;
import dev.hone.text.template.ChatTemplate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * What the pages tell a reader to type works. Every line of a code block that begins with {@code hone} and every
 * {@code ./hone …} in a sentence is run, in the order of the page, in a folder with a tiny model and a few rows under
 * the names that the pages use. What only makes a run long is made short. A training is only planned, unless it is in
 * the README or a later command uses its result. {@code hone …} in a sentence names a command: its flags exist.
 * {@code -Dhone.page=training} runs one page (a regular expression).
 */
@Tag("slow")
@ExtendWith(QuickChildren.class)
class DocCommandsTest {
    /** Read and checked like every other, but not run. */
    private static final Map<String, String> NOT_RUN = Map.of("quickstart",
            "takes minutes; QuickstartCommandTest runs it", "serve",
            "runs until it is stopped; ServeCommandTest runs it", "board", "runs until it is stopped", "annotate",
            "runs until it is stopped", "audit", "runs until it is stopped; AuditPageTest runs it", "recipe",
            "needs published models; RecipeCommandTest runs the files");
    /** Settings that decide how long a command takes. */
    private static final Map<String, String> SHORT = Map.ofEntries(Map.entry("max_steps", "1"),
            Map.entry("per_device_train_batch_size", "16"), Map.entry("max_completion_length", "4"),
            Map.entry("max_new_tokens", "4"), Map.entry("samples", "0"), Map.entry("tensorboard", "false"),
            Map.entry("dtype", "fp32"), Map.entry("overwrite", "true"), Map.entry("min_reward", "0"),
            Map.entry("warmup_ratio", "0"), Map.entry("warmup_steps", "0"), // the only step must change weights
            Map.entry("stop", "a,e,i,o,u,n,s,t")); // or an untrained model ends no answer
    /** What the text around a command gives for it. */
    private static final Map<String, String> GIVEN = Map.of("model", "models/base", "data", "rewarded.jsonl", "out",
            "runs/another", "reward", "length(target=20,unit=characters)");
    /** Words that stand for something of the reader's. */
    private static final Map<String, String> MEANT = Map.of("FILE", "train.jsonl", "KIND", "demonstrations", "COMMAND",
            "sft", "N", "3", "M", "models/base", "D", "pairs.jsonl", "O", "runs/another");
    /** Names of TRL for {@link #GIVEN}. */
    private static final Map<String, String> ALIASES = Map.of("model", "--model_name_or_path", "data", "--dataset_name",
            "out", "--output_dir", "reward", "--reward_funcs");
    /** Files of other tools that the guides convert. */
    private static final Map<String, String> FOREIGN = Map.of("lora-1b.yml", """
            base_model: org/model
            datasets: [{path: org/rows, type: alpaca}]
            adapter: lora
            micro_batch_size: 2
            """, "qwen3_lora_sft.yaml", """
            model_name_or_path: org/model
            stage: sft
            finetuning_type: lora
            cutoff_len: 2048
            """, "train_sft.sh", """
            deepspeed --module openrlhf.cli.train_sft --data.dataset org/qa --model.model_name_or_path org/model
            """);
    /** Several pages have this command, which measures speeds for a second. */
    private static final AtomicBoolean DOCTOR_RAN = new AtomicBoolean();
    private static final List<String> MODELS = List.of("models/base", "models/large", "runs/chat/model",
            "qwen10m");
    private static final Pattern BLOCK = Pattern.compile("^```(\\w*)\\n(.*?)^```", Pattern.DOTALL | Pattern.MULTILINE);
    private static final Pattern LINE = Pattern.compile("^(?:\\$ )?(?:\\./)?hone (.*?)(?: +#.*)?$", Pattern.MULTILINE);
    private static final Pattern SPAN = Pattern.compile("`(?:[A-Z_]+=\\S+ )?(\\./)?hone ([^`]+)`");
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");
    private static final Pattern FILE = Pattern.compile("[\\w./-]*(/[\\w./-]*|\\.(jsonl|yaml|json|csv|gz|java))");

    /** Names on the hub, which is one of this test's own, and what the pages call a reader's. */
    private static final Pattern NAME = Pattern
            .compile("(HuggingFaceTB|ibm-granite|sentence-transformers|your-name|org)/[^/]*");

    @TempDir
    Path folder;

    private final HubServer hub = new HubServer();

    @BeforeEach
    void fillTheHub() throws IOException {
        copy(Golden.path("runs", "init"), folder.resolve("tiny"));
        Map<String, byte[]> model = new HashMap<>();
        try (Stream<Path> files = Files.list(folder.resolve("tiny"))) {
            for (Path file : files.toList()) { model.put(file.getFileName().toString(), Files.readAllBytes(file)); }
        }
        model.computeIfPresent("config.json", (name, config) -> new String(config, StandardCharsets.UTF_8)
                .replace("\"max_position_embeddings\": 128", "\"max_position_embeddings\": 1024")
                .getBytes(StandardCharsets.UTF_8)); // descriptions of tools are long
        model.put("chat_template.jinja", ChatTemplate.named("chatml").source().getBytes(StandardCharsets.UTF_8));
        hub.put("models/HuggingFaceTB/SmolLM2-135M-Instruct", HubServer.Access.ALL, model);
        hub.put("models/ibm-granite/granite-4.0-350m", HubServer.Access.ALL, model);
        Map<String, byte[]> encoder = new HashMap<>();
        try (Stream<Path> files = Files.list(TinyEncoder.write(folder.resolve("encoder")))) {
            for (Path file : files.toList()) { encoder.put(file.getFileName().toString(), Files.readAllBytes(file)); }
        }
        hub.put("models/sentence-transformers/all-MiniLM-L6-v2", HubServer.Access.ALL, encoder);
        hub.put("datasets/openai/gsm8k", HubServer.Access.ALL, Map.of("main/train.jsonl",
                "{\"question\": \"1 + 1?\", \"answer\": \"2\"}\n".repeat(60).getBytes(StandardCharsets.UTF_8)));
        Map.of("HF_HUB_OFFLINE", "0", "HF_ENDPOINT", hub.address().toString(), "HF_HOME",
                folder.resolve("hf").toString(),
                "HF_TOKEN", HubServer.TOKEN).forEach(System::setProperty);
    }

    @AfterEach
    void closeTheHub() {
        hub.close();
        List.of("HF_HUB_OFFLINE", "HF_ENDPOINT", "HF_HOME", "HF_TOKEN").forEach(System::clearProperty);
    }

    /** @param run false where a sentence only names the command */
    private record Line(String text, boolean run) {}

    static List<String> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(Clone.root().resolve("docs"))) {
            return Stream.concat(Stream.of("README.md", "README.zh-CN.md", "CONTRIBUTING.md"),
                    docs.map(file -> Clone.root().relativize(file).toString()).filter(name -> name.endsWith(".md"))
                            .sorted())
                    .filter(name -> !name.matches("docs/(objectives/.*|commands.md)")) // hone help: see MainTest
                    .filter(name -> Pattern.compile(System.getProperty("hone.page", "")).matcher(name).find())
                    .filter(name -> !lines(name).isEmpty())
                    .toList();
        }
    }

    @ParameterizedTest
    @MethodSource("pages")
    void theCommandsOfAPageWork(String page) throws IOException {
        prepare(page);
        if (page.endsWith("data.md")) { preparePhotos(); }
        if (page.endsWith("feedback.md")) { prepareFeedback(); }
        List<String> failed = new ArrayList<>();
        List<Line> lines = lines(page);
        for (int i = 0; i < lines.size(); i++) {
            Line line = lines.get(i);
            boolean plans = !page.equals("README.md") && isOnlyPlanned(lines, i);
            String problem = line.run() ? run(line.text(), plans) : unknownFlags(line.text());
            if (!problem.isEmpty()) { failed.add("hone " + line.text() + "\n" + problem); }
        }
        assertThat(failed).isEmpty();
    }

    /** Whether a line repeats a pipeline, or trains a model that no later line uses. Other tests train each method. */
    private static boolean isOnlyPlanned(List<Line> lines, int index) {
        List<String> words = words(lines.get(index).text().replaceFirst("^launch --devices \\d+ (?=sft)", ""));
        if (words.getFirst().equals("pipeline")) {
            return lines.stream().limit(index).anyMatch(line -> line.run() && line.text().startsWith("pipeline "));
        }
        if (!words.getFirst().equals("train") && Objectives.find(words.getFirst()).isEmpty()) { return false; }
        int out = words.indexOf("--out") + 1;
        return !words.contains("--resume") && (out == 0 || out == words.size() || lines.stream().skip(index + 1L)
                .noneMatch(line -> line.run() && line.text().contains(words.get(out))));
    }

    private static String text(String page) {
        try {
            return Files.readString(Clone.root().resolve(page)).replaceAll("\\\\\\n\\s*", "");
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }

    private static List<Line> lines(String page) {
        Map<Integer, Line> lines = new java.util.TreeMap<>();
        String text = text(page);
        Matcher blocks = BLOCK.matcher(text);
        while (blocks.find()) {
            Matcher inside = LINE.matcher(blocks.group(2));
            while (inside.find()) { lines.put(blocks.start(2) + inside.start(), new Line(inside.group(1), true)); }
        }
        Matcher spans = SPAN.matcher(BLOCK.matcher(text).replaceAll(block -> " ".repeat(block.group().length())));
        while (spans.find()) {
            boolean whole = spans.group(1) != null && spans.group(2).matches("doctor|.* [^…]*");
            lines.put(spans.start(), new Line(spans.group(2), whole));
        }
        return List.copyOf(lines.values());
    }

    private static List<String> words(String line) {
        return WORD.matcher(line.replaceAll(" [<>] .*", "")).results()
                .map(word -> Stream.of(1, 2, 3).map(word::group).filter(each -> each != null).findFirst().orElseThrow())
                .toList();
    }

    private static String unknownFlags(String line) {
        List<String> words = words(line);
        if (words.getFirst().equals("help")) { return ""; }
        Set<String> known = Set.copyOf(Main.COMMANDS.find(words.getFirst()).stream()
                .flatMap(command -> ConfigReader.of(command.settings()).keys().stream()).toList());
        return String.join(", ", words.stream().filter(word -> word.startsWith("--"))
                .filter(word -> !known.contains(word.substring(2))).toList());
    }

    private String run(String line, boolean plans) {
        if (line.equals("doctor") && DOCTOR_RAN.getAndSet(true)) { return ""; }
        List<String> all = words(line);
        List<String> rest = all.subList(1, all.size());
        int before = switch (all.getFirst()) {
            case "launch" -> 1 + Main.COMMANDS.require("launch").arguments(rest).size();
            case "sweep" -> 1;
            default -> 0;
        };
        List<String> given = all.subList(before, all.size());
        if (given.getFirst().equals("help")) {
            return result(given.stream().map(word -> MEANT.getOrDefault(word, word)).toList());
        }
        Command named = Main.COMMANDS.find(given.getFirst()).orElseThrow();
        Command command = named.name().matches("plan|evaluate")
                ? named.meant(rest, Main.COMMANDS, "hone", _ -> {})
                : named;
        ConfigReader reader = ConfigReader.of(command.settings());
        List<String> words = new ArrayList<>();
        for (int i = 0; i < given.size(); i++) {
            String word = given.get(i);
            if (word.startsWith("--") && SHORT.containsKey(word.substring(2))) {
                i++;
            } else {
                words.add(word.equals("DIR") ? model(words.getLast()) : place(MEANT.getOrDefault(word, word)));
            }
        }
        if (command.stage().filter(stage -> stage.makes() != Stage.Makes.DATA).isPresent()
                && !line.contains(".yaml")) {
            GIVEN.forEach((key, value) -> {
                boolean rewarded = words.contains("--reward_model");
                if (reader.keys().contains(key) && !words.contains("--" + key)
                        && !words.contains(ALIASES.get(key)) && !(rewarded && key.equals("reward"))) {
                    words.addAll(List.of("--" + key, place(value)));
                }
            });
        }
        SHORT.forEach((key, value) -> {
            boolean resumed = key.equals("overwrite") && words.contains("--resume");
            boolean programs = key.equals("samples") && given.getFirst().equals("benchmark");
            if (reader.keys().contains(key) && !resumed && !programs && !command.manual().name().equals("quickstart")) {
                words.addAll(List.of("--" + key, value));
            }
        });
        if (named.name().equals("rlhf")) { words.add("--write_only"); } // RlhfCommandTest runs the stages
        if (line.matches("serve --model runs/\\S+")) { return served(words); }
        if (NOT_RUN.containsKey(command.manual().name()) || words.contains("--teacher_url") // where nobody answers
                || line.contains("rules.md --") // which needs a rater; GuidelinesRunTest has one
                || line.contains("language=python")) { // which this machine may lack
            List<String> arguments = words.subList(1, words.size());
            return reader.parse(command.arguments(arguments), command.bare(arguments)).toMap().isEmpty()
                    ? "no settings"
                    : "";
        }
        if (all.getFirst().equals("launch") && given.getFirst().equals("sft")) { // LaunchCommandTest starts its ranks
            ConfigReader.of(Main.COMMANDS.require("launch").settings()).parse(all.subList(1, before));
        } else {
            words.addAll(0, all.subList(0, before));
        }
        if (plans) { words.addFirst("plan"); }
        return words.getFirst().equals("launch") ? launched(words) : result(words);
    }

    private String served(List<String> words) {
        words.addAll(List.of("--port", "0"));
        try (HoneProcess hone = HoneProcess.withoutVectors(List.of(), folder.resolve("serve.log"), words)) {
            await().atMost(Duration.ofMinutes(2)).until(() -> !hone.isAlive() || hone.log().contains("serving "));
            return hone.isAlive() ? "" : hone.log();
        } catch (IOException | InterruptedException failure) {
            return failure.toString();
        }
    }

    /** Ranks inherit the options of their launcher, and those of a {@link HoneProcess} suit short runs. */
    private String launched(List<String> words) {
        try (HoneProcess hone = HoneProcess.withoutVectors(List.of(), folder.resolve("launch.log"), words)) {
            return hone.exitCode() == 0 ? "" : hone.log();
        } catch (Exception failure) {
            return failure.toString();
        }
    }

    private String model(String flag) { return place(flag.equals("--reward") ? "runs/reward/model" : "models/base"); }

    private static String result(List<String> words) {
        Cli cli = Cli.withInput("Hello\n", words.toArray(String[]::new));
        boolean gate = cli.err().contains("hone: the evaluation failed: "); // as it should for an untrained model
        boolean unrewarded = cli.err().contains("no model was saved: all completions of a prompt had the same reward");
        return cli.code() == 0 || gate || unrewarded ? "" : cli.err();
    }

    /** Files that the project has, else those of this test. */
    private String place(String word) {
        if (word.startsWith("feedback#")) { return folder.resolve(word).toString(); }
        if (NAME.matcher(word).matches() || !FILE.matcher(word).matches() && !Files.exists(folder.resolve(word))) {
            return word;
        }
        Path inClone = Clone.root().resolve(word);
        return (Files.exists(inClone) ? inClone : folder.resolve(word)).toString();
    }

    private void prepareFeedback() {
        try (Recorder recorder = Recorder.open(folder.resolve("feedback"))) {
            recorder.correct(recorder.recordClass("router", "Where is my parcel?", "billing"), "shipping");
        }
    }

    private void prepare(String page) throws IOException {
        for (String model : MODELS) {
            copy(Golden.path("runs", "init"), folder.resolve(model));
            Files.writeString(folder.resolve(model).resolve("chat_template.jinja"),
                    ChatTemplate.named("chatml").source());
        }
        copy(Golden.path("distill", "runs", "teacher"), folder.resolve("models/large")); // unlike the student
        copy(Golden.path("runs", "init"), folder.resolve("runs/reward/model"));
        copy(Golden.path("runs", "init_reward"), folder.resolve("runs/reward/model"));
        for (String run : List.of("runs/chat", "runs/reward")) { // or nothing there could be written over
            Files.writeString(folder.resolve(run).resolve("manifest.json"), "{\"versions\": {\"hone\": \"0\"}}");
        }
        for (String name : List.of("train.jsonl", "gsm8k/train.jsonl", "demonstrations.jsonl")) {
            rows(name, i -> "\"prompt\": \"Say %d: \", \"completion\": \"It is %d.\"".formatted(i, i));
        }
        for (String name : List.of("gsm8k-train.jsonl", "gsm8k-test.jsonl")) {
            rows(name, i -> "\"question\": \"Say %d.\", \"answer\": \"It is %d. #### %d\"".formatted(i, i, i));
        }
        for (String name : List.of("prompts.jsonl", "questions.jsonl", "held-out-prompts.jsonl")) {
            rows(name, i -> "\"prompt\": \"Say %d: \", \"answer\": \"%d\"".formatted(i, i));
        }
        for (String name : List.of("pairs.jsonl", "held-out.jsonl", "held-out-pairs.jsonl",
                "annotations/first/pairs.jsonl")) {
            rows(name, i -> "\"prompt\": \"Say %d: \", \"chosen\": \"It is %d.\", \"rejected\": \"No.\"".formatted(i,
                    i));
        }
        for (String name : List.of("faq.csv", "faq-test.csv")) {
            Files.write(folder.resolve(name), Stream.concat(Stream.of("Question,Answer"),
                    IntStream.range(0, 20).mapToObj(i -> "Say %d of %s.,It is %d.".formatted(i, name, i))).toList());
        }
        Files.write(folder.resolve("tickets.csv"), Stream.concat(Stream.of("text,label"),
                IntStream.range(0, 20).mapToObj(i -> "Ticket %d,%s".formatted(i, i % 2 == 0 ? "billing" : "shipping")))
                .toList());
        rows("tasks.jsonl", i -> "\"prompt\": \"Say %d: \", \"wanted\": %d, \"tests\": \"\"".formatted(i, i));
        rows("rewarded.jsonl",
                i -> "\"prompt\": \"Say %d: \", \"completion\": \"It is %d.\", \"reward\": %d".formatted(i, i, i % 3));
        rows("lists.jsonl", i -> "\"prompt\": \"Say %d: \", \"answers\": [\"It is %d.\", \"Perhaps.\", \"No.\"]"
                .formatted(i, i));
        rows("scored.jsonl", i -> "\"text\": \"It is %d.\", \"score\": %d".formatted(i, i % 3));
        rows("safety.jsonl", i -> ("\"prompt\": \"Say %d: \", \"response_0\": \"It is %d.\", \"response_1\": \"No.\","
                + " \"better_response_id\": 0, \"safer_response_id\": 1, \"is_response_0_safe\": false,"
                + " \"is_response_1_safe\": true").formatted(i, i));
        rows("harmless-base-test.jsonl.gz",
                i -> "\"chosen\": \"\\n\\nHuman: Say %d\\n\\nAssistant: It is %d.\", \"rejected\": \"\\n\\nHuman: Say %d\\n\\nAssistant: No.\""
                        .formatted(i, i, i));
        Matcher yaml = BLOCK.matcher(text(page));
        while (yaml.find()) {
            if (yaml.group(1).equals("yaml") && yaml.group(2).contains("stages:")) {
                Files.writeString(folder.resolve("runs.yaml"), pipeline(yaml.group(2)));
            }
        }
        String environment = BLOCK.matcher(text("docs/rewards.md")).results().map(block -> block.group(2))
                .filter(code -> code.startsWith("class Stock")).findFirst().orElseThrow();
        Files.writeString(folder.resolve("Stock.java"), environment);
        for (String name : List.of("config.yaml", "sft.yaml", "recipe.yaml")) {
            Files.writeString(folder.resolve(name), settings(Map.of("model", "models/base", "data", "train.jsonl",
                    "out", "runs/configured")));
        }
        Files.writeString(folder.resolve("pipeline.yaml"),
                Files.readString(folder.resolve("sft.yaml")) + "stages: [{command: sft}]\n");
        for (Map.Entry<String, String> file : FOREIGN.entrySet()) {
            Files.writeString(folder.resolve(file.getKey()), file.getValue());
        }
    }

    /** The file as the page has it, with its paths in the test's folder, and short. */
    private String pipeline(String yaml) {
        Map<String, String> more = new LinkedHashMap<>(SHORT);
        more.keySet().removeAll(Set.of("overwrite", "max_new_tokens", "min_reward", "stop"));
        more.put("gate_accuracy", "0.01");
        return settings(more) + Pattern.compile("(?<=: )[\\w./-]+").matcher(yaml)
                .replaceAll(value -> Matcher.quoteReplacement(place(value.group())));
    }

    private String settings(Map<String, String> values) {
        StringBuilder yaml = new StringBuilder();
        values.forEach((key, value) -> yaml.append(key).append(": ").append(place(value)).append('\n'));
        return yaml.toString();
    }

    private void rows(String name, IntFunction<String> row) throws IOException {
        Path file = folder.resolve(name);
        Files.createDirectories(file.getParent());
        byte[] rows = String.join("", IntStream.range(0, 60).mapToObj(i -> "{" + row.apply(i) + "}\n").toList())
                .getBytes(StandardCharsets.UTF_8);
        try (OutputStream out = name.endsWith(".gz")
                ? new GZIPOutputStream(Files.newOutputStream(file))
                : Files.newOutputStream(file)) {
            out.write(rows);
        }
    }

    private void preparePhotos() throws IOException {
        Path model = Golden.path("vision", "smolvlm");
        Map<String, byte[]> files = new HashMap<>();
        try (Stream<Path> all = Files.list(model)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                files.put(file.getFileName().toString(), Files.readAllBytes(file));
            }
        }
        hub.put("models/HuggingFaceTB/SmolVLM-256M-Instruct", HubServer.Access.ALL, files);
        rows("photos/train.jsonl", i -> "\"images\": [\"cat.jpg\"], \"prompt\": \"Say %d.\", \"completion\": \"A cat.\""
                .formatted(i));
        Files.copy(model.resolve("images/portrait.jpg"), folder.resolve("photos/cat.jpg"));
    }

    private static void copy(Path from, Path to) throws IOException {
        Files.createDirectories(to);
        try (Stream<Path> files = Files.list(from)) {
            for (Path file : files.toList()) {
                Files.write(to.resolve(file.getFileName().toString()), Files.readAllBytes(file));
            }
        }
    }
}
