package dev.hone.train.optim;

import module java.base;

/** The values of {@code optim}, including the names that transformers uses. */
public enum OptimizerKind {
    ADAMW("adamw", "adamw_torch_fused", "adamw_torch"),
    ADAMW_8BIT("adamw_8bit", "adamw_bnb_8bit", "paged_adamw_8bit"),
    ADAM("adam"),
    SGD("sgd"),
    ADAFACTOR("adafactor"),
    LION("lion", "lion_32bit"),
    RMSPROP("rmsprop"),
    ADAGRAD("adagrad"),
    MUON("muon"),
    SCHEDULE_FREE_ADAMW("schedule_free_adamw"),
    ADOPT_ATAN2("adopt_atan2");

    private final List<String> names;

    OptimizerKind(String... names) { this.names = List.of(names); }

    /** Names in a configuration, the preferred one first. */
    public List<String> names() { return names; }

    /**
     * Finds an optimizer by name.
     *
     * @throws IllegalArgumentException if the name is unknown; the message lists all names
     */
    public static OptimizerKind of(String name) {
        String wanted = name.strip().toLowerCase(Locale.ROOT);
        return Arrays.stream(values()).filter(kind -> kind.names.contains(wanted)).findFirst()
                .orElseThrow(() -> new IllegalArgumentException("optim is '" + name + "', expected one of " + all()));
    }

    private static String all() {
        return Arrays.stream(values()).flatMap(kind -> kind.names.stream()).collect(Collectors.joining(", "));
    }
}
