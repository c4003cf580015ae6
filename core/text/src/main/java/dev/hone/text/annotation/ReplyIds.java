package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.io.Sha256;

/**
 * The ids of recorded replies, and whether each is a class. A service records millions, so the table has only 62 bits of
 * each id's hash: 16 to 32 bytes a reply. It is thread-safe.
 */
public final class ReplyIds {
    private static final long CLASS = 1;
    private static final long USED = 2;

    private long[] slots = new long[1024];
    private int size;

    public synchronized void add(String id, boolean isClass) {
        if (2 * size >= slots.length) {
            long[] former = slots;
            slots = new long[2 * former.length];
            LongStream.of(former).filter(entry -> entry != 0).forEach(entry -> slots[slot(entry)] = entry);
        }
        long entry = hash(id) | (isClass ? CLASS : 0);
        int slot = slot(entry);
        if (slots[slot] == 0) { size++; }
        slots[slot] = entry;
    }

    public boolean contains(String id) { return entry(hash(id)) != 0; }

    public boolean isClass(String id) { return (entry(hash(id)) & CLASS) != 0; }

    private synchronized long entry(long hash) { return slots[slot(hash)]; }

    /** The slot of an entry, or the free slot for it. */
    private int slot(long entry) {
        int slot = (int) (entry >>> Integer.SIZE) & (slots.length - 1);
        while (slots[slot] != 0 && (slots[slot] | CLASS) != (entry | CLASS)) { slot = (slot + 1) & (slots.length - 1); }
        return slot;
    }

    private static long hash(String id) {
        return (HexFormat.fromHexDigitsToLong(Sha256.hex(id.getBytes(StandardCharsets.UTF_8)), 0, 16) & ~CLASS) | USED;
    }
}
