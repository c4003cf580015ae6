package dev.hone.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.ArchConfiguration;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import dev.hone.text.image.TileIndex;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The arrows between modules (ARCHITECTURE.md): each module may use those that are named for it, and no other. */
@Tag("slow")
class ArrowsTest {
    private static final Map<String, List<String>> ARROWS = Map.ofEntries(
            Map.entry("config", List.of()),
            Map.entry("decision", List.of()),
            Map.entry("onnx", List.of("decision")),
            Map.entry("hub", List.of("config")),
            Map.entry("text", List.of("config", "decision")),
            Map.entry("tensor", List.of("config")),
            Map.entry("objective", List.of("config", "tensor")),
            Map.entry("model", List.of("config", "decision", "hub", "text", "tensor")),
            Map.entry("rollout", List.of("config", "decision", "hub", "text", "tensor", "model")),
            Map.entry("runtime", List.of("config", "decision", "hub", "text", "tensor", "model", "rollout")),
            Map.entry("reward", List.of("config", "decision", "hub", "text", "tensor", "model", "rollout")),
            Map.entry("environment", List.of("config", "text", "model", "rollout", "reward")),
            Map.entry("train", upTo("tracker")),
            Map.entry("eval", upTo("eval")),
            Map.entry("stored", upTo("stored")),
            Map.entry("tracker", List.of("config", "train")),
            Map.entry("pipeline", upTo("tracker")),
            Map.entry("serve", Stream.concat(upTo("eval").stream(), Stream.of("stored")).toList()),
            Map.entry("cli", upTo("cli")));

    static final JavaClasses CLASSES = read();

    private static JavaClasses read() {
        // the rules ask for the names of foreign classes, so those need not be read
        ArchConfiguration.get().setResolveMissingDependenciesFromClassPath(false);
        return new ClassFileImporter()
                .withImportOption(new ImportOption.DoNotIncludeTests())
                .withImportOption(location -> !location.contains("tests.jar") && !location.contains("test-classes"))
                .importPackages("dev.hone");
    }

    /** All modules that stand before this one in {@link Project#MODULES}. */
    private static List<String> upTo(String module) {
        return Project.MODULES.subList(0, Project.MODULES.indexOf(module));
    }

    static Stream<String> modules() { return Project.MODULES.stream(); }

    @ParameterizedTest
    @MethodSource("modules")
    void aModuleUsesOnlyThoseBelowIt(String module) {
        List<String> refused = Project.MODULES.stream()
                .filter(other -> !other.equals(module) && !ARROWS.getOrDefault(module, List.of()).contains(other))
                .map(ArrowsTest::packageOf).toList();
        noClasses().that().resideInAPackage(packageOf(module)).should().dependOnClassesThat()
                .resideInAnyPackage(refused.toArray(String[]::new)).allowEmptyShould(refused.isEmpty())
                .check(CLASSES);
    }

    /** The trainer knows nothing of evaluations. The verdict lies between their statistics and the evaluations themselves. */
    @Test
    void onlyRunsAndVerdictsUseEval() {
        noClasses().that().resideInAPackage(packageOf("train")).and()
                .resideOutsideOfPackages("dev.hone.train.run", "dev.hone.train.verdict").should().dependOnClassesThat()
                .resideInAPackage(packageOf("eval")).check(CLASSES);
        noClasses().that().resideInAPackage(packageOf("eval")).should().dependOnClassesThat()
                .resideInAPackage("dev.hone.train.run").check(CLASSES);
    }

    /** Stored data is converted before a run begins, so the trainer sees only today's formats. */
    @Test
    void onlyRunsUseStored() {
        noClasses().that().resideInAPackage(packageOf("train")).and().resideOutsideOfPackage("dev.hone.train.run")
                .should()
                .dependOnClassesThat().resideInAPackage(packageOf("stored")).check(CLASSES);
        noClasses().that().resideInAPackage(packageOf("stored")).should().dependOnClassesThat()
                .resideInAPackage("dev.hone.train.run").allowEmptyShould(true).check(CLASSES);
    }

    @Test
    void theJavaApiDoesNotUseTheCommandLine() {
        noClasses().that().resideInAPackage("dev.hone").should().dependOnClassesThat()
                .resideInAPackage(packageOf("cli")).check(CLASSES);
    }

    @Test
    void everyModuleHasItsArrows() {
        assertThat(ARROWS).containsOnlyKeys(Project.MODULES);
        assertThat(CLASSES).hasSizeGreaterThan(300);
    }

    @Test
    void thereAreNoCyclesBetweenPackages() {
        slices().matching("dev.hone.(**)").should().beFreeOfCycles().check(CLASSES);
    }

    @Test
    void onlyTensorKnowsTheEngine() {
        noClasses().that().resideOutsideOfPackage(packageOf("tensor")).should().dependOnClassesThat()
                .resideInAnyPackage("org.bytedeco..", "jdk.incubator.vector..").check(CLASSES);
    }

    @Test
    void onlyTextAndOnnxKnowTheTokenizerBindingAndTheDatabase() {
        noClasses().that().resideOutsideOfPackages(packageOf("text"), packageOf("onnx")).should().dependOnClassesThat()
                .resideInAnyPackage("ai.djl..", "org.duckdb..", "com.github.luben.zstd..").check(CLASSES);
    }

    /** Below these classes, a prompt or a batch carries its images. */
    @Test
    void modelAndEngineLookUpImagesOnlyWhereBareIdsEnter() {
        noClasses().that().resideInAnyPackage(packageOf("model"), packageOf("rollout"))
                .and().haveNameNotMatching(".*\\.(RolloutEngine|Decoder|TokenBatch)")
                .should().dependOnClassesThat().belongToAnyOf(TileIndex.class).check(CLASSES);
    }

    /** A folder without the file would not be checked, and nobody would notice. */
    @ParameterizedTest
    @MethodSource("modules")
    void everyPackageIsNullMarked(String module) {
        assertThat(Project.sources(module).stream().map(Path::getParent).distinct()
                .filter(folder -> !Files.exists(folder.resolve("package-info.java")))).isEmpty();
        classes().that().resideInAPackage(packageOf(module)).and().haveSimpleName("package-info").should()
                .beAnnotatedWith(NullMarked.class).check(CLASSES);
    }

    private static String packageOf(String module) { return "dev.hone." + module + ".."; }
}
