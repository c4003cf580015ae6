package dev.hone.config;

import module java.base;

/** The keys of several records, in one namespace. */
final class Keys {
    /** A record's keys never change, and a run needs them dozens of times. */
    private static final ClassValue<Group> GROUPS = new ClassValue<>() {
        @Override protected Group computeValue(Class<?> type) {
            return new Group(type.asSubclass(Record.class),
                    Arrays.stream(type.getRecordComponents()).map(KeySpec::of).toList());
        }
    };

    private static final ClassValue<Boolean> HUB_NAMES = new ClassValue<>() {
        @Override protected Boolean computeValue(Class<?> type) {
            return Arrays.stream(type.getRecordComponents()).map(each -> each.getAnnotation(Setting.class))
                    .anyMatch(setting -> setting != null && setting.names() != Setting.Names.OTHER);
        }
    };

    private final List<Group> groups = new ArrayList<>();
    private final Map<String, KeySpec> byName = new LinkedHashMap<>();

    /** @throws IllegalArgumentException for an invalid declaration, or a key that is declared twice */
    Keys(List<? extends Class<? extends Record>> records) { this(records.stream().map(GROUPS::get)); }

    private Keys(Stream<Group> all) {
        all.forEach(groups::add);
        all().forEach(key -> add(key.name(), key));
        all().forEach(key -> key.aliases().forEach(alias -> add(alias, key)));
    }

    static Group of(Class<? extends Record> type) { return GROUPS.get(type); }

    /** Whether a key of a record names models or data sets. It also takes records without settings. */
    static boolean haveHubNames(Class<? extends Record> type) { return HUB_NAMES.get(type); }

    /** The same keys with other defaults; unknown names are ignored. */
    Keys with(Map<String, String> defaults) {
        if (defaults.isEmpty()) { return this; }
        Map<KeySpec, String> texts = new IdentityHashMap<>();
        defaults.forEach((name, text) -> find(name).ifPresent(key -> texts.put(key, text)));
        return new Keys(groups.stream().map(group -> new Group(group.type(), group.keys().stream()
                .map(key -> texts.containsKey(key) ? key.withDefault(texts.get(key)) : key).toList())));
    }

    record Group(Class<? extends Record> type, List<KeySpec> keys) {
        String heading() {
            SettingGroup given = type.getAnnotation(SettingGroup.class);
            return given == null ? Show.capital(Show.snake(type.getSimpleName()).replace('_', ' ')) : given.value();
        }

        /** Calls the canonical constructor, even if it is private, and passes on its exceptions. */
        Record create(Object... values) {
            try {
                Constructor<? extends Record> constructor = type.getDeclaredConstructor(
                        keys.stream().map(key -> key.component().getType()).toArray(Class[]::new));
                constructor.setAccessible(true);
                return constructor.newInstance(values);
            } catch (InvocationTargetException thrown) {
                if (thrown.getCause() instanceof RuntimeException refused) { throw refused; }
                throw new IllegalStateException("the constructor of " + type + " failed", thrown.getCause());
            } catch (ReflectiveOperationException impossible) {
                throw new IllegalStateException(type + " cannot be made", impossible);
            }
        }
    }

    private void add(String name, KeySpec key) {
        KeySpec other = byName.putIfAbsent(name, key);
        if (other != null) {
            throw new IllegalArgumentException("the key " + name + " is declared by " + owner(other) + " and by "
                    + owner(key) + ": expected every key and alias once among the records that are read together");
        }
    }

    private static String owner(KeySpec key) {
        return key.component().getDeclaringRecord().getSimpleName() + "." + key.component().getName();
    }

    List<Group> groups() { return groups; }

    List<KeySpec> all() { return groups.stream().flatMap(group -> group.keys().stream()).toList(); }

    Optional<KeySpec> find(String name) { return Optional.ofNullable(byName.get(name)); }

    /** The key that a misspelt name or alias probably means. */
    Optional<String> nearest(String name) {
        return Nearest.of(name, byName.keySet()).flatMap(this::find).map(KeySpec::name);
    }
}
