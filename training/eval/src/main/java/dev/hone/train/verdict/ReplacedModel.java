package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.NoVerdictException;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.config.io.TryParse;
import dev.hone.hub.Hub;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.Model;
import dev.hone.model.head.RewardModel;
import dev.hone.model.head.ScoreConfig;
import dev.hone.model.hub.Models;
import dev.hone.rollout.ModelText;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.classify.TextClassifier;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.annotation.ServedModel;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Origin;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.TrainingData;
import dev.hone.train.loop.Subject;
import dev.hone.train.online.RewardedPolicy;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.verdict.Replacement.Pair;

/**
 * The model that the result of a run is to replace: {@code verdict_baseline}, or else the model that has served the
 * requests in a recorder's folder.
 *
 * @param name for people
 */
public record ReplacedModel(Path folder, String name) {
    /** Two tokenizers that differ encode this text differently. */
    private static final String SAMPLE = "Hello, 42 naïve tokenizers!\n你好";

    /** Only models of the same kind can be compared. */
    public enum Kind {
        LANGUAGE_MODEL, CLASSIFIER, REWARD_MODEL;

        static Kind of(Path model) {
            if (!TextClassifier.classes(model).isEmpty()) { return CLASSIFIER; }
            boolean scores = AdapterFolder.isAdapter(model)
                    ? AdapterFolder.scores(model)
                    : ScoreConfig.scores(HubConfig.read(model));
            return scores ? REWARD_MODEL : LANGUAGE_MODEL;
        }

        @Override public String toString() { return name().toLowerCase(Locale.ROOT).replace('_', ' '); }
    }

    static Optional<ReplacedModel> of(JobSettings settings, Kind kind, Consumer<Notice> notices) {
        return settings.run().verdictBaseline()
                .map(folder -> new ReplacedModel(folder, Hub.withNames(folder.toString())))
                .or(() -> served(Stream.concat(settings.data().parts().stream(), settings.data().evalParts().stream())
                        .filter(part -> !part.isStream()).map(DataPart::input).toList(), kind, notices));
    }

    /**
     * The model that has served last in the recorders among some inputs, if its files are unchanged and on this machine.
     *
     * @param notices get a warning if a recorder names a model that is not at hand
     */
    public static Optional<ReplacedModel> served(List<String> inputs, Kind kind, Consumer<Notice> notices) {
        if (kind == Kind.REWARD_MODEL) { return Optional.empty(); }
        List<String> missing = new ArrayList<>();
        for (ServedModel served : latest(inputs, kind == Kind.CLASSIFIER)) {
            Optional<Path> folder = TryParse.path(served.location()).filter(Path::isAbsolute).filter(Files::exists)
                    .or(() -> Hub.cached(served.location()))
                    .filter(found -> ModelVersion.digest(found).equals(served.digest()))
                    .map(found -> Models.names(_ -> {}).folder(found.toString()));
            if (folder.isEmpty()) {
                missing.add(served.location());
            } else if (Kind.of(folder.get()) == kind) { // a language model can answer what a classifier declines
                return Optional.of(new ReplacedModel(folder.get(), Hub.withNames(served.location())
                        + ", which has served as " + served.name() + " " + served.version()));
            }
        }
        missing.stream().limit(1)
                .forEach(location -> notices.accept(Notice.warning("result", "the recorder names the model "
                        + location
                        + ", which is missing here or has changed. So the verdict cannot compare the new model with it:"
                        + " give a copy as --verdict_baseline")));
        return Optional.empty();
    }

    /** The current version of each name, the most recent first. */
    private static List<ServedModel> latest(List<String> inputs, boolean classes) {
        List<ServedModel> latest = new ArrayList<>();
        for (AnnotationFolder recorder : recorders(inputs)) {
            Set<String> names = new HashSet<>();
            recorder.served().stream().filter(each -> each.classes() == classes && names.add(each.name()))
                    .forEach(latest::add);
        }
        latest.sort(Comparator.comparing(ServedModel::last).reversed());
        return latest;
    }

    private static List<AnnotationFolder> recorders(List<String> inputs) {
        return inputs.stream().flatMap(input -> DataFiles.find(List.of(input)).stream())
                .map(file -> new AnnotationFolder(AtomicFiles.folderOf(file)))
                .filter(AnnotationFolder::isRecorded).distinct().toList();
    }

    /** The training rows of a run. */
    static List<Sample> training(Subject subject) {
        return switch (subject) {
            case Subject.Policy policy -> policy.data().trainingSamples();
            case Subject.Scorer scorer -> scorer.data().trainingSamples();
            case Subject.Validated validated -> validated.rows();
            case RewardedPolicy rewarded -> RowList.map(rewarded.text().training(), PromptRow::prompt);
            default -> List.of();
        };
    }

    /** The rows that the verdict can check, unless it checks training rows. */
    private static List<Sample> heldOut(Subject subject) {
        return switch (subject) {
            case Subject.Policy policy -> policy.data().reportSamples();
            case Subject.Scorer scorer -> scorer.data().reportSamples();
            case RewardedPolicy rewarded -> RowList.map(rewarded.text().evaluation(), PromptRow::prompt);
            default -> List.of();
        };
    }

