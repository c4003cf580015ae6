package dev.hone.config;

import module java.base;

/**
 * Reads records from YAML files and a command line. The keys of all records share one namespace. Flags override blocks,
 * blocks override files, and files override defaults; a later block or file overrides an earlier one. A {@link
 * ConfigException} lists all mistakes.
 */
public final class ConfigReader {
    private final Keys keys;
    private final Dialect dialect;
    private final Defaults defaults;
    private final List<Raw> presets;

    private ConfigReader(Keys keys, Dialect dialect, Defaults defaults, List<Raw> presets) {
        this.keys = keys;
        this.dialect = dialect;
        this.defaults = defaults;
        this.presets = presets;
    }

    /**
     * Creates a reader for these records.
     *
     * @throws IllegalArgumentException if a {@link Setting} is invalid or two records declare the same key, which is a
     *         bug in the program
     */
    public static ConfigReader of(List<? extends Class<? extends Record>> records) {
        LibraryCheck.require();
        return new ConfigReader(new Keys(records), Dialect.NONE, Defaults.NONE, List.of());
    }

    /** The same reader, which also accepts the keys of another tool. */
    public ConfigReader with(Dialect other) { return new ConfigReader(keys, other, defaults, presets); }

    /** The same reader with defaults that replace those of the records. */
    public ConfigReader with(Defaults other) { return new ConfigReader(keys, dialect, other, presets); }

    /**
     * The same reader with values that a program has chosen. All other sources override them. Unlike defaults, they
     * have an {@linkplain Config#origins origin}.
     */
    @Internal
    public ConfigReader preset(Map<String, ?> values, String origin) {
        List<Raw> all = new ArrayList<>(presets);
        values.forEach((key, value) -> all.add(new Raw(key, Value.of(value), origin)));
        return new ConfigReader(keys, dialect, defaults, all);
    }

    private Binder binder(List<Problem> problems) {
        Binder binder = new Binder(keys, dialect, defaults, problems);
        return presets.isEmpty() ? binder : binder.take(presets);
    }

    /** The keys for help texts, with the defaults that apply if the user sets no key. */
    Keys described() { return keys.with(defaults.of(name -> Optional.empty())); }

    @SafeVarargs
    @SuppressWarnings("varargs")
    public static ConfigReader of(Class<? extends Record>... records) { return of(Arrays.asList(records)); }

    /** Creates a record in code from plain values; missing keys have their defaults. */
    public static <R extends Record> R record(Class<R> type, Map<String, ?> values) {
        return of(List.of(type)).bind(values, "").get(type);
    }

    /** Validates records that were created in code: ranges, required texts, duplicate keys. */
    public static void check(Record... records) {
        of(Arrays.stream(records).map(Record::getClass).toList()).bind(ConfigWriter.toMap(records), "");
    }

    /**
     * Replaces the names of models and data sets in a record (see {@link Setting#names}). {@code names} maps each text
     * to one or several others.
     */
    public static <R extends Record> R renamed(R record, BiFunction<Setting.Names, String, List<String>> names) {
        if (!Keys.haveHubNames(record.getClass())) { return record; }
        Keys.Group group = Keys.of(record.getClass());
        @SuppressWarnings("unchecked") // the values come from a record of the same type
        R renamed = (R) group.create(group.keys().stream().map(key -> key.renamed(record, names)).toArray());
        return renamed;
    }

    /**
     * Parses {@code [FILE] [--key value …]}. Flags have the form {@code --learning_rate 1e-4} or {@code
     * --learning-rate=1e-4}; {@code --packing} without a value means true. Lists are several words or have commas.
     * {@code --config} takes one or several files, followed by the names of blocks in them.
     */
    public Config parse(List<String> args) { return parse(args, List.of(Arguments.FILE_KEY)); }

    /**
     * Parses a command line in which some keys need no flag: {@code rows.jsonl --model m}. Words without a flag fill
     * the keys {@code bare} in this order; a list takes all remaining words. {@code config} is the configuration file,
     * which must end in .yaml or .yml if there are other bare keys. Unknown bare keys are ignored.
     */
    public Config parse(List<String> args, List<String> bare) {
        Arguments arguments = Arguments.split(keys, args, bare);
        return parse(arguments, binder(arguments.problems()));
    }

