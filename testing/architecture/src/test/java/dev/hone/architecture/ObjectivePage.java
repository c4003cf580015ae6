package dev.hone.architecture;

import module java.base;
import com.sun.source.doctree.DocCommentTree;
import dev.hone.cli.Manual;
import dev.hone.cli.main.Main;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.SettingsTable;
import dev.hone.objective.Need;
import dev.hone.objective.registry.Objectives;

/**
 * The page of one objective, generated from its record, Javadoc, help text and metrics. A record or enum that several
 * objectives use is described on the page of the first one; the other pages link to it.
 */
final class ObjectivePage {
    static final String BORDER = "<!-- Above: made from the code. Below: written by hand, and kept. -->\n";
    private static final String EXPERIMENTAL = "**[Experimental](README.md#evidence):** this method has no measured"
            + " learning result and no test of its optimum.\n\n";
    private static final String MODULE = "objective";
    private static final String CHOICES = "Choices where sources differ:";
    private static final Pattern CHOICE = Pattern.compile(";\\s+(?![^(]*\\))");
    private final Objectives.Entry entry;
    private final Manual manual;

    ObjectivePage(Objectives.Entry entry) {
        this.entry = entry;
        this.manual = Main.COMMANDS.require(entry.name()).manual();
    }

    /** Objectives on labelled data, then the objectives on rewards that have a command. */
    static List<Objectives.Entry> objectives() { return Objectives.commands(); }

    private static Stream<Class<? extends Record>> records(Objectives.Entry entry) {
        return Stream.concat(Stream.of(entry.type()), entry.extraSettings().stream());
    }

    private static Stream<RecordComponent> enumSettings(Class<? extends Record> record) {
        return Arrays.stream(record.getRecordComponents()).filter(component -> element(component).isEnum());
    }

    /** The name of the page that describes a record or an enum. */
    private static String home(Class<?> type) {
        return objectives().stream().filter(entry -> records(entry).anyMatch(record -> record == type
                || enumSettings(record).anyMatch(component -> element(component) == type)))
                .findFirst().orElseThrow().name();
    }

    private boolean describes(Class<?> type) { return home(type).equals(entry.name()); }

    private static String sectionLink(String label, Class<?> type, String heading) {
        String anchor = heading.toLowerCase(Locale.ROOT).replaceAll("[^\\p{L}\\p{N} _-]", "").replace(' ', '-');
        return "[" + label + "](" + home(type) + ".md#" + anchor + ")";
    }

    private static String key(RecordComponent component) {
        return component.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
    }

    private static String title(Class<?> type) {
        return capital(type.getAnnotation(SettingGroup.class).value().replaceFirst("^Objective: ", ""));
    }

