package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Pixels;
import dev.hone.text.data.guess.DatasetReader;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The forms in which data files hold images. In the rows here, ' stands for a quote and RED for a data URL. */
class RowImagesTest {
    private static final byte[] RED = Pixels.filled(6, 4, 0xFF0000).png();
    private static final byte[] BLUE = Pixels.filled(3, 5, 0x0000FF).png();
    private static final ImageOptions FOR_MODEL = new ImageOptions(ImageOptions.Sources.ANY, Optional.empty(), "<pic>",
            List.of());

    @TempDir
    Path folder;

    @BeforeEach
    void files() throws IOException {
        Files.write(folder.resolve("r.png"), RED);
        Files.write(folder.resolve("b.png"), BLUE);
    }

    private Path file(String... rows) throws IOException {
        String base64 = Base64.getEncoder().encodeToString(RED);
        return Files.write(folder.resolve("rows.jsonl"), Stream.of(rows).map(row -> row.replace('\'', '"')
                .replace("RED", "data:image/png;base64,BYTES").replace("BYTES", base64)).toList());
    }

    private static List<Sample> read(Path file, DataKind kind, ImageOptions images) {
        return DatasetReader.read(List.of(file.toString()), ReadOptions.defaults().withKind(kind).withImages(images))
                .samples();
    }

    /** The texts of a sample, with R and B for the images. */
    private static String shown(Sample sample) {
        return Image.replace(Stream.concat(Stream.of(sample.prompt()), sample.answers().stream()).map(Passage::text)
                .collect(Collectors.joining("/")).replace('\n', '/'), image -> image.width() == 6 ? "R" : "B");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            {'images':['r.png','b.png'],'prompt':'q','completion':'a'} | RBq/a
            {'image':'RED','question':'q','answer':'a'} | Rq/a
            {'image':{'bytes':'BYTES','path':'gone.png'},'text':'<image> is red'} | /R is red
            {'images':['b.png'],'prompt':[{'role':'user','content':[{'type':'text','text':'q','image':null},\
            {'type':'image','text':null}]}],'completion':'a'} | qB/a
            {'prompt':[{'role':'user','content':[{'type':'image','path':'b.png'},{'type':'image','base64':'BYTES'},\
            {'type':'text','text':'p'},{'type':'text','text':'q'}]}],'completion':'a'} | BRp/q/a
            {'messages':[{'role':'user','content':[{'type':'image_url','image_url':{'url':'RED'}}]},\
            {'role':'assistant','content':'a'}]} | R/a
            {'image':'r.png','conversations':[{'from':'human','value':'<image>\\nq'},{'from':'gpt','value':'a'}]} | Rq/a
            {'images':['r.png','b.png'],'instruction':'q<image>','input':'','output':'a','history':[['<image>p','o']]} \
            | Rp/o/qB/a
            {'images':['r.png'],'prompt':'q <pic>','completion':'a'} | q R/a
            {'Image':'r.png','Prompt':'q','Completion':'a'} | Rq/a
            {'file_name':'r.png','prompt':'q <image>','completion':'a'} | q R/a
            {'scan':'BYTES','prompt':'q','completion':'a'} | Rq/a
            {'figure':{'bytes':'BYTES'},'prompt':'q','completion':'a'} | Rq/a
            {'image_2':'b.png','image_1':'RED','prompt':'q','completion':'a'} | RBq/a
            {'mask':'b.png','image_path':'r.png','prompt':'q','completion':'a'} | Rq/a
            {'file':'b.png','prompt':[{'role':'user','content':[{'type':'image','path':'b.png'}]}],'completion':'a'} | B/a
            {'images':[' r.png ','.\\\\B.PNG'],'prompt':'q','completion':'a'} | RBq/a
            {'images':null,'prompt':'q','completion':'a'} | q/a
            {'prompt':'the <image> element','completion':'a'} | the <image> element/a""")
    void formsOfRows(String row, String expected) throws IOException {
        assertThat(shown(read(file(row), DataKind.DEMONSTRATIONS, FOR_MODEL).getFirst())).isEqualTo(expected);
    }

    @Test
    void bothAnswersOfAPairCanRepeatThePrompt() throws IOException {
        String turns = "[{'role':'user','content':[{'type':'image'},{'type':'text','text':'q'}]},"
                + "{'role':'assistant','content':'%s'}]";
        Path file = file("{'images':['r.png'],'chosen':" + turns.formatted("a") + ",'rejected':" + turns.formatted("b")
                + "}");
        assertThat(shown(read(file, DataKind.PREFERENCES, FOR_MODEL).getFirst())).isEqualTo("Rq/a/b");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[%1$s, {'bytes': NULL, 'path': 'b.png'}] AS images, 'q' AS prompt",
            "[{'role': 'user', 'content': [{'type': 'image', 'text': NULL, 'image': %1$s},"
                    + " {'type': 'image', 'text': NULL, 'image': {'bytes': NULL, 'path': 'b.png'}},"
                    + " {'type': 'text', 'text': 'q', 'image': NULL}]}] AS prompt"})
    void parquetWithBytes(String columns) throws SQLException {
        Path file = folder.resolve("rows.parquet");
        String red = "{'bytes': from_hex('" + HexFormat.of().formatHex(RED) + "'), 'path': NULL::VARCHAR}";
        try (Connection connection = DriverManager.getConnection("jdbc:duckdb:");
                Statement statement = connection.createStatement()) {
            statement.execute("COPY (SELECT " + columns.formatted(red) + ", 'a' AS completion) TO '" + file + "'");
        }
        assertThat(shown(read(file, DataKind.DEMONSTRATIONS, FOR_MODEL).getFirst())).isEqualTo("RBq/a");
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            'images':['gone.png'],'prompt':'q'              | gone.png does not exist
            'images':['half.png'],'prompt':'q'              | the PNG file is damaged
            'images':['half.jpg'],'prompt':'q'              | the JPEG file is damaged
            'images':['rows.jsonl'],'prompt':'q'            | not an image in a supported format
            'images':['huge.png'],'prompt':'q'              | it has 30,000 × 30,000 pixels, expected at most
            'images':[7],'prompt':'q'                       | found the number 7
            'images':['r.png'],'prompt':'<image> <image>'   | found 1 image for 2 markers
            'images':['r.png','b.png'],'prompt':'<image> q' | found 2 images for 1 marker
            'prompt':'<image> q'                            | found 0 images for 1 marker""")
    void badRowsAreReportedWithFileAndLine(String row, String problem) throws IOException {
        Files.write(folder.resolve("half.png"), Arrays.copyOf(RED, 45));
        byte[] photo = Files.readAllBytes(Golden.path("vision", "decoding", "444.jpg"));
        Files.write(folder.resolve("half.jpg"), Arrays.copyOf(photo, photo.length - 150));
        // only the header claims this size, so decoding would report a damaged file
        Files.write(folder.resolve("huge.png"),
                ByteBuffer.wrap(RED.clone()).putInt(16, 30_000).putInt(20, 30_000).array());
        Path file = file("{'images':['r.png'],'prompt':'q','completion':'a'}", "{" + row + ",'completion':'a'}");
        assertThatThrownBy(() -> read(file, DataKind.DEMONSTRATIONS, FOR_MODEL))
                .hasMessageContainingAll("rows.jsonl, line 2", problem);
        assertThat(DatasetReader.read(List.of(file.toString()),
                new ReadOptions(Columns.detected(), DialogueFormat.NONE, true).withImages(FOR_MODEL)).size()).isOne();
    }

