package dev.hone.architecture;

import module java.base;
import java.lang.classfile.Attributes;
import java.lang.reflect.AccessFlag;

/** Derives the promised types and members from the manual, the examples and the classes of a built clone. */
final class PublicApi {
    private static final Pattern CODE = Pattern.compile("```java\n(.*?)```|```.*?```|`([^`]+)`", Pattern.DOTALL);
    private static final Pattern WORD = Pattern.compile("\\w+");
    private static final Pattern MEMBER = Pattern.compile("(?:\\.|::)(\\w+)");
    private static final Pattern CREATED = Pattern.compile("new (?:\\w+\\.)*(\\w+)");
    private static final Pattern IMPORT = Pattern.compile("import (?:static )?(dev\\.hone\\.[a-z0-9.]*[A-Z]\\w*)");
    private static final Pattern TYPE = Pattern.compile("L(dev/hone/[\\w/$]+)");
    /** The manual uses these names for something else, such as a class of Spark or a column. */
    private static final Set<String> NAMESAKES = Stream.of("cli.Chat", "model.head.Pooling", "model.head.RewardModel",
            "objective.policy.Sft", "reward.judge.chat.ChatRequest", "serve.Response", "text.annotation.Item",
            "text.data.Dataset", "text.data.file.Row", "text.data.rating.Rating", "train.loop.Trainer")
            .map("dev.hone."::concat).collect(Collectors.toSet());
    /** The manual and the examples use these types without their full names. */
    private static final List<String> INDIRECT = Stream.of("train.run.TrainingJob$RunContext",
            "tensor.kernel.FusedCrossEntropy$Readings")
            .map("dev.hone."::concat).toList();

    private final Map<String, ClassModel> classes = new HashMap<>();
    /** The identifiers in the manual's code and in the examples, also as ".member" and "new Type". */
    private final Set<String> words = new HashSet<>();
    /** The types whose public members are all promised. */
    private final Set<String> whole = new HashSet<>();
    /** These types, and those in their signatures. Their components, constants and abstract methods are promised. */
    private final Set<String> complete = new HashSet<>();
    /** All promised types, except those that only enclose one. The members that the manual calls are promised. */
    private final Set<String> used = new HashSet<>();
    private final SortedMap<String, ClassModel> types = new TreeMap<>();

    PublicApi(Path clone) {
        modules(clone).map(module -> module.resolve("target/classes")).filter(Files::isDirectory)
                .flatMap(folder -> Project.files(folder, ".class").stream()).map(PublicApi::parse)
                .forEach(type -> classes.put(name(type.thisClass()), type));
        manual(clone).flatMap(page -> CODE.matcher(Project.read(page)).results())
                .flatMap(code -> Stream.of(code.group(1), code.group(2))).filter(Objects::nonNull)
                .forEach(this::addWords);
        classes.keySet().stream().filter(this::isNamed).forEach(whole::add);
        List<String> examples = Project.files(clone.resolve("examples"), ".java").stream()
                .filter(file -> !file.startsWith(clone.resolve("examples/src"))).map(Project::read).toList();
        examples.forEach(this::addWords);
        whole.forEach(this::add);
        INDIRECT.forEach(this::add);
        examples.stream().flatMap(example -> IMPORT.matcher(example).results()).forEach(it -> add(it.group(1)));
        List<ClassModel> shown = used.stream().map(types::get).toList();
        complete.addAll(whole);
        signatures(whole.stream().map(types::get).filter(Objects::nonNull), _ -> true).forEach(complete::add);
        signatures(shown.stream(), _ -> true).forEach(this::add);
        signatures(complete.stream().map(types::get).filter(Objects::nonNull), PublicApi::isAbstract)
                .forEach(this::add);
    }

    /** The promised types, by their binary names. */
    SortedMap<String, ClassModel> types() { return types; }

    /** Whether the module of a top-level package was built. Only some builds include all integrations. */
    boolean isBuilt(String type) {
        String root = type.replaceFirst("^(dev\\.hone\\.(?:[a-z0-9]+\\.)?).*", "$1");
        return classes.keySet().stream().anyMatch(name -> name.startsWith(root));
    }

    /** Whether programs may match the components or the cases of a type, or implement it. */
    boolean isComplete(String type) { return complete.contains(type); }

    /** Whether a method or a field of a promised type is promised. */
    boolean promises(ClassModel type, AttributedElement member) {
        return isShown(type, member) && signature(member).allMatch(types::containsKey);
    }

    static Stream<RecordComponentInfo> components(ClassModel type) {
        return type.findAttribute(Attributes.record()).stream().flatMap(record -> record.components().stream());
    }

    static boolean isAbstract(AttributedElement member) {
        return member instanceof MethodModel method && method.flags().has(AccessFlag.ABSTRACT);
    }

    static boolean holdsSettings(ClassModel type) {
        return components(type).anyMatch(component -> isAnnotated(component, "config/Setting"));
    }

    static String name(ClassEntry type) { return type.asInternalName().replace('/', '.'); }

