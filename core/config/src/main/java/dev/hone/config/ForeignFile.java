package dev.hone.config;

import module java.base;

/**
 * A configuration of another tool: a YAML file, or a shell script with its flags. {@link #convert} translates it for
 * Hone.
 */
public final class ForeignFile {
    private static final List<String> DATA = List.of("dataset", "eval_dataset");
    private static final Pattern FLAG = Pattern.compile("--([A-Za-z][\\w.-]*)(?:=(.*))?", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("\"([^\"]*)\"|'([^']*)'|(\\S+)");
    private static final Pattern TRAINER = Pattern.compile("[\\w.]*\\btrain_\\w+(\\.py)?");
    private static final Pattern ASSIGNMENT = Pattern.compile("(?:export\\s+)?([A-Za-z_]\\w*)=(\\S.*)");

    private final ForeignTool tool;
    private final List<Raw> raws;

    private ForeignFile(ForeignTool tool, List<Raw> raws) {
        this.tool = tool;
        this.raws = raws;
    }

    /** The command that a file belongs to. */
    record Chosen(
            @Setting(doc = "The command.")
            String command) {}

    /**
     * @param yaml a configuration for the command, with the source of each line as a comment
     * @param missing keys without an equivalent, and invalid values
     * @param notes ignored keys without an effect on the result
     */
    public record Converted(String yaml, List<Problem> missing, List<String> notes) {}

    /**
     * Reads a file and detects its tool.
     *
     * @param name of the tool; empty = detected from the keys
     * @throws ConfigException if the file cannot be read or belongs to no known tool
     */
    public static ForeignFile read(Path file, String name, List<ForeignTool> tools) {
        List<Raw> raws = file.toString().endsWith(".sh") ? script(file) : YamlFile.blocks(file).raws();
        List<String> names = tools.stream().map(ForeignTool::name).toList();
        raws = raws.stream().map(raw -> new Raw(raw.name(), number(raw.value()), raw.where())).toList();
        raws = resolved(raws, file);
        Optional<ForeignTool> tool = name.isEmpty()
                ? ForeignTool.of(raws.stream().map(Raw::name).toList(), tools)
                : tools.stream().filter(each -> plain(each.name()).equals(plain(name))).findFirst();
        return new ForeignFile(tool.orElseThrow(() -> new ConfigException(new Problem(name.isEmpty() ? "file" : "tool",
                name.isEmpty() ? "keys of an unknown tool" : Show.quoted(name),
                "a configuration of " + String.join(", ", names), file.toString(),
                "Files of TRL and Hone need no conversion: hone sft " + file + "."))), raws);
    }

    /** Replaces names from the tool's list of data sets by files or hub names. */
    private static List<Raw> resolved(List<Raw> raws, Path file) {
        Map<String, String> texts = new HashMap<>();
        raws.forEach(raw -> {
            if (raw.value() instanceof Value.Scalar(Value.Kind _, String text)) { texts.put(raw.name(), text); }
        });
        if (DATA.stream().noneMatch(texts::containsKey)) { return raws; }
        Optional<DataIndex> index = DataIndex.find(file, Optional.ofNullable(texts.get("dataset_dir")));
        return index.isEmpty()
                ? raws
                : raws.stream().map(raw -> DATA.contains(raw.name()) && texts.containsKey(raw.name())
                        ? new Raw(raw.name(),
                                new Value.Scalar(Value.Kind.TEXT, index.get().resolve(Objects.requireNonNull(
                                        texts.get(raw.name())))),
                                raw.where())
                        : raw).toList();
    }

    /** Converts numbers of older YAML versions, such as {@code 500_000}. */
    private static Value number(Value value) {
        return value instanceof Value.Scalar(Value.Kind kind, String text) && text.matches("\\d[\\d_]*_[\\d_]*")
                ? new Value.Scalar(Value.Kind.NUMBER, text.replace("_", ""))
                : value;
    }

    private static String plain(String name) { return name.toLowerCase(Locale.ROOT).replaceAll("[^a-z]", ""); }

    public String tool() { return tool.name(); }

    /** The command that the file belongs to; {@code sft} if it names none. */
    public String command() {
        Keys chosen = new Keys(List.of(Chosen.class));
        return tool.dialect().translate(raws, chosen).raws().stream().map(Raw::value)
                .filter(Value.Scalar.class::isInstance).map(value -> ((Value.Scalar) value).text())
                .reduce((first, last) -> last).orElse("sft");
    }

    private List<Raw> withDefaults() {
        List<Raw> all = new ArrayList<>();
        tool.dialect().defaults(command()).forEach((key, value) -> {
            if (raws.stream().noneMatch(raw -> tool.dialect().synonyms(key, raw.name()))) {
                all.add(new Raw(key, Value.of(value), "default of " + tool.name() + ", " + key));
            }
        });
        all.addAll(raws);
        return all;
    }

    /** @param reader of the command's settings */
    public Converted convert(ConfigReader reader) {
        Keys keys = reader.described();
        Dialect.Translation translated = tool.dialect().translate(withDefaults(), keys);
        Dialect.Translation translation = reader.translate(translated.raws());
        List<Problem> missing = new ArrayList<>(translated.refused());
        missing.addAll(translation.refused());
        StringBuilder yaml = new StringBuilder();
        for (Raw raw : translation.raws()) {
            KeySpec key = keys.find(raw.name()).orElseThrow();
            try {
                Object read = key.read(raw);
                Object value = key.type().writer()
                        .apply(read instanceof Optional<?> maybe ? maybe.orElseThrow() : read);
                yaml.append(commented(ConfigWriter.yaml(Map.of(key.name(), value)), origin(raw)));
            } catch (ConfigException wrong) {
                missing.addAll(wrong.problems());
            }
        }
        Set<String> found = missing.stream().map(Problem::key).collect(Collectors.toSet());
        reader.mistakes(translation.raws()).stream().filter(problem -> found.add(problem.key())).forEach(missing::add);
        return new Converted(yaml.toString(), List.copyOf(missing),
                Stream.concat(translated.notes().stream(), translated.later().stream()).toList());
    }

    /** The line and key of a setting's source. */
    private String origin(Raw made) {
        String line = made.where().replaceFirst(".*:(\\d+)$", "line $1");
        return raws.stream().filter(raw -> raw.where().equals(made.where())).map(raw -> line + ", " + raw.name())
                .findFirst().orElse(line);
    }

    /** Adds a comment after the first line, or before it if the value is a block. */
    private static String commented(String yaml, String comment) {
        int end = yaml.indexOf('\n');
        String first = yaml.substring(0, end);
        return first.matches(".*: [|>].*")
                ? "# " + comment + "\n" + yaml
                : String.format(Locale.ROOT, "%-44s # %s%s", first, comment, yaml.substring(end));
    }

    /** The flags of the training command in a script, with the script's variables replaced. */
    private static List<Raw> script(Path file) {
        List<Raw> raws = new ArrayList<>();
        Map<String, String> variables = new HashMap<>();
        int number = 0;
        int begun = 0;
        Optional<String> flag = Optional.empty();
        List<String> values = new ArrayList<>();
        String place = "";
        for (String line : YamlFile.lines(file)) {
            number++;
            Matcher assignment = ASSIGNMENT.matcher(line.strip());
            if (line.strip().startsWith("#")) { continue; }
            if (assignment.matches()) {
                variables.put(assignment.group(1), assignment.group(2).replaceAll("^[\"']|[\"']$", ""));
                continue;
            }
            for (String word : words(line, variables)) {
                Matcher next = FLAG.matcher(word);
                if (TRAINER.matcher(word).matches()) {
                    raws.subList(begun, raws.size()).clear(); // earlier flags belong to the launcher
                    raws.add(new Raw("trainer", Value.loose(word), file + ":" + number));
                    flag = Optional.empty();
                } else if (next.matches()) {
                    add(raws, flag, values, place);
                    flag = Optional.of(next.group(1).replace('-', '_'));
                    values = new ArrayList<>(Optional.ofNullable(next.group(2)).stream().toList());
                    place = file + ":" + number;
                } else {
                    values.add(word);
                }
            }
            if (!line.stripTrailing().endsWith("\\")) {
                add(raws, flag, values, place);
                flag = Optional.empty();
                if (raws.size() > 1 && raws.stream().anyMatch(raw -> raw.name().equals("trainer"))) { break; }
                begun = raws.size();
            }
        }
        return raws;
    }

    private static void add(List<Raw> raws, Optional<String> flag, List<String> values, String place) {
        flag.ifPresent(name -> raws.add(new Raw(name,
                Value.loose(values.isEmpty() ? "true" : String.join(",", values)), place)));
        values.clear();
    }

    private static List<String> words(String line, Map<String, String> variables) {
        return WORD.matcher(line.stripTrailing().replaceFirst("\\\\$", "")).results()
                .map(word -> Stream.of(1, 2, 3).map(word::group).filter(Objects::nonNull).findFirst().orElse(""))
                .map(word -> Pattern.compile("\\$\\{?(\\w+)}?").matcher(word).replaceAll(variable -> Matcher
                        .quoteReplacement(variables.getOrDefault(variable.group(1), variable.group()))))
                .toList();
    }
}
