package dev.hone.installed;

import module java.base;
import java.lang.classfile.ClassFile;

/**
 * Finds the methods, fields and classes that compiled code uses, and that a class path lacks. A class counts only if
 * its package is there, because a missing package belongs to an optional library.
 */
final class Linkage implements AutoCloseable {
    private final URLClassLoader files;
    private final Set<String> packages = new HashSet<>();
    private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
    private final Map<String, Set<String>> members = new HashMap<>();

    Linkage(List<Path> classPath) throws IOException {
        List<URL> entries = new ArrayList<>();
        for (Path jar : classPath) {
            entries.add(jar.toUri().toURL());
            try (ZipFile zip = new ZipFile(jar.toFile())) {
                zip.stream().map(ZipEntry::getName).filter(name -> name.endsWith(".class"))
                        .forEach(name -> packages.add(packageOf(name)));
            }
        }
        files = new URLClassLoader(entries.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    private static String packageOf(String name) { return name.substring(0, name.lastIndexOf('/') + 1); }

    /** What a jar lacks, each as {@code user -> class.member}. */
    SortedSet<String> missing(Path jar) throws IOException {
        SortedSet<String> missing = new TreeSet<>();
        try (JarFile zip = new JarFile(jar.toFile(), false, ZipFile.OPEN_READ, Runtime.version())) {
            for (JarEntry entry : zip.versionedStream().toList()) {
                if (!entry.getName().endsWith(".class")) { continue; }
                ClassModel user = ClassFile.of().parse(zip.getInputStream(entry).readAllBytes());
                for (PoolEntry constant : user.constantPool()) {
                    missing(constant).ifPresent(name -> missing.add(user.thisClass().asInternalName() + " -> " + name));
                }
            }
        }
        return missing;
    }

    private Optional<String> missing(PoolEntry constant) {
        if (constant instanceof ClassEntry type) {
            return Optional.of(type.asInternalName()).filter(
                    name -> !name.startsWith("[") && read(name).isEmpty() && packages.contains(packageOf(name)));
        }
        if (!(constant instanceof MemberRefEntry member)) { return Optional.empty(); }
        String owner = member.owner().asInternalName();
        // The methods of handles take any arguments.
        boolean found = owner.startsWith("[") || owner.startsWith("java/lang/invoke/") || has(owner, member);
        return found ? Optional.empty() : Optional.of(owner + "." + member.name() + member.type());
    }

    /** True for a missing class too, which is reported by itself. */
    private boolean has(String owner, MemberRefEntry member) {
        ClassModel type = read(owner).orElse(null);
        if (type == null) { return true; }
        return members.computeIfAbsent(owner, _ -> declared(type)).contains(member.name().stringValue() + member.type())
                || Stream.concat(type.superclass().stream(), type.interfaces().stream())
                        .anyMatch(parent -> has(parent.asInternalName(), member));
    }

    private static Set<String> declared(ClassModel type) {
        return Stream.concat(type.methods().stream().map(each -> each.methodName().stringValue() + each.methodType()),
                type.fields().stream().map(each -> each.fieldName().stringValue() + each.fieldType()))
                .collect(Collectors.toSet());
    }

    private Optional<ClassModel> read(String name) {
        return classes.computeIfAbsent(name, _ -> {
            try (InputStream file = files.getResourceAsStream(name + ".class")) {
                return file == null ? Optional.empty() : Optional.of(ClassFile.of().parse(file.readAllBytes()));
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        });
    }

    @Override public void close() throws IOException { files.close(); }
}
