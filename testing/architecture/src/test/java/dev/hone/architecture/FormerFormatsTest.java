package dev.hone.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.tngtech.archunit.base.DescribedPredicate;
import dev.hone.train.checkpoint.Checkpoint;
import dev.hone.train.report.Verdict;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Only the package {@code dev.hone.stored} knows what earlier versions of Hone have stored. */
class FormerFormatsTest {
    /** Keys and values that only former formats have. Add those of each format that you replace. */
    private static final Set<String> KEYS = Set.of("token_rules", "SEVENTH", "shares_prefixes",
            "legacy_order",
            "kl_good_step", "kl_ended_generation", "rival_chosen", "inherited", "rechecked", "chosen.json",
            "inputs.json", "data/documents.jsonl");
    private static final Pattern NAME = Pattern
            .compile("(?i:legacy).*|.*Legacy.*|Former[A-Z].*|.*TokenRules|FirstFormat");
    private static final Pattern COMMENT = Pattern.compile(
            "(?i)^\\s*(/?\\*|.*//).*\\b((earlier|early|older|former) versions?\\b(?! of (transformers|the policy)| than)|(early|stored) runs?\\b)");
    /**
     * A finished model must be read as it was trained, also by programs that have no trainer. HubConfig reads the files of
     * other programs.
     */
    private static final Set<String> MODEL_READERS = Set.of("ScorerReading", "MergedQlora", "WeightLayout",
            "AnswerType",
            "JsonTypes", "TrainedAnswers", "HubConfig");

    private static Stream<String> knowledge(ParsedSource source) {
        boolean readsModels = MODEL_READERS.contains(source.file().getFileName().toString().replace(".java", ""));
        return Stream.of(source.declared().stream().filter(NAME.asMatchPredicate()),
                source.strings().stream()
                        .filter(text -> KEYS.contains(text) || Stream.of(text.split("/")).anyMatch(KEYS::contains)),
                source.lines().stream().filter(line -> !readsModels && COMMENT.matcher(line).find()).map(String::strip))
                .flatMap(found -> found).map(found -> source.file().getFileName() + ": " + found);
    }

    @Test
    void noOtherCodeNamesAFormerFormat() {
        List<String> others = Project.MODULES.stream().filter(module -> !module.equals("stored")).toList();
        Stream<ParsedSource> api = Project.files(Project.root().resolve("api/src/main/java"), ".java").stream()
                .map(ParsedSource::of);
        assertThat(Stream.concat(ParsedSource.of(others).stream(), api).flatMap(FormerFormatsTest::knowledge))
                .isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"class LegacyRows {}", "class Rows { int legacyOrder; }", "class FormerRows {}",
            "class Rows { String key = \"token_rules\"; }", "class Rows { String at = \"/data/token_rules\"; }",
            "/** Earlier versions wrote no header. */ class Rows {}", "class Rows {} // stored runs need this"})
    void theRuleFindsAPlantedFault(String code, @TempDir Path folder) throws IOException {
        assertThat(knowledge(ParsedSource.of(Files.writeString(folder.resolve("Rows.java"), code)))).hasSize(1);
    }

    /** Code that asks for the format would treat formats differently. {@link Verdict#read} misses old files. */
    @Test
    @Tag("slow")
    void otherCodeGetsConvertedData() {
        noClasses().that().resideOutsideOfPackage("dev.hone.stored").and()
                .doNotBelongToAnyOf(Checkpoint.class, Verdict.class)
                .should()
                .accessTargetWhere(DescribedPredicate.describe("the format of a checkpoint, or an unconverted verdict",
                        access -> Set.of(Checkpoint.class.getName() + ".format", Verdict.class.getName() + ".read",
                                Verdict.class.getName() + ".readOfBaseline")
                                .contains(access.getTargetOwner().getName() + "." + access.getName())))
                .check(ArrowsTest.CLASSES);
    }
}
