import module java.base;
import dev.hone.environment.Arg;
import dev.hone.environment.Reward;
import dev.hone.environment.Tool;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTokenizer;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.Hone;

/**
 * A model learns to use tools. "Where does the pet of the friend of Ada live?" needs three calls: the friend of Ada, the
 * friend's pet, and the home of this pet. All facts are different in each row, so the model cannot learn them by heart.
 *
 * <p>The example needs no other files. It makes a model with 80,000 parameters and trains it in two stages:
 *
 * <ol>
 * <li>Demonstrations (SFT) of a player who calls tools mostly at random. They teach the form of a call. The chat template
 * therefore needs no descriptions of the tools, and a warning about them can be ignored.
 * <li>GRPO in the environment {@link Village}. It teaches which calls lead to the answer. The only reward is 1 for the right
 * answer.
 * </ol>
 *
 * <p>With a real model you need only the class {@code Village} and the last call of {@code Hone.train}.
 *
 * <p>Run it (with JDK 25; ./hone doctor builds the classes):
 *
 * <pre>
 * ./hone doctor
 * java --add-modules jdk.incubator.vector --enable-native-access=ALL-UNNAMED -cp "$(cat cli/target/classpath)" \
 *     examples/ToolUse.java runs/tools
 * </pre>
 *
 * Last lines (2 minutes on 2 cores):
 *
 * <pre>
 * right answers to unseen tasks: 3 % before, 85 % after
 * model in runs/tools/learned/model, episodes in runs/tools/learned/report.html
 * </pre>
 */
public final class ToolUse {
    private static final List<String> PEOPLE = List.of("Ada", "Ben", "Cleo", "Dan", "Eve", "Finn", "Gus", "Hana", "Ida",
            "Jon", "Kim", "Leo", "Mia", "Noa", "Ola", "Pia", "Quin", "Rosa", "Sam", "Tom", "Una", "Vic", "Wim", "Zoe");
    private static final List<String> PETS = List.of("ant", "bee", "cat", "dog", "eel", "fox", "goat", "hen", "ibis",
            "jay", "koi", "lynx", "mole", "newt");
    private static final List<String> HOMES = List.of("attic", "barn", "cave", "dune", "field", "garden", "hut",
            "island", "lake", "mill", "park", "river", "shed", "tower");
    /** Training tasks ask about these people, held-out tasks about the others. */
    private static final int KNOWN = 20;
    /** Share of the questions that need three calls. The others need two and are learned sooner. */
    private static final double FAR = 0.7;

    private ToolUse() {}

    /** The environment. Each episode has its own instance. A question that does not lead to the answer has an answer, too. */
    public static final class Village {
        private final Map<String, String> row;

        /** @param row the columns of a task */
        public Village(Map<String, String> row) { this.row = row; }

        @Tool("The friend of a person")
        public String friend(@Arg("of") String name) { return name.equals(row.get("person")) ? row.get("friend") : other(PEOPLE, name); }

        @Tool("The pet of a person")
        public String pet(@Arg("of") String name) { return name.equals(row.get("owner")) ? row.get("pet") : other(PETS, name); }

        @Tool("The home of a person or a pet")
        public String home(@Arg("of") String name) { return name.equals(row.get("pet")) ? row.get("home") : other(HOMES, name); }

        private String other(List<String> all, String name) {
            List<String> wrong = all.stream().filter(each -> !row.containsValue(each)).toList();
            return wrong.get(Math.floorMod(31 * name.hashCode() + row.hashCode(), wrong.size()));
        }

        @Reward
        public boolean right(String reply) { return reply.equals(row.get("home")); }
    }

    public static void main(String[] args) throws IOException {
        if (args.length < 1 || args.length > 2) {
            System.err.println(
                    "found " + args.length + " words, expected a folder for the runs and, if you like, a seed");
            System.exit(2);
        }
        Path out = Path.of(args[0]);
        Path learned = learn(out, args.length == 2 ? Long.parseLong(args[1]) : 1, 250, 60, 300);
        double[] right = RunHistory.read(out.resolve("learned/metrics.jsonl")).curve("eval_reward").ys();
        System.out.printf("right answers to unseen tasks: %.0f %% before, %.0f %% after%n", 100 * right[0],
                100 * right[right.length - 1]);
        System.out.println("model in " + learned + ", episodes in " + out.resolve("learned/report.html"));
    }

    /** @param unseen number of held-out tasks */
    static Path learn(Path out, long seed, int demonstrationSteps, int steps, int unseen) throws IOException {
        Path caller = prepare(out, seed, demonstrationSteps, unseen);
        return Hone.train(caller.toString(), out.resolve("tasks.jsonl").toString(), out.resolve("learned").toString())
                .environment(Village.class).with("eval_data", out.resolve("unseen.jsonl").toString())
                .with("eval_steps", 20).with("eval_on_start", true).with("learning_rate", 2e-3).with("max_steps", steps)
                .with("per_device_train_batch_size", 128).with("max_completion_length", 120).with("max_tool_calls", 5)
                .with("seed", seed).with("dtype", "fp32").with("threads", 1).with("samples", 0).run().model();
    }

