package dev.hone.train.settings;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.ConfigReader;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.reward.judge.HttpService;

/** Inference servers that generate the completions for training. */
@SettingGroup("Samplers")
public record SamplerSettings(
        @Setting(freeOnResume = true, doc = "Addresses of vLLM, SGLang or hone serve, such as http://host:8000. They"
                + " generate the completions for training and get the new weights. docs/gpu.md#several-devices says how to start"
                + " them.")
        List<String> samplers,
        @Setting(freeOnResume = true, doc = "Folder through which new weights reach the samplers. They must see it"
                + " under the same path. Default: sampler-weights in out.")
        Optional<Path> samplerWeights,
        @Setting(freeOnResume = true, doc = "Send new weights as an adapter, or as a model into which an adapter is"
                + " merged. Default: adapter with train_mode lora, and with qlora on a quantised folder; otherwise"
                + " model.")
        Optional<Format> samplerFormat,
        @Setting(freeOnResume = true, doc = "Environment variable with the samplers' API key (bearer token); empty ="
                + " no key.")
        String samplerTokenEnv,
        @Setting(value = "false", freeOnResume = true, needs = "samplers", doc = "Send the key to other machines over"
                + " http://, where the network can read it.")
        boolean samplerPlainHttp,
        @Setting(value = "300", above = 0, freeOnResume = true, needs = "samplers", doc = "Seconds to wait if no"
                + " sampler answers. Then the run ends with a checkpoint.")
        double samplerTimeout,
        @Setting(value = "1800", above = 0, freeOnResume = true, needs = "samplers", doc = "Maximum seconds for one"
                + " completion, or for loading weights.")
        double samplerRequestTimeout,
        @Setting(value = "128", min = 1, freeOnResume = true, needs = "samplers", doc = "Maximum number of parallel"
                + " requests to each sampler.")
        int samplerConcurrency,
        @Setting(above = 0, freeOnResume = true, doc = "Largest mean difference between the log-probs of a sampler and"
                + " the trainer with the same weights, in nats per token. Default: 0.2, or less if the model's"
                + " log-probs hardly vary.")
        Optional<Double> samplerTolerance) {
    /** The form in which samplers get new weights. */
    public enum Format {
        ADAPTER, MODEL
    }

    public SamplerSettings {
        samplers = List.copyOf(samplers);
        Checks checks = Checks.ranges(SamplerSettings.class, samplers, samplerWeights, samplerFormat, samplerTokenEnv,
                samplerPlainHttp, samplerTimeout, samplerRequestTimeout, samplerConcurrency, samplerTolerance);
        Set<String> seen = new HashSet<>();
        for (String url : samplers) {
            HttpService.require(checks, "samplers", url, false)
                    .require(seen.add(root(url)), "samplers", url, "each address once");
        }
        boolean chosen = samplerWeights.isPresent() || samplerFormat.isPresent() || !samplerTokenEnv.isEmpty()
                || samplerTolerance.isPresent();
        checks.require(!samplers.isEmpty() || !chosen, "samplers", "nothing",
                "an address, because other settings of the samplers are set").done();
    }

    /**
     * Reads the samplers' key.
     *
     * @throws dev.hone.config.ConfigException if it is missing, or if it would travel without encryption
     */
    public Optional<String> token() {
        Checks checks = new Checks();
        samplers.forEach(url -> checks.require(
                samplerTokenEnv.isEmpty() || samplerPlainHttp || HttpService.isSafe(URI.create(url)), "samplers", url,
                "https:// or this machine when a key is sent", "Over http:// the key is not encrypted. Use a proxy with"
                        + " HTTPS or an SSH tunnel, or set sampler_plain_http if you trust the network."));
        checks.done();
        return HttpService.token("sampler_token_env", samplerTokenEnv);
    }

    /** The settings of a run; without addresses if it has none. */
    public static SamplerSettings of(JobSettings settings) {
        return settings.find(SamplerSettings.class)
                .orElseGet(() -> ConfigReader.record(SamplerSettings.class, Map.of()));
    }

    /** Whether the run has samplers. */
    public boolean isOn() { return !samplers.isEmpty(); }

    /** The addresses without {@code /v1}. */
    public List<String> roots() { return samplers.stream().map(SamplerSettings::root).toList(); }

    private static String root(String url) { return url.replaceFirst("(/v1)?/*$", ""); }

    /** The format, or its default. The base of QLoRA differs from the dense base that a server has. */
    public Format format(TrainMode mode) {
        return samplerFormat.orElse(mode == TrainMode.LORA ? Format.ADAPTER : Format.MODEL);
    }
}
