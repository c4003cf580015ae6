package dev.hone.rollout.constraint;

import module java.base;

/**
 * Builds regular expressions with intersection and complement, and converts them to grammars. The state after a text is
 * the expression's derivative (Brzozowski 1964). States are created when they are first reached. Equal expressions are
 * the same object.
 */
final class Regexes {
    private static final int MOST_EXPRESSIONS = 300_000;
    private static final Characters NO_CHARACTERS = new Characters(List.of());

    private final Map<Key, Regex> known = new HashMap<>();
    private final Set<Characters> used = new LinkedHashSet<>();
    final Regex nothing = make(Kind.OR, Set.of());
    final Regex empty = make(Kind.SEQUENCE, List.of());
    final Regex anything = repeat(one(Characters.ALL), 0, Grammar.ANY);

    private enum Kind {
        CHARACTER,
        SEQUENCE,
        REPEAT,
        OR,
        AND,
        NOT
    }

    private record Key(Kind kind, Collection<Regex> parts, Characters characters, int least, int most) {}

    /** An expression. */
    static final class Regex {
        private final Key key;
        private final boolean matchesEmpty;
        /** Whether it has no intersection and no complement. Such an expression is never empty by accident. */
        private final boolean plain;
        private final Map<Integer, Regex> derivatives = new HashMap<>();

        private Regex(Key key) {
            this.key = key;
            this.matchesEmpty = switch (key.kind) {
                case CHARACTER -> false;
                case SEQUENCE, AND -> key.parts.stream().allMatch(Regex::matchesEmpty);
                case REPEAT -> key.least == 0;
                case OR -> key.parts.stream().anyMatch(Regex::matchesEmpty);
                case NOT -> key.parts.stream().noneMatch(Regex::matchesEmpty);
            };
            this.plain = key.kind != Kind.AND && key.kind != Kind.NOT
                    && key.parts.stream().allMatch(part -> part.plain);
        }

        boolean matchesEmpty() { return matchesEmpty; }
    }

    private Regex make(Kind kind, Collection<Regex> parts) { return make(new Key(kind, parts, NO_CHARACTERS, 0, 0)); }

    private Regex make(Key key) {
        if (known.size() > MOST_EXPRESSIONS) {
            throw new IllegalArgumentException("the pattern has too many states: simplify it");
        }
        return known.computeIfAbsent(key, Regex::new);
    }

    Regex one(Characters characters) {
        Characters possible = characters.and(Characters.SURROGATES.not());
        used.add(possible);
        return possible.ranges().isEmpty() ? nothing : make(new Key(Kind.CHARACTER, List.of(), possible, 0, 0));
    }

    Regex sequence(Regex first, Regex second) {
        if (first == nothing || second == nothing) { return nothing; }
        return first == empty ? second : second == empty ? first : make(Kind.SEQUENCE, List.of(first, second));
    }

    /** @param most maximum number of repetitions, or {@link Grammar#ANY} */
    Regex repeat(Regex item, int least, int most) {
        if (most != Grammar.ANY && least > most) { return nothing; }
        if (item == nothing) { return least == 0 ? empty : nothing; }
        return most == 0 || item == empty
                ? empty
                : make(new Key(Kind.REPEAT, List.of(item), NO_CHARACTERS, item.matchesEmpty ? 0 : least, most));
    }

    Regex or(List<Regex> alternatives) { return combined(Kind.OR, alternatives, nothing, anything); }

    Regex and(List<Regex> all) { return combined(Kind.AND, all, anything, nothing); }

    Regex not(Regex other) {
        return other == nothing ? anything : other == anything ? nothing : make(Kind.NOT, List.of(other));
    }

    private Regex combined(Kind kind, List<Regex> given, Regex neutral, Regex dominant) {
        Set<Regex> parts = new LinkedHashSet<>();
        given.forEach(part -> parts.addAll(part.key.kind == kind ? part.key.parts : List.of(part)));
        parts.remove(neutral);
        if (parts.contains(dominant)) { return dominant; }
        return parts.isEmpty() ? neutral : parts.size() == 1 ? parts.iterator().next() : make(kind, parts);
    }

