package dev.hone.config;

import module java.base;

/** Creates records from raw keys and collects all mistakes. */
final class Binder {
    private final Keys keys;
    private final Dialect dialect;
    private final Defaults defaults;
    private final List<Problem> problems;
    private final List<String> notes = new ArrayList<>();
    private final List<String> later = new ArrayList<>();
    private final Map<String, Raw> given = new HashMap<>();
    /** The keys as the sources have them, before those of another tool are translated. */
    private final Map<String, Raw> written = new HashMap<>();
    private final Map<String, Object> values = new HashMap<>();
    private final Map<Class<? extends Record>, Record> records = new LinkedHashMap<>();
    /** Whether a source belongs to another tool and was skipped, so that missing keys are not reported. */
    private boolean foreign;
    private UnaryOperator<String> syntax = key -> "--" + key + " or as " + key + ": in the configuration file";

    Binder(Keys keys, Dialect dialect, Defaults defaults, List<Problem> problems) {
        this.keys = keys;
        this.dialect = dialect;
        this.defaults = defaults;
        this.problems = new ArrayList<>(problems);
    }

    /** @param written shows how the user sets a key, for the advice on a missing one */
    Binder withSyntax(UnaryOperator<String> written) {
        syntax = written;
        return this;
    }

    /** Adds the keys of a source; they override those of earlier sources. */
    Binder take(List<Raw> source) {
        Optional<Problem> other = ForeignTool.problem(source, keys, dialect);
        if (other.isPresent()) {
            problems.add(other.get());
            foreign = true;
            return this;
        }
        source.stream().filter(raw -> keys.find(raw.name()).isEmpty()).forEach(raw -> written.put(raw.name(), raw));
        Map<KeySpec, List<Raw>> known = new LinkedHashMap<>();
        Dialect.Translation translation = dialect.interpret(source, keys, given);
        problems.addAll(translation.refused());
        notes.addAll(translation.notes());
        later.addAll(translation.later());
        for (Raw raw : translation.raws()) {
            keys.find(raw.name()).ifPresentOrElse(key -> known.computeIfAbsent(key, k -> new ArrayList<>()).add(raw),
                    () -> problems.add(unknown(raw)));
        }
        known.forEach((key, all) -> {
            List<Raw> nonEmpty = all.stream().filter(raw -> !(raw.value() instanceof Value.Nothing)).toList();
            List<Raw> raws = nonEmpty.isEmpty() ? all : nonEmpty;
            if (nonEmpty.size() > 1) { problems.add(repeated(key, raws)); }
            given.put(key.name(), raws.getLast());
        });
        return this;
    }

    /**
     * Adds the keys of the files in their order, then those of the named blocks.
     *
     * @return whether all files could be read
     */
    boolean take(List<Path> files, List<String> blocks) {
        int before = problems.size();
        List<List<Raw>> sources = sources(files, blocks);
        boolean complete = problems.size() == before;
        sources.forEach(this::take);
        return complete;
    }

    /** The keys of files and blocks; later sources override earlier ones. */
    private List<List<Raw>> sources(List<Path> files, List<String> blocks) {
        List<List<Raw>> sources = new ArrayList<>();
        boolean complete = true;
        Map<String, List<List<Raw>>> sections = new LinkedHashMap<>();
        for (Path file : files) {
            try {
                YamlFile.Blocks read = YamlFile.blocks(file);
                Set<String> apart = new LinkedHashSet<>(blocks.isEmpty() ? Set.of() : read.sections().keySet());
                apart.removeIf(name -> keys.find(name).isPresent() || dialect.knows(name));
                apart.forEach(name -> sections.computeIfAbsent(name, each -> new ArrayList<>())
                        .add(read.sections().get(name)));
                sources.add(read.raws().stream().filter(raw -> !apart.contains(raw.name())).toList());
            } catch (ConfigException unreadable) {
                problems.addAll(unreadable.problems());
                complete = false;
            }
        }
        for (String block : blocks) {
            sources.addAll(sections.getOrDefault(block, List.of()));
            if (!sections.containsKey(block) && complete) {
                problems.add(new Problem(Arguments.FILE_KEY, Show.quoted(block), sections.isEmpty()
                        ? "a file with blocks, each a name with keys below it"
                        : "a block of the configuration: " + String.join(", ", sections.keySet()),
                        files.stream().map(Path::toString).collect(Collectors.joining(", ")),
                        Nearest.of(block, sections.keySet()).map(near -> "Did you mean " + near + "?").orElse("")));
            }
        }
        return sources;
    }