    @Test
    void webAddressesAreDownloadedUnlessOnlyEmbeddedImagesAreAllowed() throws IOException {
        AtomicInteger requests = new AtomicInteger();
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(200, BLUE.length);
            try (OutputStream body = exchange.getResponseBody()) {
                body.write(BLUE);
            }
        });
        server.start();
        try {
            ImageOptions embedded = new ImageOptions(ImageOptions.Sources.EMBEDDED, Optional.empty(), "<pic>",
                    List.of());
            for (String source : List.of("b.png", "http://127.0.0.1:" + server.getAddress().getPort() + "/b.png")) {
                Path file = file("{'image':'" + source + "','prompt':'q'}");
                assertThatThrownBy(() -> read(file, DataKind.PROMPTS, embedded)).hasMessageContaining("opens no paths");
                assertThat(requests).hasValue(0);
                assertThat(shown(read(file, DataKind.PROMPTS, FOR_MODEL).getFirst())).isEqualTo("Bq");
            }
        } finally {
            server.stop(0);
        }
    }

    @Test
    void aColumnOfOtherThingsStaysAFieldWithoutAModelThatSees() throws IOException {
        Path file = file("{'image':'python:3.11','prompt':'q'}");
        for (ImageOptions options : List.of(ImageOptions.NONE, ImageOptions.ANY)) {
            assertThat(read(file, DataKind.PROMPTS, options).getFirst().fields()).containsEntry("image", "python:3.11");
        }
    }

    @Test
    void writtenRowsAreReadAgain() throws IOException {
        byte[] onlyInMemory = Pixels.filled(6, 1, 0x123456).png();
        String prompt = "is " + Image.of(folder.resolve("b.png")) + " like " + Image.of(onlyInMemory) + "?";
        String line = RowImages.line(Map.of("prompt", prompt));
        assertThat(line).contains("is <image> like <image>?", "data:image/png;base64,");
        Path file = Files.writeString(folder.resolve("written.jsonl"), line);
        assertThat(read(file, DataKind.PROMPTS, FOR_MODEL).getFirst().prompt().messages())
                .containsExactly(Message.user(prompt));
    }

    @Test
    void aChangedFileIsNoticed() throws IOException {
        Path file = Files.write(folder.resolve("own.png"), Pixels.filled(2, 2, 0x654321).png());
        Image before = Image.of(file);
        Files.write(file, BLUE);
        assertThat(Image.of(file)).isNotEqualTo(before);
        assertThatThrownBy(before::pixels).hasMessageContaining("own.png was changed");
    }

    @Test
    void namedColumnsReplaceTheDetection() throws IOException {
        Path file = file("{'image':'r.png','After':'b.png','before':'r.png','prompt':'q'}");
        assertThat(shown(read(file, DataKind.PROMPTS, FOR_MODEL.withColumns(List.of("after", "before"))).getFirst()))
                .isEqualTo("BRq");
        assertThatThrownBy(() -> read(file, DataKind.PROMPTS, FOR_MODEL.withColumns(List.of("later"))))
                .hasMessageContainingAll("image_field names later", "before");
    }

    @Test
    void noRowLosesItsImageSilently() throws IOException {
        String row = "{'%s':'%s','prompt':'q','completion':'a'}";
        assertThatThrownBy(() -> read(file(row.formatted("scan", "gone.png"), row.formatted("scan", "r.png")),
                DataKind.DEMONSTRATIONS, FOR_MODEL)).hasMessageContainingAll("line 1", "gone.png does not exist");
        assertThatThrownBy(
                () -> read(file(row.formatted("image_path", "gone.png")), DataKind.DEMONSTRATIONS, FOR_MODEL))
                .hasMessageContaining("image_folder");
        assertThat(DatasetReader.read(List.of(file(row.formatted("scan", "gone.png")).toString()),
                ReadOptions.defaults().withImages(FOR_MODEL)).mapping().warnings()).singleElement().asString()
                .contains("column scan", "image_field");
    }
}
