package dev.hone.config.io;

import module java.base;

/** What a thread is working on, and how much of it is done. Another thread can show this to a user who waits. */
public final class Activity {
    private static final ThreadLocal<Activity> OWN = ThreadLocal.withInitial(Activity::new);

    private String name = "";
    private Map<String, Long> counts = new LinkedHashMap<>();
    private Consumer<String> observer = _ -> {};

    private Activity() {}

    public static Activity ofThisThread() { return OWN.get(); }

    /**
     * Names a phase of this thread's work. Afterwards the enclosing phase continues.
     *
     * @param phase such as "saving the model"
     */
    public static <T> T during(String phase, Supplier<T> work) {
        Activity activity = OWN.get();
        String outer = activity.name;
        Map<String, Long> outerCounts = activity.counts;
        activity.set(phase, new LinkedHashMap<>());
        try {
            activity.observer.accept(phase);
            return work.get();
        } finally {
            activity.set(outer, outerCounts);
        }
    }

    /** Calls a function on this thread at the start of each phase. Polling {@link #text} can miss a short phase. */
    public static void observe(Consumer<String> observer) { OWN.get().observer = observer; }

    /** @param unit in the plural, such as "answers" */
    public static void count(long done, String unit) { OWN.get().add(done, unit); }

    /** As {@link #count}, for a thread that helps. */
    public synchronized void add(long done, String unit) {
        if (!name.isEmpty()) { counts.merge(unit, done, Long::sum); }
    }

    private synchronized void set(String phase, Map<String, Long> done) {
        name = phase;
        counts = done;
    }

    /** The phase with its progress; empty outside of all phases. */
    public synchronized Optional<String> text() {
        String done = counts.entrySet().stream()
                .map(each -> String.format(Locale.ROOT, "%,d %s", each.getValue(), each.getKey()))
                .collect(Collectors.joining(", "));
        return Optional.of(done.isEmpty() ? name : name + " (" + done + " so far)").filter(text -> !text.isEmpty());
    }
}
