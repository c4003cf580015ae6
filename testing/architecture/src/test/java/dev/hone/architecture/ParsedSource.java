package dev.hone.architecture;

import module java.base;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/**
 * What the rules look at in one source file, found by the compiler's own parser.
 *
 * @param file where it lies
 * @param lines the text of the file
 * @param methods and constructors, those of nested and anonymous classes too
 * @param strings every string literal
 * @param declared names of classes, methods, fields, parameters and local variables
 */
record ParsedSource(Path file, List<String> lines, List<Method> methods, List<String> strings, List<String> declared) {
    private static final Map<String, List<ParsedSource>> MODULES = new ConcurrentHashMap<>();

    /**
     * One method or constructor.
     *
     * @param name with the class that declares it
     * @param lines from the first line of the signature, annotations left out, to the closing brace
     */
    record Method(String name, int lines) {}

    /** The main sources of some modules. All tests share them, so each file is parsed once. */
    static List<ParsedSource> of(List<String> modules) {
        return modules.stream()
                .flatMap(module -> MODULES.computeIfAbsent(module, _ -> parse(Project.sources(module))).stream())
                .toList();
    }

    static ParsedSource of(Path file) { return parse(List.of(file)).getFirst(); }

    private static List<ParsedSource> parse(List<Path> files) {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager manager = compiler.getStandardFileManager(null, null, null)) {
            JavacTask task = (JavacTask) compiler.getTask(null, manager, null, List.of("-proc:none"), null,
                    manager.getJavaFileObjectsFromPaths(files));
            SourcePositions positions = Trees.instance(task).getSourcePositions();
            List<ParsedSource> sources = new ArrayList<>();
            for (CompilationUnitTree unit : task.parse()) {
                Finder finder = new Finder(unit, positions);
                finder.scan(unit, "");
                Path file = Path.of(unit.getSourceFile().toUri());
                sources.add(new ParsedSource(file, Files.readAllLines(file), finder.methods, finder.strings,
                        finder.declared));
            }
            return sources;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static final class Finder extends TreeScanner<Void, String> {
        private final List<Method> methods = new ArrayList<>();
        private final List<String> strings = new ArrayList<>();
        private final List<String> declared = new ArrayList<>();
        private final CompilationUnitTree unit;
        private final SourcePositions positions;

        Finder(CompilationUnitTree unit, SourcePositions positions) {
            this.unit = unit;
            this.positions = positions;
        }

        @Override public Void visitClass(ClassTree tree, String owner) {
            declared.add(tree.getSimpleName().toString());
            return super.visitClass(tree, tree.getSimpleName().isEmpty() ? owner : tree.getSimpleName().toString());
        }

        @Override public Void visitMethod(MethodTree tree, String owner) {
            declared.add(tree.getName().toString());
            long begin = tree.getModifiers().getAnnotations().stream()
                    .mapToLong(annotation -> positions.getEndPosition(unit, annotation)).max()
                    .orElseGet(() -> positions.getStartPosition(unit, tree));
            long first = line(begin) + (tree.getModifiers().getAnnotations().isEmpty() ? 0 : 1);
            long last = line(positions.getEndPosition(unit, tree));
            methods.add(new Method(owner + "." + tree.getName(), (int) (last - first + 1)));
            return super.visitMethod(tree, owner);
        }

        @Override public Void visitVariable(VariableTree tree, String owner) {
            declared.add(tree.getName().toString());
            return super.visitVariable(tree, owner);
        }

        @Override public Void visitLiteral(LiteralTree tree, String owner) {
            if (tree.getKind() == Tree.Kind.STRING_LITERAL) { strings.add((String) tree.getValue()); }
            return super.visitLiteral(tree, owner);
        }

        private long line(long position) { return unit.getLineMap().getLineNumber(position); }
    }
}
