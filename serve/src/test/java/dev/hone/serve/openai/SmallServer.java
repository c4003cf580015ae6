package dev.hone.serve.openai;

import static dev.hone.serve.Waiting.patiently;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.RawClient;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** A server with a model of 25,000 numbers, whose words mean nothing. */
public record SmallServer(ServedModels models, WebServer server, List<String> log) implements AutoCloseable {
    public static final String MODEL = "small";

    public static SmallServer start(Path folder, int queue) throws IOException {
        return start(folder, queue, ServerSettings.local(), Optional.empty());
    }

    public static SmallServer start(Path folder, int queue, ServerSettings settings, Optional<String> key)
            throws IOException {
        return start(folder, queue, settings, key, DType.FLOAT32, true);
    }

    static SmallServer start(Path folder, DType dtype, boolean drafts) throws IOException {
        return start(folder, 8, ServerSettings.local(), Optional.empty(), dtype, drafts);
    }

    private static SmallServer start(Path folder, int queue, ServerSettings settings, Optional<String> key, DType dtype,
            boolean drafts) throws IOException {
        List<String> log = Collections.synchronizedList(new ArrayList<>());
        ServedModels models = new ServedModels(
                model -> LocalModel.open(model, () -> Models.decoder(model, dtype, Device.CPU),
                        each -> ModelText.open(each, "chatml"), queue, drafts),
                WeightFormat.AUTO, Map::of, Optional.empty());
        models.add(MODEL, folder(folder));
        return new SmallServer(models,
                WebServer.start(settings, key, OpenAiRoutes.of(models, new Metrics()), log::add, PathKeys.NONE),
                log);
    }

    /** The model with room for longer texts. */
    public static Path folder(Path folder) throws IOException {
        for (Path file : files()) {
            Files.copy(file, folder.resolve(file.getFileName().toString()), StandardCopyOption.REPLACE_EXISTING);
        }
        Path config = folder.resolve("config.json");
        Files.writeString(config, Files.readString(config).replaceAll("(\"max_position_embeddings\": )\\d+", "$12048"));
        return folder;
    }

    private static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.list(Golden.path("runs", "init"))) {
            return all.toList();
        }
    }

    RawClient.Answer post(String path, String body) throws IOException {
        return new RawClient(server).send("POST", path, body.replace('\'', '"'), "Content-Type: application/json");
    }

    JsonNode json(String path, String body) throws IOException {
        RawClient.Answer answer = post(path, body);
        if (answer.status() != 200) { throw new AssertionError(answer.body()); }
        return JsonMapper.shared().readTree(answer.body());
    }

    /** Waits until no request runs, and frees what the engine keeps: then a test has left nothing behind. */
    public void rest() throws InterruptedException {
        patiently().until(() -> server.running() == 0
                && models.open().stream().allMatch(served -> served.model().load().running() == 0));
        models.open().forEach(served -> served.model().freeMemory());
    }

    @Override public void close() {
        server.close();
        models.close();
    }
}
