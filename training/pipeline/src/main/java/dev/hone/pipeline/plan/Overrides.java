package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.ConfigReader;
import dev.hone.config.Problem;
import dev.hone.config.YamlFile.Section;
import dev.hone.train.choice.TrainingChoice;
import dev.hone.train.run.Launcher;

/** Replaces settings of a pipeline: {@code key} in all stages that know it, {@code STAGE.key} in one stage. */
public final class Overrides {
    private static final Section NONE = Section.of(Map.of(), "");

    private final Section flags;
    private final List<String> words;
    private final Set<String> used = new HashSet<>();
    /** The values of data sets that each flag has replaced. */
    private final Map<String, Set<List<String>>> replaced = new TreeMap<>();

    /** @param words the same values as a command line, for display */
    public Overrides(Section flags, List<String> words) {
        this.flags = flags;
        this.words = List.copyOf(words);
    }

    public static Overrides of(Map<String, Object> values) {
        return new Overrides(Section.of(values, "Java program"), TrainingChoice.flags(values));
    }

    /** The flags that {@link #toMap} has given. */
    public static Overrides ofFlags(Map<String, Object> values) {
        Section flags = NONE;
        for (String key : values.keySet()) { flags = flags.with(key, Section.of(values, "flag --" + key), key); }
        return new Overrides(flags, TrainingChoice.flags(values));
    }

    /** The plain values by flag. */
    public Map<String, Object> toMap() {
        Map<String, Object> values = new LinkedHashMap<>();
        flags.keys().forEach(key -> values.putAll(NONE.with(key, flags, key).toMap()));
        return values;
    }

    /** The stages that flags of the form {@code STAGE.key} name. */
    public Stream<String> stages() {
        return flags.keys().stream().filter(flag -> flag.contains("."))
                .map(flag -> flag.substring(0, flag.lastIndexOf('.')).replace('_', '-'));
    }

    public List<String> words() { return words; }

    /** The same flags, before any stage has read them. */
    public Overrides unread() { return new Overrides(flags, words); }

    /** The same flags with further ones, to try their effect. */
    public Overrides with(Map<String, ?> values) {
        Section added = Section.of(values, "the pipeline's plan");
        Section changed = flags;
        for (String key : added.keys()) { changed = changed.with(key, added, key); }
        return new Overrides(changed, words);
    }

    /** Sets no value, but gives a file the keys of its masked URLs from these arguments. */
    public static Overrides ofUrlKeys(List<String> words) { return new Overrides(NONE, words); }

    /** Reports these keys as mistakes, if they are set for all stages. */
    public List<Problem> refuse(List<String> keys, String remedy) {
        used.addAll(keys);
        return keys.stream().filter(flags.keys()::contains).map(key -> flags.problem(key, "no value", remedy)).toList();
    }

    /** The value of a flag that the pipeline reads itself. */
    public Optional<String> take(String key) {
        used.add(key);
        return flags.text(key);
    }

    /** The key of a flag in a stage: the flag's name, or the part after {@code STAGE.}. */
    private static Optional<String> key(String flag, String stage) {
        int dot = flag.lastIndexOf('.');
        return dot < 0 || flag.substring(0, dot).equals(stage.replace('-', '_'))
                ? Optional.of(flag.substring(dot + 1))
                : Optional.empty();
    }

    /** Applies the flags for all stages to the shared keys of one stage. */
    Section shared(Section shared, ConfigReader reader) {
        Section changed = shared;
        for (String flag : flags.keys()) {
            if (!flag.equals("out") && knows(reader, flag)) { changed = set(changed, flag, flag, reader); }
        }
        return changed;
    }

    /**
     * The values for a stage without a file. Aliases are replaced by their keys. The stage of a later round, such as
     * {@code grpo-2}, also gets the values for the first one.
     *
     * @param unshared keys that apply only in the form {@code STAGE.key}
     */
    public Section values(String stage, ConfigReader reader, List<String> unshared) {
        // A gate's reader knows keys such as optim only as those of another tool, and would refuse them.
        List<String> ofTrainings = new ArrayList<>(Launcher.commonReader().keys());
        ofTrainings.removeIf(key -> !flags.keys().contains(key) || reader.keys().contains(canonical(key, reader)));
        Section shared = shared(NONE, reader).without(ofTrainings.toArray(String[]::new));
        for (String key : unshared) { shared = shared.without(spellings(shared, key, reader).toArray(String[]::new)); }
        Section given = own(stage, stage(stage.replaceFirst("-\\d+$", ""), shared, reader), reader);
        Section values = NONE;
        for (String key : given.keys()) { values = values.with(canonical(key, reader), given, key); }
        return values;
    }

    /** Applies the flags to a stage. A flag for all stages does not replace another stage's model or data. */
    Section stage(String name, Section stage, ConfigReader reader) {
        Section changed = stage;
        for (String flag : flags.keys()) {
            if (!knows(reader, flag)) { continue; }
            for (String key : spellings(stage, flag, reader)) {
                boolean refers = stage.texts(key).stream().anyMatch(PipelinePlan::isReference);
                if (refers && !key.equals(PipelineStage.THRESHOLD)) { continue; }
                if (PipelineStage.DATA.contains(canonical(key, reader))) {
                    replaced.computeIfAbsent(flag, _ -> new HashSet<>()).add(stage.texts(key));
                }
                changed = set(changed, flag, flag, reader);
            }
        }
        return own(name, changed, reader);
    }

    /** Applies the flags that name the stage. */
    private Section own(String name, Section stage, ConfigReader reader) {
        Section changed = stage;
        for (String flag : flags.keys()) {
            Optional<String> key = key(flag, name).filter(_ -> flag.contains("."));
            if (key.isPresent()) { changed = set(changed, key.get(), flag, reader); }
        }
        return changed;
    }

    private static boolean knows(ConfigReader reader, String key) {
        return reader.knows(key) || StageRanks.KEYS.contains(key);
    }

    private Section set(Section section, String key, String flag, ConfigReader reader) {
        used.add(flag);
        return section.without(spellings(section, key, reader).toArray(String[]::new)).with(key, flags, flag);
    }

    /** The keys of a section that are this key or one of its aliases. */
    private static List<String> spellings(Section section, String key, ConfigReader reader) {
        String wanted = canonical(key, reader);
        return section.keys().stream().filter(each -> canonical(each, reader).equals(wanted)).toList();
    }

    private static String canonical(String key, ConfigReader reader) {
        return reader.knows(key)
                ? reader.given(List.of("--" + key + "=x"), List.of()).keys().stream().findFirst().orElse(key)
                : key;
    }

    /** The flag that has set a key of a stage, for error messages. */
    Optional<String> place(String stage, String key) {
        return flags.keys().stream().filter(flag -> key(flag, stage).equals(Optional.of(key))).findFirst()
                .map(flag -> "flag --" + flag);
    }

    /** The mistakes in the flags, after all stages were read. */
    public List<Problem> problems(Collection<String> stages) {
        List<Problem> problems = new ArrayList<>();
        String names = String.join(", ", stages);
        flags.keys().stream().filter(flag -> !used.contains(flag)).forEach(flag -> problems.add(flags.problem(flag,
                "--key for a setting of at least one stage, or --STAGE.key for one of " + names,
                "hone help COMMAND lists the settings of a command.")));
        replaced.forEach((flag, values) -> {
            if (values.size() > 1) { // the evaluation would read the training data
                problems.add(flags.problem(flag, "--STAGE." + flag + ", because the stages read different data",
                        "The stages are " + names + "."));
            }
        });
        return problems;
    }
}
