package dev.hone.text.data.file;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.text.DataException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EncodingsTest {
    private static final String TEXT = "Größe 漢字 😀";

    @TempDir
    Path folder;

    private List<String> read(String name, String charset, String content) throws IOException {
        return TestRows.read(Files.write(folder.resolve(name), content.getBytes(Charset.forName(charset))));
    }

    @Test
    void unicodeIsReadInAllItsEncodings() throws IOException {
        String row = "{\"text\":\"" + TEXT + "\"}";
        for (String charset : List.of("UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE")) {
            assertThat(read("a.jsonl", charset, "\uFEFF" + row + "\r\n" + row)).as(charset).containsExactly(row, row);
            assertThat(read("a.json", charset, "\uFEFF[\n" + row + "]")).as(charset).containsExactly(row);
            assertThat(read("a.csv", charset, "\uFEFFtext\r\n" + TEXT + "\r\n")).as(charset).containsExactly(row);
            assertThat(read("a.txt", charset, "\uFEFF" + TEXT)).as(charset).containsExactly(row);
        }
        assertThatThrownBy(() -> read("a.txt", "UTF-16BE", "text\n")).hasMessageContainingAll(
                "without a byte-order mark", "(encoding=utf-16be)");
        assertThat(read(folder.resolve("a.txt") + "(encoding=utf-16be)")).containsExactly("{\"text\":\"text\"}");
    }

    /** Each character of two halves is on the border between two blocks once. */
    @Test
    void longTextsKeepTheirCharacters() throws IOException {
        for (String start : List.of("", "a")) {
            String text = start + "😀é".repeat(20_000);
            assertThat(read("a.txt", "UTF-16", text)).containsExactly("{\"text\":\"" + text + "\"}");
        }
    }

    @Test
    void otherEncodingsAreNamedWithThePlace() throws IOException {
        for (String name : List.of("a.csv", "a.txt", "a.jsonl", "a.json")) {
            for (int rows : List.of(2, 40_000)) {
                String row = name.contains("json") ? "{\"text\": \"%s\"}\r\n" : "%s\r\n";
                Path file = Files.write(folder.resolve(name),
                        (row.formatted("text").repeat(rows) + row.formatted("Größe")).getBytes("windows-1252"));
                assertThatThrownBy(() -> TestRows.read(file)).isInstanceOf(DataException.class).hasMessageContainingAll(
                        name + ", line " + (rows + 1) + ": the line is not UTF-8 text",
                        name + "(encoding=windows-1252)");
            }
        }
    }

    /** In Big5, 功 ends in the byte of a backslash and 會 in that of |. So do 表 and ポ in Shift_JIS. */
    @ParameterizedTest
    @CsvSource(delimiter = ';', textBlock = """
            GBK          ; 问题,答案 ; 退货要多久？,三十天
            GBK          ; 問題,答案 ; 退貨,可以
            GBK          ; 文本,标签 ; 好,是
            GBK          ; q,a       ; Is the sky blue?,是/Is snow black?,否
            GBK          ; q,a       ; 我們的產品從發貨當天開始計算保修時間,這個問題請聯繫賣家
            x-mswin-936  ; 问题,答案 ; 多少钱？,5 €
            GB18030      ; 问题,答案 ; 好吗？,😀
            Big5         ; 問題,答案 ; 會議,"成功"/"功",會
            Big5         ; q,a       ; 退貨需要多久？,三十天之內都可以退貨。
            windows-31j  ; 質問,回答 ; ポイント,"表"
            windows-31j  ; q,a       ; Is it open?,はい/Is it free?,いいえ
            EUC-JP       ; q,a       ; 返品はいつまでできますか。,ご購入から三十日までです。
            EUC-KR       ; 질문,답변 ; 반품,예
            EUC-KR       ; q,a       ; 이 상품은 언제까지 반품할 수 있습니까?,구입한 날부터 한 달 안에 하시면 됩니다.
            windows-1251 ; q,a       ; Сколько стоит доставка и когда она приходит?,Это зависит от того что вы заказали.\
            /Как оставить отзыв на товар?,Для этого надо открыть его страницу.
            windows-1250 ; q,a       ; Kdy přijde moje objednávka a kolik to stojí?,Přijde pozítří a je to zdarma.\
            /Proč se stránka neotevře?,Protože na ní právě pracujeme.
            """)
    void otherEncodingsNeedTheOption(String charset, String header, String rows) throws IOException {
        String table = header + "\r\n" + rows.replace("/", "\r\n");
        assertThatThrownBy(() -> read("a.csv", charset, table)).hasMessageContainingAll("not UTF-8", "a.csv(encoding=");
        assertThat(read(folder.resolve("a.csv") + "(encoding=" + charset + ")"))
                .isEqualTo(read("b.csv", "UTF-8", table));
    }

    private List<String> read(String input) { return TestRows.read(DataFiles.find(List.of(input)).getFirst()); }

    @Test
    void theOptionAppliesToAllTextFilesOfAnInput() throws IOException {
        String row = "{\"text\":\"똠방\"}"; // Microsoft's addition to EUC-KR
        for (String name : List.of("a.jsonl", "a.json")) {
            Files.write(folder.resolve(name), row.getBytes("x-windows-949"));
            assertThatThrownBy(() -> TestRows.read(folder.resolve(name))).hasMessageContaining("(encoding=");
        }
        Files.writeString(folder.resolve("marked.csv"), "\uFEFFtext\n똠방");
        for (String input : List.of(folder + "(encoding=cp949)", folder + "/*.*(encoding=euc_kr)")) {
            assertThat(DataFiles.find(DataFolder.forTraining(List.of(input)))).hasSize(3).allSatisfy(file -> {
                assertThat(TestRows.read(file)).containsExactly(row);
                assertThat(DataFiles.onDisk(file)).isRegularFile();
            });
        }
        assertThat(DataFiles.text(DataFiles.find(List.of(folder + "/a.json(encoding=cp949)")).getFirst()))
                .isEqualTo(row);
    }

    @Test
    void aWrongOptionIsRefused() throws IOException {
        Path file = Files.write(folder.resolve("a.csv"), "text\nplain\ncafé\n".getBytes("windows-1252"));
        for (String name : List.of("gbk", "utf-8")) {
            assertThatThrownBy(() -> read(file + "(encoding=" + name + ")"))
                    .hasMessageContaining("a.csv, line 3: the line is not text in the named encoding");
        }
        assertThatThrownBy(() -> read(file + "(encoding=ansi)")).hasMessageContaining("\"ansi\" is unknown");
        assertThatThrownBy(() -> read(Files.createFile(folder.resolve("a.xlsx")) + "(encoding=gbk)"))
                .hasMessageContaining("has no text file");
    }

    @Test
    void aTextFileWithAsManyTabsInEachRowIsATable() throws IOException {
        assertThat(read("a.txt", "UTF-16", "客户\t客服\r\n你好\t\"第一行\n第二行\"\r\n"))
                .containsExactly("{\"客户\":\"你好\",\"客服\":\"第一行\\n第二行\"}");
        assertThat(read("a.txt", "UTF-8", "问题\t答案\r\n你好\t再见")).containsExactly("{\"问题\":\"你好\",\"答案\":\"再见\"}");
        for (String texts : List.of("Go.\tGeh.\nRun\tLauf", "\tone\n\ttwo", "a\tb\nc", "good\tfine\ngood\tnice",
                "1\ta\n2\tb")) {
            assertThat(read("a.txt", "UTF-8", texts)).as(texts).hasSize(2).allMatch(row -> row.startsWith("{\"text\""));
        }
    }
}
