package dev.hone.text.annotation;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.DataException;
import tools.jackson.databind.JsonNode;

/** The files of the store in a folder. {@code hone annotate} or a recorder writes them. */
public record AnnotationFolder(Path path) {
    /** The task of a recorder's folder: each answer is good or bad. */
    public static final String RECORDED_TASK = "yes_no";
    /** The key of a recorded row that is true if its answer is a class. */
    public static final String CLASS = "class";
    /** The key of a recorded reply or correction that is true if the redactor has changed its text. */
    public static final String REDACTED = "redacted";
    /** The folder of a run that has a subfolder for each round of ratings. */
    public static final String ROUNDS = "ratings";

    private static final Pattern PART = Pattern.compile("(?s)(.+)(#(?:classes|replies))");
    /** The folders of recorders are searched down to this depth. */
    private static final int DEPTH = 3;

    /** The end of an input that selects a part of a recorder's folder, such as {@code #classes}; or an empty text. */
    public static String part(String input) {
        Matcher name = PART.matcher(input);
        return name.matches() ? name.group(2) : "";
    }

    public static String withoutPart(String input) { return input.substring(0, input.length() - part(input).length()); }

    /** Whether an input includes the classes, or the replies. */
    public static boolean selects(String input, boolean classes) {
        return !input.endsWith(classes ? "#replies" : "#classes");
    }

    /** The folders of recorders: this folder, or else its subfolders. Each instance of a service has one. */
    public static List<AnnotationFolder> below(Path folder) { return below(folder, DEPTH).toList(); }

    /** Like {@link #below} for several folders, without duplicates. Each of them must have a recorder's folder. */
    public static List<AnnotationFolder> require(List<Path> paths) {
        Map<Path, AnnotationFolder> all = new LinkedHashMap<>();
        for (Path path : paths) {
            List<AnnotationFolder> found = below(path);
            if (found.isEmpty()) {
                throw new DataException(path + (Files.exists(path) ? " has no recorder.json" : " does not exist")
                        + ", expected the folder of a recorder or a folder above it: name the folder that your service"
                        + " records to" + (path.toString().contains("#") ? ", without #classes or #replies" : ""));
            }
            found.forEach(folder -> all.putIfAbsent(folder.path.toAbsolutePath().normalize(), folder));
        }
        return List.copyOf(all.values());
    }

    private static Stream<AnnotationFolder> below(Path path, int depth) {
        AnnotationFolder folder = new AnnotationFolder(path);
        if (folder.isRecorded()) { return Stream.of(folder); }
        if (depth == 0) { return Stream.empty(); }
        return AtomicFiles.childrenIfReadable(path).stream().sorted()
                .filter(child -> !String.valueOf(child.getFileName()).startsWith(".") && Files.isDirectory(child))
                .flatMap(child -> below(child, depth - 1));
    }

    /** The log of {@linkplain Item records}. */
    public Path records() { return path.resolve("records.jsonl"); }

    /** The log of {@linkplain Judgement judgements}. */
    public Path judgements() { return path.resolve("annotations.jsonl"); }

    /** The log of the {@linkplain Reviews reviews} of a recorder's corrections. */
    public Path reviews() { return path.resolve("reviews.jsonl"); }

    /** The answers that a run or a blind comparison has handed to people, with their authors. */
    public Path toRate() { return path.resolve("to-rate.jsonl"); }

    /** The pipeline that has this folder among its {@link #ROUNDS}. */
    public Optional<Path> run() {
        return Optional.ofNullable(path.toAbsolutePath().normalize().getParent())
                .filter(parent -> parent.endsWith(ROUNDS)).map(Path::getParent)
                .filter(run -> Files.exists(run.resolve("pipeline.json")));
    }

    /** Whether this is a folder of {@code hone annotate}, and no recorder's. */
    public boolean isAnnotated() {
        return Files.exists(toRate()) || Files.exists(judgements()) && Files.exists(records()) && !isRecorded()
                && Stream.of("open.jsonl", "trees.jsonl").map(path::resolve).anyMatch(Files::exists);
    }

    /** The main file with rows for training that {@code hone annotate} has written. */
    public Optional<Path> rows() {
        return Stream.of("pairs", "scores", "labels", "demonstrations").map(name -> path.resolve(name + ".jsonl"))
                .filter(file -> file.toFile().length() > 0).findFirst();
    }

    private Path marker() { return path.resolve("recorder.json"); }

