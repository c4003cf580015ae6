package dev.hone.train.report;

import module java.base;
import dev.hone.config.Plugins;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.train.settings.RunSettings;

/** Opens the trackers listed in {@code report_to}. */
public final class Trackers {
    /** Values of {@code report_to} that do not name a tracker. */
    private static final Set<String> FILES = Set.of("none", "all", "tensorboard");

    private Trackers() {}

    /** The trackers on the class path, by name. */
    public static SortedMap<String, Tracker> all() { return Plugins.load(Tracker.class, FILES); }

    /** Opens the listed trackers. Skips unknown and failing trackers with a warning. */
    public static List<RunListener> open(RunSettings settings, Consumer<String> messages) {
        List<String> names = settings.reportTo();
        if (names.stream().allMatch(name -> name.equals("none") || name.equals("tensorboard"))) { return List.of(); }
        Map<String, Tracker> known = all();
        names.stream().filter(name -> !FILES.contains(name) && !known.containsKey(name)).distinct()
                .forEach(name -> Notice.warning("tracker_setting", "report_to " + name
                        + ": this tracker is not available; Hone supports "
                        + String.join(", ", known.keySet()) + "; the metrics are in "
                        + settings.out().resolve("metrics.jsonl")).sendTo(messages));
        return known.values().stream()
                .filter(tracker -> names.contains(tracker.name()) || names.contains("all") && tracker.configured())
                .flatMap(tracker -> open(tracker, settings, messages).stream()).toList();
    }

    /** A tracker in a plug-in can mark a warning by the prefix of its text. */
    private record TrackerNotices(Consumer<String> messages) implements Notices {
        @Override public void notice(Notice notice) { notice.sendTo(messages); }

        @Override public void accept(String text) { notice(Notice.parse(text)); }
    }

    private static Optional<RunListener> open(Tracker tracker, RunSettings settings, Consumer<String> messages) {
        try {
            return Optional.of(tracker.open(settings, new TrackerNotices(messages)));
        } catch (RuntimeException failure) {
            Notice.warning("tracker_failed", "report_to " + tracker.name() + ": " + failure.getMessage())
                    .sendTo(messages);
            return Optional.empty();
        }
    }
}
