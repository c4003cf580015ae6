package dev.hone.rollout.constraint;

import module java.base;

import static dev.hone.rollout.constraint.Grammar.ANY;
import static dev.hone.rollout.constraint.Grammar.EMPTY;
import static dev.hone.rollout.constraint.Grammar.choice;
import static dev.hone.rollout.constraint.Grammar.optional;
import static dev.hone.rollout.constraint.Grammar.repeat;
import static dev.hone.rollout.constraint.Grammar.sequence;
import static dev.hone.rollout.constraint.Grammar.text;

/**
 * The grammars of JSON. Between values, they allow one space or a line break with indentation. If any amount of
 * whitespace is allowed, models sometimes write only whitespace.
 */
final class JsonGrammar {
    private static final int INDENT = 32;
    /** A double has up to 17 digits, after up to two zeros. */
    private static final int DECIMALS = 19;

    static final Grammar SPACE = choice(EMPTY, text(" "),
            sequence(text("\n"), repeat(choice(text(" "), text("\t")), 0, INDENT)));
    private static final Grammar DIGIT = new Grammar.Bytes('0', '9');
    /** The range of {@code long}. */
    static final Grammar INTEGER = choice(upTo("" + Long.MAX_VALUE),
            sequence(text("-"), upTo(Long.toUnsignedString(Long.MIN_VALUE))));
    static final Grammar NUMBER = sequence(INTEGER, optional(sequence(text("."), repeat(DIGIT, 1, DECIMALS))),
            optional(sequence(choice(text("e"), text("E")), optional(choice(text("+"), text("-"))),
                    repeat(DIGIT, 1, 2))));
    static final Grammar BOOLEAN = choice(text("true"), text("false"));
    static final Grammar NULL = text("null");
    /** One character of a string, escaped if necessary. */
    static final Grammar CHARACTER = Characters.ALL.inJson();
    static final Grammar STRING = string(repeat(CHARACTER, 0, ANY));
    private static final Grammar.Reference VALUE = new Grammar.Reference();
    static final Grammar OBJECT = object(EMPTY, separated(member(STRING, VALUE), 0, ANY));
    static final Grammar ANY_VALUE = VALUE
            .to(choice(OBJECT, list(List.of(), VALUE, 0, ANY), STRING, NUMBER, BOOLEAN, NULL));

    private JsonGrammar() {}

    /** The whole numbers from 0 to a limit with several digits. */
    private static Grammar upTo(String limit) {
        Grammar rest = EMPTY; // the digits that can follow a beginning of the limit
        for (int i = limit.length() - 1; i >= 0; i--) {
            char least = i == 0 ? '1' : '0';
            char digit = limit.charAt(i);
            int left = limit.length() - i - 1;
            List<Grammar> ways = new ArrayList<>(List.of(i == 0 ? text("0") : EMPTY, sequence(text("" + digit), rest)));
            if (digit > least) { ways.add(sequence(new Grammar.Bytes(least, digit - 1), repeat(DIGIT, 0, left))); }
            if (digit < '9' && left > 0) {
                ways.add(sequence(new Grammar.Bytes(digit + 1, '9'), repeat(DIGIT, 0, left - 1)));
            }
            rest = choice(ways);
        }
        return rest;
    }

    static Grammar string(Grammar characters) { return sequence(text("\""), characters, text("\"")); }

    static Grammar member(Grammar name, Grammar value) { return sequence(name, text(":"), SPACE, value); }

    static Grammar comma() { return sequence(text(","), SPACE); }

    /** An object with one of two contents. The first one is usually {@link Grammar#EMPTY}. */
    static Grammar object(Grammar none, Grammar members) {
        return sequence(text("{"), choice(none, sequence(SPACE, members, SPACE)), text("}"));
    }

    /** At least one item, with commas between the items. */
    static Grammar separated(Grammar item, int least, int most) {
        return most == 0
                ? choice()
                : sequence(item, repeat(sequence(comma(), item), Math.max(0, least - 1), most == ANY ? ANY : most - 1));
    }

    /** @param first grammars of the first items */
    static Grammar list(List<Grammar> first, Grammar item, int least, int most) {
        Grammar more = most != ANY && most <= first.size()
                ? EMPTY
                : repeat(sequence(comma(), item), Math.max(0, least - first.size()),
                        most == ANY ? ANY : most - first.size());
        Grammar items = first.isEmpty()
                ? separated(item, least, most)
                : sequence(first.getFirst(),
                        sequence(first.stream().skip(1).limit(most == ANY ? first.size() : Math.max(0, most - 1L))
                                .map(each -> sequence(comma(), each)).toArray(Grammar[]::new)),
                        more);
        Grammar some = sequence(SPACE, items, SPACE);
        return sequence(text("["), least == 0 && first.isEmpty() ? optional(some) : some, text("]"));
    }
}
