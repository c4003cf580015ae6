import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The examples from before the typed builders compile unchanged, and the one on the old entry class runs. */
@Tag("slow")
class EarlierExamplesTest {
    private static final String COMMIT = "657a36ff";

    @Test
    void compileAndRun(@TempDir Path folder) throws Exception {
        List<String> words = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", folder.toString(), "-cp",
                System.getProperty("java.class.path")));
        for (String name : List.of("Compiler", "Dpo", "FirstChat", "GrpoRule", "PpoLoop", "RewardModel", "Sft",
                "ToolUse",
                "Train")) {
            Path source = folder.resolve(name + ".java");
            Process git = new ProcessBuilder("git", "show", COMMIT + ":examples/" + name + ".java")
                    .directory(Clone.root().toFile()).redirectOutput(source.toFile()).start();
            assumeTrue(git.waitFor() == 0, "this clone does not have the commit " + COMMIT);
            words.add(source.toString());
        }
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err,
                words.toArray(String[]::new))).isZero();

        String[] arguments = {Clone.path("testkit/src/main/resources/golden/runs/init").toString(),
                Clone.path("examples/capitals.jsonl").toString(), folder.resolve("run").toString()};
        new Loader().define(folder.resolve("Train.class")).getMethod("main", String[].class).invoke(null,
                (Object) arguments);
        // The example leaves the batch size open, so Hone chooses 32.
        assertThat(Files.readAllLines(folder.resolve("run/rollouts.jsonl"))).hasSize(20 * 32);
    }

    /** Defines a class although today's example of the same name is on the class path. */
    private static final class Loader extends ClassLoader {
        Loader() { super(EarlierExamplesTest.class.getClassLoader()); }

        Class<?> define(Path file) throws IOException {
            byte[] bytes = Files.readAllBytes(file);
            return defineClass(null, bytes, 0, bytes.length);
        }
    }
}
