package dev.hone.cli.recipe;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import module java.base;
import com.sun.net.httpserver.HttpServer;
import dev.hone.cli.LoginProxy;
import dev.hone.cli.main.Main;
import dev.hone.config.io.JvmDefaults;
import dev.hone.config.io.Sha256;
import dev.hone.hub.Hub;
import dev.hone.testkit.ChildJvm;
import dev.hone.testkit.HubServer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Recipes, models and judges over HTTPS, through a proxy that needs a login. */
@Tag("slow")
class ProxyTest {
    private static final String REPLY = """
            {"choices": [{"message": {"role": "assistant", "content": "Score: 7"}, "finish_reason": "stop"}]}""";

    @TempDir
    Path folder;
    private LoginProxy proxy;
    private HttpServer service;
    private final HubServer hub = new HubServer();
    private final Set<String> headers = ConcurrentHashMap.newKeySet();

    @BeforeEach
    void start() throws Exception {
        proxy = new LoginProxy(folder);
        service = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0, "/", exchange -> {
            headers.addAll(exchange.getRequestHeaders().keySet());
            exchange.sendResponseHeaders(200, REPLY.length());
            exchange.getResponseBody().write(REPLY.getBytes(UTF_8));
            exchange.close();
        });
        service.start();
    }

    @AfterEach
    void stop() throws IOException {
        proxy.close();
        service.stop(0);
        hub.close();
    }

    private String address() { return "https://127.0.0.1:" + service.getAddress().getPort() + "/v1"; }

    private ChildJvm.Result run(Class<?> program, String variable, String... arguments) throws IOException {
        ProcessBuilder child = new ProcessBuilder(ChildJvm.command(program, proxy.jvmOptions()));
        child.environment().clear();
        child.environment().putAll(Map.of("https_proxy", variable, "no_proxy", ".example", "HF_HOME",
                folder.toString(), "HF_ENDPOINT", LoginProxy.encrypted(hub.address()), "LC_ALL", "C.UTF-8"));
        ChildJvm.Result result = ChildJvm.run(child.directory(folder.toFile()), arguments);
        LoginProxy.assertNoPassword(result, folder);
        assertThat(headers).noneMatch("Proxy-Authorization"::equalsIgnoreCase);
        return result;
    }

    static final class Downloads {
        public static void main(String[] arguments) {
            if (arguments[0].equals("command")) { JvmDefaults.apply(); }
            IO.println(Hub.model("org/model"));
            PublishedFile.use(List.of(new PublishedFile(URI.create(arguments[1]), Sha256.hex(REPLY.getBytes(UTF_8)))),
                    Optional.empty(), Path.of("sources"), _ -> {}, files -> IO.println(files.toFile().list()[0]));
        }
    }

    @Test
    void aModelAndTheFileOfARecipeAreFetched() throws IOException {
        hub.put("models/org/model", HubServer.Access.ALL,
                Map.of("config.json", "{}".getBytes(UTF_8), "model.safetensors", new byte[8]));
        ChildJvm.Result result = run(Downloads.class, proxy.address(), "command", address() + "/rows.json");
        assertThat(result.output().lines()).as(result.errors()).satisfiesExactly(
                model -> assertThat(Path.of(model, "model.safetensors")).hasSize(8),
                file -> assertThat(file).isEqualTo("rows.json"));
    }

    @Test
    void aProgramLearnsTheOptionThatJavaNeedsForTheLogin() throws IOException {
        assertThat(run(Downloads.class, proxy.address(), "library", address()).errors())
                .contains("asks for a login", "-Djdk.http.auth.tunneling.disabledSchemes=");
    }

    @Test
    void aJudgeLabelsRows() throws IOException {
        Files.writeString(folder.resolve("rows.jsonl"), "{\"prompt\": \"Hello?\", \"completion\": \"Hello.\"}\n");
        String[] words = {"label", "--data", "rows.jsonl", "--out", "out.jsonl", "--judge",
                "judge(url=" + address() + ", model=large)"};
        ChildJvm.Result result = run(Main.class, proxy.address(), words);
        assertThat(result.exitCode()).as(result.errors()).isZero();
        assertThat(folder.resolve("out.jsonl")).content().contains("Hello.");
        assertThat(proxy.tunnels()).isPositive();
    }
}
