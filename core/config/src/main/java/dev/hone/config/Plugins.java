package dev.hone.config;

import module java.base;

/** Finds the {@link Plugin}s on the class path. */
public final class Plugins {
    private static final Pattern NAME = Pattern.compile("[A-Za-z][\\w+-]*");

    private Plugins() {}

    /**
     * Creates all plug-ins of a type.
     *
     * @param builtIn names that plug-ins of this type must not have
     * @return the plug-ins, sorted by name
     * @throws PluginException if one of them cannot be loaded, or if its name is invalid or taken
     */
    public static <P extends Plugin> SortedMap<String, P> load(Class<P> type, Collection<String> builtIn) {
        ClassLoader loader = Objects.requireNonNullElse(Thread.currentThread().getContextClassLoader(),
                type.getClassLoader());
        SortedMap<String, P> found = new TreeMap<>();
        for (P plugin : create(type, loader)) {
            String name = name(plugin);
            P other = found.putIfAbsent(name, plugin);
            if (other != null) {
                throw new PluginException("two plug-ins are called " + name + ": " + place(other.getClass()) + " and "
                        + place(plugin.getClass()) + ". Rename one of them, or remove its jar from the class path.",
                        null);
            }
            if (builtIn.contains(name)) {
                throw refuse(plugin, "is called " + name + ", a name that Hone uses itself. Rename it.");
            }
        }
        return found;
    }

    /** The jar or folder that contains a class. */
    public static String jar(Class<?> type) {
        CodeSource source = type.getProtectionDomain().getCodeSource();
        return source == null || source.getLocation() == null ? "an unknown jar" : file(source.getLocation());
    }

    /**
     * Creates the exception for a plug-in that Hone cannot use.
     *
     * @param problem completes "the plug-in CLASS in JAR …", with the remedy
     */
    public static PluginException refuse(Plugin plugin, String problem) {
        return new PluginException("the plug-in " + place(plugin.getClass()) + " " + problem, null);
    }

    private static <P extends Plugin> List<P> create(Class<P> type, ClassLoader loader) {
        try {
            return ServiceLoader.load(type, loader).stream().map(Plugins::create).toList();
        } catch (ServiceConfigurationError | LinkageError failure) {
            throw unloadable("a plug-in in " + String.join(" or ", suspects(type, loader)), failure);
        }
    }

    private static <P extends Plugin> P create(ServiceLoader.Provider<P> provider) {
        try {
            if (!provider.type().getName().startsWith("dev.hone.")) { requireLinked(provider.type()); }
            return provider.get();
        } catch (ServiceConfigurationError | LinkageError | ClassNotFoundException | IOException failure) {
            throw unloadable("the plug-in " + place(provider.type()), failure);
        }
    }

    /**
     * Loads the classes that a plug-in mentions and that its helper classes use. The JVM would notice a missing one only in
     * the middle of a run. Libraries in the same jar are not followed, because they may have optional dependencies.
     */
    private static void requireLinked(Class<?> plugin) throws IOException, ClassNotFoundException {
        for (PoolEntry entry : constants(plugin)) { if (entry instanceof ClassEntry used) { load(used, plugin); } }
        Set<Class<?>> seen = new HashSet<>(Set.of(plugin));
        Deque<Class<?>> open = new ArrayDeque<>(seen);
        while (!open.isEmpty()) {
            for (PoolEntry entry : constants(open.pop())) {
                if (!(entry instanceof MemberRefEntry member)) { continue; }
                Class<?> used = load(member.owner(), plugin);
                boolean sameOrigin = maker(used).equals(maker(plugin)) && jar(used).equals(jar(plugin));
                if (sameOrigin && seen.add(used)) { open.push(used); }
            }
        }
    }

    private static Iterable<PoolEntry> constants(Class<?> type) throws IOException {
        try (InputStream bytes = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            return bytes == null ? List.of() : ClassFile.of().parse(bytes.readAllBytes()).constantPool();
        }
    }

    private static Class<?> load(ClassEntry type, Class<?> plugin) throws ClassNotFoundException {
        return Class.forName(type.asInternalName().replace('/', '.'), false, plugin.getClassLoader());
    }

    /** The first two parts of a package name, such as {@code com.example}. */
    private static List<String> maker(Class<?> type) {
        return Stream.of(type.getPackageName().split("\\.", -1)).limit(2).toList();
    }

    private static String name(Plugin plugin) {
        String name;
        try {
            name = plugin.name();
        } catch (RuntimeException | LinkageError failure) {
            throw unloadable("the plug-in " + place(plugin.getClass()), failure);
        }
        if (name == null || !NAME.matcher(name).matches()) {
            throw refuse(plugin, "has the name " + (name == null ? "null" : Show.quoted(name))
                    + ", expected a letter followed by letters, digits, _, + or -.");
        }
        return name;
    }

    private static PluginException unloadable(String plugin, Throwable failure) {
        Throwable cause = failure;
        while (cause.getCause() != null) { cause = cause.getCause(); }
        return new PluginException(plugin + (cause instanceof ClassNotFoundException
                ? " needs the class " + cause.getMessage() + ", which is missing. Add the jar with this class to the"
                        + " class path (HONE_CLASSPATH), or build the plug-in for this version of Hone."
                : " cannot be loaded: " + cause + ". Correct it, or remove its jar from the class path."), failure);
    }

    /** The jars that declare an unusable class for this type. {@link ServiceLoader} does not name them. */
    private static List<String> suspects(Class<?> type, ClassLoader loader) {
        String resource = "META-INF/services/" + type.getName();
        List<URL> all = loader.resources(resource).toList();
        List<URL> broken = all.stream().filter(list -> !isLoadable(list, type, loader)).toList();
        return (broken.isEmpty() ? all : broken).stream()
                .map(list -> file(list).replaceFirst("!?/" + Pattern.quote(resource) + "$", "")).toList();
    }

    private static boolean isLoadable(URL list, Class<?> type, ClassLoader loader) {
        try {
            URLConnection connection = list.openConnection();
            connection.setUseCaches(false); // a cached connection keeps the jar open
            try (InputStream text = connection.getInputStream()) {
                for (String line : new String(text.readAllBytes(), StandardCharsets.UTF_8).lines().toList()) {
                    String name = line.replaceFirst("#.*", "").strip();
                    if (name.isEmpty()) { continue; }
                    var _ = Class.forName(name, false, loader).asSubclass(type).getConstructor();
                }
            }
            return true;
        } catch (IOException | ReflectiveOperationException | ClassCastException | LinkageError broken) {
            return false;
        }
    }

    private static String place(Class<?> type) { return type.getName() + " in " + jar(type); }

    private static String file(URL url) {
        return URLDecoder.decode(url.getPath().replaceFirst("^file:", "").replace("+", "%2B"), StandardCharsets.UTF_8);
    }
}
