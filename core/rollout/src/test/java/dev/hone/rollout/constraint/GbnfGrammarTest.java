package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import org.junit.jupiter.api.Test;

class GbnfGrammarTest {
    @Test
    void readsRulesOverSeveralLines() {
        Automaton sums = new Automaton(GbnfGrammar.of("""
                # sums
                root ::= term ( [-+] term ){0,2} "\\n"?
                term ::= [1-9] [0-9]*   # a number
                    | "(" root ")" | "\\u00e4"
                """));
        assertThat(List.of("1", "12+(3-ä)", "1+2+3\n")).allMatch(sums::matches);
        assertThat(List.of("", "01", "(1", "1+2+3+4", " 1")).noneMatch(sums::matches);
    }

    @Test
    void namesMistakes() {
        Map.of("root ::= a", "no rule a", "a ::= \"x\"", "no rule root", "root ::= \"x\"\nb ::= [a", "line 2",
                "start: \"x\"", "a rule in GBNF", "root ::= root \"x\" | \"y\"", "begin with themselves")
                .forEach((rules, words) -> assertThatThrownBy(() -> new Automaton(GbnfGrammar.of(rules)))
                        .isInstanceOf(IllegalArgumentException.class).hasMessageContaining(words));
    }
}