    /** The texts that can follow a character. */
    private Regex after(Regex from, int character) {
        Regex rest = from.derivatives.get(character);
        if (rest == null) {
            rest = derivative(from.key, character);
            from.derivatives.put(character, rest);
        }
        return rest;
    }

    private Regex derivative(Key key, int character) {
        List<Regex> parts = List.copyOf(key.parts);
        return switch (key.kind) {
            case CHARACTER -> key.characters.contains(character) ? empty : nothing;
            case SEQUENCE -> parts.isEmpty()
                    ? nothing
                    : or(List.of(sequence(after(parts.getFirst(), character), parts.getLast()),
                            parts.getFirst().matchesEmpty ? after(parts.getLast(), character) : nothing));
            case REPEAT -> sequence(after(parts.getFirst(), character), repeat(parts.getFirst(),
                    Math.max(0, key.least - 1), key.most == Grammar.ANY ? Grammar.ANY : key.most - 1));
            case OR -> or(parts.stream().map(part -> after(part, character)).toList());
            case AND -> and(parts.stream().map(part -> after(part, character)).toList());
            case NOT -> not(after(parts.getFirst(), character));
        };
    }

    /** @param encoding matches one character of a set */
    Grammar grammar(Regex regex, Function<Characters, Grammar> encoding) {
        Conversion conversion = new Conversion(encoding);
        return conversion.isPossible(regex) ? conversion.grammar(regex) : Grammar.choice();
    }

    /** Converts states to grammars. It leaves out the characters after which no text can match. */
    private final class Conversion {
        private final Function<Characters, Grammar> encoding;
        /** Sets of characters that no expression distinguishes. */
        private final List<Characters> classes;
        private final Map<Characters, Grammar> encoded = new HashMap<>();
        private final Map<Regex, Grammar> grammars = new HashMap<>();
        private final Map<Regex, Boolean> possible = new HashMap<>();

        Conversion(Function<Characters, Grammar> encoding) {
            this.encoding = encoding;
            List<Characters> split = List.of(Characters.SURROGATES.not());
            for (Characters set : used) {
                split = split.stream().flatMap(each -> Stream.of(each.and(set), each.and(set.not())))
                        .filter(each -> !each.ranges().isEmpty()).toList();
            }
            this.classes = split;
        }

        Grammar grammar(Regex state) {
            return grammars.computeIfAbsent(state, _ -> new Grammar.Deferred(() -> expanded(state)));
        }

        private Grammar expanded(Regex state) {
            List<Grammar> alternatives = new ArrayList<>(state.matchesEmpty ? List.of(Grammar.EMPTY) : List.of());
            successors(state).forEach((next, characters) -> {
                if (isPossible(next)) {
                    alternatives.add(Grammar.sequence(encoded.computeIfAbsent(characters, encoding), grammar(next)));
                }
            });
            return Grammar.choice(alternatives);
        }

        private Map<Regex, Characters> successors(Regex state) {
            Map<Regex, Characters> successors = new LinkedHashMap<>();
            for (Characters each : classes) {
                successors.merge(after(state, each.ranges().getFirst().from()), each, Characters::or);
            }
            successors.remove(nothing);
            return successors;
        }

        /** Whether any text matches. Searches for the nearest state that is known to be possible. */
        boolean isPossible(Regex start) {
            Map<Regex, Regex> before = new HashMap<>(Map.of(start, start));
            Deque<Regex> open = new ArrayDeque<>(List.of(start));
            while (!open.isEmpty()) {
                Regex state = open.pop();
                if (state == nothing || !possible.getOrDefault(state, true)) { continue; }
                if (state.plain || state.matchesEmpty || possible.containsKey(state)) {
                    for (Regex each = state; each != start; each = before.getOrDefault(each, start)) {
                        possible.put(each, true);
                    }
                    possible.put(start, true);
                    return true;
                }
                for (Regex next : successors(state).keySet()) {
                    if (before.putIfAbsent(next, state) == null) { open.add(next); }
                }
            }
            before.keySet().forEach(state -> possible.put(state, false));
            return false;
        }
    }
}