    private static String capital(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** The generated part, up to the border. */
    String text() {
        boolean variant = !describes(entry.type());
        Explanation loss = explanation(entry.type());
        return "# " + entry.name() + "\n\n" + (manual.experimental() ? EXPERIMENTAL : "")
                + (variant ? variant(loss) : loss.text()) + "\n" + use() + settings()
                + (variant ? "" : loss.choices("##") + metrics()) + links() + "\n" + BORDER;
    }

    /** The introduction of a method with the loss of another one: its own part first, then the formula of the loss. */
    private String variant(Explanation loss) {
        String introduced = entry.extraSettings().stream().filter(this::introduces)
                .map(type -> explanation(type).text()).collect(Collectors.joining("\n\n"));
        String home = home(entry.type());
        String link = "[" + home + "](" + home + ".md)";
        int start = loss.text().indexOf("```");
        int end = loss.text().indexOf("```", start + 1) + 3;
        return introduced.isEmpty()
                ? capital(entry.summary()) + ".\n\nThe loss and its metrics come from " + link + ". "
                        + loss.text().substring(0, end)
                : introduced + "\n\nThe loss, its symbols and its metrics come from " + link + ":\n\n"
                        + loss.text().substring(start, end);
    }

    /** Whether this record is the only difference from another method, so that the page begins with it. */
    private boolean introduces(Class<?> type) {
        return !describes(entry.type())
                && objectives().stream().filter(other -> other.extraSettings().contains(type)).count() == 1;
    }

    /** The first two paragraphs of the help text describe when to use the method and a row of its data. */
    private String use() {
        String[] paragraphs = manual.purpose().split("\n\n");
        String row = paragraphs[1].replaceAll("\\s+", " ").replaceFirst("(\\{.*})", "`$1`")
                .replaceFirst("^[^:`]*:", "[Data](../data.md):");
        return "\n## Use\n\n" + paragraphs[0].replace('\n', ' ').replaceAll("\\bhone [a-z][a-z-]*", "`$0`")
                + "\n\n```\n./" + manual.examples().getFirst() + "\n```\n\n" + row + "\n";
    }

    /**
     * The Javadoc of a type.
     *
     * @param choices the list of choices where sources differ; can be empty
     */
    private record Explanation(String text, String list) {
        String choices(String heading) {
            return list.isEmpty() ? "" : "\n" + heading + " Implementation\n\n" + list + "\n";
        }
    }

    private Explanation explanation(Class<?> type) {
        Map<Boolean, List<String>> paragraphs = Arrays
                .stream(DocMarkdown.body(comment(type, ""), this::link).split("\n\n(?!\n)"))
                .collect(Collectors.partitioningBy(paragraph -> paragraph.startsWith(CHOICES)));
        List<String> text = new ArrayList<>(paragraphs.get(false));
        Optional<String> choices = paragraphs.get(true).stream().findFirst()
                .map(paragraph -> paragraph.substring(CHOICES.length()).strip());
        if (choices.filter(String::isEmpty).isPresent()) { choices = Optional.of(text.removeLast()); }
        return new Explanation(String.join("\n\n", text), choices.map(ObjectivePage::list).orElse(""));
    }

    private static String list(String choices) {
        return choices.startsWith("* ")
                ? choices
                : CHOICE.splitAsStream(choices).map(one -> "* " + one).collect(Collectors.joining(";\n"));
    }

    private String settings() {
        String shared = records(entry).filter(type -> !describes(type))
                .map(type -> type == entry.type()
                        ? sectionLink("loss", type, "Settings")
                        : sectionLink(title(type).toLowerCase(Locale.ROOT).replaceFirst(":.*", ""), type, title(type)))
                .collect(Collectors.joining(", "));
        StringBuilder text = new StringBuilder(shared.isEmpty() ? "" : "\nShared settings: " + shared + ".\n");
        if (describes(entry.type())) { text.append(settings(entry.type(), "###")); }
        for (Class<? extends Record> type : entry.extraSettings()) {
            if (!describes(type)) { continue; }
            Explanation explanation = explanation(type);
            text.append("\n### ").append(title(type)).append('\n')
                    .append(introduces(type) ? "" : "\n" + explanation.text() + "\n")
                    .append(settings(type, "####")).append(explanation.choices("####"));
        }
        return text.isEmpty() ? "" : "\n## Settings\n" + text;
    }

    /** The table of a record. The values of an enum have a separate table, unless the description names them all. */
    private String settings(Class<? extends Record> record, String heading) {
        if (record.getRecordComponents().length == 0) { return ""; }
        String table = DocMarkdown.linkPapers(SettingsTable.of(record));
        StringBuilder values = new StringBuilder();
        for (RecordComponent component : enumSettings(record).filter(each -> !namesAllValues(each)).toList()) {
            Class<?> type = element(component);
            String title = "Values of " + key(component);
            table = table.replaceFirst("(?m)^(\\| `" + key(component) + "` \\| )[^|]+",
                    "$1" + sectionLink(component.getType() == List.class ? "name,…" : "name", type, title) + " ");
            if (describes(type)) { values.append("\n" + heading + " " + title + "\n\n" + values(type)); }
        }
        return "\n" + table + values;
    }

    private static boolean namesAllValues(RecordComponent component) {
        List<String> words = List.of(component.getAnnotation(Setting.class).doc().split("\\W+"));
        return Arrays.stream(element(component).getEnumConstants())
                .allMatch(constant -> words.contains(((Enum<?>) constant).name().toLowerCase(Locale.ROOT)));
    }

    private String values(Class<?> type) {
        StringBuilder text = new StringBuilder();
        if (!type.isMemberClass()) { text.append(DocMarkdown.body(comment(type, ""), this::link)).append("\n\n"); }
        text.append("| value | meaning |\n|---|---|\n");
        for (Object constant : type.getEnumConstants()) {
            String name = ((Enum<?>) constant).name();
            text.append("| `").append(name.toLowerCase(Locale.ROOT)).append("` | ")
                    .append(DocMarkdown.body(comment(type, "." + name), this::link).replace("|", "\\|")).append(" |\n");
        }
        return text.toString();
    }

    private String metrics() {
        List<String> names = ObjectiveMetrics.of(entry.make());
        return names.isEmpty()
                ? ""
                : "\n## Metrics\n\n" + names.stream().map(name -> "`" + name + "`").collect(Collectors.joining(", "))
                        + "\n";
    }

    private String links() {
        return "\n[Notation](README.md#notation) · [Training settings](../settings.md) · "
                + source(entry.type().getSimpleName(), "Source").orElseThrow() + "\n";
    }

    /** The row of the index. */
    String row() {
        Manual.Evidence evidence = manual.evidence().orElseThrow();
        List<String> links = new ArrayList<>();
        evidence.result().ifPresent(section -> links.add("[result](../" + section + ")"));
        if (evidence.optimum()) { links.add("[optimum](#known-optima)"); }
        return "| [%1$s](%1$s.md) | %2$s | %3$s |\n".formatted(entry.name(), entry.summary(),
                manual.experimental() ? "*experimental*" : String.join(", ", links));
    }

    /** The sentences of the index on limits that follow from the inputs of the objectives. */
    static String limits() {
        return "With the default settings, " + needing(Need.WHOLE_STEP) + " need at least 2 rows per step, and "
                + needing(Need.ROW_LENGTHS) + " cannot pack rows.\n";
    }

    private static String needing(Need need) {
        return objectives().stream().filter(entry -> entry.make().needs().contains(need)).map(Objectives.Entry::name)
                .collect(Collectors.joining(" and "));
    }

    /** Markdown for what a link tag names: another objective's page, a source of the module, or the name alone. */
    private String link(String signature) {
        String name = signature.replaceFirst("#.*", "");
        Optional<String> page = Objectives.all().stream()
                .filter(other -> other.type() != entry.type() && other.type().getSimpleName().equals(name))
                .map(other -> "[" + name + "](" + other.name() + ".md)").findFirst();
        if (name.isEmpty()) { return "`" + signature.substring(1) + "`"; } // a member of the same class
        return page.or(() -> source(name, name)).orElse("`" + signature.replace('#', '.') + "`");
    }

    /** A link to a source of the module, where there is one. */
    private static Optional<String> source(String type, String label) {
        return Project.source(MODULE, type)
                .map(file -> "[" + label + "](../../" + Project.name(file) + ")");
    }

    private static DocCommentTree comment(Class<?> type, String member) {
        String name = type.getName().substring(type.getPackageName().length() + 1).replace('$', '.') + member;
        Path file = Project.source(MODULE, outermost(type).getSimpleName()).orElseThrow();
        return SourceDocs.of(file).find(name)
                .orElseThrow(() -> new IllegalArgumentException(name + " has no Javadoc in " + Project.name(file)));
    }

    private static Class<?> outermost(Class<?> type) {
        return type.isMemberClass() ? outermost(type.getEnclosingClass()) : type;
    }

    private static Class<?> element(RecordComponent component) { return element(component.getGenericType()); }

    private static Class<?> element(Type type) {
        return type instanceof ParameterizedType generic
                ? element(generic.getActualTypeArguments()[0])
                : (Class<?>) type;
    }
}
