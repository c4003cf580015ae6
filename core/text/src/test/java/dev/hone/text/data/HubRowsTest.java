package dev.hone.text.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import dev.hone.text.data.guess.DatasetReader;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The images that the rows of a stranger's data set can open. */
@DisabledOnOs(OS.WINDOWS)
class HubRowsTest {
    private static final byte[] PICTURE = Pixels.filled(6, 4, 0xFF0000).png();

    private final AtomicInteger requests = new AtomicInteger();
    @TempDir
    private Path home;
    private Path snapshot;
    private HttpServer service;

    @BeforeEach
    void start() throws IOException {
        Path set = home.resolve("hub/datasets--stranger--pictures");
        snapshot = Files.createDirectories(set.resolve("snapshots/0123"));
        Path blob = Files.write(Files.createDirectory(set.resolve("blobs")).resolve("ab"), PICTURE);
        Files.createSymbolicLink(snapshot.resolve("own.png"), snapshot.relativize(blob));
        Files.createSymbolicLink(snapshot.resolve("link.png"), Files.write(home.resolve("scan.png"), PICTURE));
        Files.createSymbolicLink(snapshot.resolve("folder"), home);
        service = HttpServer.create(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), 0, "/", exchange -> {
            requests.incrementAndGet();
            exchange.sendResponseHeaders(200, PICTURE.length);
            exchange.getResponseBody().write(PICTURE);
            exchange.close();
        });
        service.start();
    }

    @AfterEach
    void stop() { service.stop(0); }

    private Path rows(String image) throws IOException {
        return Files.writeString(snapshot.resolve("train.jsonl"),
                "{\"images\": [\"" + image.replace("HOME", home.toString())
                        .replace("PORT", String.valueOf(service.getAddress().getPort()))
                        + "\"], \"prompt\": \"q\", \"completion\": \"a\"}");
    }

    private static List<Image> images(Path rows, ImageOptions.Sources sources, Optional<Path> folder) {
        return Image.in(DatasetReader.read(List.of(rows.toString()),
                ReadOptions.defaults().withImages(new ImageOptions(sources, folder, "<pic>", List.of()))).samples()
                .getFirst()
                .prompt().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"HOME/scan.png", "../../../../scan.png", "file://HOME/scan.png", "link.png", "LINK.png",
            "folder/scan.png", "http://127.0.0.1:PORT/scan.png", "http://localhost:PORT/scan.png"})
    void theUsersFilesAndServicesNeedTrust(String image) throws IOException {
        Path rows = rows(image);
        assertThatThrownBy(() -> images(rows, ImageOptions.Sources.ANY, Optional.empty()))
                .hasMessageContaining("set image_sources to trusted");
        Path linked = Files.createSymbolicLink(home.resolve("linked.jsonl"), rows);
        assertThatThrownBy(() -> images(linked, ImageOptions.Sources.ANY, Optional.empty()))
                .hasMessageContaining("the image");
        assertThat(requests).hasValue(0);
        assertThat(images(rows, ImageOptions.Sources.TRUSTED, Optional.empty())).hasSize(1);
    }

    @Test
    void theFilesOfTheSetAndOfTheImageFolderOpen() throws IOException {
        assertThat(images(rows("own.png"), ImageOptions.Sources.ANY, Optional.empty())).hasSize(1);
        assertThat(images(rows("own.png"), ImageOptions.Sources.ANY, Optional.of(snapshot))).hasSize(1);
        assertThat(images(rows("scan.png"), ImageOptions.Sources.ANY, Optional.of(home))).hasSize(1);
        assertThatThrownBy(
                () -> images(rows("../scan.png"), ImageOptions.Sources.ANY, Optional.of(home.resolve("hub"))))
                .hasMessageContaining("outside the data set and image_folder");
    }
}
