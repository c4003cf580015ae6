package dev.hone.model.vision;

import module java.base;
import dev.hone.config.io.DiskMap;
import dev.hone.config.io.Sha256;
import dev.hone.model.ModelException;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensor;
import dev.hone.tensor.Tensors;
import dev.hone.text.image.ImageTokens.Tile;

/**
 * The results of frozen towers. All models of the process that come from the same files share them. They are kept in
 * temporary files, which the operating system holds in memory as far as it is free.
 */
public final class FeatureCache {
    /** Takes at most half of the free space, and forgets the least recently used features beyond that. */
    private static final DiskMap LASTING = new DiskMap(
            new File(System.getProperty("java.io.tmpdir")).getUsableSpace() / 2);
    private static final DiskMap TEMPORARY = new DiskMap(1L << 30);
    /** An entry begins with the digest of its name and its number of columns. */
    private static final int DIGEST = 32;
    private static final int HEADER = DIGEST + Long.BYTES;

    private final String weights;
    private final DType dtype;
    private final Device device;

    /** @param folder has the weights of the tower */
    public FeatureCache(Path folder, DType dtype, Device device) {
        this.dtype = dtype;
        this.device = device;
        try (Stream<Path> files = Files.list(folder)) {
            this.weights = folder.toRealPath() + " " + dtype + " " + device + " " + files.map(Path::toFile)
                    .filter(file -> file.getName().matches(".*\\.safetensors|config\\.json")).sorted()
                    .map(file -> file.getName() + " " + file.length() + " " + file.lastModified()).toList();
        } catch (IOException e) {
            throw new ModelException("cannot read the vision tower in " + folder + ": " + e, e);
        }
    }

    /**
     * The features of a tile, in the open scope.
     *
     * @param stage tells several results for one tile apart
     * @param compute gives a matrix if the cache has none
     */
    public Tensor of(Tile tile, String stage, Supplier<Tensor> compute) {
        byte[] digest = Sha256.newDigest()
                .digest((weights + " " + stage + " " + tile.name()).getBytes(StandardCharsets.UTF_8));
        DiskMap store = tile.image().isTemporary() ? TEMPORARY : LASTING;
        long key = ByteBuffer.wrap(digest).getLong();
        Optional<byte[]> known = store.get(key).filter(entry -> Arrays.equals(entry, 0, DIGEST, digest, 0, DIGEST));
        return Scope.tidy(() -> {
            if (known.isPresent()) { return tensor(known.get()); }
            Tensor features = compute.get();
            store.put(key, entry(digest, features));
            return features;
        });
    }

    private byte[] entry(byte[] digest, Tensor features) {
        try (Tensor host = features.hostCopy(dtype)) {
            return ByteBuffer.allocate(Math.toIntExact(HEADER + host.memory().byteSize())).put(digest)
                    .putLong(features.size(1)).put(host.memory().asByteBuffer()).array();
        }
    }

    private Tensor tensor(byte[] entry) {
        long columns = ByteBuffer.wrap(entry).getLong(DIGEST);
        MemorySegment values = MemorySegment.ofArray(entry).asSlice(HEADER);
        return Tensors.copyOf(values, dtype, values.byteSize() / dtype.bytes() / columns, columns).to(device);
    }
}
