package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.HubFolder;
import dev.hone.train.checkpoint.RunFolder;
import dev.hone.train.plan.RunPlan;
import dev.hone.train.plan.SavedStandIn;
import dev.hone.train.settings.AdapterSettings;
import dev.hone.train.settings.TrainMode;

/** Existing folders that replace the models of stages that have not run. An adapter gets a temporary folder. */
public final class StandIns implements AutoCloseable {
    private final Map<String, String> models = new HashMap<>();
    private final Map<Path, String> temporary = new HashMap<>();

    /** @param name the value by which later stages refer to the model of this training */
    public void add(String name, RunPlan training) {
        Path folder = temporaryFolder();
        temporary.put(folder, name);
        models.put(name, SavedStandIn.of(training.settings(), folder).toString());
        AdapterSettings adapter = training.settings().adapter();
        if (adapter.trainMode() == TrainMode.QLORA && adapter.mergeAdapter()) {
            add(name + RunFolder.ADAPTER, training.with(Map.of("merge_adapter", false)));
        }
    }

    public static Path temporaryFolder() {
        try {
            return Files.createTempDirectory("hone-plan");
        } catch (IOException e) {
            throw AtomicFiles.unwritable(Path.of(System.getProperty("java.io.tmpdir")), e);
        }
    }

    public Optional<String> find(String name) { return Optional.ofNullable(models.get(name)); }

    /** @param asTrained whether the stage opens the adapter of a model that was merged after QLoRA */
    Config applyTo(Config config, boolean asTrained) {
        UnaryOperator<String> replaced = name -> find(name + RunFolder.ADAPTER).filter(_ -> asTrained)
                .or(() -> find(name)).orElse(name);
        return config.map(record -> ConfigReader.renamed(record,
                (names, given) -> List.of(names == Setting.Names.MODEL ? replaced.apply(given) : given)));
    }

    /** Replaces the temporary folders in a message by the models that they stand for. */
    String restore(String message) {
        String text = message;
        for (Map.Entry<Path, String> each : temporary.entrySet()) {
            text = text.replace(each.getKey().toString(), each.getValue());
        }
        return text;
    }

    @Override public void close() { temporary.keySet().forEach(HubFolder::remove); }
}
