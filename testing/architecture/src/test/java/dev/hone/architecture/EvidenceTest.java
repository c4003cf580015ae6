package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Manual;
import dev.hone.cli.main.Main;
import dev.hone.objective.registry.Objectives;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Help and manual mark a method as experimental if it has neither a learning result nor a test of its optimum. */
class EvidenceTest {
    private static final String REMEDY = "; correct the entry under methods in manuals.yaml";
    private static final Pattern CODE = Pattern.compile("`(?:hone )?([^` ]+)`");
    private static final Map<String, Set<String>> RESULTS = results();
    /** The texts of the test. A command line begins with the name of its method. */
    private static final List<String> OPTIMA = ParsedSource
            .of(Clone.path("training/run/src/test/java/dev/hone/train/online/KnownOptimumTest.java")).strings();

    static Stream<String> methods() { return Objectives.commands().stream().map(Objectives.Entry::name); }

    /** The names in each section that has a table of results. */
    private static Map<String, Set<String>> results() {
        Map<String, Set<String>> results = new TreeMap<>();
        for (String section : Project.read(Clone.path("docs/results.md")).split("\n## ")) {
            if (!section.contains("\n|---")) { continue; }
            String anchor = section.lines().findFirst().orElseThrow().toLowerCase(Locale.ROOT).replace(' ', '-');
            results.put("results.md#" + anchor,
                    CODE.matcher(section).results().map(name -> name.group(1)).collect(Collectors.toSet()));
        }
        // This section describes the method without naming its command.
        results.get("results.md#classifiers").add("reward-bins");
        return results;
    }

    private static Manual manual(String method) { return Main.COMMANDS.require(method).manual(); }

    @ParameterizedTest
    @MethodSource("methods")
    void aMethodNamesAResultIfTheManualHasOne(String method) {
        List<String> sections = RESULTS.keySet().stream().filter(name -> RESULTS.get(name).contains(method)).toList();
        Optional<String> result = manual(method).evidence().orElseThrow().result();
        assertThat(result.isPresent()).as("results in %s%s", sections, REMEDY).isEqualTo(!sections.isEmpty());
        result.ifPresent(section -> assertThat(section).as("the result%s", REMEDY).isIn(sections));
    }

    @ParameterizedTest
    @MethodSource("methods")
    void aMethodClaimsAnOptimumIfItIsTested(String method) {
        boolean tested = OPTIMA.stream().anyMatch(text -> text.equals(method) || text.startsWith(method + " --"));
        assertThat(manual(method).evidence().orElseThrow().optimum()).as("a case in KnownOptimumTest%s", REMEDY)
                .isEqualTo(tested);
        String table = Project.read(Clone.path("docs/objectives/README.md")).split("\n## Known optima\n")[1]
                .split("\n## ")[0];
        assertThat(table.contains("`" + method + "`")).as("a row in the table of known optima").isEqualTo(tested);
    }

    @Test
    void helpAndPagesMarkTheMethodsWithoutEvidence() {
        List<String> unproven = methods().filter(method -> manual(method).evidence().orElseThrow()
                .equals(new Manual.Evidence(Optional.empty(), false))).toList();
        assertThat(Main.COMMANDS.help().lines().filter(line -> line.endsWith("(experimental)"))
                .map(line -> line.strip().split(" ")[0])).containsExactlyInAnyOrderElementsOf(unproven);
        assertThat(methods().filter(method -> Main.COMMANDS.help(method, 120).contains("This method is experimental")))
                .containsExactlyElementsOf(unproven);
        assertThat(methods().filter(
                method -> Project.read(Clone.path("docs/objectives/" + method + ".md")).contains("[Experimental]")))
                .containsExactlyElementsOf(unproven);
    }

    /** The table at the top of the page lists the choices of {@code hone train}. */
    @Test
    void trainChoosesNoExperimentalMethod() {
        List<String> chosen = Project.read(Clone.path("docs/training.md")).split("\n## ")[0].lines()
                .filter(line -> line.startsWith("| ")).flatMap(row -> CODE.matcher(row.split("\\|")[2]).results())
                .map(name -> name.group(1)).toList();
        assertThat(chosen).contains("sft", "ilql", "gold", "sdft").noneMatch(method -> manual(method).experimental());
    }
}
