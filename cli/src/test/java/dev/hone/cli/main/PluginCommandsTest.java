package dev.hone.cli.main;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Plug-ins in real jars, used by name from the command line. */
@Tag("slow")
class PluginCommandsTest {
    private static final String REWARD = "dev.hone.reward.RewardPlugin";
    private static final String OBJECTIVE = "dev.hone.objective.registry.ObjectivePlugin";
    private static final String SOURCE = """
            package shop;
            import module java.base;
            import dev.hone.config.*;
            import dev.hone.environment.*;
            import dev.hone.objective.*;
            import dev.hone.objective.registry.*;
            import dev.hone.reward.*;
            import dev.hone.reward.metric.*;
            import dev.hone.tensor.Tensor;
            import dev.hone.train.report.*;
            import dev.hone.train.settings.RunSettings;

            public class Shop {
                public static class Fixed implements RewardPlugin {
                    public String name() { return "fixed"; }
                    public String summary() { return "the same for all"; }
                    public Score score(RewardInput input) { return Score.of(2); }
                    public RewardFunction with(Map<String, String> options) {
                        double value = Double.parseDouble(options.getOrDefault("value", "2"));
                        return input -> Score.of(value);
                    }
                }
                public static class Seven implements MetricPlugin {
                    public String name() { return "seven"; }
                    public SetMetric metric(List<List<String>> all) { return SetMetric.mean("7", (a, b) -> 7); }
                }
                public static class Stock {
                    @Tool("Items in stock") public int count() { return 1; }
                    @Reward public double right(String reply) { return 3; }
                }
                public static class Warehouse implements EnvironmentPlugin {
                    public String name() { return "warehouse"; }
                    public EnvironmentFactory factory() { return EnvironmentFactory.of(Stock.class); }
                }
                public record Scaled(@Setting(value = "1", doc = "Factor of the loss.") double factor)
                        implements Objective<TokenInputs> {
                    public Tensor compute(TokenInputs s) {
                        return s.logProbs().mul(s.weights()).sum().mul(-factor / s.tokensInStep());
                    }
                }
                public static class Method implements ObjectivePlugin {
                    public String name() { return "scaled"; }
                    public String summary() { return "scaled cross-entropy"; }
                    public Class<? extends Record> type() { return Scaled.class; }
                }
                public static class Ledger implements Tracker {
                    public String name() { return "ledger"; }
                    public boolean configured() { return false; }
                    public RunListener open(RunSettings run, Consumer<String> messages) {
                        return new RunListener() {
                            public void ended(Map<String, Double> last) { messages.accept("booked " + last.get("loss")); }
                        };
                    }
                }
                public static class Twin extends Fixed {}
                public static class Taken extends Fixed { public String name() { return "exact_match"; } }
                public static class Serve extends Method { public String name() { return "serve"; } }
                public static class Caller implements RewardPlugin {
                    public String name() { return "caller"; }
                    public Score score(RewardInput input) { return Score.of(Gone.value()); }
                }
                public static class Indirect extends Fixed {
                    public Score score(RewardInput input) { return Score.of(Helper.value()); }
                    static class Helper { static int value() { return Gone.value(); } }
                }
                public static class Heir extends Gone implements RewardPlugin {
                    public String name() { return "heir"; }
                    public Score score(RewardInput input) { return Score.of(1); }
                }
            }
            class Gone { static int value() { return 1; } }
            """;

    @TempDir
    static Path folder;
    private static Path shop;

    @BeforeAll
    static void build() throws IOException {
        Path source = Files.writeString(folder.resolve("Shop.java"), SOURCE);
        tool("javac", "-proc:none", "-cp", System.getProperty("java.class.path"), "-d", folder + "/classes",
                "" + source);
        Files.delete(folder.resolve("classes/shop/Gone.class"));
        shop = jar("my shop", Map.of(REWARD, "Fixed", "dev.hone.reward.metric.MetricPlugin", "Seven",
                "dev.hone.environment.EnvironmentPlugin", "Warehouse", OBJECTIVE, "Method",
                "dev.hone.train.report.Tracker", "Ledger"));
    }

    @Test
    void helpListsThem() throws IOException {
        assertThat(Cli.run("help").out()).doesNotContain("Plug-ins:");
        assertThat(with(() -> Cli.run("help"), shop).out()).contains("Plug-ins:",
                "reward       fixed: the same for all (" + shop + ")", "metric       seven", "environment  warehouse",
                "objective    scaled", "tracker      ledger").doesNotContain("tracker      mlflow");
        assertThat(with(() -> Cli.run("help", "scaled"), shop).out()).contains("scaled cross-entropy", "--factor");
    }

    @Test
    void anObjectiveTrainsAndATrackerFollows() throws IOException {
        Cli plain = with(() -> run("sft", "--max_steps", "1", "--report_to", "ledger"), shop);
        Cli scaled = with(() -> run("scaled", "--max_steps", "1", "--report_to", "ledger", "--factor", "2"), shop);
        assertThat(booked(scaled)).isBetween(1.999 * booked(plain), 2.001 * booked(plain));
    }

