package dev.hone.eval;

import module java.base;
import dev.hone.eval.RatedVersion.Reply;
import dev.hone.eval.statistics.ShareSequence;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.RecordedReply;
import dev.hone.train.offline.RewardQuality.Interval;

/**
 * The share of good ratings for each version in the folders of recorders, and whether the versions of a model differ. All
 * intervals are {@linkplain ShareSequence confidence sequences}. The command and the board show the same values and
 * sentences.
 */
public record VersionRatings(List<Model> models, List<String> warnings) {
    /** Two versions have served together if each gave this many replies meanwhile, or one gave half of its replies. */
    private static final int TOGETHER = 100;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern("yyyy-MM-dd HH:mm", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** @param versions from the oldest to the newest */
    public record Model(String name, List<Version> versions, List<Comparison> comparisons, List<String> notes) {}

    /**
     * @param replies includes the declined texts
     * @param interval of the share of good ratings
     * @param cells the row of this version in a table, by column
     */
    public record Version(String version, String location, Instant first, Instant last, long replies, long good,
            long bad,
            long corrected, long declined, Interval interval, Map<String, String> cells) {}

    /** How people rate the newer of two versions. */
    public enum Outcome {
        BETTER, WORSE, UNDECIDED
    }

    /**
     * @param together whether the versions have served at the same time; then only the replies of that time count
     * @param difference the newer version's share of good ratings minus that of the older one
     */
    public record Comparison(String older, String newer, boolean together, Outcome outcome, Interval difference,
            String headline, List<String> warnings) {}

    /**
     * @param paths folders of recorders, or folders above them
     * @throws dev.hone.text.DataException if a path has no such folder
     */
    public static VersionRatings read(List<Path> paths) {
        List<AnnotationFolder> folders = AnnotationFolder.require(paths);
        List<String> warnings = new ArrayList<>();
        Map<String, List<RatedVersion>> byModel = RatedVersion.read(folders, warnings::add).stream()
                .collect(Collectors.groupingBy(version -> version.model, TreeMap::new, Collectors.toList()));
        return new VersionRatings(byModel.values().stream().map(VersionRatings::model).toList(), warnings);
    }

    private static Model model(List<RatedVersion> versions) {
        List<Comparison> comparisons = new ArrayList<>();
        for (int i = 1; i < versions.size(); i++) {
            comparisons.addAll(compare(versions.subList(0, i), versions.get(i)));
        }
        List<Version> rows = versions.stream().map(VersionRatings::version).toList();
        return new Model(versions.getFirst().model, rows, comparisons, notes(rows));
    }

    private static long count(List<Reply> replies, Predicate<Reply> condition) {
        return replies.stream().filter(condition).count();
    }

    private static Version version(RatedVersion version) {
        List<Reply> replies = version.replies;
        long good = count(replies, reply -> reply.rating() > 0);
        long bad = count(replies, reply -> reply.rating() < 0);
        long corrected = count(replies, Reply::isCorrected);
        long declined = count(replies, reply -> reply.declined);
        Interval interval = RatedVersion.share(replies).interval();
        Map<String, String> cells = new LinkedHashMap<>();
        cells.put("version", version.version);
        cells.put("replies", text("%,d", replies.size()));
        cells.put("declined", text("%,d", declined));
        cells.put("corrected", text("%,d", corrected));
        cells.put("rated", text("%,d", good + bad));
        cells.put("good", good + bad == 0 ? "-" : text("%.1f %%", 100.0 * good / (good + bad)));
        cells.put("95 % interval",
                good + bad == 0 ? "-" : text("%.1f to %.1f %%", 100 * interval.low(), 100 * interval.high()));
        cells.put("served (UTC)", TIME.format(version.first()) + " to " + TIME.format(version.last()));
        return new Version(version.version, version.location, version.first(), version.last(), replies.size(), good,
                bad,
                corrected, declined, interval, cells);
    }

    private static List<String> notes(List<Version> versions) {
        boolean good = versions.stream().anyMatch(version -> version.good > 0);
        boolean bad = versions.stream().anyMatch(version -> version.bad > 0);
        List<String> notes = new ArrayList<>();
        if (!good && !bad) {
            notes.add("No answer has a rating yet. Pass the id of a reply to Recorder.rate or Recorder.correct.");
        } else if (!good) {
            notes.add("All ratings are bad, and a correction counts as a bad rating. They show which answers fail, but"
                    + " not which version is better. Let people also confirm good answers.");
        } else if (!bad) {
            notes.add("All ratings are good. They show which answers to imitate, but not which version is better. Let"
                    + " people also reject answers.");
        }
        if (versions.stream().anyMatch(version -> version.version.equals(RecordedReply.UNKNOWN))) {
            notes.add("The version \"unknown\" has all records that name none, so it can be several models. The Spring"
                    + " starter names versions; other programs call Recorder.register.");
        }
        if (versions.size() == 1) { notes.add("There is only one version, so there is nothing to compare."); }
        return notes;
    }

    /** Compares a version with the versions that served at the same time, or else with the last one. */
    private static List<Comparison> compare(List<RatedVersion> earlier, RatedVersion newer) {
        List<Comparison> comparisons = new ArrayList<>();
        for (RatedVersion older : earlier) {
            List<Reply> ofOlder = older.repliesBeside(newer);
            List<Reply> ofNewer = newer.repliesBeside(older);
            int fewer = Math.min(ofOlder.size(), ofNewer.size());
            if (fewer >= TOGETHER || fewer > 0
                    && (2 * ofOlder.size() >= older.replies.size() || 2 * ofNewer.size() >= newer.replies.size())) {
                comparisons.add(comparison(older.version, ofOlder, newer.version, ofNewer, true));
            }
        }
        if (!comparisons.isEmpty()) { return comparisons; }
        RatedVersion replaced = earlier.stream().max(Comparator.comparing(RatedVersion::last)).orElseThrow();
        return List.of(comparison(replaced.version, replaced.replies, newer.version, newer.replies, false));
    }

    private static Comparison comparison(String older, List<Reply> ofOlder, String newer, List<Reply> ofNewer,
            boolean together) {
        ShareSequence before = RatedVersion.share(ofOlder);
        ShareSequence after = RatedVersion.share(ofNewer);
        Interval difference = after.minus(before);
        Outcome outcome = !after.differsFrom(before)
                ? Outcome.UNDECIDED
                : difference.low() > 0 ? Outcome.BETTER : Outcome.WORSE;
        String headline = text("%s: %s has %s, and %s has %s%s.", switch (outcome) {
            case BETTER -> "Better";
            case WORSE -> "Worse";
            case UNDECIDED -> "No difference found yet";
        }, newer, good(after, ofNewer), older, good(before, ofOlder), together ? ", while both served" : "");
        if (before.trials() > 0 && after.trials() > 0) {
            headline += text(" The difference is between %+.1f and %+.1f points.", 100 * difference.low(),
                    100 * difference.high());
        }
        List<String> warnings = new ArrayList<>();
        if (!together) {
            warnings.add(text("%s and %s did not serve at the same time, so other requests or raters can explain a"
                    + " difference. Serve both, for example with the Spring starter's candidate.location", newer,
                    older));
        }
        ShareSequence declinedBefore = new ShareSequence(count(ofOlder, reply -> reply.declined), ofOlder.size());
        ShareSequence declinedAfter = new ShareSequence(count(ofNewer, reply -> reply.declined), ofNewer.size());
        if (declinedAfter.differsFrom(declinedBefore)) {
            warnings.add(text("%s declines %.1f %% of the texts, and %s %.1f %%. Declined texts have no rating, so the"
                    + " version that declines more is rated on easier texts", newer, percent(declinedAfter), older,
                    percent(declinedBefore)));
        }
        return new Comparison(older, newer, together, outcome, difference, headline, warnings);
    }

    private static String good(ShareSequence share, List<Reply> replies) {
        return share.trials() == 0
                ? "no ratings"
                : text("%.1f %% good ratings of %,d", percent(share), count(replies, reply -> reply.rating() != 0));
    }

    private static double percent(ShareSequence share) { return 100 * share.successes() / share.trials(); }

    private static String text(String format, Object... values) { return String.format(Locale.ROOT, format, values); }
}
