package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.text.tokenizer.TokenSet;
import org.jspecify.annotations.Nullable;

/**
 * Matches texts of a {@link Grammar} byte by byte. States are created when they are first reached and then cached, so
 * most tokens cost one look-up per byte. States also cache the set of allowed next tokens.
 */
final class Automaton {
    private static final int MOST_PARTS = 200_000;
    private static final int MOST_WAYS = 50_000;
    private static final int MOST_STATES = 20_000;
    private static final int MOST_SETS = 1_000;
    private static final int BYTES = 256;

    private final Map<Key, Stack> stacks = new HashMap<>();
    private final Map<Closure, State> states = new HashMap<>();
    private final Set<Grammar> impossible;
    private final State start;
    private int sets;

    private record Key(Grammar top, Optional<Stack> below) {}

    private record Closure(Set<Stack> stacks, boolean mayEnd) {}

    /**
     * The grammars that still have to be matched: the next one, and the stack below it. Equal stacks are the same
     * object.
     */
    private static final class Stack {
        private final Grammar top;
        private final Optional<Stack> below;

        Stack(Grammar top, Optional<Stack> below) {
            this.top = top;
            this.below = below;
        }
    }

    /** A position in a text. */
    final class State {
        private final List<Stack> stacks;
        private final boolean mayEnd;
        /** Both are empty if the state does not cache its successors. */
        private final @Nullable State[] next;
        private final boolean[] known;
        private @Nullable TokenSet tokens;

        State(Closure closure, boolean caches) {
            this.stacks = List.copyOf(closure.stacks);
            this.mayEnd = closure.mayEnd;
            this.next = new State[caches ? BYTES : 0];
            this.known = new boolean[caches ? BYTES : 0];
        }

        /** Whether the text is complete. */
        boolean mayEnd() { return mayEnd; }

        /** Whether more text can follow. */
        boolean mayContinue() { return !stacks.isEmpty(); }

        /** The state after one more byte; null if the byte is not allowed. */
        @Nullable
        State after(int value) {
            if (known.length == 0) { return step(this, value); }
            if (!known[value]) {
                next[value] = step(this, value);
                known[value] = true;
            }
            return next[value];
        }
    }

    /** @throws IllegalArgumentException if the grammar matches no text or is too large */
    Automaton(Grammar grammar) {
        impossible = grammar.impossible(MOST_PARTS);
        start = close(List.of(Optional.of(stack(grammar, Optional.empty()))));
    }

    State start() { return start; }

    /** Whether the grammar matches a whole text. */
    boolean matches(String text) {
        State state = after(text);
        return state != null && state.mayEnd;
    }

    /** The state after the beginning of a text; null if no text of the grammar begins so. */
    @Nullable
    State after(String text) {
        State state = start;
        for (byte value : text.getBytes(StandardCharsets.UTF_8)) {
            state = state.after(Byte.toUnsignedInt(value));
            if (state == null) { return null; }
        }
        return state;
    }

    /** The allowed next tokens. The vocabulary must be the same in each call. */
    TokenSet tokens(State state, TokenTexts vocabulary) {
        TokenSet known = state.tokens;
        if (known == null) {
            if (++sets > MOST_SETS) { forget(); }
            known = vocabulary.continuing(state);
            state.tokens = known;
        }
        return known;
    }

    private void forget() {
        states.clear();
        stacks.clear();
        Arrays.fill(start.next, null);
        Arrays.fill(start.known, false);
        sets = 0;
    }

    private @Nullable State step(State from, int value) {
        if (states.size() > MOST_STATES || stacks.size() > MOST_PARTS) { forget(); }
        List<Optional<Stack>> found = new ArrayList<>();
        for (Stack stack : from.stacks) {
            Grammar rest = ((Grammar.Terminal) stack.top).after(value);
            if (rest != null) {
                found.add(rest == Grammar.EMPTY ? stack.below : Optional.of(stack(rest, stack.below)));
            }
        }
        return found.isEmpty() ? null : close(found);
    }

    private Stack stack(Grammar top, Optional<Stack> below) {
        return stacks.computeIfAbsent(new Key(top, below), key -> new Stack(key.top, key.below));
    }

    /** Expands composed grammars until only single bytes are next. */
    private State close(Collection<Optional<Stack>> from) {
        Deque<Optional<Stack>> open = new ArrayDeque<>(from);
        Set<Stack> seen = new HashSet<>();
        Set<Stack> stacks = new HashSet<>();
        boolean mayEnd = false;
        while (!open.isEmpty()) {
            Optional<Stack> next = open.pop();
            if (next.isEmpty()) {
                mayEnd = true;
                continue;
            }
            Stack stack = next.get();
            if (!seen.add(stack) || impossible.contains(stack.top)) { continue; }
            if (seen.size() > MOST_WAYS) {
                throw new IllegalArgumentException("the constraint has more than " + MOST_WAYS + " alternatives at one"
                        + " position: simplify it, and avoid rules that begin with themselves");
            }
            switch (stack.top) {
                case Grammar.Empty _ -> open.push(stack.below);
                case Grammar.Reference reference -> open.push(Optional.of(stack(reference.target(), stack.below)));
                case Grammar.Deferred deferred -> open.push(Optional.of(stack(deferred.target(), stack.below)));
                case Grammar.Choice choice -> choice.alternatives
                        .forEach(alternative -> open.push(Optional.of(stack(alternative, stack.below))));
                case Grammar.Sequence sequence -> open.push(
                        Optional.of(stack(sequence.first, Optional.of(stack(sequence.second, stack.below)))));
                case Grammar.Repeat repeat -> {
                    if (repeat.least == 0) { open.push(stack.below); }
                    if (repeat.most != 0) {
                        open.push(Optional.of(stack(repeat.item, Optional.of(stack(repeat.rest(), stack.below)))));
                    }
                }
                case Grammar.Terminal terminal -> {
                    stacks.add(stack);
                    if (terminal.mayEnd()) { open.push(stack.below); }
                }
            }
        }
        Closure closure = new Closure(stacks, mayEnd);
        return stacks.stream().anyMatch(stack -> stack.top instanceof UniqueList list && list.isOpen())
                ? new State(closure, false) // it depends on the items so far, so it is not reached again
                : states.computeIfAbsent(closure, _ -> new State(closure, true));
    }
}