    /** Writes the tasks, and makes a model that calls tools mostly at random. */
    static Path prepare(Path out, long seed, int demonstrationSteps, int unseen) throws IOException {
        Random random = new Random(seed);
        List<String> texts = new ArrayList<>();
        Path plays = write(out.resolve("plays.jsonl"), 4000, () -> play(random, texts));
        write(out.resolve("tasks.jsonl"), 3000, () -> json(task(PEOPLE.subList(0, KNOWN), random)));
        write(out.resolve("unseen.jsonl"), unseen, () -> json(task(PEOPLE.subList(KNOWN, PEOPLE.size()), random)));
        return Hone.train(newModel(out.resolve("start"), texts, seed).toString(), plays.toString(),
                out.resolve("shown").toString()).with("optim", "muon").with("learning_rate", 2e-2)
                .with("adam_beta2", 0.98).with("lr_scheduler_type", "cosine").with("max_steps", demonstrationSteps)
                .with("per_device_train_batch_size", 32).with("dtype", "fp32").with("threads", 1).with("samples", 0)
                .run()
                .model();
    }

    /** A task with new facts. */
    private static Map<String, String> task(List<String> people, Random random) {
        boolean far = random.nextDouble() < FAR;
        String person = any(people, random);
        String friend = any(PEOPLE.stream().filter(each -> !each.equals(person)).toList(), random);
        Map<String, String> row = new LinkedHashMap<>();
        row.put("prompt", "Where does the pet of " + (far ? "the friend of " : "") + person + " live?");
        row.putAll(Map.of("person", person, "friend", friend, "owner", far ? friend : person, "pet", any(PETS, random),
                "home", any(HOMES, random)));
        return row;
    }

    /** A conversation with one to four calls. The first one fits the question more often than by chance. */
    private static String play(Random random, List<String> texts) {
        Map<String, String> row = task(PEOPLE, random);
        Village village = new Village(row);
        Map<String, UnaryOperator<String>> tools = new TreeMap<>(Map.of("friend", village::friend, "pet", village::pet,
                "home", village::home));
        String question = row.get("prompt");
        List<String> turns = new ArrayList<>(List.of(turn("user", question)));
        String name = row.get("person");
        texts.addAll(List.of(question, row.get("friend"), row.get("pet"), row.get("home")));
        for (int calls = 1 + random.nextInt(4); calls > 0; calls--) {
            boolean fits = turns.size() == 1 && random.nextBoolean();
            String tool = !fits
                    ? any(List.copyOf(tools.keySet()), random)
                    : question.contains("friend") ? "friend" : "pet";
            String call = "<code>" + tool + "(of=\"" + name + "\")</code>"; // one of the forms that Hone reads
            name = tools.get(tool).apply(name);
            texts.add(call);
            turns.addAll(List.of(turn("assistant", call), turn("tool", name)));
        }
        turns.add(turn("assistant", name));
        return "{\"messages\": [" + String.join(", ", turns) + "]}";
    }

    private static String turn(String role, String content) {
        return "{\"role\": \"" + role + "\", \"content\": \"" + content.replace("\"", "\\\"") + "\"}";
    }

    private static String json(Map<String, String> row) {
        return row.entrySet().stream().map(each -> "\"" + each.getKey() + "\": \"" + each.getValue() + "\"")
                .collect(Collectors.joining(", ", "{", "}"));
    }

    private static <T> T any(List<T> all, Random random) { return all.get(random.nextInt(all.size())); }

    private static Path write(Path file, int rows, Supplier<String> row) throws IOException {
        Files.createDirectories(file.getParent());
        return Files.write(file, Stream.generate(row).limit(rows).toList());
    }

    /** A tokenizer for these texts, and a model with random weights. */
    private static Path newModel(Path folder, List<String> texts, long seed) {
        BpeTokenizer tokenizer = new BpeTrainer(BpeSettings.chat(500, 512, ChatTemplate.named("chatml").source()))
                .train(texts);
        HubConfig config = HubConfig.parse("""
                {"model_type": "llama", "vocab_size": %d, "hidden_size": 64, "intermediate_size": 128,
                 "num_hidden_layers": 2, "num_attention_heads": 2, "num_key_value_heads": 2,
                 "max_position_embeddings": 512, "initializer_range": 0.08, "rms_norm_eps": 1e-6,
                 "tie_word_embeddings": true}""".formatted(tokenizer.size()));
        try (Decoder model = Decoder.random(config, seed, DType.FLOAT32, Device.CPU)) {
            ModelFolder.save(model, folder, ModelFolder.Format.of(DType.FLOAT32));
        }
        tokenizer.write(folder);
        return folder;
    }
}