    /**
     * All keys of a command line and its files, including unknown ones. If several sources have a key, the last one
     * counts.
     *
     * @throws ConfigException if a file cannot be read
     */
    List<Raw> rawKeys(Arguments arguments) {
        List<List<Raw>> sources = new ArrayList<>(sources(arguments.files(), arguments.blocks()));
        sources.add(arguments.flags());
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        Map<String, List<Raw>> last = new LinkedHashMap<>();
        for (List<Raw> source : sources) {
            last.putAll(source.stream()
                    .map(raw -> keys.find(raw.name()).map(key -> new Raw(key.name(), raw.value(), raw.where()))
                            .orElse(raw))
                    .collect(Collectors.groupingBy(Raw::name, LinkedHashMap::new, Collectors.toList())));
        }
        return last.values().stream().flatMap(List::stream).toList();
    }

    /** @param complete whether every source could be read; if not, missing keys are not reported */
    Config bind(boolean complete) {
        given.values().removeIf(raw -> raw.value() instanceof Value.Nothing);
        keys.all().stream().filter(key -> !key.setting().others().isEmpty()).forEach(key -> {
            if (key.type().many()) {
                passOthers(key);
            } else {
                passService(key);
            }
        });
        Keys usual = keys.with(defaults.of(name -> Optional.ofNullable(given.getOrDefault(name, written.get(name)))
                .map(raw -> raw.value() instanceof Value.Scalar scalar
                        ? ValueType.fromHome(scalar.text())
                        : raw.value().display())));
        for (KeySpec key : usual.all()) { read(key, complete); }
        usual.groups().forEach(this::construct);
        if (!problems.isEmpty()) { throw new ConfigException(problems); }
        Map<String, String> origins = new LinkedHashMap<>();
        keys.all().stream().filter(key -> given.containsKey(key.name()))
                .forEach(key -> origins.put(key.name(), where(key)));
        return new Config(records, notes, later, origins);
    }

    /** Moves a value that names a service instead of a path to the key in {@link Setting#others}. */
    private void passService(KeySpec key) {
        Raw raw = given.get(key.name());
        if (raw == null || !(raw.value() instanceof Value.Scalar scalar)
                || !scalar.text().matches("(?s)\\s*\\w+(://|\\s*\\(.*(=|://)).*")) {
            return;
        }
        given.remove(key.name());
        Raw other = given.put(key.setting().others(), raw);
        if (other != null && !(other.value() instanceof Value.Scalar empty && empty.text().isEmpty())) {
            problems.add(repeated(key, List.of(raw, other)));
        }
    }

    /** Moves the entries of a list that are no constants of its enum to the key in {@link Setting#others}. */
    private void passOthers(KeySpec key) {
        Raw raw = given.get(key.name());
        if (raw == null || !(raw.value() instanceof Value.Scalar || raw.value() instanceof Value.Items)) { return; }
        Map<Boolean, List<Value>> known = ValueType.entries(raw.value(), "").stream()
                .collect(Collectors.partitioningBy(key.type()::accepts));
        List<Value> others = new ArrayList<>(known.getOrDefault(false, List.of()));
        if (others.isEmpty()) { return; }
        String receiver = key.setting().others();
        Optional.ofNullable(given.get(receiver))
                .ifPresent(earlier -> others.addAll(ValueType.entries(earlier.value(), "")));
        given.put(key.name(), new Raw(key.name(), new Value.Items(known.getOrDefault(true, List.of())), raw.where()));
        given.put(receiver, new Raw(receiver, new Value.Items(others), raw.where()));
    }

