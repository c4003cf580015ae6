import module java.base;
import module java.net.http;
import dev.hone.environment.EnvironmentFactory;
import dev.hone.environment.Environments;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.EpisodePlayer;
import dev.hone.environment.EpisodeSource;
import dev.hone.reward.Score;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.sessions.AgentTask;
import dev.hone.serve.sessions.RecordedAgents;
import dev.hone.train.report.RunHistory;
import dev.hone.train.run.Recipes;
import dev.hone.train.run.TrainingJob.RunContext;
import dev.hone.train.settings.Methods;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/**
 * Trains a model on the same task in three ways: with a Java class as the environment, with an OpenEnv server, and with
 * an agent that knows only the address of an OpenAI API. The task is that of examples/ToolUse.java with two calls.
 */
public final class ThreeWays {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final EpisodeLimits LIMITS = new EpisodeLimits(10, 5, 4000, Duration.ofSeconds(30),
            Duration.ofMinutes(10), 64);

    private ThreeWays() {}

    public static void main(String[] args) throws Exception {
        if (args.length < 4) {
            System.err.println("usage: ThreeWays WORK SEED STEPS class|server|agent|sdk …");
            System.exit(2);
        }
        Path work = Path.of(args[0], "seed-" + args[1]);
        Path caller = work.resolve("shown/model");
        if (!Files.exists(caller)) {
            ToolUse.Start start = ToolUse.prepare(work, Long.parseLong(args[1]), 250, 600);
            JsonMapper json = new JsonMapper();
            Files.write(work.resolve("tasks.jsonl"), start.tasks().stream().map(json::writeValueAsString).toList());
            Files.write(work.resolve("unseen.jsonl"), start.unseen().stream().map(json::writeValueAsString).toList());
            for (String name : List.of("tasks.jsonl", "unseen.jsonl")) { // questions that need two calls
                Path file = work.resolve(name);
                Files.write(file, Files.readAllLines(file).stream().filter(row -> !row.contains("the friend of"))
                        .limit(name.startsWith("unseen") ? 200 : Long.MAX_VALUE).toList());
            }
        }
        for (String way : List.of(args).subList(3, args.length)) {
            if (way.equals("prepare")) { continue; }
            try (VillageServer server = new VillageServer()) {
                EpisodeSource source = switch (way) {
                    case "class" -> new EpisodePlayer(EnvironmentFactory.of(ToolUse.Village.class), LIMITS);
                    case "server" -> new EpisodePlayer(Environments.named(server.address()), LIMITS);
                    case "agent" -> RecordedAgents.start(ThreeWays::work, LIMITS);
                    case "sdk" -> sdk();
                    default -> throw new IllegalArgumentException(way + ": expected class, server, agent or sdk");
                };
                Path out = work.resolve(way);
                Map<String, Object> settings = new LinkedHashMap<>(Map.of("model", caller.toString(), "data",
                        work.resolve("tasks.jsonl").toString(), "eval_data", work.resolve("unseen.jsonl").toString(),
                        "out", out.toString(), "max_steps", Integer.parseInt(args[2]), "eval_on_start", true, "eval_steps",
                        1000, "seed", Long.parseLong(args[1])));
                settings.putAll(Map.of("learning_rate", 2e-3, "per_device_train_batch_size", 128,
                        "max_completion_length", 120, "dtype", "fp32", "threads", 1, "samples", 0));
                long begun = System.nanoTime();
                Recipes.job(Methods.settings("grpo", settings), RunContext.program().with(source)).run();
                double[] right = RunHistory.read(out.resolve("metrics.jsonl")).curve("eval_reward").ys();
                String row = String.format(Locale.ROOT, "| %s | %s | %.1f %% | %.1f %% | %d s |", way, args[1],
                        100 * right[0], 100 * right[right.length - 1], (System.nanoTime() - begun) / 1_000_000_000);
                Files.writeString(Path.of(args[0], "scores.md"), row + "\n", StandardOpenOption.CREATE,
                        StandardOpenOption.APPEND);
                System.out.println(row);
            }
        }
    }

    /** Starts the same agent as a program of OpenAI's Agents SDK. It ends with the server. */
    private static EpisodeSource sdk() throws IOException {
        String key = UUID.randomUUID().toString();
        RecordedAgents agents = RecordedAgents.waiting(LIMITS, ServerSettings.local(), key);
        ProcessBuilder python = new ProcessBuilder(System.getenv().getOrDefault("PYTHON", "python3"),
                System.getProperty("sdk.agent"), agents.url()).inheritIO();
        python.environment().put("HONE_AGENT_KEY", key);
        python.start();
        return agents;
    }

    /** The agent. It calls its own functions, and knows neither Hone nor the tokens. */
    private static Optional<Score> work(AgentTask task) throws IOException, InterruptedException {
        ToolUse.Village village = new ToolUse.Village(task.facts());
        Map<String, UnaryOperator<String>> functions = Map.of("friend", village::friend, "pet", village::pet, "home",
                village::home);
        ObjectNode request = JSON.createObjectNode().put("model", "any");
        ArrayNode messages = request.putArray("messages");
        messages.addObject().put("role", "user").put("content", task.prompt());
        ArrayNode tools = request.putArray("tools");
        for (String name : new TreeSet<>(functions.keySet())) {
            ObjectNode function = tools.addObject().put("type", "function").putObject("function").put("name", name);
            function.putObject("parameters").put("type", "object").putObject("properties").putObject("of").put("type",
                    "string");
        }
        while (true) {
            HttpResponse<String> answer = CLIENT.send(HttpRequest
                    .newBuilder(URI.create(task.baseUrl() + "/chat/completions"))
                    .header("Authorization", "Bearer " + task.apiKey()).header("Content-Type", "application/json")
                    .POST(HttpRequest.BodyPublishers.ofString(request.toString())).build(),
                    HttpResponse.BodyHandlers.ofString());
            if (answer.statusCode() != 200) { return Optional.of(Score.of(0)); } // a limit has ended the episode
            JsonNode message = JSON.readTree(answer.body()).at("/choices/0/message");
            messages.add(message);
            if (message.path("tool_calls").isEmpty()) {
                return Optional.of(Score.of(village.right(message.path("content").asString(""))));
            }
            for (JsonNode call : message.path("tool_calls")) {
                UnaryOperator<String> function = functions.get(call.at("/function/name").asString(""));
                JsonNode name = JSON.readTree(call.at("/function/arguments").asString("{}")).path("of");
                messages.addObject().put("role", "tool").put("tool_call_id", call.path("id").asString(""))
                        .put("content", function == null || !name.isString()
                                ? "{\"error\":\"no such function\"}"
                                : function.apply(name.stringValue()));
            }
        }
    }

    private static final HttpClient CLIENT = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
}
