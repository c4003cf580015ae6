package dev.hone.train.online.remote;

import module java.base;
import dev.hone.model.HubFolder;
import dev.hone.model.adapter.Adapter;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.ModelFolder;
import dev.hone.tensor.Tensor;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.settings.SamplerSettings;

/**
 * The shared folder with the versions of the policy's weights. Several runs can use the same folder: the name of a
 * version consists of codes for the run and the process, and of the version's number.
 */
final class WeightFolder implements AutoCloseable {
    private final Path root;
    private final boolean insideRun;
    private final boolean adapter;
    private final Path text;
    private final String run;
    private final String process = HexFormat.of().toHexDigits(new SecureRandom().nextInt());

    WeightFolder(JobSettings settings, SamplerSettings samplers) {
        Path out = settings.run().out().toAbsolutePath().normalize();
        this.root = samplers.samplerWeights().orElse(out.resolve("sampler-weights")).toAbsolutePath().normalize();
        this.insideRun = samplers.samplerWeights().isEmpty();
        this.adapter = samplers.format(settings.adapter().trainMode()) == SamplerSettings.Format.ADAPTER;
        this.text = settings.text();
        this.run = "hone-" + UUID.nameUUIDFromBytes(out.toString().getBytes(StandardCharsets.UTF_8)).toString()
                .substring(0, 8);
    }

    /** Whether a name is that of a version of this run, also from an earlier process. */
    boolean isOwn(String name) {
        return name.matches(run + "-[0-9a-f]{8}-\\d+");
    }

    /** Writes the current weights. With ZeRO-3, it reads the matrices of other ranks, which need not take part. */
    Version write(Decoder policy, int number, Probe probe) {
        Path folder = root.resolve(run + "-" + process + "-" + number);
        RunFiles.createFolder(folder);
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
        return new Version(number, folder, adapter, probe.logProbs(policy));
    }

    /** Deletes all other versions of this run. */
    void keepOnly(Collection<Version> needed) {
        if (!Files.isDirectory(root)) { return; }
        Set<String> names = needed.stream().map(Version::name).collect(Collectors.toSet());
        RunFiles.names(root).stream().filter(name -> isOwn(name) && !names.contains(name)).map(root::resolve)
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
