package dev.hone.text.template.jinja;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * A part of a parsed template: an expression with a value, or a statement. It has no state and is thread-safe.
 *
 * @param line line number, from 1
 */
record JinjaNode<T>(int line, Function<JinjaNode.Scope, T> work) {
    /** How a statement ended. */
    enum Flow {
        ON, BREAK, CONTINUE
    }

    /** A constant expression. */
    record Constant(Object value) implements Function<Scope, Object> {
        @Override public Object apply(Scope scope) { return value; }
    }

    /** The variables of a block and its enclosing scope. */
    record Scope(JinjaRun run, @Nullable Scope outer, Map<String, Object> variables) {
        /** Not a valid name in a template, because of its brackets. */
        private static final String SCOPED = "(scoped)";

        /** The scope that blocks see: that of the nearest scoped block, or of the whole template. */
        Scope ofBlocks() {
            Scope found = this;
            // the outermost scope has the given variables and the functions
            while (!found.variables.containsKey(SCOPED) && found.outer != null && found.outer.outer != null
                    && found.outer.outer.outer != null) {
                found = found.outer;
            }
            return found;
        }

        /** A scope that inner blocks can see. */
        Scope scoped() {
            Scope inner = inner();
            inner.variables.put(SCOPED, true);
            return inner;
        }

        Scope inner() { return new Scope(run, this, new HashMap<>()); }

        void set(String name, Object value) { variables.put(name, value); }

        /** The value of a name in the innermost scope that has it. */
        Object get(String name) {
            for (Scope scope = this; scope != null; scope = scope.outer) {
                Object value = scope.variables.get(name);
                if (value != null) { return value; }
            }
            return new JinjaValue.Undefined("'" + name + "' is undefined");
        }
    }

    T run(Scope scope) {
        JinjaRun run = scope.run();
        try {
            run.enter();
            T result = work.apply(scope);
            run.leave();
            run.read(result);
            return result;
        } catch (JinjaError error) {
            throw JinjaError.at(line, error.getMessage());
        }
    }

    boolean isTrue(Scope scope) { return JinjaValue.truth(run(scope)); }

    static Flow all(List<JinjaNode<Flow>> body, Scope scope) {
        for (JinjaNode<Flow> statement : body) {
            Flow flow = statement.run(scope);
            if (flow != Flow.ON) { return flow; }
        }
        return Flow.ON;
    }
}
