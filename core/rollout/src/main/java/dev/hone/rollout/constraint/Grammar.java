package dev.hone.rollout.constraint;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * A set of texts in UTF-8, composed of smaller sets. A {@link Reference} allows recursion. {@link Automaton} computes
 * how a text can continue.
 */
public abstract sealed class Grammar {
    /** Matches only the empty text. */
    public static final Grammar EMPTY = new Empty();
    /** The value for an unlimited number of repetitions. */
    public static final int ANY = -1;

    private Grammar() {}

    /** The grammars that it is composed of. */
    List<Grammar> parts() { return List.of(); }

    /** Whether it matches any text, given which parts do. */
    boolean isPossible(Predicate<Grammar> part) { return true; }

    static final class Empty extends Grammar {}

    /** Matches single bytes. */
    abstract static sealed class Terminal extends Grammar permits Bytes, Literal, NumberInRange, UniqueList {
        /** The remaining grammar after a byte; null if the byte is not allowed. */
        abstract @Nullable Grammar after(int next);

        /** Whether the text can end here. */
        boolean mayEnd() { return false; }
    }

    /** Matches one byte in a range. */
    static final class Bytes extends Terminal {
        private final int from;
        private final int to;

        Bytes(int from, int to) {
            this.from = from;
            this.to = to;
        }

        @Override
        @Nullable
        Grammar after(int next) { return next >= from && next <= to ? EMPTY : null; }
    }

    /** Matches a fixed text from a byte index on. */
    static final class Literal extends Terminal {
        private final byte[] text;
        private final int at;
        private @Nullable Grammar rest;

        Literal(byte[] text, int at) {
            this.text = text;
            this.at = at;
        }

        @Override
        @Nullable
        Grammar after(int next) {
            if (Byte.toUnsignedInt(text[at]) != next) { return null; }
            Grammar known = rest;
            if (known == null) {
                known = at + 1 == text.length ? EMPTY : new Literal(text, at + 1);
                rest = known;
            }
            return known;
        }
    }

    static final class Sequence extends Grammar {
        final Grammar first;
        final Grammar second;

        Sequence(Grammar first, Grammar second) {
            this.first = first;
            this.second = second;
        }

        @Override List<Grammar> parts() { return List.of(first, second); }

        @Override boolean isPossible(Predicate<Grammar> part) { return part.test(first) && part.test(second); }
    }

    static final class Choice extends Grammar {
        final List<Grammar> alternatives;

        Choice(List<Grammar> alternatives) { this.alternatives = alternatives; }

        @Override List<Grammar> parts() { return alternatives; }

        @Override boolean isPossible(Predicate<Grammar> part) { return alternatives.stream().anyMatch(part); }
    }

    static final class Repeat extends Grammar {
        final Grammar item;
        final int least;
        final int most;
        private @Nullable Repeat rest;

        Repeat(Grammar item, int least, int most) {
            this.item = item;
            this.least = least;
            this.most = most;
        }

        /** The remaining repetitions after one item. */
        Repeat rest() {
            if (least == 0 && most == ANY) { return this; }
            Repeat known = rest;
            if (known == null) {
                known = new Repeat(item, Math.max(0, least - 1), most == ANY ? ANY : most - 1);
                rest = known;
            }
            return known;
        }

        @Override List<Grammar> parts() { return List.of(item); }

        @Override boolean isPossible(Predicate<Grammar> part) { return least == 0 || part.test(item); }
    }

    /** A placeholder for a grammar that is set later, so that a grammar can contain itself. */
    public static final class Reference extends Grammar {
        private Grammar target = EMPTY;

        /** @return this */
        public Reference to(Grammar grammar) {
            target = grammar;
            return this;
        }

        Grammar target() { return target; }

        @Override List<Grammar> parts() { return List.of(target); }

        @Override boolean isPossible(Predicate<Grammar> part) { return part.test(target); }
    }

    /** A grammar that is created at its first use. It and all of its parts must match some text. */
    static final class Deferred extends Grammar {
        private final Supplier<Grammar> maker;
        private @Nullable Grammar target;

        Deferred(Supplier<Grammar> maker) { this.maker = maker; }

        Grammar target() {
            if (target == null) { target = maker.get(); }
            return target;
        }
    }

    /** Matches exactly this text. */
    public static Grammar text(String text) {
        return text.isEmpty() ? EMPTY : new Literal(text.getBytes(StandardCharsets.UTF_8), 0);
    }

    /** Matches the parts in order. */
    public static Grammar sequence(Grammar... parts) {
        Grammar all = EMPTY;
        for (int i = parts.length - 1; i >= 0; i--) {
            if (parts[i] != EMPTY) { all = all == EMPTY ? parts[i] : new Sequence(parts[i], all); }
        }
        return all;
    }

    /** Matches one of the grammars. Without arguments, it matches no text. */
    public static Grammar choice(Grammar... alternatives) { return choice(List.of(alternatives)); }

    public static Grammar choice(List<Grammar> alternatives) {
        return alternatives.size() == 1 ? alternatives.getFirst() : new Choice(List.copyOf(alternatives));
    }

    /** @param most maximum number of repetitions, or {@link #ANY} */
    public static Grammar repeat(Grammar item, int least, int most) {
        return most != ANY && least > most ? choice() : new Repeat(item, least, most);
    }

    public static Grammar optional(Grammar grammar) { return choice(EMPTY, grammar); }

    /**
     * The parts that match no text, such as a list that must contain itself. A completion must not enter them.
     *
     * @throws IllegalArgumentException if the whole grammar matches no text, or it has too many parts
     */
    Set<Grammar> impossible(int mostParts) {
        SequencedSet<Grammar> all = new LinkedHashSet<>(); // by identity: no class here overrides equals
        Deque<Grammar> found = new ArrayDeque<>(List.of(this));
        while (!found.isEmpty()) {
            Grammar next = found.pop();
            if (all.add(next)) { found.addAll(next.parts()); }
            if (all.size() > mostParts) {
                throw new IllegalArgumentException("it has more than " + mostParts + " parts");
            }
        }
        List<Grammar> open = new ArrayList<>(all.reversed());
        Set<Grammar> impossible = new HashSet<>(all);
        while (open.removeIf(each -> each.isPossible(part -> !impossible.contains(part)) && impossible.remove(each))) {
            // each round can make other parts possible
        }
        if (impossible.contains(this)) { throw new IllegalArgumentException("no text matches it"); }
        return impossible;
    }
}
