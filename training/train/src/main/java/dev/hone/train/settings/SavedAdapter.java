package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.TrainingRecord;
import dev.hone.model.layer.Quantisation;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The settings of an adapter that a run continues. Its {@code adapter_config.json} has some of them in another form,
 * such as the doubled rank of PiSSA, so the values of its run count too.
 */
record SavedAdapter(ObjectNode config, ObjectNode trained) {
    static SavedAdapter read(Path folder) {
        return new SavedAdapter(HubConfig.readFile(folder.resolve(AdapterFolder.CONFIG)).json(),
                TrainingRecord.read(folder).settings().json());
    }

    /** Whether a setting has the adapter's value. */
    boolean agrees(String key, Object value) {
        Object given = comparable(JsonMapper.shared().valueToTree(value));
        return given.equals(comparable(configured(key)))
                || trained.has(key) && given.equals(comparable(trained.get(key)));
    }

    /** The adapter's value of a setting, for messages. */
    String value(String key) {
        JsonNode value = trained.has(key) && !configured(key).isNumber() ? trained.get(key) : configured(key);
        return value.isMissingNode() || value.isNull() ? "no value" : value.toString();
    }

    private JsonNode configured(String key) {
        return config.path(config.has(key) ? key : key.replaceFirst("^lora_", ""));
    }

    /** Ignores the order of lists, the spelling of numbers and choices, and the difference between an item and a list of one. */
    private static Object comparable(JsonNode value) {
        if (value.isMissingNode() || value.isNull() || value.isContainer() && value.isEmpty()) { return ""; }
        if (value.isObject()) {
            return value.propertyStream()
                    .collect(Collectors.toMap(Map.Entry::getKey, entry -> comparable(entry.getValue())));
        }
        if (value.isArray()) {
            return value.size() == 1
                    ? comparable(value.get(0))
                    : value.valueStream().map(SavedAdapter::comparable).collect(Collectors.toSet());
        }
        String text = value.asString().strip().replaceFirst("^re:", "");
        return text.matches("\\d+(\\.\\d+)?") ? Double.valueOf(text) : text.toLowerCase(Locale.ROOT);
    }

    /** The settings to record with an adapter. One that continues another adapter keeps the settings that made it. */
    static Map<String, Object> recorded(AdapterSettings settings, Optional<Path> former) {
        Map<String, Object> values = settings.identity();
        if (former.isEmpty()) { return values; }
        ObjectNode trained = read(former.get()).trained;
        values.keySet().removeIf(AdapterChecks::isOfAdapter);
        ConfigReader reader = ConfigReader.of(List.of(AdapterSettings.class));
        trained.forEachEntry((key, value) -> {
            if (reader.knows(key) && AdapterChecks.isOfAdapter(key)) { values.put(key, value); }
        });
        return values;
    }

    /**
     * Gives a QLoRA run the quantisation of the adapter that it continues, unless the user has chosen one. A resumed
     * run keeps the quantisation with which it began.
     */
    static AdapterSettings withTrainedQuantisation(JobSettings job) {
        AdapterSettings settings = job.adapter();
        if (job.formerAdapter().isEmpty() || !settings.codes().equals(Quantisation.NF4)
                || AdapterChecks.OF_CODES.stream().anyMatch(job.origins()::containsKey)) {
            return settings;
        }
        TrainingRecord resumed = TrainingRecord.ofRun(job.run().out());
        TrainingRecord training = job.run().resume() && resumed.isQlora()
                ? resumed
                : TrainingRecord.read(job.formerAdapter().get());
        if (!training.isQlora()) { return settings; }
        ObjectNode trained = training.settings().json().retain(AdapterChecks.OF_CODES);
        return Config.with(settings, JsonMapper.shared().readerForMapOf(Object.class).readValue(trained));
    }
}
