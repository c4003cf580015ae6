package dev.hone.train.optim;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.autograd.ActivationMemory;
import dev.hone.train.checkpoint.CheckpointException;
import dev.hone.train.checkpoint.RunFiles;

/**
 * Optimizer state or activations in a memory-mapped file ("paged"), which can be larger than RAM: the operating system
 * writes the pages that do not fit to disk. The file is written in full before it is mapped, because a full disk under
 * a mapping would crash the process.
 */
public final class MappedMemory implements OptimizerMemory, ActivationMemory {
    private static final long PAGE = 4096;

    private final Path file;
    private final String purpose;
    private final FileChannel channel;
    private final Arena arena = Arena.ofShared();
    private final ByteBuffer zeros = ByteBuffer.allocateDirect(1 << 20);
    private final List<Place> places = new ArrayList<>();
    private long length;

    /** A region of the file and the last activation that was stored in it. */
    private record Place(MemorySegment bytes, Tensor tenant) {}

    private MappedMemory(Path file, String purpose) {
        this.file = file;
        this.purpose = purpose;
        try {
            channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.TRUNCATE_EXISTING,
                    StandardOpenOption.READ, StandardOpenOption.WRITE);
        } catch (IOException e) {
            throw AtomicFiles.unwritable(file, e);
        }
    }

    /**
     * Memory for optimizer state. Overwrites a file that a killed run left.
     *
     * @throws java.io.UncheckedIOException if the file cannot be written
     */
    public static MappedMemory ofState(Path file) {
        return new MappedMemory(file, "optimizer state (optim_offload). Free some space, choose another --out, or use"
                + " an optimizer with less state: adamw_8bit or adafactor.");
    }

    /** Memory for activations; see {@link #ofState}. */
    public static MappedMemory ofActivations(Path file) {
        return new MappedMemory(file, "activations (activation_offloading). Free some space, choose another --out, or"
                + " lower microbatch_tokens.");
    }

    @Override public Tensor zeros(DType dtype, Device device, long... shape) {
        requireCpu(device);
        long bytes = dtype.bytes();
        for (long size : shape) { bytes = Math.multiplyExact(bytes, size); }
        MemorySegment place = grow(bytes).asSlice(0, bytes);
        return Scope.owned(() -> Tensors.view(place, dtype, shape));
    }

    /**
     * Copies an activation to the file. Its region is reused when the tensor is closed, by the backward pass or with
     * the scope of its micro-batch, so the file grows to the size of the largest micro-batch.
     */
    @Override public Optional<Tensor> keep(Tensor activation) {
        requireCpu(activation.device());
        long bytes = activation.count() * activation.dtype().bytes();
        Optional<Place> free = places.stream()
                .filter(place -> place.tenant.isClosed() && place.bytes.byteSize() >= bytes)
                .min(Comparator.comparingLong(place -> place.bytes.byteSize()));
        MemorySegment room = free.map(Place::bytes).orElseGet(() -> grow(bytes));
        Tensor kept = Tensors.view(room.asSlice(0, bytes), activation.dtype(), activation.shape());
        kept.copyFrom(activation);
        free.ifPresent(places::remove);
        places.add(new Place(room, kept));
        return Optional.of(kept);
    }

    private static void requireCpu(Device device) {
        if (!device.isCpu()) {
            throw new IllegalArgumentException("found a tensor on " + device
                    + ", expected a CPU tensor for a memory-mapped file");
        }
    }

    /** Appends zeros to the file, rounded up to whole pages, and maps them. */
    private MemorySegment grow(long bytes) {
        try {
            long free = RunFiles.free(file);
            if (free < bytes) {
                throw new CheckpointException("Found " + free + " bytes free on the disk of " + file + ", expected "
                        + bytes + " more for " + purpose);
            }
            long start = length;
            length += Math.ceilDiv(bytes, PAGE) * PAGE;
            for (long end = start; end < length;) {
                zeros.clear().limit((int) Math.min(zeros.capacity(), length - end));
                end += channel.write(zeros, end);
            }
            return channel.map(FileChannel.MapMode.READ_WRITE, start, length - start, arena);
        } catch (IOException e) {
            throw AtomicFiles.unwritable(file, e);
        }
    }

    /** Size of the file. */
    long bytes() { return length; }

    /** Unmaps and deletes the file. */
    @Override public void close() {
        if (arena.scope().isAlive()) { arena.close(); }
        AtomicFiles.writing(file, () -> {
            channel.close();
            Files.deleteIfExists(file);
        });
    }
}
