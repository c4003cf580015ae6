package dev.hone.config;

import module java.base;
import org.snakeyaml.engine.v2.api.Load;
import org.snakeyaml.engine.v2.api.LoadSettings;
import org.snakeyaml.engine.v2.api.lowlevel.Compose;
import org.snakeyaml.engine.v2.api.lowlevel.Parse;
import org.snakeyaml.engine.v2.events.AliasEvent;
import org.snakeyaml.engine.v2.events.CollectionEndEvent;
import org.snakeyaml.engine.v2.events.CollectionStartEvent;
import org.snakeyaml.engine.v2.events.Event;
import org.snakeyaml.engine.v2.exceptions.Mark;
import org.snakeyaml.engine.v2.exceptions.MarkedYamlEngineException;
import org.snakeyaml.engine.v2.exceptions.YamlEngineException;
import org.snakeyaml.engine.v2.nodes.MappingNode;
import org.snakeyaml.engine.v2.nodes.Node;
import org.snakeyaml.engine.v2.nodes.NodeTuple;
import org.snakeyaml.engine.v2.nodes.ScalarNode;
import org.snakeyaml.engine.v2.nodes.SequenceNode;
import org.snakeyaml.engine.v2.nodes.Tag;
import org.snakeyaml.engine.v2.schema.CoreSchema;

/**
 * Reads the keys of a YAML 1.2 or JSON file with their line numbers and detects duplicate keys. Aliases and merged
 * sections ({@code <<}) are expanded up to a few thousand values. Deep nesting is rejected.
 */
public final class YamlFile {
    private static final int MOST_BYTES = 1 << 20;
    private static final int DEEPEST = 32;
    private static final int MOST_VALUES = 10_000;

    private final String label;
    private final LoadSettings settings;

    private YamlFile(Path file) {
        label = Show.clean(file.toString());
        settings = LoadSettings.builder().setSchema(new CoreSchema()).setAllowNonScalarKeys(true)
                .setCodePointLimit(MOST_BYTES).setMaxAliasesForCollections(MOST_VALUES).setLabel(label).build();
    }

    /** The top-level keys of a file, and the keys in each section. */
    record Blocks(List<Raw> raws, Map<String, List<Raw>> sections) {}

    static Blocks blocks(Path file) {
        YamlFile yaml = new YamlFile(file);
        Optional<Node> root = yaml.root(file);
        List<Raw> raws = root.map(yaml::pairs).orElse(List.of());
        Map<String, List<Raw>> sections = new LinkedHashMap<>();
        if (root.orElse(null) instanceof MappingNode mapping) {
            tuples(mapping).stream().filter(pair -> pair.getValueNode() instanceof MappingNode)
                    .forEach(pair -> sections.put(name(pair), yaml.pairs(pair.getValueNode())));
        }
        return new Blocks(raws, sections);
    }

    /**
     * A sequence of configurations with shared top-level keys. A {@link ConfigReader} interprets the keys later, when
     * it binds a section.
     */
    public record Staged(Section shared, List<Section> sections) {}

    /**
     * Reads a file with sections in the list {@code list}.
     *
     * @throws ConfigException for any other file
     */
    public static Staged staged(Path file, String list) {
        YamlFile yaml = new YamlFile(file);
        Node root = yaml.root(file).orElseThrow(() -> refuse("an empty file", "a list under " + list + ":",
                yaml.label, ""));
        List<Raw> top = yaml.pairs(root).stream().filter(raw -> !raw.name().equals(list)).toList();
        List<Node> lists = ((MappingNode) root).getValue().stream()
                .filter(pair -> pair.getKeyNode() instanceof ScalarNode key && key.getValue().equals(list))
                .map(NodeTuple::getValueNode).toList();
        if (lists.size() != 1 || !(lists.getFirst() instanceof SequenceNode items) || items.getValue().isEmpty()) {
            throw refuse(lists.size() == 1 ? yaml.value(lists.getFirst()).display() : lists.size() + " keys " + list,
                    "one key " + list + ": with a list whose items start with a dash", yaml.label, "");
        }
        return new Staged(new Section(top, yaml.label), items.getValue().stream()
                .map(item -> new Section(yaml.pairs(item), yaml.place(item.getStartMark()))).toList());
    }