    /** The parts of a run's check. */
    record Check(Model policy, Subject subject, TaskProbe probe, CheckBudget budget, JobSettings settings,
            Runnable guard) {}

    /**
     * Opens this model, and measures it on the rows of a check.
     *
     * @param initial the results of the run's initial model, if its files would give the same results
     * @throws NoVerdictException if the models cannot be compared
     */
    Replacement compare(Check check, Optional<Measurement> initial, Measurement after) {
        JobSettings settings = check.settings;
        Device device = check.policy.backbone().device();
        DType dtype = settings.model().computed();
        if (!(check.policy instanceof RewardModel) && initial.isPresent() && folder.toAbsolutePath().normalize()
                .equals(settings.formerAdapter().orElse(settings.model().model()).toAbsolutePath().normalize())) {
            return divided(check, new Pair(initial.get(), after), Optional.empty());
        }
        if (!RunCheck.fitsMemory(folder, settings, device)) {
            throw new NoVerdictException("it does not fit into the free memory");
        }
        if (!(check.policy instanceof RewardModel scorer)) {
            try (Decoder other = Models.decoder(folder, dtype, device)) {
                return divided(check, new Pair(measure(other, check), after), Optional.empty());
            }
        }
        if (scorer.meaning().classes().isEmpty()) {
            try (RewardModel other = Models.reward(folder, dtype, device)) {
                return divided(check, new Pair(measure(other, scorer, check), after), Optional.empty());
            }
        }
        try (TextClassifier other = new TextClassifier(folder, settings.model().dtype(), device)) {
            ClassComparison classes = new ClassComparison(other, scorer, check.subject, settings, check.guard);
            return divided(check, new Pair(classes.measureLike(after), after), Optional.of(classes));
        }
    }

    private static boolean encodeAlike(Tokenizer one, Tokenizer other) {
        return Arrays.equals(one.encodeWithSpecialTokens(SAMPLE), other.encodeWithSpecialTokens(SAMPLE));
    }

    /** A model with another tokenizer or template answers with its own, if the task allows it. */
    private Measurement measure(Decoder other, Check check) {
        ModelText theirs = ModelText.open(folder, "");
        ModelText own = ModelText.open(check.settings.run().out().resolve("model"), "");
        boolean sameTokens = other.vocabulary() == check.policy.backbone().vocabulary()
                && encodeAlike(theirs.tokenizer(), own.tokenizer());
        Function<ModelText, int[]> prompt = text -> new ReplyWriter(other, text, check.guard)
                .encode(Passage.user(SAMPLE));
        Optional<Measurement> replies = sameTokens && Arrays.equals(prompt.apply(theirs), prompt.apply(own))
                ? Optional.empty()
                : check.probe.measureOther(other, theirs);
        if (replies.isEmpty() && !sameTokens) { throw new NoVerdictException("it has another tokenizer"); }
        return replies.orElseGet(() -> check.probe.measure(other));
    }

    private Measurement measure(RewardModel other, RewardModel own, Check check) {
        TrainingData data = ((Subject.Scorer) check.subject).data();
        if (other.labels() != own.labels() || !other.input().equals(own.input())
                || !encodeAlike(ModelText.open(folder, "").tokenizer(), data.tokenizer())) {
            throw new NoVerdictException("it has another tokenizer, input or number of scores");
        }
        TaskProbe probe = TaskProbe.of(new Subject.Scorer(other, data, false), check.settings, Optional.empty(),
                check.guard);
        probe.plan(check.budget);
        return probe.measure(other);
    }

    /**
     * Divides the checked rows by whether this model has learned them.
     *
     * @param classes compares the older training rows instead of the older checked ones
     */
    private Replacement divided(Check check, Pair checked, Optional<ClassComparison> classes) {
        Subject subject = check.subject;
        boolean heldOut = check.probe.rows() == RowKind.HELD_OUT && !(subject instanceof Subject.Validated);
        List<Sample> training = training(subject);
        TrainedPrompts learned = TrainedPrompts.of(folder, training);
        Set<Origin> places = checked.after().origins();
        Set<Origin> older = (heldOut || check.probe.rows() == RowKind.COPIES ? heldOut(subject) : training).stream()
                .filter(row -> places.contains(row.origin()) && learned.has().test(row))
                .map(Sample::origin).collect(Collectors.toSet());
        Pair unseen = only(checked, origin -> !older.contains(origin));
        Optional<ClassComparison> needed = classes
                .filter(_ -> !heldOut || unseen.change(checked.after().task()).isEmpty());
        String source = name + (learned.guessed()
                ? "; its run has no list of its rows, so the rows of recorders, of new files and of eval_data count as new"
                : "");
        return new Replacement(source, checked.before(), unseen, heldOut,
                needed.map(each -> each.older(training, learned.has())).orElseGet(() -> only(checked, older::contains)),
                needed.flatMap(each -> each.validated(learned.has())),
                older.size() < places.size() || !training.stream().allMatch(learned.has()));
    }

    private static Pair only(Pair all, Predicate<Origin> wanted) {
        return new Pair(all.before().only(all.after(), wanted), all.after().only(all.after(), wanted));
    }
}
