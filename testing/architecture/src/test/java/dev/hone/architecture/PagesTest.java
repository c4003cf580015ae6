package dev.hone.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.cli.Command;
import dev.hone.cli.main.Main;
import dev.hone.config.ConfigReader;
import dev.hone.model.DefaultConfigs;
import dev.hone.model.family.Families;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.registry.RewardRules;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What the pages point at is there. */
class PagesTest {
    private static final Pattern LINK = Pattern.compile("\\]\\((?!https?:)([^)#\\s]*)(?:#([^)\\s]+))?\\)");
    private static final Pattern SOURCE = Pattern.compile("`((?:[a-z]+/)+[A-Za-z0-9_.-]*)`");
    private static final Set<String> FOLDERS = Set.of("api", "cli", "serve", "training", "core", "integrations",
            "packaging",
            "testing", "testkit", "docs", "examples");
    private static final Pattern COMMAND = Pattern.compile("(?:\\./|`)hone ([a-z][a-z0-9-]*)");
    private static final Pattern SETTING = Pattern.compile("(?<![\\w-])--([a-z][a-z0-9_]+)(?![\\w-]|\\.[a-z])");
    /** Settings of all commands, flags that are no settings, and flags of spark-submit, docker and the linters. */
    private static final Set<String> SETTINGS = Stream
            .concat(Stream.of("version", "help", "all", "private", "jars", "class", "rm", "network", "memory", "fix",
                    "key"),
                    Stream.concat(
                            Stream.concat(Main.COMMANDS.all().stream(), Stream.of(planOfPipelines()))
                                    .map(Command::settings),
                            Main.COMMANDS.stages().stream().map(Stage::settings))
                            .flatMap(settings -> ConfigReader.of(settings).keys().stream()))
            .collect(Collectors.toSet());

    private static Command planOfPipelines() {
        return Main.COMMANDS.require("plan").meant(List.of("rlhf"), Main.COMMANDS, "hone", _ -> {});
    }

    static Stream<Path> pages() {
        Path root = Project.root();
        return Stream.concat(
                Stream.of("README.md", "README.zh-CN.md", "CONTRIBUTING.md", "ARCHITECTURE.md", "KERNELS.md",
                        "testing/README.md").map(root::resolve),
                Project.files(root.resolve("docs"), ".md").stream());
    }

    @ParameterizedTest
    @MethodSource("pages")
    void linksLeadSomewhere(Path page) {
        List<String> broken = new ArrayList<>();
        Matcher links = LINK.matcher(Project.read(page));
        while (links.find()) {
            Path target = links.group(1).isEmpty() ? page : page.resolveSibling(links.group(1));
            if (!Files.exists(target) || links.group(2) != null && !anchors(target).contains(links.group(2))) {
                broken.add(links.group());
            }
        }
        assertThat(broken).isEmpty();
    }

    /** The names that a reader gives headings: lower case, blanks as hyphens, other signs left out. */
    private static List<String> anchors(Path page) {
        return Project.read(page).lines().filter(line -> line.startsWith("#"))
                .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "")
                        .replace(' ', '-'))
                .toList();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void foldersOfModulesExist(Path page) {
        List<String> missing = SOURCE.matcher(Project.read(page)).results().map(match -> match.group(1))
                .filter(path -> FOLDERS.contains(path.substring(0, path.indexOf('/'))))
                .filter(path -> !path.contains("/target/"))
                .map(path -> path.replaceFirst("NAME$", ""))
                .filter(path -> !Files.exists(Project.root().resolve(path))).toList();
        assertThat(missing).isEmpty();
    }

    /** Pages about other tools name the settings of those tools, too. So does the list of scripts. */
    @ParameterizedTest
    @MethodSource("pages")
    void settingsExist(Path page) {
        if (page.endsWith("migration.md") || page.endsWith("testing/README.md")) { return; }
        List<String> unknown = SETTING.matcher(Project.read(page)).results().map(match -> match.group(1)).distinct()
                .filter(name -> !SETTINGS.contains(name)).toList();
        assertThat(unknown).isEmpty();
    }

    @ParameterizedTest
    @MethodSource("pages")
    void commandsExist(Path page) {
        List<String> unknown = COMMAND.matcher(Project.read(page)).results().map(match -> match.group(1)).distinct()
                .filter(name -> !name.equals("help") && Main.run(List.of("help", name), InputStream.nullInputStream(),
                        silent(), silent()) != 0)
                .toList();
        assertThat(unknown).isEmpty();
    }

    private static PrintStream silent() { return new PrintStream(OutputStream.nullOutputStream()); }

    @Test
    void theIndexAndTheSiteListEveryPageInOneOrder() {
        String table = Project.read(Project.root().resolve("docs/contents.md")).split("\n## ")[0];
        List<String> index = LINK.matcher(table).results()
                .map(link -> link.group(1).replace("../CONTRIBUTING", "contributing")).toList();
        List<String> site = Pattern.compile("(?m)^ {6}- .*: (\\S+\\.md)$")
                .matcher(Project.read(Project.root().resolve("packaging/site/mkdocs.yml"))).results()
                .map(entry -> entry.group(1)).toList();
        assertThat(index).isEqualTo(site);
        assertThat(pages().filter(page -> page.getParent().endsWith("docs")).map(page -> page.getFileName().toString()))
                .allMatch(name -> name.equals("contents.md") || index.contains(name));
    }

    @Test
    void theReadmeIsReadInOneSitting() {
        assertThat(Project.read(Project.root().resolve("README.md")).lines()).hasSizeLessThanOrEqualTo(120);
    }

    @Test
    void everyRewardHasItsRow() {
        List<String> rows = Project.read(Project.root().resolve("docs/rewards.md")).lines()
                .filter(line -> line.startsWith("|")).toList();
        assertThat(RewardRules.KINDS.keySet())
                .allMatch(name -> rows.stream().anyMatch(row -> row.contains("`" + name + "`")));
    }

    @Test
    void theManualIsShort() {
        Path docs = Project.root().resolve("docs");
        List<Integer> words = pages()
                .filter(page -> page.getParent().equals(docs) || page.equals(docs.resolveSibling("README.md"))
                        || page.endsWith("CONTRIBUTING.md"))
                .map(Project::read).filter(text -> !text.contains("This page is generated"))
                .map(text -> text.split("\\s+").length).toList();
        assertThat(words).allMatch(count -> count <= 4_000);
        assertThat(words.stream().mapToInt(Integer::intValue).sum()).isLessThanOrEqualTo(38_000);
    }

    @ParameterizedTest
    @ValueSource(strings = {"docs/guidelines.md", "docs/feedback.md#rate-with-a-team", "docs/verdict.md",
            "docs/shipping.md#ollama-and-llamacpp", "docs/gpu.md#rent-a-gpu"})
    void bothReadmesLeadToTheMainJobs(String link) {
        assertThat(List.of("README.md", "README.zh-CN.md"))
                .allMatch(name -> Project.read(Project.root().resolve(name)).contains("(" + link + ")"));
    }

    @Test
    void everyFamilyHasItsRow() {
        String page = Project.read(Project.root().resolve("docs/families.md"));
        assertThat(Families.decoders()).allMatch(family -> page.contains("`" + family + "`"));
        assertThat(Families.decoders()).allSatisfy(family -> assertThat(DefaultConfigs.of(family)).isNotEmpty());
    }
}
