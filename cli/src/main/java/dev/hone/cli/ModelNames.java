package dev.hone.cli;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.hub.Hub;

/** Replaces the hub names of a run's models by folders without fetching weights, for commands that only plan. */
public final class ModelNames {
    record ConfigName(@Setting(names = Setting.Names.CONFIG, doc = "A model.")
    String model) {}

    record TokenizerName(@Setting(names = Setting.Names.TOKENIZER, doc = "A model.")
    String model) {}

    private ModelNames() {}

    /** Fetches only the configuration of each model. */
    public static Config configurations(Config config, Hub hub) {
        return renamed(config, name -> hub.resolve(new ConfigName(name)).model());
    }

    /** Fetches the data, and the configuration and the tokenizer of each model. */
    public static Config withData(Config config, Hub hub) {
        return renamed(hub.resolveData(config), name -> hub.resolve(new TokenizerName(name)).model());
    }

    private static Config renamed(Config config, UnaryOperator<String> folder) {
        return config.map(record -> ConfigReader.renamed(record,
                (kind, name) -> List.of(kind == Setting.Names.MODEL && !name.isEmpty() ? folder.apply(name) : name)));
    }
}
