package dev.hone.rollout.constraint;

import module java.base;

/**
 * The members of a JSON object whose optional properties can appear at any place, each at most once. Required
 * properties keep their order. The grammar of a set of remaining members is created when a text first reaches it.
 */
final class AnyOrder {
    private final Map<String, Grammar> members;
    private final Set<String> required;
    private final Map<List<String>, Grammar> rests = new HashMap<>();

    private AnyOrder(Map<String, Grammar> members, Set<String> required) {
        this.members = members;
        this.required = required;
    }

    /** @throws IllegalArgumentException if no value fits one of the members */
    static Grammar of(SequencedMap<String, Grammar> members, Set<String> required) {
        Grammar all = new AnyOrder(members, required).next(List.copyOf(members.keySet()), Grammar.EMPTY);
        // The search for impossible parts does not enter deferred grammars. A repetition of length 0 shows it the members.
        Grammar each = Grammar.sequence(members.values().toArray(Grammar[]::new));
        each.impossible(Integer.MAX_VALUE);
        return Grammar.sequence(Grammar.repeat(each, 0, 0), all);
    }

    private Grammar next(List<String> remaining, Grammar separator) {
        Optional<String> due = remaining.stream().filter(required::contains).findFirst();
        List<Grammar> choices = new ArrayList<>(due.isEmpty() ? List.of(Grammar.EMPTY) : List.of());
        for (String name : remaining) {
            if (required.contains(name) && !due.equals(Optional.of(name))) { continue; }
            List<String> others = remaining.stream().filter(other -> !other.equals(name)).toList();
            Grammar rest = rests.computeIfAbsent(others,
                    _ -> new Grammar.Deferred(() -> next(others, JsonGrammar.comma())));
            choices.add(Grammar.sequence(separator, Objects.requireNonNull(members.get(name)), rest));
        }
        return Grammar.choice(choices);
    }
}
