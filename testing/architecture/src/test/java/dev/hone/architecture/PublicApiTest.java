package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.testkit.Clone;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The list of promised types and the published Javadoc follow the manual. {@code -Dhone.docs=write} writes both lists.
 * {@code -Dhone.baseline=FOLDER} writes {@code baseline.jar} from a built clone.
 */
@Tag("slow")
class PublicApiTest {
    private static final String REMEDY = "run testing/run PublicApiTest -Dhone.docs=write, or mark the member @Internal";
    private static final Path FOLDER = Clone.path("testing/architecture/api");
    private static final Pattern INCLUDES = Pattern
            .compile("(?s)(?<=<sourceFileIncludes>\n).*?(?= *</sourceFileIncludes>)");
    static final PublicApi API = new PublicApi(Project.root());

    @Test
    void theListHasTheTypesOfTheManual() throws IOException {
        Path list = FOLDER.resolve("types.txt");
        if (writes()) { Files.writeString(list, String.join("\n", types()) + "\n"); }
        assertThat(Files.readAllLines(list)).as(REMEDY).containsExactlyElementsOf(types());
    }

    @Test
    void theJavadocHasOnlyTheseTypes() throws IOException {
        Path pom = Clone.path("pom.xml");
        String includes = types().stream().filter(type -> !type.contains("$"))
                .collect(Collectors.groupingBy(type -> type.substring(0, type.lastIndexOf('.')), TreeMap::new,
                        Collectors.mapping(type -> type.replaceFirst(".*\\.", ""), Collectors.joining("|"))))
                .entrySet().stream()
                .map(names -> " ".repeat(14) + "<include>%%regex[%s.(%s|package-info).java]</include>\n"
                        .formatted(names.getKey(), names.getValue()))
                .collect(Collectors.joining());
        if (writes()) {
            Files.writeString(pom,
                    INCLUDES.matcher(Project.read(pom)).replaceFirst(Matcher.quoteReplacement(includes)));
        }
        assertThat(INCLUDES.matcher(Project.read(pom)).results().map(MatchResult::group)).as(REMEDY)
                .containsExactly(includes);
    }

    @Test
    void thePromisedMembersSufficeForTheExamples(@TempDir Path folder) throws IOException {
        String clone = System.getProperty("hone.baseline");
        if (clone != null) {
            Baseline.write(new PublicApi(Project.root().resolve(clone)), FOLDER.resolve("baseline.jar"));
        }
        // An example may use what is newer than the last release, so today's classes are reduced in the same way.
        Baseline.write(API, folder.resolve("promised.jar"));
        Stream<String> libraries = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(entry -> entry.endsWith(".jar")
                        && !Path.of(entry).getFileName().toString().startsWith("hone-"));
        List<String> words = new ArrayList<>(List.of("-proc:none", "-nowarn", "-d", folder.toString(), "-cp",
                Stream.concat(Stream.of(folder.resolve("promised.jar").toString()), libraries)
                        .collect(Collectors.joining(File.pathSeparator))));
        Project.files(Clone.path("examples"), ".java").stream().filter(file -> file.getParent().endsWith("examples"))
                .filter(file -> !file.startsWith(Clone.path("examples/src")))
                .forEach(file -> words.add(file.toString()));
        StringWriter messages = new StringWriter();
        PrintWriter out = new PrintWriter(messages, true);
        assertThat(ToolProvider.findFirst("javac").orElseThrow().run(out, out, words.toArray(String[]::new)))
                .as(messages::toString).isZero();
    }

    /** The types of an integration that was not built stay as they are listed. */
    private static List<String> types() {
        Stream<String> unbuilt = Project.read(FOLDER.resolve("types.txt")).lines().filter(type -> !API.isBuilt(type));
        return Stream.concat(API.types().keySet().stream(), unbuilt).sorted().toList();
    }

    private static boolean writes() { return "write".equals(System.getProperty("hone.docs")); }
}
