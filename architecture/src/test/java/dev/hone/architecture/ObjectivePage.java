package dev.hone.architecture;

import module java.base;
import com.sun.source.doctree.DocCommentTree;
import dev.hone.cli.Manual;
import dev.hone.cli.main.Main;
import dev.hone.config.Descriptions;
import dev.hone.config.SettingGroup;
import dev.hone.objective.Need;
import dev.hone.objective.registry.Objectives;

/** The page of one objective, generated from its record, Javadoc, help text and metrics. */
final class ObjectivePage {
    static final String BORDER = "<!-- Above: made from the code. Below: written by hand, and kept. -->\n";
    private static final String MODULE = "objective";
    private static final String TESTS = "objective/src/test/java/dev/hone/objective/";
    private static final String CHOICES = "Choices where sources differ:";
    private static final Pattern CHOICE = Pattern.compile(";\\s+(?![^(]*\\))");
    private final Objectives.Entry entry;
    private final Manual manual;

    ObjectivePage(Objectives.Entry entry) {
        this.entry = entry;
        this.manual = Main.COMMANDS.require(entry.name()).manual();
    }

    private static String title(Class<?> type) {
        String group = type.getAnnotation(SettingGroup.class).value().replaceFirst("^Objective: ", "");
        return group.substring(0, 1).toUpperCase(Locale.ROOT) + group.substring(1);
    }

    /** The generated part, up to the border. */
    String text() {
        Explanation explanation = explanation(entry.type());
        return "# " + entry.name() + "\n\n" + capital(entry.summary()) + ".\n\n" + explanation.text() + "\n"
                + use() + settings() + explanation.choices("##") + reads() + metrics() + checks() + "\n" + BORDER;
    }

    private static String capital(String text) {
        return text.substring(0, 1).toUpperCase(Locale.ROOT) + text.substring(1);
    }

    /** When to use the method: the first paragraph of its help text. */
    String when() { return manual.purpose().split("\n\n")[0].replace('\n', ' '); }

    private String use() {
        String row = manual.purpose().split("\n\n")[1].replaceAll("\\s+", " ").replaceFirst("(\\{.*})", "`$1`");
        return "\n## Use\n\n" + when() + "\n\n```\n./" + manual.examples().getFirst() + "\n```\n\n" + row
                + " ([all formats](../data.md)).\n";
    }

    /**
     * The Javadoc of a type.
     *
     * @param choices the list of choices where sources differ; can be empty
     */
    private record Explanation(String text, String list) {
        String choices(String heading) {
            return list.isEmpty() ? "" : "\n" + heading + " Choices where sources differ\n\n" + list + "\n";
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
        StringBuilder text = new StringBuilder("\n## Settings\n\n`hone help ").append(entry.name())
                .append("` also lists the [settings of training](../settings.md).\n\n")
                .append(settings(entry.type(), "###"));
        for (Class<? extends Record> type : entry.extraSettings()) {
            Explanation explanation = explanation(type);
            text.append("\n### ").append(title(type)).append("\n\n").append(explanation.text()).append("\n\n")
                    .append(settings(type, "####")).append(explanation.choices("####"));
        }
        return text.toString();
    }

    private String settings(Class<? extends Record> record, String heading) {
        RecordComponent[] components = record.getRecordComponents();
        StringBuilder text = new StringBuilder(components.length == 0
                ? "This method has no additional settings.\n"
                : Descriptions.markdownTable(record));
        for (RecordComponent component : components) {
            Class<?> type = element(component.getGenericType());
            if (type.isEnum()) {
                String key = component.getName().replaceAll("([A-Z])", "_$1").toLowerCase(Locale.ROOT);
                text.append("\n").append(heading).append(" Values of ").append(key).append("\n\n").append(values(type));
            }
        }
        return text.toString();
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

    /** The inputs of the objective, as one sentence. */
    private String inputs() {
        return DocMarkdown.first(comment(ObjectiveMetrics.inputs(entry.type()), ""), this::link);
    }

    private String reads() {
        Class<?> inputs = ObjectiveMetrics.inputs(entry.type());
        StringBuilder text = new StringBuilder("\n## Inputs\n\n")
                .append(source(outermost(inputs).getSimpleName(), inputs.getSimpleName()).orElseThrow())
                .append(": ").append(inputs()).append('\n');
        List<Need> needs = entry.make().needs().stream().sorted().toList();
        if (!needs.isEmpty()) { text.append("\nAdditional inputs with the default settings:\n\n"); }
        for (Need need : needs) {
            text.append("* `").append(need).append("`: ")
                    .append(DocMarkdown.body(comment(Need.class, "." + need.name()), this::link)).append('\n');
        }
        return text.toString();
    }

    private String metrics() {
        List<String> names = ObjectiveMetrics.of(entry.make());
        return names.isEmpty()
                ? ""
                : "\n## Metrics\n\nWith the default settings, in addition to the loss: "
                        + names.stream().map(name -> "`" + name + "`").collect(Collectors.joining(", ")) + ".\n";
    }

    private String checks() {
        Pattern named = Pattern.compile("\\bnew " + entry.type().getSimpleName() + "\\b|\\b"
                + entry.type().getSimpleName() + "\\.class\\b|\"" + entry.name() + "\"");
        StringBuilder text = new StringBuilder("\n## Code and tests\n\n* ")
                .append(source(entry.type().getSimpleName(), entry.type().getSimpleName()).orElseThrow()).append("\n");
        for (Path test : Project.files(Project.root().resolve(TESTS), "Test.java")) {
            String name = test.getFileName().toString().replace(".java", "");
            if (name.equals("ObjectivesTest") || named.matcher(Project.read(test)).find()) {
                text.append("* [").append(name).append("](../../").append(Project.name(test)).append(")").append(
                        SourceDocs.of(test).find(name).map(doc -> ": " + DocMarkdown.body(doc, this::link)).orElse(""))
                        .append('\n');
            }
        }
        return text.toString();
    }

    /** Markdown for what a link tag names: another objective's page, a source of the module, or the name alone. */
    private String link(String signature) {
        String name = signature.replaceFirst("#.*", "");
        Optional<String> page = Objectives.all().stream()
                .filter(other -> other.type() != entry.type() && other.type().getSimpleName().equals(name))
                .map(other -> "[" + name + "](" + other.name() + ".md)").findFirst();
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

    private static Class<?> element(Type type) {
        return type instanceof ParameterizedType generic
                ? element(generic.getActualTypeArguments()[0])
                : (Class<?>) type;
    }
}
