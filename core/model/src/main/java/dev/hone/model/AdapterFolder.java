package dev.hone.model;

import module java.base;
import dev.hone.hub.Hub;
import dev.hone.hub.HubException;
import dev.hone.text.tokenizer.Tokenizer;

/**
 * A saved adapter's folder in the format of PEFT's {@code save_pretrained}. PEFT can open it on the same base model.
 * The configuration names the base; the folder may also contain a tokenizer.
 */
public final class AdapterFolder {
    public static final String CONFIG = "adapter_config.json";
    public static final String WEIGHTS = "adapter_model.safetensors";

    private AdapterFolder() {}

    public static boolean isAdapter(Path folder) { return Files.isRegularFile(folder.resolve(CONFIG)); }

    /** The {@code base_model_name_or_path} of a saved adapter, if its configuration has one. */
    public static Optional<String> base(Path folder) {
        return HubConfig.readFile(folder.resolve(CONFIG)).text("base_model_name_or_path");
    }

    /**
     * Finds the base model of a saved adapter. The name is resolved against the adapter's folder, then the working
     * directory. If neither has it, the model is fetched from the Hugging Face Hub.
     *
     * @throws ModelException if the base is missing or is itself an adapter
     */
    public static Path baseFolder(Path folder) {
        HubConfig config = HubConfig.readFile(folder.resolve(CONFIG));
        String name = base(folder).orElseThrow(() -> new ModelException(folder.resolve(CONFIG)
                + " has no base_model_name_or_path: expected the folder of the adapter's base model. Add it there, or"
                + " merge the adapter with hone merge --base"));
        Path found = Stream.concat(movedBase(folder, name).stream(), Stream.of(folder.resolve(name), Path.of(name)))
                .map(GgufFolder::of).filter(Files::isDirectory).findFirst()
                .orElseGet(() -> fetched(folder, name + config.text("revision").map(each -> "@" + each).orElse("")));
        if (!Files.isDirectory(found)) {
            throw new ModelException("no folder " + name + " (base_model_name_or_path in " + folder.resolve(CONFIG)
                    + "): expected the adapter's base model. Set that field to the model's folder or to its name on the"
                    + " Hugging Face hub");
        }
        if (isAdapter(found)) {
            throw new ModelException("the base " + found + " of the adapter " + folder + " is an adapter itself:"
                    + " expected a full model. Merge it first with hone merge");
        }
        return found;
    }

    /**
     * The base inside the adapter's pipeline, if that folder was moved or copied. The configuration has an absolute path,
     * because PEFT resolves others against the working directory. So the end of that path and the fingerprint decide.
     */
    public static Optional<Path> movedBase(Path folder, String name) {
        Path named = Path.of(name);
        return Stream.of("..", "../..").map(up -> folder.toAbsolutePath().resolve(up).normalize())
                .filter(run -> named.isAbsolute() && !named.startsWith(run)
                        && Files.exists(run.resolve(StoredManifest.PIPELINE)))
                .flatMap(run -> IntStream.range(0, named.getNameCount())
                        .mapToObj(from -> run.resolve(named.subpath(from, named.getNameCount()))))
                .filter(base -> Files.isDirectory(base) && !isAdapter(base)
                        && TrainingRecord.read(folder).baseFingerprint()
                                .equals(Optional.of(TrainingRecord.fingerprint(base))))
                .findFirst();
    }

    private static Path fetched(Path folder, String name) {
        try {
            return Hub.model(name);
        } catch (HubException none) {
            throw new ModelException("base_model_name_or_path of " + folder.resolve(CONFIG) + " names " + name + ": "
                    + none.getMessage(), none);
        }
    }

    /** Whether the folder holds an adapter whose base model is the folder {@code weights}. */
    public static boolean standsOn(Path folder, Path weights) {
        return isAdapter(folder) && baseFolder(folder).toAbsolutePath().normalize()
                .equals(weights.toAbsolutePath().normalize());
    }

    public static Path weights(Path folder) { return isAdapter(folder) ? baseFolder(folder) : folder; }

    /**
     * The configuration that describes the score head: the adapter's own {@code config.json} if it has one, else its
     * base's.
     */
    public static HubConfig scoring(Path folder, Path base) {
        return HubConfig.read(Files.exists(folder.resolve("config.json")) ? folder : base);
    }

    /**
     * The folder with the tokenizer, chat template and generation defaults: the adapter's own if it has a tokenizer,
     * else its base's.
     */
    public static Path text(Path folder) {
        return isAdapter(folder) && Tokenizer.file(folder).isEmpty() ? baseFolder(folder) : folder;
    }

    /** Whether a saved adapter belongs to a model with a score head (task type {@code SEQ_CLS}). */
    public static boolean scores(Path folder) {
        return HubConfig.readFile(folder.resolve(CONFIG)).text("task_type").filter("SEQ_CLS"::equals).isPresent();
    }

    /** @throws ModelException if the folder has no {@code adapter_model.safetensors} */
    public static void requireWeights(Path folder) {
        if (!Files.isRegularFile(folder.resolve(WEIGHTS))) {
            throw new ModelException("no " + WEIGHTS + " in " + folder + ": expected the adapter's tensors next to "
                    + CONFIG + ". An older adapter_model.bin has to be saved again with PEFT"
                    + " (safe_serialization=True)");
        }
    }
}
