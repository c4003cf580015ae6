import module java.base;
import java.lang.classfile.AttributedElement;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.MethodTransform;
import java.lang.classfile.attribute.SourceFileAttribute;
import java.lang.reflect.AccessFlag;

/**
 * Writes the public API of a build as a jar of classes without method bodies, which later builds are compared with. It
 * holds the types of {@code types.txt} and {@code internal-types.txt}, and their supertypes. To write
 * it after {@code ./mvnw package}:
 *
 * <pre>
 * java packaging/compat/api/Baseline.java packaging/compat/api MODULE/target/classes …
 * </pre>
 *
 * <p>Constructors of records with settings are left out. Such records gain a component with each new setting, and programs
 * create them by the names of the settings. Methods marked {@code @Internal} are left out too.
 */
final class Baseline {
    private static final ClassFile FORMAT = ClassFile.of(ClassFile.DebugElementsOption.DROP_DEBUG,
            ClassFile.ConstantPoolSharingOption.NEW_POOL);
    private static final FileTime TIME = FileTime.from(Instant.parse("2026-01-01T00:00:00Z"));

    private Baseline() {}

    public static void main(String[] args) throws IOException {
        if (args.length < 2) {
            System.err.println("Found " + args.length + " arguments, expected the folder api and folders of classes.");
            System.exit(2);
        }
        Set<String> types = new HashSet<>(Files.readAllLines(Path.of(args[0], "types.txt")));
        types.addAll(Files.readAllLines(Path.of(args[0], "internal-types.txt")));
        Path baseline = Path.of(args[0], "baseline.jar");
        Map<String, ClassModel> all = new HashMap<>();
        for (String folder : List.of(args).subList(1, args.length)) {
            try (Stream<Path> files = Files.walk(Path.of(folder))) {
                for (Path file : files.filter(path -> path.toString().endsWith(".class")).toList()) {
                    ClassModel model = FORMAT.parse(file);
                    all.put(model.thisClass().asInternalName(), model);
                }
            }
        }
        SortedMap<String, ClassModel> api = new TreeMap<>();
        all.forEach((name, model) -> {
            if (types.contains(name.replace('/', '.')) && isReachable(model, all)) { add(model, all, api); }
        });
        try (ZipOutputStream jar = new ZipOutputStream(Files.newOutputStream(baseline))) {
            jar.setLevel(Deflater.BEST_COMPRESSION);
            for (Map.Entry<String, ClassModel> type : api.entrySet()) {
                jar.putNextEntry(new ZipEntry(type.getKey() + ".class").setLastModifiedTime(TIME));
                jar.write(signatures(type.getValue()));
            }
        }
        System.out.println(api.size() + " classes in " + baseline);
    }

    /** Adds a type with its supertypes, whose members it inherits. */
    private static void add(ClassModel type, Map<String, ClassModel> all, Map<String, ClassModel> api) {
        if (api.put(type.thisClass().asInternalName(), type) != null) { return; }
        Stream.concat(type.superclass().stream(), type.interfaces().stream())
                .map(it -> all.get(it.asInternalName()))
                .filter(Objects::nonNull).forEach(parent -> add(parent, all, api));
    }

    /** A type in an interface is always public, but programs can name it only if they can name the interface. */
    private static boolean isReachable(ClassModel type, Map<String, ClassModel> all) {
        String name = type.thisClass().asInternalName();
        ClassModel outer = all.get(name.substring(0, Math.max(0, name.lastIndexOf('$'))));
        return isVisible(type) && (outer == null || isReachable(outer, all));
    }

    private static boolean isVisible(ClassModel type) {
        return type.findAttribute(Attributes.innerClasses()).stream().flatMap(it -> it.classes().stream())
                .filter(it -> it.innerClass().equals(type.thisClass())).findFirst()
                .map(it -> isVisible(it.flags())).orElse(isVisible(type.flags().flags()));
    }

    private static byte[] signatures(ClassModel model) {
        boolean settings = model.findAttribute(Attributes.record()).stream().flatMap(it -> it.components().stream())
                .anyMatch(it -> isAnnotated(it, "Setting"));
        MethodTransform signature = (method, element) -> {
            if (!(element instanceof CodeModel)) { method.with(element); }
        };
        ClassTransform api = (type, element) -> {
            switch (element) {
                case MethodModel method -> {
                    boolean constructor = method.methodName().equalsString("<init>");
                    // japicmp takes a class without constructors for one that programs can extend
                    boolean needed = isVisible(method.flags().flags()) && !isAnnotated(method, "Internal")
                            || constructor && !model.flags().has(AccessFlag.FINAL);
                    if (needed && !(settings && constructor)) { type.transformMethod(method, signature); }
                }
                case FieldModel field -> {
                    if (isVisible(field.flags().flags())) { type.with(field); }
                }
                case SourceFileAttribute source -> {
                }
                default -> type.with(element);
            }
        };
        return FORMAT.transformClass(model, api);
    }

    private static boolean isAnnotated(AttributedElement element, String annotation) {
        return element.findAttribute(Attributes.runtimeVisibleAnnotations()).stream()
                .flatMap(it -> it.annotations().stream())
                .anyMatch(it -> it.className().stringValue().startsWith("Ldev/hone/config/" + annotation));
    }

    private static boolean isVisible(Set<AccessFlag> flags) {
        return (flags.contains(AccessFlag.PUBLIC) || flags.contains(AccessFlag.PROTECTED))
                && !flags.contains(AccessFlag.SYNTHETIC);
    }
}