    private boolean isShown(ClassModel type, AttributedElement member) {
        String owner = name(type.thisClass());
        if (!used.contains(owner) || isAnnotated(member, "config/Internal")) { return false; }
        boolean all = whole.contains(owner);
        if (member instanceof FieldModel field) {
            return isVisible(field.flags().flags()) && (all || words.contains("." + field.fieldName())
                    || isComplete(owner) && field.flags().has(AccessFlag.ENUM));
        }
        MethodModel method = (MethodModel) member;
        String name = method.methodName().stringValue();
        if (!isVisible(method.flags().flags())) { return false; }
        if (name.equals("<init>")) { // a record of settings gains a component with each new setting
            return !holdsSettings(type) && (all || words.contains("new " + simpleName(type)));
        }
        return all || words.contains("." + name) || isComplete(owner)
                && (isAbstract(method) || components(type).anyMatch(component -> component.name().equalsString(name)));
    }

    private List<String> signatures(Stream<ClassModel> owners, Predicate<AttributedElement> chosen) {
        return owners.flatMap(type -> Stream.<AttributedElement>concat(type.methods().stream(), type.fields().stream())
                .filter(chosen).filter(member -> isShown(type, member))).flatMap(PublicApi::signature).toList();
    }

    private static Stream<Path> modules(Path clone) {
        return Stream.concat(Stream.of("api", "serve").map(clone::resolve),
                Stream.of("core", "training", "integrations")
                        .flatMap(group -> Stream.of(clone.resolve(group).toFile().listFiles()).map(File::toPath)));
    }

    /** Without the pages on commands, and a baseline's page on the architecture, which is for contributors. */
    private static Stream<Path> manual(Path clone) {
        Stream<Path> pages = Stream.of("docs", "examples")
                .flatMap(folder -> Project.files(clone.resolve(folder), ".md").stream());
        return Stream.concat(pages, Stream.of("README.md", "README.zh-CN.md").map(clone::resolve))
                .filter(page -> !page.endsWith("architecture.md") && !page.endsWith("commands.md")
                        && !page.endsWith("reward-settings.md"));
    }

    private void addWords(String code) {
        WORD.matcher(code).results().map(MatchResult::group).forEach(words::add);
        MEMBER.matcher(code).results().forEach(it -> words.add("." + it.group(1)));
        CREATED.matcher(code).results().forEach(it -> words.add("new " + it.group(1)));
    }

    /** A class of the package {@code dev.hone} comes before a class of the same name in a module. */
    private boolean isNamed(String type) {
        String simple = type.substring(type.lastIndexOf('.') + 1);
        return isEntry(type) || words.contains(simple) && !NAMESAKES.contains(type)
                && !classes.containsKey("dev.hone." + simple);
    }

    private static boolean isEntry(String type) { return type.lastIndexOf('.') == "dev.hone".length(); }

    /** Adds a type with its supertypes, and its nested types that are shown. */
    private void add(String name) {
        ClassModel type = classes.get(name);
        if (type == null || !isReachable(type) || !used.add(name)) { return; }
        for (String each = name; !each.isEmpty(); each = outer(each)) { types.put(each, classes.get(each)); }
        Stream.concat(type.superclass().stream(), type.interfaces().stream()).map(PublicApi::name).forEach(this::add);
        type.findAttribute(Attributes.nestMembers()).stream().flatMap(nest -> nest.nestMembers().stream())
                .map(PublicApi::name).filter(it -> words.contains("." + it.substring(it.lastIndexOf('$') + 1)))
                .forEach(this::add);
    }

    /** Hone's types in the signature of a method or a field. */
    private static Stream<String> signature(AttributedElement member) {
        Utf8Entry plain = member instanceof MethodModel method
                ? method.methodType()
                : ((FieldModel) member).fieldType();
        return TYPE
                .matcher(member.findAttribute(Attributes.signature()).map(SignatureAttribute::signature).orElse(plain))
                .results().map(type -> type.group(1).replace('/', '.'));
    }

    /** A type in an interface is always public, but programs can name it only if they can name the interface. */
    private boolean isReachable(ClassModel type) {
        ClassModel outer = classes.get(outer(name(type.thisClass())));
        Set<AccessFlag> flags = type.findAttribute(Attributes.innerClasses()).stream()
                .flatMap(it -> it.classes().stream()).filter(it -> it.innerClass().equals(type.thisClass()))
                .findFirst().map(InnerClassInfo::flags).orElse(type.flags().flags());
        return isVisible(flags) && (outer == null || isReachable(outer));
    }

    private static String outer(String name) { return name.substring(0, Math.max(0, name.lastIndexOf('$'))); }

    private static String simpleName(ClassModel type) { return name(type.thisClass()).replaceFirst(".*[.$]", ""); }

    private static boolean isVisible(Set<AccessFlag> flags) {
        return (flags.contains(AccessFlag.PUBLIC) || flags.contains(AccessFlag.PROTECTED))
                && !flags.contains(AccessFlag.SYNTHETIC);
    }

    private static boolean isAnnotated(AttributedElement element, String annotation) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(it -> it.annotations().stream())
                .anyMatch(it -> it.className().equalsString("Ldev/hone/" + annotation + ";"));
    }

    private static ClassModel parse(Path file) {
        try {
            return ClassFile.of().parse(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