    /** Whether a recorder writes this folder. */
    public boolean isRecorded() { return Files.isRegularFile(marker()); }

    /**
     * Reads the records of a recorder.
     *
     * @return a message about damaged rows, which are left out
     */
    public List<String> readRecords(Consumer<RecordedReply> replies) {
        return LogReader.read(records(), (row, _) -> replies.accept(RecordedReply.of(row)));
    }

    /**
     * Reads the feedback of a recorder in the order of its log, as the reviews have changed it.
     *
     * @param feedback gets each judgement, and whether the redactor has changed its text
     * @return messages about damaged rows and unreadable ratings, which are left out
     */
    public List<String> readFeedback(BiConsumer<Judgement, Boolean> feedback) {
        Reviews reviews = new Reviews();
        List<String> notes = new ArrayList<>(LogReader.read(reviews(), (row, _) -> reviews.add(Judgement.of(row))));
        Map<String, Judgement> chosen = new TreeMap<>();
        reviews.chosenClasses().forEach(each -> chosen.put(each.item(), each));
        notes.addAll(readUnreviewed((given, redacted) -> {
            Judgement reviewed = reviews.apply(given);
            if (reviewed.corrects()) { chosen.remove(reviewed.item()); } // the correction came after the review
            feedback.accept(reviewed, redacted && reviewed.text().equals(given.text()));
        }));
        chosen.values().forEach(each -> feedback.accept(each, false));
        return notes;
    }

    /** Whether an answer has a bad rating and no correction. */
    public boolean hasBadRating() {
        Judgements all = new Judgements();
        readFeedback((judgement, _) -> all.add(judgement));
        return all.items().stream().flatMap(item -> Judgements.deciding(all.all(item)).stream())
                .anyMatch(each -> !each.corrects() && each.scores().stream().anyMatch(score -> score < 0.5));
    }

    /** Like {@link #readFeedback}, with the corrections as their users gave them. */
    public List<String> readUnreviewed(BiConsumer<Judgement, Boolean> feedback) {
        List<String> notes = new ArrayList<>();
        List<String> damage = LogReader.read(judgements(), (row, line) -> {
            Judgement given = Judgement.of(row);
            JsonNode scores = row.path("scores");
            if (given.state() != Judgement.State.DONE || (scores.isArray() || scores.isMissingNode())
                    && given.scores().stream().allMatch(score -> score >= 0 && score <= 1)) {
                feedback.accept(given, row.path(REDACTED).asBoolean(false));
            } else if (notes.isEmpty()) {
                notes.add(String.format(Locale.ROOT, "%s, line %d has the rating %.60s, expected a list with a number"
                        + " from 0 to 1: such ratings are left out", judgements(), line, scores));
            }
        });
        notes.addAll(damage);
        return notes;
    }

    /**
     * The versions whose records name a location, beginning with the one that has served last. Versions that have only been
     * candidates come after all others, because they have not replaced a model.
     */
    public List<ServedModel> served() {
        Map<List<Object>, ServedModel> served = new HashMap<>();
        Set<List<Object>> current = new HashSet<>();
        readRecords(reply -> {
            RecordedReply.Source source = reply.source();
            if (source.location().isEmpty()) { return; }
            List<Object> key = List.of(reply.item().model(), source.version(), reply.isClass());
            if (source.candidate() && current.contains(key)) { return; }
            if (!source.candidate()) { current.add(key); }
            served.put(key, new ServedModel(reply.item().model(), source.version(), source.location(), source.digest(),
                    reply.isClass(), reply.time()));
        });
        return served.keySet().stream()
                .sorted(Comparator.<List<Object>, Boolean>comparing(current::contains)
                        .thenComparing(key -> Objects.requireNonNull(served.get(key)).last()).reversed())
                .map(served::get).toList();
    }

    /**
     * Makes this the folder of a recorder.
     *
     * @throws dev.hone.config.ConfigException if it has other content
     */
    public void markRecorded() {
        if (isRecorded()) { return; }
        AtomicFiles.createFolder(path);
        // lost+found is in the root of a new volume, and a killed process can leave the temporary marker
        boolean empty = AtomicFiles.names(path).stream()
                .allMatch(name -> name.startsWith(".") || name.equals("lost+found") || name.startsWith("recorder."));
        new Checks().require(empty, "folder", path, "an empty folder, or that of a recorder",
                "Name a new folder for the recorder.").done();
        AtomicFiles.replace(marker(), "{\"format\": 1}\n".getBytes(StandardCharsets.UTF_8));
    }
}
