package dev.hone.train.online.remote;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.model.layer.QuantisedFormat;
import dev.hone.tensor.Tensor;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.SamplerSettings;
import dev.hone.train.settings.TrainMode;

/**
 * The shared folder with the versions of the policy's weights. Several runs can use the same folder: the name of a
 * version consists of codes for the run and the process, and of the version's number.
 */
final class WeightFolder implements AutoCloseable {
    private static final String DENSE = "a dense copy of the model, such as the result of one step of full training";
    private final Path root;
    private final boolean insideRun;
    private final boolean adapter;
    private final boolean quantised;
    private final Path text;
    private final String run;
    private final String process = HexFormat.of().toHexDigits(new SecureRandom().nextInt());

    WeightFolder(JobSettings settings, SamplerSettings samplers) {
        Path out = settings.run().out().toAbsolutePath().normalize();
        this.root = samplers.samplerWeights().orElse(out.resolve("sampler-weights")).toAbsolutePath().normalize();
        this.insideRun = samplers.samplerWeights().isEmpty();
        TrainMode mode = settings.adapter().trainMode();
        this.quantised = QuantisedFormat.of(AdapterFolder.weights(settings.model().model())).isPresent();
        // the codes of a quantised folder are the base of QLoRA, too
        this.adapter = samplers
                .format(quantised && mode.ranked() ? TrainMode.LORA : mode) == SamplerSettings.Format.ADAPTER;
        this.text = settings.text();
        this.run = "hone-" + UUID.nameUUIDFromBytes(out.toString().getBytes(StandardCharsets.UTF_8)).toString()
                .substring(0, 8);
    }

    /** vLLM and SGLang load new weights into the layers that they built at their start. */
    Optional<String> warning() {
        return quantised && !adapter
                ? Optional.of("the model is quantised, but the samplers get dense weights. Start vLLM or SGLang with "
                        + DENSE)
                : Optional.empty();
    }

    /** Whether a name is that of a version of this run, also from an earlier process. */
    boolean isOfThisRun(String name) {
        return name.matches(run + "-[0-9a-f]{8}-\\d+");
    }

    /** Writes the current weights. With ZeRO-3, it reads the matrices of other ranks, which need not take part. */
    Version write(Decoder policy, int number, Probe probe) {
        Path folder = root.resolve(run + "-" + process + "-" + number);
        AtomicFiles.createFolder(folder);
        if (adapter) {
            Adapter.of(policy).orElseThrow().save(folder, policy.dtype());
        } else {
            List<Tensor> codes = policy.quantised().isEmpty() ? List.of() : policy.sharded();
            codes.forEach(Tensor::unshard);
            try {
                ModelFolder.saveDequantised(policy, folder, ModelFolder.Format.of(policy.dtype()),
                        parameter -> parameter.value().here());
            } finally {
                codes.forEach(Tensor::reshard);
            }
            HubFolder.copyCompanions(text, folder);
        }
        return new Version(number, folder, adapter ? Optional.of(SamplerAdapter.prepare(folder)) : Optional.empty(),
                warning().isPresent() ? DENSE : "the model of the run", probe.score(policy));
    }

    /** Deletes all other versions of this run. */
    void keepOnly(Collection<Version> needed) {
        if (!Files.isDirectory(root)) { return; }
        Set<String> names = needed.stream().map(Version::name).collect(Collectors.toSet());
        AtomicFiles.names(root).stream().filter(name -> isOfThisRun(name) && !names.contains(name)).map(root::resolve)
                .forEach(WeightFolder::delete);
    }

    /** Failures do not end the run: a network disk keeps files that a server has open. The next call tries again. */
    private static void delete(Path folder) {
        File[] files = folder.toFile().listFiles();
        if (files == null || Files.isSymbolicLink(folder)) { return; }
        for (File file : files) { file.delete(); }
        folder.toFile().delete();
    }

    @Override public void close() {
        keepOnly(List.of());
        if (insideRun) { root.toFile().delete(); }
    }
}
