import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.cli.Terminal;
import dev.hone.cli.main.Main;
import dev.hone.hub.Hub;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.ClassArchive;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Each block of the README with the language {@code text} is the output of the block before it. Running them needs the
 * published encoder, and is skipped if it cannot be fetched.
 */
@Tag("slow")
class ReadmeTest {
    private static final String MODEL = "sentence-transformers/all-MiniLM-L6-v2";
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```(\\w*)\\n(.*?)^```");
    private static final Pattern TIME = Pattern.compile("\\d[\\d.]* (s|min|h)\\b( \\d+ (s|min)\\b)?");
    private static final Pattern CONFIDENCE = Pattern.compile("\\b[01]\\.\\d\\d\\b");

    @TempDir
    Path folder;

    private record Example(boolean java, String code, String output) {}

    static final class Fetch {
        static void main() { Hub.model(MODEL); }
    }

    /** The command {@code hone} on a terminal of 100 columns. */
    static final class OnScreen {
        static void main(String[] words) {
            System.exit(Main.run(List.of(words), new Terminal(new BufferedReader(Reader.nullReader()),
                    new PrintStream(System.out, true, StandardCharsets.UTF_8),
                    new PrintStream(System.err, true, StandardCharsets.UTF_8), false, true, false, () -> 100)));
        }
    }

    private static List<Example> examples(String page) throws IOException {
        List<MatchResult> blocks = BLOCK.matcher(Files.readString(Clone.path(page))).results().toList();
        return IntStream.range(1, blocks.size()).filter(i -> blocks.get(i).group(1).equals("text"))
                .mapToObj(i -> new Example(blocks.get(i - 1).group(1).equals("java"), blocks.get(i - 1).group(2),
                        blocks.get(i).group(2)))
                .toList();
    }

    @Test
    void bothLanguagesShowTheSameExamples() throws IOException {
        List<Example> examples = examples("README.md");
        assertThat(examples).isEqualTo(examples("README.zh-CN.md")).anyMatch(each -> each.code.contains("hone score"));
        assertThat(examples.stream().filter(Example::java).map(Example::code)).as("the whole program")
                .containsExactly(
                        Files.readString(Clone.path("examples/Tickets.java")).replaceFirst("(?s)/\\*\\*.*?\\*/\n", ""));
    }

    @Test
    void theExamplesPrintTheShownOutput() throws Exception {
        ProcessBuilder fetch = new ProcessBuilder(ChildJvm.optimised(Fetch.class)); // for the ciphers
        fetch.environment().remove("HF_HUB_OFFLINE"); // the other tests are offline
        assumeTrue(Hub.cached(MODEL).isPresent() || ChildJvm.run(fetch).exitCode() == 0, MODEL + " cannot be fetched");
        Files.createSymbolicLink(folder.resolve("examples"), Clone.path("examples").toAbsolutePath());
        for (Example example : examples("README.md")) {
            String printed = example.java ? run(Class.forName("Tickets")) : commands(example.code);
            assertThat(stable(printed)).as(example.code).isEqualTo(stable(example.output));
            assertThat(confidences(printed)).containsExactly(confidences(example.output), within(0.011));
        }
    }

    /** Another processor can round them the other way. */
    private static double[] confidences(String text) {
        return CONFIDENCE.matcher(text).results().mapToDouble(found -> Double.parseDouble(found.group())).toArray();
    }

    /** Leaves out times, confidences, and the accuracy of the random head, which can differ between processors. */
    private static String stable(String text) {
        return CONFIDENCE.matcher(TIME.matcher(text).replaceAll("TIME")).replaceAll("")
                .replaceAll("from \\d+ % \\(untrained\\)", "");
    }

    /** The output of the last command. The README shows fp32, which is not the default on every processor. */
    private String commands(String block) throws IOException {
        String output = "";
        for (String line : block.replace("\\\n", "").lines().toList()) {
            assertThat(line).startsWith("./hone ");
            output = run(OnScreen.class, (line.replaceAll("^\\./hone | +#.*", "") + " --dtype fp32").split(" +"));
        }
        return output;
    }

    /** The results of a program, or its messages if it prints no results. */
    private String run(Class<?> program, String... arguments) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(ClassArchive.addTo(ChildJvm.command(program)))
                .directory(folder.toFile());
        builder.environment().put("HF_HUB_OFFLINE", "1");
        ChildJvm.Result result = ChildJvm.run(builder, arguments);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(result.errors()).doesNotContain("SLF4J", "WARNING");
        return result.output().isEmpty() ? result.errors() : result.output();
    }
}
