package dev.hone.serve.files;

import module java.base;

/**
 * Ids that sort by the time of their creation. A page of a list can therefore continue after an id that was deleted in
 * the meantime.
 */
public final class Ids {
    private static final int RADIX = 36;
    private static final int TIME = 9;
    private static final int RANDOM = 7;
    private static final SecureRandom DRAWS = new SecureRandom();
    private static final AtomicLong LAST = new AtomicLong();

    private Ids() {}

    /** @param prefix such as {@code file-} */
    public static String next(String prefix) {
        long time = LAST.updateAndGet(last -> Math.max(last + 1, System.currentTimeMillis()));
        long random = DRAWS.nextLong((long) Math.pow(RADIX, RANDOM));
        return prefix + digits(time, TIME) + digits(random, RANDOM);
    }

    /** Ensures that new ids are greater than this one, even if the clock was set back. */
    public static void seen(String id) {
        if (id.length() < TIME + RANDOM) { return; }
        String time = id.substring(id.length() - TIME - RANDOM, id.length() - RANDOM);
        if (time.matches("[0-9a-z]+")) {
            long seen = Long.parseLong(time, RADIX);
            // ignore ids from the far future, which this class did not create
            if (seen < System.currentTimeMillis() + Duration.ofDays(400).toMillis()) {
                LAST.accumulateAndGet(seen, Math::max);
            }
        }
    }

    private static String digits(long value, int count) {
        String text = Long.toString(value, RADIX);
        return "0".repeat(count - text.length()) + text;
    }
}
