package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Restricts a completion to the texts of a grammar. The completion ends when its text is complete and cannot continue.
 * If it could continue, the model can sample an end token. Create one instance per request; {@link Compiled} can be
 * shared.
 */
public final class GrammarConstraint implements LogitsProcessor {
    private static final int PLACES = 128;

    private final Compiled compiled;
    /** The position of each completion in the grammar, so that only new tokens are read. */
    private final Map<List<Integer>, Place> places = new LinkedHashMap<>(16, 0.75f, true) {
        @Override
        protected boolean removeEldestEntry(Map.Entry<List<Integer>, Place> eldest) { return size() > PLACES; }
    };

    private record Place(int[] ids, Automaton.State state) {}

    /** A grammar for one vocabulary. Requests can share it and its cached states. */
    public static final class Compiled {
        private final Automaton automaton;
        private final TokenTexts vocabulary;
        private final int[] ends;

        /**
         * Allows a space at the start of the text, because some tokenizers write it before every text.
         *
         * @param ends tokens that end a completion
         * @throws IllegalArgumentException if the grammar matches no text or is too large
         */
        public Compiled(Grammar grammar, TokenTexts vocabulary, Set<Integer> ends) {
            this(new Automaton(Grammar.sequence(Grammar.optional(Grammar.text(" ")), grammar)), vocabulary, ends);
        }

        private Compiled(Automaton automaton, TokenTexts vocabulary, Set<Integer> ends) {
            this.automaton = automaton;
            this.vocabulary = vocabulary;
            this.ends = ends.stream().mapToInt(Integer::intValue).toArray();
        }

        /** Like the constructor, without the space. */
        public static Compiled exactly(Grammar grammar, TokenTexts vocabulary, Set<Integer> ends) {
            return new Compiled(new Automaton(grammar), vocabulary, ends);
        }

        private synchronized Automaton.State after(Automaton.State from, int[] ids, int first) {
            Automaton.State state = from;
            for (int i = first; i < ids.length; i++) {
                Automaton.State next = vocabulary.after(state, ids[i]);
                if (next == null) {
                    throw new IllegalArgumentException("token " + ids[i] + " at position " + i
                            + " of the completion does not fit its constraint");
                }
                state = next;
            }
            return state;
        }

        private synchronized OptionalInt forced(Automaton.State from, int[] proposed) {
            Automaton.State state = from;
            for (int token : proposed) {
                state = vocabulary.after(state, token);
                if (state == null) { return OptionalInt.empty(); }
            }
            return vocabulary.forced(automaton.tokens(state, vocabulary));
        }

        private synchronized TokenSet tokens(Automaton.State state) {
            TokenSet tokens = automaton.tokens(state, vocabulary);
            if (!state.mayEnd()) { return tokens; }
            BitSet all = new BitSet();
            Arrays.stream(tokens.ids()).forEach(all::set);
            Arrays.stream(ends).forEach(all::set);
            return TokenSet.of(all);
        }
    }

    public GrammarConstraint(Compiled compiled) { this.compiled = compiled; }

    @Override public TokenSet allowed(Written written) { return compiled.tokens(state(written)); }

    @Override
    public OptionalInt forced(Written written, int[] proposed) { return compiled.forced(state(written), proposed); }

    @Override public boolean complete(Written written) {
        Automaton.State state = state(written);
        return state.mayEnd() && !state.mayContinue();
    }

    private Automaton.State state(Written written) {
        List<Integer> key = List.of(written.prompt(), written.sample());
        Place last = places.get(key);
        boolean known = last != null && last.ids.length <= written.ids().length
                && Arrays.equals(last.ids, 0, last.ids.length, written.ids(), 0, last.ids.length);
        Automaton.State state = last != null && known
                ? compiled.after(last.state, written.ids(), last.ids.length)
                : compiled.after(compiled.automaton.start(), written.ids(), 0);
        places.put(key, new Place(written.ids(), state));
        return state;
    }
}
