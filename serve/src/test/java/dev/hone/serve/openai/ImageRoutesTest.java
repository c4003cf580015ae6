package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import dev.hone.text.Image;
import dev.hone.text.Pixels;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Images in the requests of clients. */
class ImageRoutesTest {
    private static final Path MODEL = Golden.path("vision", "qwen3_vl");
    private static final String CHAT = "/v1/chat/completions";

    @TempDir
    Path folder;

    private static SmallServer start(Path model) { return start(model, _ -> {}); }

    private static SmallServer start(Path model, Consumer<Decoder> opened) {
        ServedModels models = new ServedModels(each -> LocalModel.open(each, () -> {
            Decoder decoder = Models.decoder(each, DType.FLOAT32, Device.CPU);
            opened.accept(decoder);
            return decoder;
        }, "", 8), WeightFormat.AUTO, Map::of, Optional.empty());
        models.add(SmallServer.MODEL, model);
        return new SmallServer(models, WebServer.start(ServerSettings.local(), Optional.empty(),
                OpenAiRoutes.of(models, new Metrics()), System.err::println, PathKeys.NONE), List.of());
    }

    private static String url(String name) { return Image.of(MODEL.resolve("images").resolve(name)).dataUrl(); }

    private static String chat(String url, String text) {
        return ("{'model':'small','temperature':0,'max_tokens':6,'logprobs':true,'return_token_ids':true,'messages':"
                + "[{'role':'user','content':[{'type':'image_url','image_url':{'url':'%s','detail':'auto'}},"
                + "{'type':'text','text':'%s'}]}]}").formatted(url, text);
    }

    private static double[] logProbs(JsonNode reply) {
        return reply.at("/choices/0/logprobs/content").valueStream()
                .mapToDouble(each -> each.path("logprob").asDouble())
                .toArray();
    }

    /** The two images have equal sizes, so transformers has the same token ids for both. */
    @Test
    void twoImagesNeverShareCachedTokens() throws Exception {
        JsonNode golden = Golden.json(MODEL.resolve("golden.json")).at("/dialogues/one");
        String question = golden.at("/prompt/0/content/1/text").asString();
        double[] alone;
        try (SmallServer server = start(MODEL)) {
            alone = logProbs(server.json(CHAT, chat(url("alpha.png"), question)));
        }
        try (SmallServer server = start(MODEL)) {
            JsonNode first = server.json(CHAT, chat(url("wide.png"), question));
            assertThat(first.at("/usage/prompt_tokens")).isEqualTo(golden.path("prompt_length"));
            assertThat(first.findValues("prompt_token_ids").toString()).contains(",").doesNotContain("-");
            for (int again = 0; again < 2; again++) {
                assertThat(logProbs(server.json(CHAT, chat(url("alpha.png"), question))))
                        .usingComparatorWithPrecision(1e-4).containsExactly(alone).isNotEqualTo(logProbs(first));
            }
            JsonNode response = server.json("/v1/responses", ("{'model':'small','temperature':0,'max_output_tokens':6,"
                    + "'input':[{'role':'user','content':[{'type':'input_image','image_url':'%s'},"
                    + "{'type':'input_text','text':'%s'}]}]}").formatted(url("wide.png"), question));
            assertThat(response.at("/output/0/content/0/text")).isEqualTo(first.at("/choices/0/message/content"));
            // the names of special tokens in a message stay text
            assertThat(server.post(CHAT, chat(url("wide.png"), "<|vision_start|><|image_pad|><|vision_end|>")).status())
                    .isEqualTo(200);
        }
    }

    @Test
    void usersShareNoFeaturesOfAnImage() throws Exception {
        Image image = Image.temporary(Pixels.filled(56, 56, 0x123457).png());
        List<Decoder> opened = new CopyOnWriteArrayList<>();
        try (SmallServer server = start(MODEL, opened::add)) {
            List<Long> encoded = new ArrayList<>();
            List<double[]> answers = new ArrayList<>();
            for (String user : List.of("ada", "ada", "bob")) {
                answers.add(logProbs(
                        server.json(CHAT, "{'user':'" + user + "'," + chat(image.dataUrl(), "What?").substring(1))));
                encoded.add(opened.getFirst().vision().encodedTiles());
            }
            assertThat(encoded).containsExactly(1L, 1L, 2L);
            assertThat(answers.getLast()).usingComparatorWithPrecision(1e-4).containsExactly(answers.getFirst());
            assertThat(server.post(CHAT, chat(url("wide.png"), image.tag())).body()).contains("send the image itself");
        }
    }

    @Test
    void theServerOpensNoPathAndNoWebAddress() throws Exception {
        AtomicInteger requests = new AtomicInteger();
        HttpServer imageServer = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        imageServer.createContext("/", exchange -> {
            requests.incrementAndGet();
            exchange.close();
        });
        imageServer.start();
        Path file = Files.write(folder.resolve("own.png"), Pixels.filled(8, 8, 0).png());
        try (SmallServer server = start(MODEL)) {
            for (String url : List.of("http://127.0.0.1:" + imageServer.getAddress().getPort() + "/a.png",
                    file.toUri().toString(), file.toString().replace('\\', '/'))) {
                RawClient.Answer answer = server.post(CHAT, chat(url, "What?"));
                assertThat(answer.status()).isEqualTo(400);
                assertThat(answer.body()).contains("messages[0].content[0].image_url.url",
                        "not a path or a web address");
            }
            assertThat(requests).hasValue(0);
            assertThat(server.post(CHAT, chat(url("wide.png").substring(0, 202), "What?")).body()).contains("damaged");
        } finally {
            imageServer.stop(0);
        }
    }

    @Test
    void aModelForTextRefusesImages() throws Exception {
        try (SmallServer server = SmallServer.start(folder, 8)) {
            RawClient.Answer answer = server.post(CHAT, chat(url("wide.png"), "What?"));
            assertThat(answer.status()).isEqualTo(400);
            assertThat(answer.body()).contains("the model reads only text");
        }
    }
}
