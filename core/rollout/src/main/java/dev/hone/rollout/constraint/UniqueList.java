package dev.hone.rollout.constraint;

import module java.base;
import org.jspecify.annotations.Nullable;

/**
 * Matches a JSON list whose items all differ. It stores the items so far, and allows a byte only if the current item
 * can still become a new one. To compare items as texts, it allows only one spelling of each value: no white space
 * inside an item, and numbers without exponent, final zeros or a negative zero.
 */
final class UniqueList extends Grammar.Terminal {
    private static final int BYTES = 256;
    private static final Pattern SECOND_SPELLING = Pattern.compile("(?<![\\d.])-0$|\\.\\d*0$");
    /** A number ends with another digit after at most so many zeros, since the grammars limit its decimals. */
    private static final String MOST_ZEROS = "0".repeat(6);

    private final Rules rules;
    private final Place place;
    /** The finished items. A character stands for one byte. */
    private final Set<String> items;
    private final Optional<Item> current;

    private enum Place {
        START,
        AFTER_BRACKET,
        AFTER_COMMA,
        INSIDE
    }

    private static final class Rules {
        private final Grammar item;
        private final int least;
        private final int most;
        private @Nullable Automaton automaton;

        Rules(Grammar item, int least, int most) {
            this.item = item;
            this.least = least;
            this.most = most == ANY ? Integer.MAX_VALUE : most;
        }

        /** The automaton is created late, because references in the grammar get their targets after the list. */
        Item first() {
            if (automaton == null) { automaton = new Automaton(optional(item)); }
            return new Item(automaton.start(), "", false, false);
        }
    }

    /** The beginning of an item. */
    private record Item(Automaton.State state, String text, boolean quoted, boolean escaped) {
        @Nullable
        Item after(int next) {
            if (!quoted && !isUsual(next)) { return null; }
            Automaton.State reached = state.after(next);
            return reached == null
                    ? null
                    : new Item(reached, text + (char) next, quoted != (next == '"' && !escaped),
                            quoted && !escaped && next == '\\');
        }

        private boolean isUsual(int next) {
            boolean number = !text.isEmpty() && Character.isDigit(text.charAt(text.length() - 1));
            if (next == '0' && text.endsWith(MOST_ZEROS) && text.matches(".*\\.\\d*")) { return false; }
            return next > ' ' && (!number || Character.isDigit(next) || next == '.'
                    || next != 'e' && next != 'E' && endsWell());
        }

        private boolean endsWell() { return !SECOND_SPELLING.matcher(text).find(); }

        boolean isWhole() { return !text.isEmpty() && state.mayEnd() && endsWell(); }
    }

    private UniqueList(Rules rules, Place place, Set<String> items, Optional<Item> current) {
        this.rules = rules;
        this.place = place;
        this.items = items;
        this.current = current;
    }

    /** @param most maximum number of items, or {@link Grammar#ANY} */
    static Grammar of(Grammar item, int least, int most) {
        return new UniqueList(new Rules(item, least, most), Place.START, Set.of(), Optional.empty());
    }

    /** Whether the list has begun. */
    boolean isOpen() { return place != Place.START; }

    @Override List<Grammar> parts() { return List.of(rules.item); }

    @Override boolean isPossible(Predicate<Grammar> part) {
        return rules.least <= rules.most && (rules.least == 0 || part.test(rules.item));
    }

    @Override
    @Nullable
    Grammar after(int next) {
        return switch (place) {
            case START -> next == '[' ? new UniqueList(rules, Place.AFTER_BRACKET, items, current) : null;
            case AFTER_BRACKET -> next == ']' && rules.least == 0 ? EMPTY : rules.most > 0 ? inside(next) : null;
            case AFTER_COMMA -> next == ' ' ? new UniqueList(rules, Place.INSIDE, items, current) : inside(next);
            case INSIDE -> (next == ',' || next == ']') && current.filter(item -> isNew(item, items)).isPresent()
                    ? behindItem(next)
                    : inside(next);
        };
    }

    private @Nullable Grammar inside(int next) {
        Item item = current.orElseGet(rules::first).after(next);
        return item != null && canBeNew(item, items)
                ? new UniqueList(rules, Place.INSIDE, items, Optional.of(item))
                : null;
    }

    private @Nullable Grammar behindItem(int next) {
        Set<String> all = new HashSet<>(items);
        all.add(current.orElseThrow().text);
        if (next == ']') { return all.size() >= rules.least ? EMPTY : null; }
        return all.size() < rules.most && canBeNew(rules.first(), all)
                ? new UniqueList(rules, Place.AFTER_COMMA, all, Optional.empty())
                : null;
    }

    private static boolean isNew(Item item, Set<String> former) {
        return item.isWhole() && !former.contains(item.text);
    }

    /** Searches the continuations of an item until one differs from all former items. */
    private static boolean canBeNew(Item start, Set<String> former) {
        Deque<Item> open = new ArrayDeque<>(List.of(start));
        while (!open.isEmpty()) {
            Item item = open.pop();
            boolean known = item.text.isEmpty() || former.stream().anyMatch(other -> other.startsWith(item.text));
            if (isNew(item, former) || !known && item.quoted) { return true; }
            if (!known && item.endsWell() && !item.text.matches(".*[-.]")) { return true; }
            for (int next = 0; next < BYTES; next++) {
                Item longer = item.after(next);
                if (longer != null) { open.add(longer); }
            }
        }
        return false;
    }
}
