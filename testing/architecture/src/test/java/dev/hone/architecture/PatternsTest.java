package dev.hone.architecture;

import static dev.hone.architecture.PublicApi.components;
import static dev.hone.architecture.PublicApi.holdsSettings;
import static dev.hone.architecture.PublicApi.name;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.config.Setting;
import dev.hone.testkit.Clone;
import java.lang.classfile.Attributes;
import java.lang.reflect.AccessFlag;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Record patterns, exhaustive switches and implementations in programs keep compiling. A new component, case or
 * abstract method breaks them. japicmp cannot tell for which types these are promised.
 */
@Tag("slow")
class PatternsTest {
    /** These have an upgrade step in CHANGELOG.md. */
    private static final Set<String> INTENDED = Set.of("dev.hone.eval.Evaluation$Result");

    @TempDir
    Path folder;

    @Test
    void publicRecordsKeepTheirComponentsAndSealedTypesTheirCases() throws IOException {
        List<String> breaks = new ArrayList<>();
        int compared = 0;
        try (ZipFile baseline = new ZipFile(Clone.path("testing/architecture/api/baseline.jar").toFile())) {
            for (ZipEntry entry : Collections.list(baseline.entries())) {
                ClassModel before = ClassFile.of().parse(baseline.getInputStream(entry).readAllBytes());
                String name = name(before.thisClass());
                ClassModel after = PublicApiTest.API.types().get(name);
                // japicmp reports removed types. A build without it can also lack the integrations.
                if (after == null) { continue; }
                if (PublicApiTest.API.isComplete(name) && !INTENDED.contains(name)) {
                    breaks.addAll(breaks(before, after));
                }
                compared++;
            }
            assertThat(compared).isGreaterThan(baseline.size() * 3 / 4);
        }
        assertThat(breaks).as("changes that break patterns and switches; see Public API in CONTRIBUTING.md").isEmpty();
    }

    /** The last column is the expected complaint, if any. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            record T(int a) {}                  | record T(int a, int b) { T(int a) { this(a, 0); } } | [int a, int b]
            record T(int a, int b) {}           | record T(int b, int a) {}                           | [int b, int a]
            record T() {}                       | record T(@Setting(doc = "a") int a) {}              | [int a]
            record T(int a) {}                  | record T(int a) { int b() { return a; } }           |
            record T(@Setting(doc = "a") int a) {} | record T(@Setting(doc = "a") int a, int b) {}    |
            sealed interface T { record A() implements T {} } \
              | sealed interface T { record A() implements T {} record B() implements T {} }          | the case T$B
            sealed class T { final class A extends T {} } \
              | sealed class T { final class A extends T {} private final class B extends T {} }      | the case T$B
            interface T {}                      | sealed interface T { record A() implements T {} }   | the case T$A
            sealed interface T { record A() implements T {} } \
              | sealed interface T { record A() implements T {} record B() {} }                       |
            interface T {}                      | interface T { void a(); }                           | method a()
            interface T {}                      | interface T { default void a() {} }                 |
            enum T { A }                        | enum T { A {} }                                     |
            """)
    void plantedChangesAreFound(String before, String after, String complaint) throws Exception {
        List<String> breaks = breaks(compiled(before), compiled(after));
        if (complaint == null) {
            assertThat(breaks).isEmpty();
        } else {
            assertThat(breaks).singleElement().asString().startsWith("T ").contains(complaint);
        }
    }

    private ClassModel compiled(String type) throws IOException, URISyntaxException {
        Path source = Files.writeString(folder.resolve("T.java"), "import dev.hone.config.Setting; public " + type);
        Path config = Path.of(Setting.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(System.out, System.err, "-proc:none", "-cp",
                config.toString(), source.toString())).isZero();
        return ClassFile.of().parse(folder.resolve("T.class"));
    }

    private static List<String> breaks(ClassModel before, ClassModel after) {
        String name = name(before.thisClass());
        List<String> breaks = new ArrayList<>();
        if (!holdsSettings(before) && !signature(before).equals(signature(after))) {
            breaks.add(name + " has the components " + signature(after) + ", expected " + signature(before));
        }
        // The bodies of an enum's constants are its subclasses, but programs cannot name them.
        if (!before.flags().has(AccessFlag.ENUM) && !before.flags().has(AccessFlag.FINAL)) {
            cases(after).stream().filter(each -> !cases(before).contains(each))
                    .forEach(each -> breaks.add(name + " gained the case " + each));
        }
        abstractMethods(after).stream().filter(each -> !abstractMethods(before).contains(each))
                .forEach(each -> breaks.add(name + " gained the abstract method " + each));
        return breaks;
    }

    private static List<String> abstractMethods(ClassModel type) {
        return type.methods().stream().filter(PublicApi::isAbstract)
                .map(method -> method.methodName().stringValue() + method.methodType()).toList();
    }

    private static List<String> signature(ClassModel type) {
        return components(type).map(each -> each.descriptorSymbol().displayName() + " " + each.name()).toList();
    }

    private static List<String> cases(ClassModel type) {
        return type.findAttribute(Attributes.permittedSubclasses()).stream()
                .flatMap(attribute -> attribute.permittedSubclasses().stream()).map(PublicApi::name).toList();
    }
}
