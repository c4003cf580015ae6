package dev.hone.runtime;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.annotation.RecordedReply;

/**
 * The ids of recorded replies, each with its model's version and whether it is a class. A service records
 * millions, so the table has only 48 bits of each id's hash: 16 to 32 bytes a reply. It is thread-safe.
 */
final class ReplyIds {
    /** The versions are numbered from 1. Further ones get the number 0, which is the unknown version. */
    private static final int MOST_VERSIONS = (1 << 14) - 1;
    private static final long CLASS = 1L << 14;
    private static final long USED = 1L << 15;
    private static final long VALUES = CLASS | MOST_VERSIONS;

    private final Map<List<String>, Integer> numbers = new HashMap<>();
    private final List<ModelVersion> versions = new ArrayList<>(List.of(ModelVersion.of("", RecordedReply.UNKNOWN)));
    private long[] slots = new long[1024];
    private int size;

    synchronized void add(String id, boolean isClass, String model, String version) {
        if (2 * size >= slots.length) {
            long[] former = slots;
            slots = new long[2 * former.length];
            LongStream.of(former).filter(entry -> entry != 0).forEach(entry -> slots[slot(entry)] = entry);
        }
        long entry = hash(id) | (isClass ? CLASS : 0) | number(model, version);
        int slot = slot(entry);
        if (slots[slot] == 0) { size++; }
        slots[slot] = entry;
    }

    private int number(String model, String version) {
        if (versions.size() > MOST_VERSIONS) { return numbers.getOrDefault(List.of(model, version), 0); }
        return numbers.computeIfAbsent(List.of(model, version), _ -> {
            versions.add(ModelVersion.of(model, version));
            return versions.size() - 1;
        });
    }

    boolean contains(String id) { return entry(hash(id)) != 0; }

    boolean isClass(String id) { return (entry(hash(id)) & CLASS) != 0; }

    synchronized ModelVersion model(String id) { return versions.get((int) (entry(hash(id)) & MOST_VERSIONS)); }

    private synchronized long entry(long hash) { return slots[slot(hash)]; }

    /** The slot of an entry, or the free slot for it. */
    private int slot(long entry) {
        int slot = (int) (entry >>> Integer.SIZE) & (slots.length - 1);
        while (slots[slot] != 0 && (slots[slot] | VALUES) != (entry | VALUES)) {
            slot = (slot + 1) & (slots.length - 1);
        }
        return slot;
    }

    private static long hash(String id) {
        return (HexFormat.fromHexDigitsToLong(Sha256.hex(id.getBytes(StandardCharsets.UTF_8)), 0, 16) & ~VALUES) | USED;
    }
}
