package dev.hone.serve.jobs;

import module java.base;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.Metrics;
import dev.hone.serve.PathKeys;
import dev.hone.serve.Route;
import dev.hone.serve.ServerSettings;
import dev.hone.serve.WebServer;
import dev.hone.serve.openai.OpenAiRoutes;
import dev.hone.serve.openai.ServedModels;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.testkit.Golden;

/** A server with the routes for files and jobs, which trains a tiny model under the names of OpenAI's. */
record JobServer(Path folder, FineTuningService jobs, ServedModels models, WebServer web,
        List<String> log) implements AutoCloseable {
    static final String KEY = "a-key-of-this-test";

    static JobServer open(Path folder) { return open(folder, Map.of()); }

    static JobServer open(Path folder, Map<String, String> settings) {
        Map<String, String> all = new HashMap<>(Map.of("chat_template", "chatml", "max_length", "64", "dtype", "fp32",
                "tensorboard", "false"));
        all.putAll(settings);
        List<String> log = Collections.synchronizedList(new ArrayList<>());
        FineTuningService jobs = new FineTuningService(new FineTuningSettings(folder,
                Map.of("gpt-4.1-mini*", Golden.path("runs", "init").toString()), 1, all, false),
                new JudgeSettings("", "", Map.of(), 0),
                log::add);
        ServedModels models = new ServedModels(model -> LocalModel.open(model,
                () -> Models.decoder(model, DType.FLOAT32, Device.CPU), "chatml", 8), WeightFormat.AUTO, jobs::models,
                Optional.empty());
        List<Route> routes = new ArrayList<>(OpenAiRoutes.of(models, new Metrics()));
        routes.addAll(jobs.routes());
        return new JobServer(folder, jobs, models,
                WebServer.start(ServerSettings.local(), Optional.of(KEY), routes, log::add, PathKeys.NONE), log);
    }

    static Path dialogues(Path file, int rows) throws IOException {
        return Files.write(file, IntStream.range(0, rows).mapToObj(i -> "{\"messages\":[{\"role\":\"user\",\"content\":"
                + "\"What is " + i + "?\"},{\"role\":\"assistant\",\"content\":\"A number.\"}]}").toList());
    }

    String url() { return web.url(); }

    /** What a job's process wrote, to explain a failure. */
    String told(String job) {
        try {
            return Files.readString(folder.resolve("runs").resolve(job).resolve("log.txt"));
        } catch (IOException none) {
            return String.join("\n", log);
        }
    }

    @Override public void close() {
        web.close();
        models.close();
        jobs.close();
    }
}
