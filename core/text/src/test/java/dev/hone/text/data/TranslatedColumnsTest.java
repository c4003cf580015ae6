package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import dev.hone.text.data.guess.ClassColumns;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.data.guess.SchemaDetector;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TranslatedColumnsTest {
    @TempDir
    Path folder;

    private List<String> table(String charset, String content) throws IOException {
        return List
                .of(Files.write(folder.resolve("rows.csv"), content.getBytes(charset)) + "(encoding=" + charset + ")");
    }

    @ParameterizedTest
    @CsvSource({"GBK, 问题, 答案", "GBK, 指令, 输出", "Big5, 問題, 回覆", "Shift_JIS, 質問, 回答", "EUC-KR, 질문, 답변"})
    void questionsAndAnswersAreFoundBelowATitle(String charset, String question, String answer) throws IOException {
        Schema schema = DatasetReader.read(table(charset, "FAQ,\n" + question + "," + answer + "\nWhy?,So.\n"),
                ReadOptions.defaults()).schema();
        assertThat(schema.fields())
                .containsExactlyInAnyOrderEntriesOf(Map.of("prompt", question, "completion", answer));
    }

    @Test
    void anEnglishNameComesFirst() throws IOException {
        assertThat(
                DatasetReader.read(table("UTF-8", "问题,question,answer\n为何,Why?,So.\n"), ReadOptions.defaults()).schema()
                        .fields())
                .containsEntry("prompt", "question");
    }

    @ParameterizedTest
    @CsvSource({"GBK, 序号, 文本, 标签", "Big5, 編號, 內容, 標籤"})
    void textsHaveClasses(String charset, String id, String text, String label) throws IOException {
        List<String> rows = table(charset, String.join(",", id, text, label) + "\n1,很好,是\n2,太差,否\n");
        assertThat(ClassColumns.find(rows, ReadOptions.defaults(), false))
                .contains(new ClassColumns("", text, label, false));
        assertThat(SchemaDetector.kinds(rows, ReadOptions.defaults())).doesNotContain(DataKind.GRADED);
    }

    @Test
    void answersCanBeJudged() throws IOException {
        assertThat(SchemaDetector.kinds(table("GBK", "问题,答案,标签\n一加一,二,对\n一加二,五,错\n"), ReadOptions.defaults()))
                .contains(DataKind.JUDGED);
    }
}
