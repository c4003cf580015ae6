import module java.base;
import dev.hone.Demonstration;
import dev.hone.Hone;
import dev.hone.Trained;
import dev.hone.environment.Arg;
import dev.hone.environment.Reward;
import dev.hone.environment.Tool;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.BpeSettings;
import dev.hone.text.tokenizer.BpeTokenizer;
import dev.hone.text.tokenizer.BpeTrainer;
import dev.hone.train.optim.OptimizerKind;
import dev.hone.train.optim.Schedule;
import dev.hone.train.report.RunHistory;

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
 * <p>With a real model you need only the class {@code Village} and the call of {@code Hone.grpo}. docs/java.md says how
 * to run it.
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

    public static void main() {
        Trained learned = learn(Path.of("runs/tools"), 1, 250, 60, 300);
        double[] right = RunHistory.read(learned.folder().resolve("metrics.jsonl")).curve("eval_reward").ys();
        IO.println("right answers to unseen tasks: %.0f %% before, %.0f %% after".formatted(100 * right[0],
                100 * right[right.length - 1]));
        IO.println("model in " + learned.model() + ", episodes in " + learned.report());
    }

    /** @param unseen number of held-out tasks */
    static Trained learn(Path out, long seed, int demonstrationSteps, int steps, int unseen) {
        Start start = prepare(out, seed, demonstrationSteps, unseen);
        return Hone.grpo(start.caller()).prompts(start.tasks(), task -> task.get("prompt")).evalPrompts(start.unseen())
                .environment(task -> new Village(facts(task))).maxToolCalls(5).maxCompletionLength(120)
                .maxSteps(steps).batchSize(128).learningRate(2e-3).evalSteps(20).seed(seed)
                .dtype(ComputeDType.FP32).threads(1).samples(0).out(out.resolve("learned")).overwrite(true).run();
    }

    /** A model that calls tools mostly at random, and its tasks. */
    record Start(Trained caller, List<Map<String, String>> tasks, List<Map<String, String>> unseen) {}

    static Start prepare(Path out, long seed, int demonstrationSteps, int unseen) {
        Random random = new Random(seed);
        List<String> texts = new ArrayList<>();
        List<Demonstration> plays = Stream.generate(() -> play(random, texts)).limit(4000).toList();
        Trained caller = Hone.sft(newModel(out.resolve("start"), texts, seed)).data(plays)
                .optim(OptimizerKind.MUON).learningRate(2e-2).adamBeta2(0.98).lrSchedulerType(Schedule.Kind.COSINE)
                .maxSteps(demonstrationSteps).batchSize(32)
                .dtype(ComputeDType.FP32).threads(1).samples(0).out(out.resolve("shown")).overwrite(true).run();
        return new Start(caller, Stream.generate(() -> task(PEOPLE.subList(0, KNOWN), random)).limit(3000).toList(),
                Stream.generate(() -> task(PEOPLE.subList(KNOWN, PEOPLE.size()), random)).limit(unseen).toList());
    }

    private static Map<String, String> facts(Map<String, String> task) {
        Map<String, String> facts = new HashMap<>(task);
        facts.remove("prompt");
        return facts;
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
    private static Demonstration play(Random random, List<String> texts) {
        Map<String, String> row = task(PEOPLE, random);
        Village village = new Village(row);
        Map<String, UnaryOperator<String>> tools = new TreeMap<>(Map.of("friend", village::friend, "pet", village::pet,
                "home", village::home));
        String question = row.get("prompt");
        List<Message> turns = new ArrayList<>(List.of(Message.user(question)));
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
            turns.addAll(List.of(Message.assistant(call), new Message(Role.TOOL, name)));
        }
        turns.add(Message.assistant(name));
        return new Demonstration(turns);
    }

    private static <T> T any(List<T> all, Random random) { return all.get(random.nextInt(all.size())); }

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