    /** The lines of a text file, with the same checks as for YAML files. */
    static List<String> lines(Path file) { return new YamlFile(file).text(file).lines().toList(); }

    private Optional<Node> root(Path file) {
        String text = text(file);
        // JSON may be indented with tabs, which YAML forbids; JSON strings contain no tabs
        String yaml = text.stripLeading().startsWith("{") ? text.replace('\t', ' ') : text;
        try {
            boolean aliases = checkEvents(yaml);
            Optional<Node> root = new Compose(settings).composeString(yaml);
            if (aliases) { root.ifPresent(node -> size(node, new IdentityHashMap<>())); }
            return root;
        } catch (MarkedYamlEngineException wrong) {
            throw refuse(notYaml(wrong.getProblem()), "YAML or JSON with a key and its value on each line",
                    place(wrong.getProblemMark()), "Correct this line.");
        } catch (YamlEngineException wrong) {
            throw refuse(notYaml(String.valueOf(wrong.getMessage())), "YAML or JSON text", label, "Correct the file.");
        }
    }

    private static String notYaml(String words) { return "text that is not YAML (" + Show.shorten(words) + ")"; }

    private String text(Path file) {
        if (Files.isDirectory(file)) {
            throw refuse("a folder", "a YAML or JSON file", label, "Name the file inside it.");
        }
        if (!Files.exists(file)) {
            throw refuse("no such file", "a YAML or JSON file", label,
                    "Check the path; a configuration file is optional.");
        }
        try (InputStream stream = Files.newInputStream(file)) {
            byte[] bytes = stream.readNBytes(MOST_BYTES + 1);
            if (bytes.length > MOST_BYTES) {
                throw refuse("more than " + (MOST_BYTES >> 20) + " MiB", "a small YAML or JSON file", label,
                        "Check that this is a configuration file; give data files with the key data.");
            }
            String text = StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes)).toString();
            return text.startsWith("\uFEFF") ? text.substring(1) : text;
        } catch (CharacterCodingException wrong) {
            throw refuse("bytes that are not UTF-8", "UTF-8 text", label, "Save the file as UTF-8.");
        } catch (IOException wrong) {
            throw refuse("a file that cannot be read (" + wrong.getClass().getSimpleName() + ")", "a readable file",
                    label, "Check its permissions.");
        }
    }

    /**
     * Checks the nesting depth before composing, which is recursive.
     *
     * @return whether there are aliases
     */
    private boolean checkEvents(String yaml) {
        int depth = 0;
        boolean aliases = false;
        for (Event event : new Parse(settings).parseString(yaml)) {
            depth += event instanceof CollectionStartEvent ? 1 : event instanceof CollectionEndEvent ? -1 : 0;
            if (depth > DEEPEST) {
                throw refuse("more than " + DEEPEST + " nested levels", "flat keys", place(event.getStartMark()),
                        "Write every key at the top level.");
            }
            aliases |= event instanceof AliasEvent;
        }
        return aliases;
    }

    /** Counts the values in a node, including its aliases. Rejects recursive aliases and too many values. */
    private long size(Node node, Map<Node, Long> known) {
        Long before = known.putIfAbsent(node, -1L);
        if (before != null && before >= 0) { return before; }
        long size = before != null ? MOST_VALUES + 1 : 1 + switch (node) {
            case SequenceNode list -> list.getValue().stream().mapToLong(each -> size(each, known)).sum();
            case MappingNode mapping -> mapping.getValue().stream()
                    .mapToLong(pair -> size(pair.getKeyNode(), known) + size(pair.getValueNode(), known)).sum();
            default -> 0;
        };
        if (size > MOST_VALUES) {
            throw refuse("aliases that expand to more than " + MOST_VALUES + " values", "fewer",
                    place(node.getStartMark()),
                    "Write the values without aliases.");
        }
        known.put(node, size);
        return size;
    }

    /** The keys of a section, including keys merged by {@code <<} that the section does not have itself. */
    private static List<NodeTuple> tuples(MappingNode mapping) {
        List<NodeTuple> direct = new ArrayList<>();
        List<NodeTuple> merged = new ArrayList<>();
        for (NodeTuple pair : mapping.getValue()) {
            if (!name(pair).equals("<<")) {
                direct.add(pair);
            } else if (pair.getValueNode() instanceof MappingNode section) {
                merged.addAll(tuples(section));
            } else if (pair.getValueNode() instanceof SequenceNode list
                    && list.getValue().stream().allMatch(MappingNode.class::isInstance)) {
                list.getValue().forEach(section -> merged.addAll(tuples((MappingNode) section)));
            } else {
                direct.add(pair);
            }
        }
        Set<String> names = direct.stream().map(YamlFile::name).collect(Collectors.toSet());
        merged.stream().filter(pair -> names.add(name(pair))).forEach(direct::add);
        return direct;
    }

    private List<Raw> pairs(Node root) {
        if (root instanceof ScalarNode scalar && scalar.getTag().equals(Tag.NULL)) { return List.of(); }
        if (!(root instanceof MappingNode mapping)) {
            throw refuse(value(root).display(), "keys with values, such as learning_rate: 1e-5",
                    place(root.getStartMark()), "Write one key: value on each line.");
        }
        List<Raw> pairs = new ArrayList<>();
        for (NodeTuple pair : tuples(mapping)) {
            pairs.add(new Raw(name(pair), value(pair.getValueNode()), place(pair.getKeyNode().getStartMark())));
        }
        return pairs;
    }

    private static String name(NodeTuple pair) {
        return switch (pair.getKeyNode()) {
            case ScalarNode key -> key.getValue();
            case SequenceNode list -> "a list of " + list.getValue().size();
            default -> "a section";
        };
    }

    private Value value(Node node) {
        return switch (node) {
            case ScalarNode scalar -> scalar(scalar);
            case SequenceNode list -> new Value.Items(list.getValue().stream().map(this::value).toList());
            case MappingNode mapping -> {
                Map<String, Value> entries = new LinkedHashMap<>();
                Map<String, String> places = new HashMap<>();
                for (NodeTuple pair : tuples(mapping)) {
                    String name = name(pair);
                    places.put(name, place(pair.getKeyNode().getStartMark()));
                    Value former = entries.put(name, value(pair.getValueNode()));
                    if (former != null) { entries.put(name, new Value.Foreign("given twice")); }
                }
                yield new Value.Entries(entries, places);
            }
            default -> new Value.Foreign(node.getNodeType().toString());
        };
    }

    private static Value scalar(ScalarNode scalar) {
        Tag tag = scalar.getTag();
        String text = scalar.getValue();
        if (tag.equals(Tag.INT) || tag.equals(Tag.FLOAT)) {
            return new Value.Scalar(Value.Kind.NUMBER, text);
        } else if (tag.equals(Tag.BOOL)) {
            return new Value.Scalar(Value.Kind.TRUTH, text);
        } else if (tag.equals(Tag.NULL)) { return new Value.Nothing(); }
        boolean plain = tag.equals(Tag.STR) || tag.equals(Tag.ENV_TAG) || tag.equals(Tag.MERGE);
        return plain
                ? new Value.Scalar(Value.Kind.TEXT, text)
                : new Value.Foreign("a value with the tag " + tag.getValue());
    }

    private String place(Optional<Mark> mark) {
        return mark.map(each -> label + ":" + (each.getLine() + 1)).orElse(label);
    }

    private static ConfigException refuse(String found, String expected, String where, String advice) {
        return new ConfigException(new Problem("config", found, expected, where, advice));
    }

    /** Keys with their values and line numbers. */
    public static final class Section {
        private final List<Raw> raws;
        private final String place;

        Section(List<Raw> raws, String place) {
            this.raws = List.copyOf(raws);
            this.place = place;
        }

        /** The values of a program. As in flags, a single value gets the type of its setting. */
        @Internal
        public static Section of(Map<String, ?> values, String place) {
            return new Section(values.entrySet().stream().map(each -> {
                Value value = Value.of(each.getValue());
                return new Raw(each.getKey().replace('-', '_'),
                        value instanceof Value.Scalar scalar ? Value.loose(scalar.text()) : value, place);
            }).toList(), place);
        }

        /** Gives a key the value and the place that {@code name} has in another section. */
        @Internal
        public Section with(String key, Section other, String name) {
            return new Section(Stream.concat(without(key).raws.stream(),
                    other.find(name).map(raw -> new Raw(key, raw.value(), raw.where())).stream()).toList(), place);
        }

        /** Changes the texts of single values and of lists. */
        @Internal
        public Section mapTexts(UnaryOperator<String> change) {
            return new Section(
                    raws.stream().map(raw -> new Raw(raw.name(), mapTexts(raw.value(), change), raw.where())).toList(),
                    place);
        }

        private static Value mapTexts(Value value, UnaryOperator<String> change) {
            return switch (value) {
                case Value.Scalar(Value.Kind kind, String text) -> new Value.Scalar(kind, change.apply(text));
                case Value.Items(List<Value> items) ->
                    new Value.Items(items.stream().map(each -> mapTexts(each, change)).toList());
                default -> value;
            };
        }

        /** The values for {@link ConfigWriter#yaml}, without the keys that have none. */
        @Internal
        public Map<String, Object> toMap() {
            Map<String, Object> values = new LinkedHashMap<>();
            raws.forEach(raw -> plain(raw.value()).ifPresent(value -> values.put(raw.name(), value)));
            return values;
        }

        private static Optional<Object> plain(Value value) {
            return switch (value) {
                case Value.Scalar(Value.Kind kind, String text) ->
                    Optional.of(kind == Value.Kind.NUMBER || kind == Value.Kind.TRUTH
                            ? new Load(LoadSettings.builder().setSchema(new CoreSchema()).build()).loadFromString(text)
                            : text);
                case Value.Items(List<Value> items) ->
                    Optional.of(items.stream().flatMap(each -> plain(each).stream()).toList());
                case Value.Entries entries -> Optional.of(new Section(entries.values().entrySet().stream()
                        .map(each -> new Raw(each.getKey(), each.getValue(), "")).toList(), "").toMap());
                case Value.Time time -> plain(time.seconds());
                default -> Optional.empty();
            };
        }

        List<Raw> raws() { return raws; }

        public String place() { return place; }

        public List<String> keys() { return raws.stream().map(Raw::name).toList(); }

        /** The value of a key as text, if it is a single value. */
        public Optional<String> text(String key) {
            return find(key).filter(raw -> raw.value() instanceof Value.Scalar)
                    .flatMap(raw -> texts(key).stream().findFirst());
        }

        /** The values of a key as texts, for a single value or a list. */
        public List<String> texts(String key) {
            return find(key).stream().map(Raw::value).flatMap(
                    value -> value instanceof Value.Items(List<Value> items) ? items.stream() : Stream.of(value))
                    .filter(Value.Scalar.class::isInstance)
                    .map(each -> ValueType.fromHome(((Value.Scalar) each).text())).toList();
        }

        private Optional<Raw> find(String key) {
            return raws.stream().filter(raw -> raw.name().equals(key)).findFirst();
        }

        public Section without(String... keys) {
            List<String> left = List.of(keys);
            return new Section(raws.stream().filter(raw -> !left.contains(raw.name())).toList(), place);
        }

        /** Replaces the value of a key, which keeps its line number; a new key gets that of the section. */
        public Section with(String key, String value) {
            Raw raw = new Raw(key, Value.loose(value), find(key).map(Raw::where).orElse(place));
            List<Raw> all = new ArrayList<>(without(key).raws);
            all.add(raw);
            return new Section(all, place);
        }

        /** A mistake in the value of a key, or a missing key. */
        public Problem problem(String key, String expected, String advice) {
            Optional<Raw> raw = find(key);
            return new Problem(key, raw.map(found -> found.value().display()).orElse("nothing"), expected,
                    raw.map(Raw::where).orElse(place), advice);
        }
    }
}
