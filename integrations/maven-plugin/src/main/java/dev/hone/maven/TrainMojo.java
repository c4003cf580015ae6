package dev.hone.maven;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.apache.maven.artifact.Artifact;
import org.apache.maven.execution.MavenSession;
import org.apache.maven.plugin.AbstractMojo;
import org.apache.maven.plugin.MojoExecutionException;
import org.apache.maven.plugin.descriptor.PluginDescriptor;
import org.apache.maven.plugins.annotations.Component;
import org.apache.maven.plugins.annotations.LifecyclePhase;
import org.apache.maven.plugins.annotations.Mojo;
import org.apache.maven.plugins.annotations.Parameter;
import org.apache.maven.toolchain.Toolchain;
import org.apache.maven.toolchain.ToolchainManager;
import org.jspecify.annotations.Nullable;

/**
 * Trains the models of a project. Each YAML file in {@code src/main/model} has the settings of {@code hone train} for
 * one model; data paths are relative to this folder. The trained model is added to the jar as
 * {@code META-INF/hone/NAME}. Models are trained again only if files in this folder have changed.
 */
@Mojo(name = "train", defaultPhase = LifecyclePhase.PROCESS_CLASSES, threadSafe = true)
public final class TrainMojo extends AbstractMojo {
    private static final int JAVA = 25;

    /** Folder with the settings and data of the models. */
    @Parameter(property = "hone.sources", defaultValue = "${project.basedir}/src/main/model")
    private File sources = new File("src/main/model");

    /** Folder for runs, kept between builds. */
    @Parameter(property = "hone.work", defaultValue = "${project.build.directory}/hone")
    private File work = new File("target/hone");

    @Parameter(defaultValue = "${project.build.outputDirectory}", readonly = true)
    private File classes = new File("target/classes");

    /** Settings for all models, which override the files; for example {@code model} or {@code max_steps}. */
    @Parameter
    private Map<String, String> settings = Map.of();

    /** The Java installation for training, if neither a toolchain nor Maven's own Java is new enough. */
    @Parameter(property = "hone.java")
    private String java = "";

    /** Maximum size of the Java heap. Tensors are stored outside the heap. */
    @Parameter(property = "hone.heap", defaultValue = "4g")
    private String heap = "4g";

    /** Skips the training in this build. */
    @Parameter(property = "hone.skip", defaultValue = "false")
    private boolean skip;

    @Parameter(defaultValue = "${plugin}", readonly = true, required = true)
    private PluginDescriptor plugin = new PluginDescriptor();

    @Parameter(defaultValue = "${session}", readonly = true, required = true)
    private @Nullable MavenSession session;

    @SuppressWarnings("deprecation") // its successor requires an index of classes in the jar
    @Component
    private @Nullable ToolchainManager toolchains;

    @Override public void execute() throws MojoExecutionException {
        if (skip) {
            getLog().info("hone.skip is set: no model is trained");
            return;
        }
        String program = program();
        try {
            new ModelBuild(sources.toPath(), work.toPath(), classes.toPath().resolve("META-INF/hone"),
                    plugin.getVersion() + settings, (arguments, folder) -> start(program, arguments, folder),
                    getLog()::info, getLog()::warn).run();
        } catch (ModelBuild.FailedException | IOException failure) {
            throw new MojoExecutionException(failure.getMessage(), failure);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new MojoExecutionException("the training was interrupted", stopped);
        }
    }

    private String program() throws MojoExecutionException {
        if (!java.isEmpty()) { return java; }
        ToolchainManager known = Objects.requireNonNull(toolchains, "Maven provided no toolchain manager");
        for (Toolchain toolchain : known.getToolchains(session, "jdk", Map.of("version", "[" + JAVA + ",)"))) {
            String found = toolchain.findTool("java");
            if (found != null) { return found; }
        }
        if (Runtime.version().feature() < JAVA) {
            throw new MojoExecutionException(
                    "Maven runs on Java " + Runtime.version().feature() + ", and the training needs"
                            + " Java " + JAVA
                            + " or newer: run Maven on it, add it to toolchains.xml, or name its java program with"
                            + " -Dhone.java=…");
        }
        return Path.of(System.getProperty("java.home"), "bin", "java").toString();
    }

    private int start(String program, List<String> arguments, Path folder) throws IOException, InterruptedException {
        String path = plugin.getArtifacts().stream().map(Artifact::getFile).filter(file -> file != null)
                .map(File::getAbsolutePath).collect(Collectors.joining(File.pathSeparator));
        List<String> command = new ArrayList<>(List.of(program, "-Xmx" + heap, "-XX:+UseSerialGC",
                "--add-modules=jdk.incubator.vector", "--enable-native-access=ALL-UNNAMED",
                "--sun-misc-unsafe-memory-access=allow", "-cp", path, "dev.hone.cli.main.Main"));
        command.addAll(arguments);
        settings.forEach((name, value) -> command.addAll(List.of("--" + name, value)));
        Process process = new ProcessBuilder(command).directory(folder.toFile()).inheritIO().start();
        try {
            return process.waitFor();
        } finally {
            process.destroy();
        }
    }
}
