package dev.hone.reward.code;

import module java.base;
import module java.compiler;
import javax.tools.ToolProvider;

/**
 * Compiles Java sources that it reads from standard input, until the input ends. It is the main class of a process of
 * its own, because sources can make the compiler run for hours or use all memory. It needs only classes of the JDK.
 */
final class CompilerMain {
    /** Sent before the first answer. */
    static final int READY = 1;
    static final int NO_COMPILER = 0;

    private CompilerMain() {}

    /**
     * A request is a list of sources, of which the first one that compiles is used. The others are tried only if the
     * first one just lacks a main method. The answer is the index of the source or -1, the errors of the first source,
     * the main class, and all classes with their bytes.
     *
     * @param args options of the compiler
     */
    public static void main(String[] args) throws IOException {
        DataOutputStream out = new DataOutputStream(
                new BufferedOutputStream(new FileOutputStream(FileDescriptor.out)));
        DataInputStream in = new DataInputStream(new BufferedInputStream(System.in));
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            out.writeInt(NO_COMPILER);
            out.flush();
            return;
        }
        StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8);
        List<String> options = Stream.concat(Stream.of("-proc:none", "-nowarn", "-implicit:none"), Stream.of(args))
                .toList();
        // the first compilation loads the compiler, which must not count for the first answer
        answer(List.of("void main() {}"), compiler, files, options,
                new DataOutputStream(OutputStream.nullOutputStream()));
        out.writeInt(READY);
        out.flush();
        while (true) {
            int count;
            try {
                count = in.readInt();
            } catch (EOFException end) {
                return;
            }
            List<String> sources = new ArrayList<>();
            for (int i = 0; i < count; i++) { sources.add(text(in)); }
            answer(sources, compiler, files, options, out);
            out.flush();
        }
    }

    private static String text(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), StandardCharsets.UTF_8);
    }

    private static void write(DataOutputStream out, byte[] bytes) throws IOException {
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    private static void answer(List<String> sources, JavaCompiler compiler, StandardJavaFileManager files,
            List<String> options, DataOutputStream out) throws IOException {
        String errors = "";
        for (int i = 0; i < sources.size(); i++) {
            DiagnosticCollector<JavaFileObject> found = new DiagnosticCollector<>();
            Classes classes = new Classes(files);
            boolean compiled = compiler.getTask(new StringWriter(), classes, found, options, null,
                    List.of(new Source(sources.get(i)))).call();
            if (compiled) {
                out.writeInt(i);
                write(out, errors.getBytes(StandardCharsets.UTF_8));
                write(out, mainClass(classes.found).getBytes(StandardCharsets.UTF_8));
                out.writeInt(classes.found.size());
                for (Map.Entry<String, ByteArrayOutputStream> each : classes.found.entrySet()) {
                    write(out, each.getKey().getBytes(StandardCharsets.UTF_8));
                    write(out, each.getValue().toByteArray());
                }
                return;
            }
            if (i == 0) { errors = errors(found); }
            if (!lacksMain(found)) { break; }
        }
        out.writeInt(-1);
        write(out, errors.getBytes(StandardCharsets.UTF_8));
        write(out, new byte[0]);
        out.writeInt(0);
    }

    private static boolean lacksMain(DiagnosticCollector<JavaFileObject> found) {
        return found.getDiagnostics().stream().filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .allMatch(each -> String.valueOf(each.getCode()).endsWith("have.main.method"));
    }

    private static String errors(DiagnosticCollector<JavaFileObject> found) {
        return found.getDiagnostics().stream().filter(each -> each.getKind() == Diagnostic.Kind.ERROR)
                .map(each -> "line " + each.getLineNumber() + ": " + each.getMessage(Locale.ROOT)).limit(5)
                .collect(Collectors.joining("\n"));
    }

    /** The first class that {@code java} can start, an outer one if possible; empty if there is none. */
    private static String mainClass(Map<String, ByteArrayOutputStream> classes) {
        List<String> names = classes.entrySet().stream().filter(each -> ClassFile.of()
                .parse(each.getValue().toByteArray()).methods().stream().anyMatch(CompilerMain::isMain))
                .map(Map.Entry::getKey).toList();
        return names.stream().filter(name -> !name.contains("$")).findFirst()
                .or(() -> names.stream().findFirst()).orElse("");
    }

    private static boolean isMain(MethodModel method) {
        String type = method.methodType().stringValue();
        return method.methodName().equalsString("main")
                && (type.equals("([Ljava/lang/String;)V") || type.equals("()V"));
    }

    /** A source file. A public class can have any name in it. */
    private static final class Source extends SimpleJavaFileObject {
        private final String text;

        Source(String text) {
            super(URI.create("memory:///Answer_.java"), Kind.SOURCE);
            this.text = text;
        }

        @Override public CharSequence getCharContent(boolean ignoreEncodingErrors) { return text; }

        @Override public boolean isNameCompatible(String simpleName, Kind kind) { return kind == Kind.SOURCE; }
    }

    /** A compiled class. */
    private static final class Output extends SimpleJavaFileObject {
        private final ByteArrayOutputStream bytes;

        Output(String name, ByteArrayOutputStream bytes) {
            super(URI.create("memory:///" + name.replace('.', '/') + ".class"), Kind.CLASS);
            this.bytes = bytes;
        }

        @Override public OutputStream openOutputStream() { return bytes; }
    }

    /** Keeps the classes of a source in memory. */
    private static final class Classes extends ForwardingJavaFileManager<JavaFileManager> {
        private final Map<String, ByteArrayOutputStream> found = new LinkedHashMap<>();

        Classes(JavaFileManager files) { super(files); }

        @Override public JavaFileObject getJavaFileForOutput(Location location, String name, JavaFileObject.Kind kind,
                FileObject sibling) {
            return new Output(name, found.computeIfAbsent(name, any -> new ByteArrayOutputStream()));
        }
    }
}
