package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RegexGrammarTest {
    @ParameterizedTest
    @ValueSource(strings = {"(a|ab)(1|b1)*", "^(?!\\.)(?!.*\\.\\.)[ab.]*[ab]$", "(?=.*1)(?=.*a)[ab1]{2,4}",
            "a?(b$|1)a?",
            "^$|^(?<pair>a[\\d-.]){1,2}$", "(a*b?){2}1+?", "a(?!b)[^a]?"})
    void agreesWithJavaOnAllShortTexts(String pattern) {
        Automaton automaton = new Automaton(RegexGrammar.text(pattern));
        Pattern java = Pattern.compile(pattern);
        List<String> texts = List.of("");
        for (int length = 0; length <= 5; length++) {
            texts.forEach(text -> assertThat(automaton.matches(text)).as(text).isEqualTo(java.matcher(text).matches()));
            texts = texts.stream().flatMap(text -> Stream.of("a", "b", "1", ".").map(text::concat)).toList();
        }
        assertThat(JsonSchemaTest.drawn(automaton, 20)).allMatch(java.asMatchPredicate());
    }
}
