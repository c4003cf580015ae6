package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.config.Config;
import dev.hone.pipeline.rank.Cluster;
import dev.hone.tensor.Device;
import dev.hone.tensor.Machine;
import dev.hone.tensor.collective.Rank;
import dev.hone.train.checkpoint.RunFiles;
import dev.hone.train.memory.Hardware;
import dev.hone.train.settings.ForecastSettings.DeviceKind;
import dev.hone.train.settings.ModelSettings;

/**
 * The machines for which a pipeline is planned.
 *
 * @param files replaces the hub names in a configuration by local paths
 * @param device empty for the devices of this machine
 * @param mainMemory bytes of a host; infinite if unknown
 * @param disk free bytes; infinite if unknown
 * @param cluster this process among the ranks that a cluster has started
 */
public record PipelineSite(UnaryOperator<Config> files, Optional<DeviceKind> device, double mainMemory, double disk,
        Optional<Rank> cluster) {
    /** The usual GPUs in a rented host. */
    private static final int HOST_GPUS = 8;

    /** This machine, with the disk of a folder that may not exist yet. */
    public static PipelineSite local(UnaryOperator<Config> files, Path out, Optional<Cluster> cluster) {
        Path existing = Stream.iterate(out.toAbsolutePath(), Objects::nonNull, Path::getParent).filter(Files::exists)
                .findFirst().orElse(out);
        return new PipelineSite(files, Optional.empty(), Machine.memory(Device.CPU), RunFiles.free(existing),
                cluster.map(Cluster::rank));
    }

    /** Other hosts with this type of GPU; {@code cpu} means this machine's processor. */
    public PipelineSite on(DeviceKind kind) {
        return kind == DeviceKind.CPU
                ? new PipelineSite(files, Optional.of(kind), mainMemory, disk, cluster)
                : new PipelineSite(files, Optional.of(kind), Double.POSITIVE_INFINITY, Double.POSITIVE_INFINITY,
                        cluster);
    }

    public PipelineSite with(double otherMemory, double otherDisk) {
        return new PipelineSite(files, device, otherMemory, otherDisk, cluster);
    }

    /** The ranks of a training whose settings name this number of devices. */
    public int ranks(int devices) { return cluster.map(Rank::size).orElse(devices); }

    int ranksOnHost(int ranks) {
        boolean rented = device.filter(kind -> kind != DeviceKind.CPU).isPresent();
        return Math.min(ranks, cluster.map(Rank::localSize).orElse(rented ? HOST_GPUS : ranks));
    }

    public Hardware hardware(ModelSettings model, int ranks) {
        return device.map(kind -> Hardware.of(kind, model, ranks)).orElseGet(() -> Hardware.local(model, ranks))
                .withMainMemory(mainMemory);
    }
}