    private void read(KeySpec key, boolean complete) {
        Raw raw = given.get(key.name());
        if (raw == null) {
            key.fallback().ifPresent(value -> values.put(key.name(), value));
            if (key.required() && complete && !foreign) {
                problems.add(new Problem(key.name(), "no value", key.type().expected(), "",
                        "Give it as " + syntax.apply(key.name()) + ". " + key.sentence()));
            }
            return;
        }
        try {
            values.put(key.name(), key.read(raw));
        } catch (ConfigException wrong) {
            problems.addAll(wrong.problems());
        }
    }

    private void construct(Keys.Group group) {
        if (!group.keys().stream().allMatch(key -> values.containsKey(key.name()))) { return; }
        try {
            records.put(group.type(), group.create(group.keys().stream().map(this::value).toArray()));
        } catch (ConfigException refused) {
            refused.problems().forEach(problem -> problems.add(
                    problem.where().isEmpty()
                            ? problem.at(keys.find(problem.key()).map(this::where).orElse(""))
                            : problem));
        } catch (IllegalArgumentException refused) {
            problems.add(rejected(group, refused));
        }
    }

    /**
     * Exceptions of constructors have no key: this uses the keys that the message mentions, otherwise those that the
     * user has set.
     */
    private Problem rejected(Keys.Group group, IllegalArgumentException refused) {
        String message = String.valueOf(refused.getMessage());
        List<String> words = List.of(message.split("[^A-Za-z0-9_]+"));
        List<KeySpec> mentioned = group.keys().stream()
                .filter(key -> words.contains(key.name()) || words.contains(key.component().getName())).toList();
        List<KeySpec> givenKeys = group.keys().stream().filter(key -> given.containsKey(key.name())).toList();
        List<KeySpec> blamed = !mentioned.isEmpty() ? mentioned : !givenKeys.isEmpty() ? givenKeys : group.keys();
        return new Problem(listed(blamed, KeySpec::name),
                listed(blamed, key -> key.name() + " = " + Show.value(value(key))), "compatible values",
                listed(blamed, this::where), message.endsWith(".") ? message : message + ".");
    }

    private static String listed(List<KeySpec> keys, Function<KeySpec, String> text) {
        return keys.stream().map(text).distinct().collect(Collectors.joining(", "));
    }

    private Object value(KeySpec key) { return Objects.requireNonNull(values.get(key.name())); }

    private String where(KeySpec key) {
        return Optional.ofNullable(given.get(key.name())).map(Raw::where).orElse("default");
    }

    private Problem unknown(Raw raw) {
        String name = Show.shorten(raw.name());
        return new Problem(name, "an unknown key", "a key of this command", raw.where(), adviceForUnknown(raw, name));
    }

    private String adviceForUnknown(Raw raw, String name) {
        if (raw.value() instanceof Value.Entries(Map<String, Value> entries, Map<String, String> _)) {
            List<String> inside = entries.keySet().stream().filter(each -> keys.find(each).isPresent()).toList();
            if (!inside.isEmpty()) {
                return "Keys are not nested: write " + String.join(", ", inside) + " at the top level, or choose this"
                        + " block with --config FILE " + name + ".";
            }
        }
        return ForeignTool.advice(raw.name(), keys, dialect)
                .or(() -> keys.nearest(raw.name()).map(near -> "Did you mean " + near + "?"))
                .orElse("Hone has no setting of this name. Without it the result may differ: look in --help for a"
                        + " similar setting.");
    }

    private static Problem repeated(KeySpec key, List<Raw> raws) {
        String written = raws.stream().map(raw -> raw.value().display()).collect(Collectors.joining(" and "));
        String where = raws.stream().map(Raw::where).collect(Collectors.joining(" and "));
        return new Problem(key.name(), raws.size() + " values, " + written, "one value", where,
                key.type().many() ? "Write all entries after one key." : "Keep one of them.");
    }
}
