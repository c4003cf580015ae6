package dev.hone.text.data.guess;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.data.ReadOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The columns and the classes of tables. In the tables, a slash ends a line. */
class ClassColumnsTest {
    @TempDir
    private Path folder;

    private List<String> table(String rows) throws IOException {
        return List.of(Files.writeString(folder.resolve(rows.startsWith("{") ? "rows.jsonl" : "rows.csv"),
                rows.replace(" / ", "\n")).toString());
    }

    private ClassNames names(String rows, String... known) throws IOException {
        List<String> files = table(rows);
        ClassColumns columns = ClassColumns.find(files, ReadOptions.defaults(), true).orElseThrow();
        return new ClassNames(columns, columns.read(files, ReadOptions.defaults()).samples(), List.of(known), false);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '^', textBlock = """
            text,label / a,1 / b,0                              ^ false ^ {completion=text, label=label}
            premise,hypothesis,label / a,b,yes / a,c,no         ^ false ^ {prompt=premise, completion=hypothesis, label=label}
            prompt,completion,label / a,b,true / a,c,false      ^ false ^ none
            prompt,completion,label / a,b,true / a,c,false      ^ true  ^ {prompt=prompt, completion=completion, label=label}
            question,answer / a,b / c,d                         ^ false ^ none
            id,question,answer,category / 1,a,b,x / 2,c,d,x     ^ true  ^ {completion=question, label=answer}
            Customer asks,Our reply / a,long reply / c,another  ^ true  ^ {completion=Customer asks, label=Our reply}
            team,words / x,a / x,b / y,c                        ^ true  ^ {completion=words, label=team}
            text,rude,spam / a,0,1 / b,1,1                      ^ true  ^ {completion=text, labels=rude+spam}
            prompt,completion,score / a,b,0.5 / a,c,0.25        ^ true  ^ none
            text,score / a,0.5 / b,0.25                         ^ true  ^ none
            """)
    void findsTheColumns(String rows, boolean encoder, String roles) throws IOException {
        assertThat(ClassColumns.find(table(rows), ReadOptions.defaults(), encoder)
                .map(found -> found.roles().toString()).orElse("none")).isEqualTo(roles);
    }

    @ParameterizedTest
    @ValueSource(strings = {"late\u00a0fee", "Late  Fee ", "late fee\u200b", "ｌａｔｅ fee", "nan", "N/A"})
    void aVariantGivesTheClassesOfTheCleanTable(String variant) throws IOException {
        ClassNames names = names("text,label / a,late fee / b,cafe\u0301 / c,caf\u00e9 / d," + variant);
        assertThat(names.names()).containsExactly("caf\u00e9", "late fee");
        assertThat(names.count(0)).isEqualTo(2);
        assertThat(names.isMultiLabel()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"text,label / a,x / b,\"y, x\" / c,\"x,y\"", "text,label / a,x / b,y|x / c,x; y",
            "text,labels / a,['x'] / b,\"['y', 'x']\" / c,\"['x', 'Y']\"", "text,x,y / a,1,0 / b,1,1 / c,1,1 / d,0,0",
            "{\"text\": \"a\", \"labels\": [\"x\"]} / {\"text\": \"b\", \"labels\": [\"y\", \"x\"]} / {\"text\": \"c\", \"labels\": [\"x\", \"y\"]}"
                    + " / {\"text\": \"d\", \"labels\": []}"})
    void readsSeveralLabels(String rows) throws IOException {
        ClassNames names = names(rows);
        assertThat(names.isMultiLabel()).isTrue();
        assertThat(names.names()).containsExactly("x", "y");
        assertThat(List.of(names.count(0), names.count(1))).containsExactly(3, 2);
    }

    @Test
    void aCommaInANameJoinsNoLabels() throws IOException {
        assertThat(names("text,label / a,\"Cards, lost or stolen\" / b,Loans").names())
                .containsExactly("Cards, lost or stolen", "Loans");
        assertThat(names("text,label / a,x / b,y / c,\"x, y\"", "x", "x, y", "y").isMultiLabel()).isFalse();
    }

    @Test
    void numbersAreSortedByValueUnlessAModelKnowsThem() throws IOException {
        String rows = "text,label / a,10 / b,2 / c,2.0 / d,1";
        assertThat(names(rows).names()).containsExactly("1", "2", "10");
        assertThat(names(rows, "1", "10", "2", "3").names()).containsExactly("1", "10", "2", "3");
    }

    @Test
    void theAnswersOfAFaqKeepTheirText() throws IOException {
        ClassNames names = names("question,answer / When?,\"At nine,  or ten.\" / Where?,Here.");
        assertThat(names.areAnswers()).isTrue();
        assertThat(names("question,answer / Open?,Yes / Late?,\"Yes, on Mondays\"").names()).containsExactly("Yes",
                "Yes, on Mondays");
        assertThat(names.names()).containsExactly("At nine,  or ten.", "Here.");
    }

    @Test
    void shortAnswersWithSeveralQuestionsAreAFaq() throws IOException {
        assertThat(names("question,answer / a,Upstairs / b,Upstairs / c,Six euros / d,Six euros").areAnswers())
                .isTrue();
        assertThat(names("input,output / a,At nine. / b,At nine. / c,It is free. / d,It is free.").areAnswers())
                .isTrue();
        assertThat(names("question,answer / a,yes / b,yes / c,no / d,no").areAnswers()).isFalse();
        assertThat(names("question,answer / a,A / b,A / c,B / d,B").areAnswers()).isFalse();
        assertThat(names("prompt,completion / a,billing / b,billing / c,returns / d,returns").areAnswers()).isFalse();
    }

    @Test
    void joinsColumnsAndNamesARowWithoutText() throws IOException {
        ClassColumns columns = new ClassColumns("", "subject+body", "label", false);
        assertThat(columns.read(table("subject,body,label / a,b,x / c,,y"), ReadOptions.defaults()).samples())
                .map(ClassColumns::text)
                .containsExactly("a\n\nb", "c");
        List<String> files = table("subject,body,label / a,b,x / ,,y");
        assertThatThrownBy(() -> columns.read(files, ReadOptions.defaults())).hasMessageContainingAll("line 3",
                "no text");
    }
}
