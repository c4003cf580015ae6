package dev.hone.eval;

import module java.base;
import dev.hone.eval.statistics.ShareSequence;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.Judgement;
import dev.hone.text.annotation.Judgements;
import dev.hone.text.annotation.RecordedReply;

/** The replies of one version of a model, with their feedback. It keeps no texts, so a million replies fit a small heap. */
final class RatedVersion {
    private static final double NEUTRAL = 0.5;

    final String model;
    final String version;
    final List<Reply> replies = new ArrayList<>();
    String location = "";
    /** The order of the versions: the time of the first reply. A candidate follows the version whose requests it shares. */
    Instant start = Instant.MAX;
    /** The ends of the periods of service by their beginnings. They do not overlap. */
    private final NavigableMap<Instant, Instant> periods = new TreeMap<>();

    /** A reply or a class. */
    static final class Reply {
        final Instant time;
        final boolean declined;
        /** A hash of the caller's key; 0 if there is none. */
        private final long caller;
        private final long answer;
        private List<Judgement> feedback = List.of();

        private Reply(RecordedReply record) {
            this.time = record.time();
            this.declined = record.declined();
            this.caller = record.source().caller().isEmpty() ? 0 : hash(record.source().caller());
            this.answer = hash(record.item().answers().stream().findFirst().orElse("").strip());
        }

        /** 1 if the feedback is good, -1 if it is bad, and otherwise 0. A declined text has no answer to rate. */
        int rating() {
            if (declined || feedback.isEmpty()) { return 0; }
            return (int) Math.signum(Judgements.deciding(feedback).stream()
                    .mapToDouble(each -> each.rating(0, Reading.SAME)).filter(Double::isFinite).average()
                    .orElse(NEUTRAL)
                    - NEUTRAL);
        }

        boolean isCorrected() {
            return !feedback.isEmpty() && Judgements.deciding(feedback).stream().anyMatch(Judgement::corrects);
        }
    }

    private RatedVersion(String model, String version) {
        this.model = model;
        this.version = version;
    }

    /** The versions in some folders, from the oldest to the newest. The recorders can be open. */
    static List<RatedVersion> read(List<AnnotationFolder> folders, Consumer<String> warnings) {
        Map<List<String>, RatedVersion> versions = new HashMap<>();
        folders.forEach(folder -> new Reading(versions).read(folder).forEach(warnings));
        return versions.values().stream()
                .sorted(Comparator.<RatedVersion, Instant>comparing(each -> each.start)
                        .thenComparing(each -> each.version))
                .toList();
    }

    private static UUID digest(String text) { return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8)); }

    private static long hash(String text) { return digest(text).getLeastSignificantBits(); }

    /** The good ratings among some replies. The ratings of a caller form a group. */
    static ShareSequence share(List<Reply> replies) {
        List<ShareSequence> singles = List.of(new ShareSequence(0, 1), new ShareSequence(1, 1));
        List<ShareSequence> groups = new ArrayList<>();
        Map<Long, ShareSequence> callers = new HashMap<>();
        for (Reply reply : replies) {
            int rating = reply.rating();
            if (rating == 0) { continue; }
            ShareSequence single = singles.get(rating > 0 ? 1 : 0);
            if (reply.caller == 0) {
                groups.add(single);
            } else {
                callers.merge(reply.caller, single, ShareSequence::plus);
            }
        }
        groups.addAll(callers.values());
        return ShareSequence.ofGroups(groups);
    }

    Instant first() { return periods.firstKey(); }

    Instant last() { return periods.lastEntry().getValue(); }

    /** The replies that this version gave while another one was in service. */
    List<Reply> repliesBeside(RatedVersion other) {
        if (other.last().isBefore(first()) || last().isBefore(other.first())) { return List.of(); }
        return replies.stream().filter(reply -> other.servedAt(reply.time)).toList();
    }

    private boolean servedAt(Instant time) {
        Map.Entry<Instant, Instant> period = periods.floorEntry(time);
        return period != null && !period.getValue().isBefore(time);
    }

    private void addPeriod(Instant from, Instant to) {
        Instant beginning = servedAt(from) ? Objects.requireNonNull(periods.floorKey(from)) : from;
        Map<Instant, Instant> joined = periods.subMap(beginning, true, to, true);
        Instant end = Stream.concat(Stream.of(to), joined.values().stream()).max(Comparator.naturalOrder())
                .orElseThrow();
        joined.clear();
        periods.put(beginning, end);
    }

    /** Reads one folder. A version serves from its first reply after a start of the recorder to its last before the next. */
    private static final class Reading {
        /** Stands for a correction that repeats the answer. */
        static final String SAME = "same";
        private static final int MOST_SHARED = 10_000;

        private final Map<List<String>, RatedVersion> versions;
        private final Map<UUID, Reply> byId = new HashMap<>();
        /** The earliest and the latest reply in the current period of each version. */
        private final Map<RatedVersion, List<Instant>> open = new HashMap<>();
        /** The new candidate of each model, until the model's current version replies. */
        private final Map<String, RatedVersion> waiting = new HashMap<>();
        /** Most replies have the same feedback, so they share it. */
        private final Map<List<Judgement>, List<Judgement>> shared = new HashMap<>();

        Reading(Map<List<String>, RatedVersion> versions) { this.versions = versions; }

        List<String> read(AnnotationFolder folder) {
            List<String> warnings = new ArrayList<>(folder.readRecords(this::add));
            open.forEach((version, period) -> version.addPeriod(period.getFirst(), period.getLast()));
            warnings.addAll(folder.readFeedback((judgement, _) -> add(judgement)));
            return warnings;
        }

        private void add(RecordedReply record) {
            Reply reply = new Reply(record);
            if (byId.putIfAbsent(digest(record.item().id()), reply) != null) { return; }
            RatedVersion version = versions.computeIfAbsent(List.of(record.item().model(), record.source().version()),
                    key -> new RatedVersion(key.getFirst(), key.getLast()));
            version.replies.add(reply);
            if (!record.source().location().isEmpty()) { version.location = record.source().location(); }
            List<Instant> period = open.get(version);
            if (period == null && reply.time.isBefore(version.start)) {
                version.start = reply.time;
                if (record.source().candidate()) { waiting.put(version.model, version); }
            }
            RatedVersion candidate = record.source().candidate() ? null : waiting.remove(version.model);
            if (candidate != null && !candidate.start.isAfter(version.start)) {
                candidate.start = version.start.plusNanos(1);
            }
            if (period != null && record.first()) { version.addPeriod(period.getFirst(), period.getLast()); }
            List<Instant> times = period == null || record.first()
                    ? List.of(reply.time)
                    : List.of(period.getFirst(), period.getLast(), reply.time);
            open.put(version, List.of(Collections.min(times), Collections.max(times)));
        }

        private void add(Judgement given) {
            Reply reply = byId.get(digest(given.item()));
            if (reply == null) { return; } // the recorder has written this reply since its records were read
            String text = !given.corrects() ? "" : hash(given.text()) == reply.answer ? SAME : "other";
            List<Judgement> feedback = Judgements.with(reply.feedback, new Judgement("", "", given.annotator().intern(),
                    Instant.EPOCH, given.state(), List.of(), false, text, given.scores(), 0));
            if (shared.size() < MOST_SHARED) { shared.putIfAbsent(feedback, feedback); }
            reply.feedback = shared.getOrDefault(feedback, feedback);
        }
    }
}
