import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import com.openai.models.completions.CompletionCreateParams;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.ModelText;
import tools.jackson.databind.json.JsonMapper;

/** Sends each prompt to a plain server and then to one with a reward model. run.sh describes the arguments. */
public final class Picks {
    /** The times of these first requests are left out, because the servers still compile their code. */
    private static final int WARM_UP = 20;
    private static final long MAX_TOKENS = Long.getLong("maxTokens");

    private Picks() {}

    record Answer(String text, boolean good, double seconds, double processorSeconds) {}

    record Pair(String prompt, Answer greedy, Answer picked) {}

    public static void main(String[] arguments) throws IOException, InterruptedException {
        List<String> rows = Files.readAllLines(Path.of(arguments[2])).stream().filter(row -> !row.isBlank()).toList();
        if (rows.size() <= WARM_UP) {
            throw new IllegalArgumentException(rows.size() + " rows in " + arguments[2] + ", expected over " + WARM_UP);
        }
        Path out = Path.of(arguments[3]);
        RewardFunction rule = RewardRules.parse(List.of(arguments[4])).getFirst()
                .open(new ArrayList<>(), Optional.empty()).function();
        List<String> flags = new ArrayList<>(List.of(arguments).subList(5, arguments.length));
        int template = flags.indexOf("--chat_template");
        boolean chat = ModelText.open(Path.of(arguments[0]), template < 0 ? "" : flags.get(template + 1)).template()
                .isPresent();
        flags.add("--model=" + arguments[0]);
        Server plain = Server.start(flags, chat, out.resolve("greedy.log"));
        flags.addAll(List.of("--reward_model=" + arguments[1], "--best_of=" + System.getProperty("bestOf")));
        Server picking = Server.start(flags, chat, out.resolve("picked.log"));
        List<Pair> pairs = new ArrayList<>();
        try (PrintStream answers = new PrintStream(out.resolve("answers.jsonl").toFile(), StandardCharsets.UTF_8)) {
            for (String row : rows) {
                Map<String, String> columns = new HashMap<>();
                JsonMapper.shared().readTree(row).forEachEntry(
                        (name, value) -> columns.put(name, value.isString() ? value.asString() : value.toString()));
                String prompt = columns.get("prompt");
                Predicate<String> good = text -> isGood(rule.score(RewardInput.text(prompt, text, columns)));
                pairs.add(new Pair(prompt, plain.ask(prompt, good), picking.ask(prompt, good)));
                answers.println(JsonMapper.shared().writeValueAsString(pairs.getLast()));
            }
        }
        printGain(pairs);
        printTime("time", pairs.subList(WARM_UP, pairs.size()), Answer::seconds);
        printTime("processor time", pairs.subList(WARM_UP, pairs.size()), Answer::processorSeconds);
        System.exit(0);
    }

    private static boolean isGood(Score score) {
        if (!score.usable()) { throw new IllegalArgumentException("the rule cannot score a row: " + score); }
        return score.total() >= 1;
    }

    private static void printGain(List<Pair> pairs) {
        double count = pairs.size();
        long greedy = pairs.stream().filter(pair -> pair.greedy.good).count();
        long won = pairs.stream().filter(pair -> pair.picked.good && !pair.greedy.good).count();
        long lost = pairs.stream().filter(pair -> !pair.picked.good && pair.greedy.good).count();
        double gain = (won - lost) / count;
        double error = Math.sqrt(((won + lost) / count - gain * gain) / (count - 1));
        System.out.printf(Locale.ROOT, "good answers to %d prompts: greedy %.1f %%, picked %.1f %%%n", pairs.size(),
                100 * greedy / count, 100 * (greedy + won - lost) / count);
        System.out.printf(Locale.ROOT, "paired gain: %+.1f points, 95 %% interval %+.1f to %+.1f (%d won, %d lost)%n",
                100 * gain, 100 * (gain - 1.96 * error), 100 * (gain + 1.96 * error), won, lost);
    }

    private static void printTime(String name, List<Pair> pairs, ToDoubleFunction<Answer> time) {
        double greedy = pairs.stream().map(Pair::greedy).mapToDouble(time).average().orElseThrow();
        double picked = pairs.stream().map(Pair::picked).mapToDouble(time).average().orElseThrow();
        System.out.printf(Locale.ROOT, "%s of a request: greedy %.3f s, picked %.3f s, ratio %.2f%n", name, greedy,
                picked, picked / greedy);
    }

    /** A process of hone serve, which ends with this program. */
    private record Server(Process process, OpenAIClient client, boolean chat) {
        static Server start(List<String> flags, boolean chat, Path log) throws IOException, InterruptedException {
            List<String> command = new ArrayList<>(
                    List.of(System.getProperty("hone"), "serve", "--port=0", "--served_model_name=policy"));
            command.addAll(flags);
            Process process = new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile())
                    .start();
            Runtime.getRuntime().addShutdownHook(new Thread(process::destroy));
            while (!process.waitFor(Duration.ofMillis(200))) {
                Matcher address = Pattern.compile("serving policy at (\\S+/v1)").matcher(Files.readString(log));
                if (address.find()) {
                    return new Server(process, OpenAIOkHttpClient.builder().baseUrl(address.group(1))
                            .apiKey(System.getenv().getOrDefault("HONE_API_KEY", "none")).maxRetries(0).build(), chat);
                }
            }
            throw new IOException("the server did not start: " + Files.readString(log));
        }

        Answer ask(String prompt, Predicate<String> good) {
            double used = processorSeconds();
            long start = System.nanoTime();
            String text = chat ? reply(prompt) : complete(prompt);
            double seconds = (System.nanoTime() - start) / 1e9;
            return new Answer(text, good.test(text), seconds, processorSeconds() - used);
        }

        private String reply(String prompt) {
            return client.chat().completions().create(ChatCompletionCreateParams.builder().model("policy")
                    .addUserMessage(prompt).temperature(0).maxCompletionTokens(MAX_TOKENS).build())
                    .choices().getFirst().message().content().orElse("");
        }

        private String complete(String prompt) {
            return client.completions().create(CompletionCreateParams.builder().model("policy").prompt(prompt)
                    .temperature(0).maxTokens(MAX_TOKENS).build()).choices().getFirst().text();
        }

        private double processorSeconds() { return process.info().totalCpuDuration().orElseThrow().toNanos() / 1e9; }
    }
}
