package dev.hone.reward.guideline;

import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.reward.BatchReward;
import dev.hone.reward.BestScore;
import dev.hone.reward.Keywords;
import dev.hone.reward.NamedReward;
import dev.hone.reward.References;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Rewards;
import dev.hone.reward.Score;
import dev.hone.reward.guideline.Ruling.State;
import dev.hone.reward.judge.chat.JudgeReward;
import dev.hone.reward.metric.Repetition;
import dev.hone.reward.registry.Judges;
import dev.hone.reward.registry.RewardRules;
import dev.hone.rollout.StopReason;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Checks answers against {@link Guidelines}. Its score is their {@link Assessment#reward}. */
public final class GuidelineReward implements BatchReward {
    public static final String NAME = "guidelines";
    /** A training warns if so many answers have broken a guideline, and no answer has kept it. */
    private static final int HOPELESS = 96;
    /** An answer in which this share of the phrases recurs makes no sense. */
    private static final double REPEATING = 0.25;

    private final Guidelines guidelines;

    /** By the place of their guideline. */
    private final Map<Integer, NamedReward> rewards = new LinkedHashMap<>();
    private final Optional<GuidelineRater> rater;
    private final Consumer<String> notes;
    /** The number of trained answers that have broken each guideline; −1 after one has kept it. */
    private final int[] failures;
    private final AtomicBoolean tested = new AtomicBoolean();
    /** A table asks again for the answers that were just scored. */
    private final Map<RewardInput, Assessment> known = Collections.synchronizedMap(new WeakHashMap<>());

    /**
     * A file of guidelines with its rater.
     *
     * @param rater a URL or {@code judge(…)}; empty if rewards check all guidelines
     */
    public record Settings(Path file, String rater) implements Judges.Spec {
        public static final String FILE = "Markdown file with a list of guidelines for the answers; docs/guidelines.md describes it.";
        public static final String RATER = "Chat model that checks the guidelines: a URL, or judge(url=…).";

        /** @throws dev.hone.config.ConfigException with the mistakes in the file, or if it needs a rater */
        public RewardRules.Chosen chosen() {
            Optional<Guideline> open = Guidelines.read(file).written().stream().filter(Guideline::needsRater)
                    .findFirst();
            new Checks().require(judge().isPresent() || open.isEmpty(), "rater", "nothing", "the URL of a chat model",
                    "It must check \"" + open.map(Guideline::text).orElse("") + "\" in " + file
                            + ". Or end that guideline with a reward in backticks.")
                    .done();
            return new RewardRules.Chosen(NAME, this, 1);
        }

        @Override public Optional<JudgeReward.Settings> judge() {
            new Checks().require(rater.isEmpty() || Judges.spelled(rater).startsWith("judge("), "rater", rater,
                    "a URL or judge(url=…) with guidelines", "To use a reward, end a guideline with it, in backticks.")
                    .done();
            return Optional.of(rater).filter(text -> !text.isEmpty())
                    .map(text -> Judges.parse(text, Map.of(), JudgeReward.Mode.SCORE));
        }

        /** The rewards that check single guidelines. */
        public List<RewardRules.Chosen> rewards() {
            return Guidelines.read(file).items().stream().flatMap(item -> item.chosen().stream()).toList();
        }

        @Override public GuidelineReward open(Judges judges, List<AutoCloseable> owned) {
            return new GuidelineReward(this, judges, owned);
        }

        /**
         * The requests and tokens that the rater gets for some answers; empty without a rater. No request is sent.
         *
         * @param tokens of a prompt with its answer
         */
        public Optional<String> forecast(String purpose, long answers, long tokens) {
            return judge().map(settings -> JudgeReward.forecast(settings, "rater", judge -> judge.forecast(purpose,
                    answers,
                    new GuidelineRater(judge, Guidelines.read(file)).request(RewardInput.text("", "", Map.of())),
                    tokens)));
        }
    }

    private GuidelineReward(Settings settings, Judges judges, List<AutoCloseable> owned) {
        this.guidelines = Guidelines.read(settings.file());
        this.notes = judges.notes();
        this.failures = new int[guidelines.items().size()];
        for (int i = 0; i < failures.length; i++) {
            Guideline item = guidelines.items().get(i);
            if (item.needsRater()) { continue; }
            rewards.put(i, item.chosen().map(each -> judges.open(each, owned, Optional.empty()))
                    .orElseGet(() -> NamedReward.of(NAME, ProgramGuidelines.function(item))));
        }
        Optional<JudgeReward> judge = settings.judge().map(each -> judges.open(each, "rater"));
        judge.ifPresent(owned::add);
        this.rater = judge.map(each -> new GuidelineRater(each, guidelines));
    }

    /** The one among some rewards. */
    public static Optional<GuidelineReward> among(List<NamedReward> rewards) {
        return rewards.stream().map(NamedReward::function).filter(GuidelineReward.class::isInstance)
                .map(GuidelineReward.class::cast).findFirst();
    }

    public Guidelines guidelines() { return guidelines; }

    /** Runs on the caller's thread, so that a failing rater ends the run. Its rewards have their own limits. */
    @Override public Calling calling() { return Calling.HERE; }

    @Override public List<Score> scoreAll(List<RewardInput> inputs) {
        List<Assessment> all = assess(inputs);
        all.forEach(this::watch);
        return all.stream().map(Assessment::reward).toList();
    }

    private synchronized void watch(Assessment answer) {
        for (int i = 0; i < failures.length; i++) {
            Ruling ruling = answer.rulings().get(i);
            if (ruling.state() == State.KEPT) { failures[i] = -1; }
            if (ruling.isBroken() && failures[i] >= 0 && ++failures[i] == HOPELESS) {
                Notice.warning("data", neverKept(ruling, HOPELESS)).sendTo(notes);
            }
        }
    }

    /** The message for a guideline that all answers have broken, with its remedy. */
    public static String neverKept(Ruling example, long answers) {
        return "none of " + answers + " answers keeps \"" + example.guideline().text() + "\" (" + example.reason()
                + "), so the model cannot learn it. Check the guideline. Then give hone rlhf"
                + " some --demonstrations, or a stronger --teacher";
    }

    /** @throws dev.hone.reward.judge.chat.JudgeException if the rater keeps failing */
    public List<Assessment> assess(List<RewardInput> inputs) {
        if (!inputs.isEmpty() && !tested.getAndSet(true) && rater.filter(GuidelineRater::isLenient).isPresent()) {
            Notice.warning("judge",
                    "the rater has accepted a list of keywords as a reply, so it probably misses broken guidelines."
                            + " Use a larger rater, or end the guidelines with rewards")
                    .sendTo(notes);
        }
        List<Assessment> all = new ArrayList<>(inputs.stream().map(known::get).toList());
        List<Integer> open = IntStream.range(0, all.size()).filter(i -> all.get(i) == null).boxed().toList();
        Iterator<Assessment> found = assess(open.stream().map(inputs::get).toList(), rater).iterator();
        for (int i : open) {
            all.set(i, found.next());
            if (all.get(i).reward().usable()) { known.put(inputs.get(i), all.get(i)); }
        }
        return all;
    }

    /** Leaves out the guidelines that need the rater, so it sends no request to it. */
    public List<Assessment> assessByRewards(List<RewardInput> inputs) { return assess(inputs, Optional.empty()); }

    private List<Assessment> assess(List<RewardInput> inputs, Optional<GuidelineRater> asked) {
        if (inputs.isEmpty()) { return List.of(); }
        Map<Integer, List<Score>> scores = new HashMap<>();
        synchronized (rewards) { // a local reward serves one caller at a time
            rewards.forEach((place, reward) -> scores.put(place,
                    Rewards.of(reward).score(inputs).byName().getOrDefault(reward.name(), List.of())));
        }
        Optional<List<List<Ruling>>> rated = asked.map(each -> each.rule(inputs));
        Guideline last = asked.isPresent() ? Guideline.SENSE : Guideline.WHOLE;
        return IntStream.range(0, inputs.size()).mapToObj(answer -> {
            List<Ruling> rulings = new ArrayList<>(
                    rated.map(all -> all.get(answer)).orElse(List.of(new Ruling(last, State.KEPT, "", false))));
            int added = 0;
            for (int place : rewards.keySet()) {
                rulings.add(rated.isPresent() ? place : added++,
                        ruling(place, Objects.requireNonNull(scores.get(place)).get(answer)));
            }
            flaw(inputs.get(answer), keywords(inputs.get(answer), rulings)).ifPresent(
                    reason -> rulings.set(rulings.size() - 1, new Ruling(last, State.BROKEN, reason, false)));
            return new Assessment(rulings);
        }).toList();
    }

    /** A reward that compares with a column does not apply to rows without it. */
    private Ruling ruling(int place, Score score) {
        Guideline item = guidelines.items().get(place);
        NamedReward reward = Objects.requireNonNull(rewards.get(place));
        if (score instanceof Score.Unusable(String reason)) {
            return new Ruling(item, References.isMissing(reason) ? State.NOT_APPLICABLE : State.UNKNOWN, reason, false);
        }
        boolean kept = reward.weight() < 0
                ? score.total() <= 0
                : score.total() >= (reward.function() instanceof BestScore stated ? stated.best() : 1);
        return new Ruling(item, kept ? State.KEPT : State.BROKEN,
                kept ? "" : String.format(Locale.ROOT, "its check gives %.2f", score.total()), false);
    }

    /** The words by which an answer keeps guidelines. Their rewards have finished in time for this answer. */
    private List<String> keywords(RewardInput input, List<Ruling> rulings) {
        Set<Guideline> kept = rulings.stream().filter(each -> each.state() == State.KEPT).map(Ruling::guideline)
                .collect(Collectors.toSet());
        return rewards.entrySet().stream().filter(each -> kept.contains(guidelines.items().get(each.getKey())))
                .map(Map.Entry::getValue)
                .flatMap(each -> each.weight() > 0 && each.function() instanceof Keywords rule
                        ? rule.keywords(input).stream()
                        : Stream.empty())
                .toList();
    }

    /** A fault that needs no rater. */
    private static Optional<String> flaw(RewardInput input, List<String> keywords) {
        if (input.stop() == StopReason.LENGTH) { return Optional.of("it is too long, and was cut off"); }
        if (input.answerWithCalls().isBlank()) { return Optional.of("it is empty"); }
        if (Repetition.ofPhrases(input.answer()) >= REPEATING) { return Optional.of("it repeats itself"); }
        return Optional.of("it only lists the wanted words").filter(_ -> Stuffing.occursIn(input.answer(), keywords));
    }
}