    private static Config parse(Arguments arguments, Binder binder) {
        boolean complete = binder.take(arguments.files(), arguments.blocks());
        return binder.take(arguments.flags()).bind(complete);
    }

    /**
     * Parses flags that stand for options in another syntax, such as {@code length(target=3)}.
     *
     * @param syntax shows how the user sets a key, for the advice on a missing one
     */
    @Internal
    public Config parseOptions(List<String> flags, UnaryOperator<String> syntax) {
        Arguments arguments = Arguments.split(keys, flags, List.of());
        return parse(arguments, binder(arguments.problems()).withSyntax(syntax));
    }

    public Config read(Path file) {
        Binder binder = binder(List.of());
        return binder.bind(binder.take(List.of(file), List.of()));
    }

    /**
     * Reads plain values, as {@link ConfigWriter#toMap} and JSON parsers return them: Boolean, Number, String, List,
     * Map. Programs can also give paths, enum constants, durations and other collections.
     *
     * @param where source of the values for error messages; can be empty
     */
    public Config bind(Map<String, ?> values, String where) {
        List<Raw> raws = new ArrayList<>();
        values.forEach((key, value) -> raws.add(new Raw(key, Value.of(value), where)));
        return binder(List.of()).take(raws).bind(true);
    }

    /**
     * Reads one section of a {@link YamlFile.Staged}. It overrides the shared keys; shared keys that this reader does
     * not know are ignored.
     */
    public Config bind(YamlFile.Section section, YamlFile.Section shared) {
        return binder(List.of())
                .take(shared.raws().stream().filter(raw -> keys.find(raw.name()).isPresent()).toList())
                .take(section.raws()).bind(true);
    }

    /**
     * All keys of a command line and its file with their sources, including unknown ones, for use before the command is
     * known.
     *
     * @throws ConfigException for words that belong to no key, and for a file that cannot be read
     */
    public YamlFile.Section given(List<String> args, List<String> bare) {
        Arguments arguments = Arguments.split(keys, args, bare);
        return new YamlFile.Section(new Binder(keys, dialect, defaults, arguments.problems()).rawKeys(arguments),
                "command line");
    }

    /** Whether this reader knows a key and accepts the given value. */
    public boolean takes(YamlFile.Section given, String name) {
        Optional<KeySpec> key = keys.find(name);
        if (key.isEmpty()) { return false; }
        try {
            of(List.of(key.get().component().getDeclaringRecord().asSubclass(Record.class)))
                    .pick(new YamlFile.Section(
                            given.raws().stream().filter(raw -> raw.name().equals(name)).toList(), given.place()));
            return true;
        } catch (ConfigException refused) {
            return refused.problems().stream().noneMatch(problem -> problem.key().equals(name));
        }
    }

    /** Reads the keys that this reader knows and ignores all others. */
    public Config pick(YamlFile.Section given) {
        return bind(new YamlFile.Section(List.of(), given.place()), given);
    }

    /** The mistakes for those keys that this reader does not know. */
    @Internal
    public List<Problem> unknown(YamlFile.Section given) {
        return mistakes(given.raws().stream().filter(raw -> !knows(raw.name())).toList());
    }

    /** Translates values from the words of another tool. */
    Dialect.Translation translate(List<Raw> raws) { return dialect.interpret(raws, keys, Map.of()); }

    /** All mistakes in these keys, except missing keys. */
    List<Problem> mistakes(List<Raw> raws) {
        try {
            new Binder(keys, Dialect.NONE, defaults, List.of()).take(raws).bind(false);
            return List.of();
        } catch (ConfigException refused) {
            return refused.problems();
        }
    }

    /** Whether a name is a key, an alias, or a key of another tool that this reader accepts. */
    public boolean knows(String name) { return keys.find(name).isPresent() || dialect.knows(name); }

    public List<String> keys() { return keys.all().stream().map(KeySpec::name).toList(); }
}
