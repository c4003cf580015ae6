package dev.hone.nullgpu;

import static dev.hone.nullgpu.NullDevice.words;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.main.Main;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/** libtorch loads with NVIDIA's real libraries. Only the driver is a stand-in. It downloads about 3 GB. */
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@ExtendWith(NullDevice.class)
@EnabledIfSystemProperty(named = "null-gpu.downloads", matches = "true")
class DownloadTest {
    private static final Pattern ARTIFACT = Pattern.compile("<artifactId>(cuda-redist[a-z-]*)<");

    @TempDir
    static Path folder;

    private static int run(List<String> command) throws Exception {
        return new ProcessBuilder(command).directory(Clone.path("pom.xml").getParent().toFile())
                .redirectErrorStream(true).redirectOutput(folder.resolve("log").toFile()).start().waitFor();
    }

    @BeforeAll
    static void install() throws Exception {
        assertThat(
                run(words("python3 -m pip install -q --no-cache-dir --no-deps --target %s -r %s", folder.resolve("pip"),
                        Clone.path("packaging/natives-cuda/requirements.txt"))))
                .as(Files.readString(folder.resolve("log")))
                .isZero();
        Path source = Files.writeString(folder.resolve("driver.c"), """
                int cuInit(void) { return 0; }
                int cuDriverGetVersion(int *version) { *version = 13010; return 0; }
                int cuDeviceGetCount(int *count) { *count = 1; return 0; }
                """);
        assertThat(run(words("gcc -shared -fPIC -Wl,-soname,libcuda.so.1 -o %s %s",
                Files.createDirectory(folder.resolve("driver")).resolve("libcuda.so.1"), source))).isZero();
    }

    /** The real runtime finds no GPU behind the stand-in, so the test ends there. */
    private static void assertLoads(Path libraries, List<Path> jars) throws Exception {
        List<String> command = ChildJvm.command(Main.class, "--add-modules=jdk.incubator.vector",
                "-Dorg.bytedeco.javacpp.cachedir=" + Files.createTempDirectory(folder, "cache"));
        int classes = command.indexOf("-cp") + 1;
        jars.forEach(jar -> command.set(classes, command.get(classes) + File.pathSeparator + jar));
        command.add("doctor");
        ProcessBuilder doctor = new ProcessBuilder(command).redirectErrorStream(true);
        doctor.environment().putAll(Map.of("LD_LIBRARY_PATH", folder.resolve("driver").toString(), "HONE_CUDA_LIBS",
                libraries.toString(), "VIRTUAL_ENV", "", "CONDA_PREFIX", ""));
        assertThat(new String(doctor.start().getInputStream().readAllBytes(), StandardCharsets.UTF_8))
                .contains("GPU build", "libtorch sees none", "GFLOP/s");
    }

    @Test
    void theLibrariesOfPip() throws Exception { assertLoads(folder.resolve("pip"), List.of()); }

    /** A library whose artifact cannot be fetched comes from pip, and is printed. */
    @Test
    void theArtifactsOfMaven() throws Exception {
        Path jars = folder.resolve("jars");
        for (String artifact : ARTIFACT.matcher(Files.readString(Clone.path("packaging/natives-cuda/pom.xml")))
                .results()
                .map(match -> match.group(1)).toList()) {
            int code = run(words("./mvnw -B -ntp -q -N dependency:copy -Dartifact=%s -DoutputDirectory=%s",
                    "org.bytedeco:" + artifact + ":" + System.getProperty("cuda.version") + ":jar:linux-x86_64", jars));
            System.out.println(artifact + (code == 0 ? " was fetched" : " is not available"));
        }
        List<Path> fetched;
        try (Stream<Path> files = Files.list(jars)) {
            fetched = files.toList();
        }
        Set<String> shipped = new HashSet<>();
        for (Path jar : fetched) {
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream().forEach(entry -> shipped.add(Path.of(entry.getName()).getFileName().toString()));
            }
        }
        assertThat(shipped).contains("libcudart.so.13", "libnvrtc.so.13");
        Path others = Files.createDirectory(folder.resolve("others"));
        try (Stream<Path> files = Files.walk(folder.resolve("pip"))) {
            for (Path file : files.filter(each -> each.getFileName().toString().matches("lib.*\\.so\\.\\d+"))
                    .toList()) {
                if (shipped.contains(file.getFileName().toString())) { continue; }
                Files.createSymbolicLink(others.resolve(file.getFileName()), file);
                System.out.println("from pip: " + file.getFileName());
            }
        }
        assertLoads(others, fetched);
    }
}
