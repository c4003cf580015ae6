package dev.hone.cli.recipe;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.config.io.Sha256;
import dev.hone.pipeline.io.Results;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.reward.rule.AnswerRules;
import dev.hone.rollout.StopReason;
import dev.hone.text.data.file.DataFiles;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestaurantsTest {
    private static final String FACTS = "name[The Oak], eatType[pub], priceRange[cheap], familyFriendly[no], near[Little Indian Tower]\n";

    @TempDir
    Path folder;

    @Test
    void theRowsHaveNoTestPromptNoExtremeRatingAndNothingAboutRaters() throws IOException {
        List<String> notes = new ArrayList<>();
        RecipeFile.ALL.getFirst().writeData(folder, Optional.of(SourceFiles.write(folder)), notes::add);

        Path data = folder.resolve("restaurants-data");
        List<String> names = Results.rows(data.resolve("test.jsonl"), 100).stream()
                .map(row -> row.path("prompt").asString().replaceFirst("(?s),.*", "")).toList();
        assertThat(names).hasSize(10);
        assertThat(notes).asString().contains("licence: CC BY-SA", "devset.csv differs from https://");
        assertThat(Results.rows(data.resolve("pairs.jsonl"), 100)).hasSize(24)
                .allMatch(pair -> pair.path("rejected").toString().contains("A bar."));
        try (Stream<Path> files = Files.list(data)) {
            assertThat(files.filter(file -> !file.endsWith("test.jsonl"))).isNotEmpty()
                    .allSatisfy(file -> assertThat(file).content().doesNotContain(names).doesNotContain("Nowhere",
                            "Extreme"));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', value = {
            "The Oak is a cheap pub near Little Indian Tower. It is not family friendly. | true",
            "Near the Little Indian Tower, Oak is an adult pub with low prices. | true",
            "The Oak is a cheap pub near Little Indian Tower. It is family friendly. | false",
            "The Oak is a cheap kid-friendly pub near Little Indian Tower. It is not family friendly. | false",
            "The Oak is a cheap non-family-friendly pub near Little Indian Tower. | true",
            "The Oak is a pub near Little Indian Tower. It is not family friendly. | false",
            "The Oak is a cheap pub near Little Indian Tower by the river. It is not family friendly. | false",
            "The Oak is a cheap pub near Little Indian Tower. It is not family friendly. It is a cheap pub. | false",
            "The Oak is a cheap pub near Little Indian Tower. It is not family friendly and | false"})
    void aGoodDescriptionHasAllFactsAndNoOthers(String description, boolean good) {
        RewardInput input = new RewardInput(List.of(), FACTS, description, new int[0], new float[0],
                StopReason.END_TOKEN,
                Map.of("check", RestaurantCheck.of(FACTS)), 0);

        assertThat(new AnswerRules.RegexMatch("", false, false, "check").score(input)).isEqualTo(Score.of(good));
    }

    @Test
    void filesAreFetchedByChecksumAndRemovedAfterUse() throws IOException {
        byte[] content = "a,b\n".getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> {
            exchange.sendResponseHeaders(200, content.length);
            try (exchange) {
                exchange.getResponseBody().write(content);
            }
        });
        URI address = URI.create("http://localhost:" + server.getAddress().getPort() + "/commit/rows.csv");
        List<PublishedFile> files = List.of(new PublishedFile(address, Sha256.hex(content)));
        Path scratch = folder.resolve("scratch");
        List<String> read = new ArrayList<>();
        Consumer<Path> reader = place -> read.add(DataFiles.text(place.resolve("rows.csv")));
        server.start();
        try {
            PublishedFile.use(files, Optional.empty(), scratch, _ -> {}, reader);
            assertThatThrownBy(() -> PublishedFile.use(List.of(new PublishedFile(address, "0")), Optional.empty(),
                    scratch, _ -> {}, reader))
                    .hasMessageContaining("its checksum is not 0");
        } finally {
            server.stop(0);
        }

        assertThatThrownBy(() -> PublishedFile.use(files, Optional.empty(), scratch, _ -> {}, reader))
                .hasMessageContainingAll("rows.csv could not be fetched", "--sources", "rows.csv from " + address);
        assertThatThrownBy(() -> PublishedFile.use(files, Optional.of(folder), scratch, _ -> {}, reader))
                .hasMessageContainingAll("there is no file", "rows.csv from " + address);
        assertThat(read).containsExactly("a,b\n");
        assertThat(scratch).doesNotExist();
    }
}
