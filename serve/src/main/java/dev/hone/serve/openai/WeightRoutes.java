package dev.hone.serve.openai;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.model.ModelException;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.serve.ApiException;
import dev.hone.serve.Fields;
import dev.hone.serve.Request;
import dev.hone.serve.Response;
import dev.hone.serve.Route;
import dev.hone.serve.ServerKey;
import dev.hone.tensor.gguf.GgufException;
import dev.hone.tensor.pickle.TorchFileException;
import dev.hone.tensor.safetensors.SafetensorsException;
import dev.hone.text.DataException;

/**
 * vLLM's routes with which a training run gives new weights to the server's first model. Unlike all other routes, they
 * take paths. They open only folders below one folder that the owner of the server has chosen.
 */
public final class WeightRoutes {
    private static final int LONGEST_NAME = 200;
    /** Each adapter takes memory, and a run that is killed leaves one. */
    private static final int MOST_ADAPTERS = 64;

    private final ServedModels models;
    private final Path root;
    /** The adapters that requests have loaded. Only these can be unloaded. */
    private final Set<String> loaded = new HashSet<>();

    private WeightRoutes(ServedModels models, Path root) {
        this.models = models;
        this.root = root.toAbsolutePath().normalize();
    }

    /** @param root need not exist yet */
    public static List<Route> of(ServedModels models, Path root) {
        WeightRoutes routes = new WeightRoutes(models, root);
        return List.of(
                Route.post("/v1/load_lora_adapter", "Loads the LoRA adapter in `lora_path` as the model `lora_name`.",
                        routes::load),
                Route.post("/v1/unload_lora_adapter", "Removes the adapter `lora_name`, and cancels its requests.",
                        routes::unload),
                Route.post("/collective_rpc",
                        "With the method `reload_weights`, replaces the model's weights by those in `weights_path`.",
                        routes::reload),
                Route.post("/reset_prefix_cache", "Drops the cached keys and values of earlier requests.", _ -> {
                    routes.model().freeMemory();
                    return Response.json(Map.of("success", true));
                }),
                Route.post("/update_weight_version",
                        "Labels the weights with `new_version`. Completions return it in `weight_versions`.",
                        routes::label),
                Route.get("/weight_info", "Returns the label of the weights.",
                        _ -> Response.json(
                                Map.of("weight_version", routes.model().label(routes.model().load().version())))));
    }

    /**
     * Checks the settings before a model is opened.
     *
     * @throws dev.hone.config.ConfigException if the server has no training key, or if the root is a file
     */
    public static void require(Path root, Optional<String> key) {
        new Checks()
                .require(key.isPresent(), "sampler_weights", root, "no value unless the server has a key",
                        "Any program could replace the weights. Set the environment variable "
                                + ServerKey.TRAINING.variable()
                                + " to a random key.")
                .require(Files.isDirectory(root) || !Files.exists(root), "sampler_weights", root, "a folder").done();
    }

    private LocalModel model() { return models.first().model(); }

    private Response load(Request request) throws IOException {
        Fields body = request.json();
        body.requireOnly(Set.of("lora_name", "lora_path"), Map.of("load_inplace", false, "is_3d_lora_weight", false));
        String name = name(body, "lora_name");
        Path folder = folder(body, "lora_path");
        synchronized (loaded) {
            if (models.names().contains(name)) { throw body.wrong("lora_name", "a name that no other model has"); }
            if (loaded.size() == MOST_ADAPTERS) {
                throw ApiException.badRequest(MOST_ADAPTERS + " adapters are loaded already: unload one first");
            }
            reading(() -> models.addAdapter(name, folder));
            loaded.add(name);
        }
        return Response.text("text/plain", "Success: LoRA adapter '" + name + "' added successfully.");
    }

    private Response unload(Request request) throws IOException {
        Fields body = request.json();
        body.requireOnly(Set.of("lora_name"), Map.of());
        String name = name(body, "lora_name");
        synchronized (loaded) {
            if (!loaded.remove(name)) {
                throw ApiException.notFound("no request has loaded an adapter " + name).at("lora_name");
            }
            models.removeAdapter(name);
        }
        return Response.text("text/plain", "Success: LoRA adapter '" + name + "' removed successfully.");
    }

    private Response reload(Request request) throws IOException {
        Fields body = request.json();
        body.requireOnly(Set.of("method", "kwargs"), Map.of("args", List.of()));
        if (!body.requiredText("method").equals("reload_weights")) { throw body.wrong("method", "reload_weights"); }
        Fields arguments = body.requiredObject("kwargs");
        arguments.requireOnly(Set.of("weights_path"), Map.of("is_checkpoint_format", true));
        Path folder = folder(arguments, "weights_path");
        reading(() -> model().reloadWeights(folder));
        return Response.text("application/json", "{\"results\": [null]}");
    }

    /** Files that cannot be used are a mistake of the request. */
    private static void reading(Runnable load) {
        try {
            load.run();
        } catch (ModelException | SafetensorsException | TorchFileException | GgufException | DataException unusable) {
            throw ApiException.badRequest(String.valueOf(unusable.getMessage()));
        }
    }

    private Response label(Request request) throws IOException {
        Fields body = request.json();
        body.requireOnly(Set.of("new_version"), Map.of());
        String label = name(body, "new_version");
        model().labelWeights(label);
        return Response.json(Map.of("success", true, "new_version", label));
    }

    private static String name(Fields body, String field) {
        String name = body.requiredText(field);
        if (name.isBlank() || name.length() > LONGEST_NAME) {
            throw body.wrong(field, "a name of 1 to " + LONGEST_NAME + " characters");
        }
        return name;
    }

    /** The folder that a field names. The answer is the same for all other paths, so it reveals nothing about them. */
    private Path folder(Fields body, String field) {
        ApiException refusal = ApiException.badField(body.path(field), body.path(field) + " is not a folder below "
                + root + " (sampler_weights of this server), or it has links that lead elsewhere");
        try {
            Path real = root.toRealPath();
            Path folder = root.resolve(body.requiredText(field)).toRealPath();
            if (!folder.startsWith(real)) { throw refusal; }
            try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
                for (Path file : files) { if (!file.toRealPath().startsWith(real)) { throw refusal; } }
            }
            return folder;
        } catch (IOException | InvalidPathException missing) {
            throw refusal;
        }
    }
}
