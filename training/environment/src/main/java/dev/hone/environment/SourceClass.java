package dev.hone.environment;

import module java.base;
import module java.compiler;
import dev.hone.config.io.AtomicFiles;
import javax.tools.ToolProvider;

/**
 * Compiles a Java file with an environment, so that it needs no build. A file without a package gets the imports of
 * {@code java.base} and of this package.
 */
final class SourceClass {
    private static final Pattern PACKAGE = Pattern.compile("^\\s*package\\s+([\\w.]+)\\s*;", Pattern.MULTILINE);

    private SourceClass() {}

    /** @throws IllegalArgumentException with the messages of the compiler */
    static Class<?> compile(Path file) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        if (compiler == null) {
            throw new IllegalArgumentException(
                    "this Java runtime has no compiler for " + file + ": run Hone with a JDK, or name a compiled"
                            + " class");
        }
        try {
            String text = Files.readString(file);
            Path classes = AtomicFiles.temporaryFolder("hone-environment");
            Path source = Files.writeString(classes.resolve(file.getFileName()), PACKAGE.matcher(text).find()
                    ? text
                    : "import module java.base; import dev.hone.environment.*; " + text); // keeps the line numbers
            StringWriter messages = new StringWriter();
            StandardJavaFileManager files = compiler.getStandardFileManager(null, null, null);
            boolean compiled = compiler.getTask(messages, files, null,
                    List.of("-parameters", "-proc:none", "-nowarn", "-d", classes.toString(), "-cp",
                            System.getProperty("java.class.path")),
                    null, files.getJavaFileObjects(source)).call();
            if (!compiled) { throw new IllegalArgumentException(file + " does not compile:\n" + messages); }
            Matcher owner = PACKAGE.matcher(text);
            String name = file.getFileName().toString().replaceFirst("\\.java$", "");
            return Class.forName(owner.find() ? owner.group(1) + "." + name : name, true, new URLClassLoader(
                    new URL[]{classes.toUri().toURL()}, Environments.class.getClassLoader())); // open as long as the class
        } catch (IOException missing) {
            throw new IllegalArgumentException("cannot read " + file + ": expected a Java file", missing);
        } catch (ClassNotFoundException other) {
            throw new IllegalArgumentException(file + " has no class with the same name as the file", other);
        }
    }
}