    @Test
    void aRewardAndAnEnvironmentScore() throws IOException {
        Cli ran = with(() -> run("grpo", "--max_steps", "1", "--max_completion_length", "4", "--reward",
                "fixed(value=5)", "--environment", "warehouse"), shop);
        assertThat(ran.refusal()).contains("no weight has changed in 1 step", "the same reward");
        assertThat(Files.readAllLines(folder.resolve("grpo/rollouts.jsonl"))).isNotEmpty()
                .allMatch(line -> line.contains("\"fixed\":5.0") && line.contains("\"reward\":8.0"));
    }

    @Test
    void aMetricStandsAmongTheBuiltInOnes() throws IOException {
        Cli ran = with(() -> run("evaluate", "--max_completion_length", "2", "--metrics", "seven,chrf"), shop);
        assertThat(ran.out()).as(ran.err()).containsPattern("seven\\s+7").contains("chrf");
    }

    @Test
    void misspeltNamesAndOptionsAreMistakes() throws IOException {
        assertRefused(with(() -> run("evaluate", "--metrics", "sevem"), shop), "Did you mean seven?");
        assertRefused(with(() -> run("grpo", "--reward", "fixd"), shop), "Did you mean fixed?");
        assertRefused(with(() -> run("grpo", "--reward", "fixed(value=x)"), shop), "value=x", shop.toString());
    }

    @Test
    void aNameThatIsTakenNamesTheJars() throws IOException {
        Path twin = jar("twin", Map.of(REWARD, "Twin"));
        Path first = jar("first", Map.of(REWARD, "Fixed"));
        assertRefused(with(() -> run("grpo", "--reward", "fixed"), first, twin), "two plug-ins are called fixed",
                "shop.Shop$Fixed in " + first, "shop.Shop$Twin in " + twin);
        assertRefused(with(() -> Cli.run("help"), jar("taken", Map.of(REWARD, "Taken"))), "exact_match", "taken.jar");
        assertRefused(with(() -> Cli.run("help"), jar("serve", Map.of(OBJECTIVE, "Serve"))), "serve.jar");
    }

    @Test
    void aMissingClassNamesTheJar() throws IOException {
        for (String type : List.of("Caller", "Indirect", "Heir", "Absent")) {
            Path broken = jar("broken-" + type, Map.of(REWARD, type));
            Cli ran = with(() -> run("grpo", "--reward", "exact_match"), shop, broken);
            assertRefused(ran, broken.toString(), type.equals("Absent") ? "shop.Shop$Absent" : "the class shop.Gone");
            assertThat(ran.err()).doesNotContain(shop.toString());
        }
    }

    private static void assertRefused(Cli ran, String... words) {
        assertThat(ran.code()).as(ran.err()).isEqualTo(2);
        assertThat(ran.err()).contains(words);
    }

    private static double booked(Cli ran) {
        Matcher loss = Pattern.compile("booked (\\S+)").matcher(ran.err());
        assertThat(loss.find()).as(ran.err()).isTrue();
        return Double.parseDouble(loss.group(1));
    }

    private static Cli run(String command, String... more) {
        return Cli.model(command, Stream.concat(Stream.of("--data", Clone.path("examples/capitals.jsonl").toString(),
                "--chat_template", "chatml", "--out", folder.resolve(command).toString()), Stream.of(more))
                .toArray(String[]::new));
    }

    /** Runs a command with further jars on the class path. */
    private static Cli with(Supplier<Cli> command, Path... jars) throws IOException {
        List<URL> addresses = new ArrayList<>();
        for (Path jar : jars) { addresses.add(jar.toUri().toURL()); }
        ClassLoader before = Thread.currentThread().getContextClassLoader();
        try (URLClassLoader loader = new URLClassLoader(addresses.toArray(URL[]::new), before)) {
            Thread.currentThread().setContextClassLoader(loader);
            return command.get();
        } finally {
            Thread.currentThread().setContextClassLoader(before);
        }
    }

    /** A jar with its plug-ins, by service, and all classes that are no plug-ins. */
    private static Path jar(String name, Map<String, String> plugins) throws IOException {
        Path content = folder.resolve(name);
        Path services = Files.createDirectories(content.resolve("META-INF/services"));
        for (Map.Entry<String, String> plugin : plugins.entrySet()) {
            Files.writeString(services.resolve(plugin.getKey()), "shop.Shop$" + plugin.getValue() + "\n");
        }
        Path classes = Files.createDirectories(content.resolve("shop"));
        try (Stream<Path> files = Files.list(folder.resolve("classes/shop"))) {
            for (Path file : files.toList()) {
                String type = file.getFileName().toString().replaceAll("Shop\\$|\\$Helper|\\.class", "");
                if (plugins.containsValue(type) || !Set.of("Twin", "Caller", "Indirect", "Heir").contains(type)) {
                    Files.copy(file, classes.resolve(file.getFileName()));
                }
            }
        }
        Path jar = folder.resolve(name + ".jar");
        tool("jar", "-cf", jar.toString(), "-C", content.toString(), ".");
        return jar;
    }

    private static void tool(String name, String... words) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, words)).isZero();
    }
}
