package dev.hone.text.template;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.TemplateException;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Everything that Jinja 3.1 and Python document: it is known, or refused with the reason. */
class JinjaCoverageTest {
    @ParameterizedTest
    @CsvSource(delimiter = '¦', textBlock = """
            {{ x|NAME }} ¦ abs attr batch capitalize center count d default dictsort e escape filesizeformat first float \
            forceescape format groupby indent int items join last length list lower map max min pprint random reject \
            rejectattr replace reverse round safe select selectattr slice sort string striptags sum title tojson trim \
            truncate unique upper urlencode urlize wordcount wordwrap xmlattr ¦ pprint random striptags urlize
            {{ x is NAME }} ¦ boolean callable defined divisibleby eq equalto escaped even false filter float ge greaterthan \
            gt in integer iterable le lessthan lower lt mapping ne none number odd sameas sequence string test true \
            undefined upper ¦
            {{ NAME(x) }} ¦ range lipsum dict cycler joiner namespace raise_exception strftime_now ¦ lipsum
            {{ x.NAME() }} ¦ capitalize casefold center count encode endswith expandtabs find format format_map index \
            isalnum isalpha isascii isdecimal isdigit isidentifier islower isnumeric isprintable isspace istitle isupper join \
            ljust lower lstrip maketrans partition removeprefix removesuffix replace rfind rindex rjust rpartition rsplit \
            rstrip split splitlines startswith strip swapcase title translate upper zfill ¦ encode maketrans translate
            """)
    void everyDocumentedNameIsKnownOrRefusedWithItsReason(String use, String names, String refused) {
        Set<String> reasons = new TreeSet<>();
        for (String name : names.split("\\s+")) {
            String source = use.replace("NAME", name);
            try {
                ChatTemplate template = ChatTemplate.parse(source);
                if (use.contains("x.NAME")) { isMethod(template, name); }
            } catch (TemplateException e) {
                assertThat(e.getMessage()).as(source).containsPattern("'" + name + "' .*is not supported \\(");
                reasons.add(name);
            }
        }
        assertThat(String.join(" ", reasons)).isEqualTo(refused == null ? "" : refused);
    }

    /** A method that is missing would be an undefined value, and is refused as that when it is called. */
    private static void isMethod(ChatTemplate template, String name) {
        try {
            template.renderVariables(Map.of("x", "Text"));
        } catch (TemplateException e) {
            assertThat(e.getMessage()).as(name).contains("missing required argument");
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '¦', quoteCharacter = '`', textBlock = """
            {{ none is sameas none }}{{ 1 is sameas true }}{{ m.a is sameas false }}      ¦ TrueFalseTrue
            {% with a = 1, b = a %}{{ a }}{{ b }}{% endwith %}{{ a }}                     ¦ 1
            {% filter upper|replace('A', 'b') %}a{{ 'c' }}{% endfilter %}                 ¦ bC
            {% block head %}x{% endblock head %}                                          ¦ x
            {% for i in [1, [2, [3]]] recursive %}{{ loop(i) if i is not number else i }}{{ loop.depth }};{% endfor %} ¦ 11;22;33;2;1;
            {% macro f(a, b=2) %}{{ a }}{{ b }}{% endmacro %}{{ f(*[5], **{'b': 6}) }}{{ f.name }}{{ f.arguments }} ¦ 56f('a', 'b')
            {% set c = cycler('a', 'b') %}{{ c.next() }}{{ c.next() }}{{ c.next() }}{{ c.current }} ¦ abab
            {% set j = joiner('|') %}{% for i in 'ab' %}{{ j() }}{{ i }}{% endfor %}      ¦ a|b
            {% for g in [{'k': 1}, {'k': 2}, {'k': 1}]|groupby('k') %}{{ g.grouper }}{{ g.list|length }} {% endfor %} ¦ `12 21 `
            {{ '{:>4}|{:05.1f}|{a!r}'.format(7, 2.25, a='x') }}                           ¦ `   7|002.2|'x'`
            {{ '%-4s|%04d|%.1e' % ('a', 42, 1234.5) }}                                    ¦ a   |0042|1.2e+03
            {{ [1, 2, 3]|batch(2, 0)|list }}{{ [1, 2, 3]|slice(2)|list }}                 ¦ [[1, 2], [3, 0]][[1, 2], [3]]
            {{ 0x1F + 0b11 + 1_000 }}                                                     ¦ 1034
            {{ 'one two three'|truncate(9, leeway=0) }}{{ 'one two'|wordwrap(4) }}        ¦ one...one⏎two
            {{ ('<a>'|e) ~ ('<' + '<b>'|safe) }}                                          ¦ &lt;a&gt;&lt;<b>
            """)
    void whatIsRarelyUsed(String source, String expected) {
        assertThat(ChatTemplate.parse(source).renderVariables(Map.of("m", Map.of("a", false))).text())
                .isEqualTo(expected.replace('⏎', '\n'));
    }
}
