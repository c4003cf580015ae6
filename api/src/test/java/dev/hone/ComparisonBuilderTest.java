package dev.hone;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.eval.statistics.WinCount;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.RatingFolder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ComparisonBuilderTest {
    @TempDir
    private Path folder;

    record Question(String prompt) {}

    @Test
    void anInterruptedComparisonIsRatedLaterAndCounted() throws IOException {
        Path other = Files.createDirectory(folder.resolve("other"));
        for (String name : AtomicFiles.names(Tiny.MODEL)) { Files.copy(Tiny.MODEL.resolve(name), other.resolve(name)); }
        Files.writeString(other.resolve("generation_config.json"), "{\"do_sample\": true}");
        Path out = folder.resolve("out");
        ComparisonBuilder comparison = Hone.compare(Tiny.MODEL, other).prompts(List.of(new Question("Hi"))).out(out)
                .with("chat_template", "chatml").with("max_new_tokens", 4);

        assertThatThrownBy(() -> comparison.run(_ -> Thread.currentThread().interrupt()))
                .isInstanceOf(CancellationException.class);
        assertThat(Thread.interrupted()).isTrue();
        assertThat(Hone.collectRatings(out, link -> preferFirstModel(link, new RatingFolder(out)))).isTrue();
        assertThat(Hone.collectRatings(out, _ -> {})).isFalse();
        assertThat(comparison.run(_ -> {})).isEqualTo(new WinCount(1, 0, 0));
    }

    private static void preferFirstModel(URI link, RatingFolder ratings) {
        AnswerSet set = ratings.asked().getFirst();
        int best = set.item().order("ada").indexOf(set.item().answers().indexOf(set.answers().getFirst().text()));
        String body = """
                {"id": "1", "annotator": "ada", "state": "done", "item": "%s", "groups": [[%d], [%d]]}"""
                .formatted(set.item().id(), best, 1 - best);
        try (HttpClient client = HttpClient.newBuilder().cookieHandler(new CookieManager()).build()) {
            client.sendAsync(HttpRequest.newBuilder(link).build(), HttpResponse.BodyHandlers.discarding()).join();
            HttpRequest rating = HttpRequest.newBuilder(link.resolve("/annotate/judge"))
                    .header("Content-Type", "application/json").POST(HttpRequest.BodyPublishers.ofString(body)).build();
            assertThat(client.sendAsync(rating, HttpResponse.BodyHandlers.ofString()).join().body())
                    .contains("\"complete\":true");
            HttpRequest finish = HttpRequest.newBuilder(rating, (_, _) -> true).uri(link.resolve("/annotate/finish"))
                    .build();
            assertThat(client.sendAsync(finish, HttpResponse.BodyHandlers.ofString()).join().statusCode())
                    .isEqualTo(200);
        }
    }
}
