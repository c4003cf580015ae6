package dev.hone.pipeline.rater;

import module java.base;

import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.AnswerSet;
import dev.hone.reward.judge.label.Ranking;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.rollout.StopReason;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.data.RowGroups;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;

/**
 * Samples two answers to random prompts, has them rated, and writes pairs. Every fifth pair has a held-out prompt. A
 * pair stays as long as its prompt does, so its stored rating counts again.
 *
 * @param function the rater of a Java program
 */
public record RatingStage(Optional<RewardFunction> function) implements Stage {
    /** The pairs on held-out prompts. Those for training are in {@link #ROWS}. */
    public static final String HELD_OUT = "held-out.jsonl";
    /** The better answers of the pairs, as demonstrations. */
    public static final String PREFERRED = "preferred.jsonl";
    /** This folder has the same files for the plan, with the sampled answers in the place of rated ones. */
    public static final String UNRATED = ".unrated";
    /** The columns of a pair. A training could take others for parts of the prompt, which already has them. */
    public static final Set<String> COLUMNS = Set.of("prompt", "chosen", "rejected", "tools", "chat_template_kwargs",
            RowGroups.COLUMN);
    public static final int HELD_OUT_EVERY = 5;
    public static final int LEAST_ANSWERS = 2 * HELD_OUT_EVERY;
    /** The most samples for one answer of a pair. */
    private static final int TRIES = 3;

    @SettingGroup("Ratings")
    record Settings(
            @Setting(required = true, doc = "Who rates the answers: people, a judge, or another reward.")
            String rater,
            @Setting(required = true, min = LEAST_ANSWERS, doc = "Number of answers to rate; a pair has two.")
            int ratings,
            @Setting(value = "0", min = 0, doc = "Number of answers in earlier rounds. This round takes the next prompts.")
            int earlierRatings,
            @Setting(names = Setting.Names.MODEL, doc = "Model that writes the second answer of each pair. Default: model.")
            Optional<Path> rival,
            @Setting(value = "false", doc = "Keep answers that were cut off, as in tasks that continue a text.")
            boolean keepTruncated,
            @Setting(value = "false", doc = "Let the answer that users get, usually the greedy one, be one side of each"
                    + " pair.")
            boolean deliveredAnswer,
            @Setting(required = true, doc = "Folder for the pairs. The ratings are in the folder ratings next to it.")
            Path out) {}

    /** @param lap the number of earlier pairs with this prompt */
    private record Slot(PromptRow prompt, int lap, boolean heldOut) {
        List<Object> id() { return List.of(prompt.index(), lap, heldOut); }

        /** @param side 0 for the first answer of the pair, and 1 for the second */
        AnswerSampler.Draw draw(int side, int attempt) {
            return new AnswerSampler.Draw(prompt, 2 * (TRIES * lap + attempt) + side, false);
        }
    }

    /** A stage's own process creates it by reflection. */
    public RatingStage() { this(Optional.empty()); }

    @Override public String name() { return "rate"; }

    @Override public Makes makes() { return Makes.DATA; }

    @Override public List<String> files() { return List.of(ROWS, HELD_OUT, PREFERRED); }

    @Override public List<Class<? extends Record>> settings() {
        return Stream.concat(AnswerSampler.SETTINGS.stream(), Stream.of(Settings.class)).toList();
    }

    @Override public void require(Config config) { Rater.of(config.get(Settings.class).rater(), function); }

    @Override public void requireData(Config config) { prompts(config); }

    @Override public List<Inference> inferences(Config config, RowSize expected) {
        Path first = config.get(ModelSettings.class).model();
        Settings settings = config.get(Settings.class);
        return AnswerSampler.inferences(config, Stream.of(first, settings.rival().orElse(first)),
                settings.ratings() / 2, expected);
    }

    @Override public boolean opensQloraAdapters() { return true; }

    private static PromptText prompts(Config config) {
        return PromptText.load(config.get(ModelSettings.class).model(), config.get(DataSettings.class));
    }

    @Override public Outcome perform(Config config, TrainingJob.RunContext context) {
        Settings settings = config.get(Settings.class);
        Rater rater = Rater.of(settings.rater(), function);
        PromptText text = prompts(config);
        Notices notices = Stage.notices(context);
        text.warnings().forEach(warning -> notices.notice(Notice.warning("data", warning)));
        AnswerSampler sampler = new AnswerSampler(config, text, settings.out(), context);
        List<Slot> slots = slots(sampler, settings).stream()
                .limit(rater.isPeople() ? Long.MAX_VALUE : settings.ratings() / 2).toList();
        RatingFolder folder = new RatingFolder(RatingFolder.ofStage(settings.out()));
        RatedPairs rows = new RatedPairs(settings, rater.name(), folder.path());
        notices.accept("sampling " + slots.size() + " pairs of answers for " + rater.name());
        Optional<List<Rater.Group>> groups = answers(sampler, slots);
        if (groups.isEmpty()) { return Outcome.UNFINISHED; }
        List<RoundPair> sampled = IntStream.range(0, slots.size())
                .mapToObj(i -> new RoundPair(groups.get().get(i).set(), slots.get(i).heldOut())).toList();
        List<RoundPair> pairs = rater.isPeople() ? RoundPair.forPeople(sampled, text, folder, settings) : sampled;
        List<AnswerSet> sets = pairs.stream().map(RoundPair::set).toList();
        IntPredicate heldOut = i -> pairs.get(i).heldOut();
        rows.requireComparable(sets, notices);
        Optional<List<Ranking>> rankings;
        if (rater.isPeople()) {
            rows.writeUnrated(pairs);
            folder.ask(sets, heldOut, settings.keepTruncated());
            rankings = PeopleRater.collect(folder, notices);
        } else {
            rankings = rater.rate(groups.get(), folder.path(), context);
        }
        return rankings.map(all -> new Outcome(true, rows.write(all, heldOut, notices))).orElse(Outcome.UNFINISHED);
    }

    /** All slots that have their answers already, and further ones up to the budget. */
    private static List<Slot> slots(AnswerSampler sampler, Settings settings) {
        long seed = sampler.config().get(AnswerSampler.Settings.class).seed();
        List<PromptRow> training = AnswerSampler.shuffled(sampler.text().training(), seed);
        List<PromptRow> heldOut = AnswerSampler.shuffled(sampler.text().evaluation(), seed);
        List<Slot> planned = planned(training, heldOut, settings);
        int lastLap = planned.stream().mapToInt(Slot::lap).max().orElse(0);
        Map<List<Object>, Slot> answered = new LinkedHashMap<>();
        Path second = settings.rival().orElse(sampler.config().get(ModelSettings.class).model());
        try (AnswerSampler.Source source = sampler.open(second)) {
            for (boolean held : List.of(true, false)) {
                for (PromptRow prompt : held ? heldOut : training) {
                    Stream.iterate(new Slot(prompt, 0, held), slot -> new Slot(prompt, slot.lap + 1, held))
                            .takeWhile(slot -> slot.lap <= lastLap || source.has(slot.draw(1, 0)))
                            .filter(slot -> source.has(slot.draw(1, 0))).forEach(slot -> answered.put(slot.id(), slot));
                }
            }
        }
        int room = planned.size() - answered.size();
        List<Slot> slots = new ArrayList<>();
        for (Slot slot : planned) { if (answered.remove(slot.id()) != null || room-- > 0) { slots.add(slot); } }
        slots.addAll(answered.values());
        return slots;
    }

    private static List<Slot> planned(List<PromptRow> training, List<PromptRow> heldOut, Settings settings) {
        int first = settings.earlierRatings() / 2;
        return IntStream.range(first, first + settings.ratings() / 2).mapToObj(pair -> {
            int tests = heldOut.isEmpty() ? 0 : pair / HELD_OUT_EVERY;
            boolean held = !heldOut.isEmpty() && (pair + 1) % HELD_OUT_EVERY == 0;
            List<PromptRow> prompts = held ? heldOut : training;
            int place = held ? tests : pair - tests;
            return new Slot(prompts.get(place % prompts.size()), place / prompts.size(), held);
        }).toList();
    }

    /** Empty if the stage was stopped. */
    private static Optional<List<Rater.Group>> answers(AnswerSampler sampler, List<Slot> slots) {
        Path model = sampler.config().get(ModelSettings.class).model();
        Optional<Path> rival = sampler.config().get(Settings.class).rival();
        List<String> authors = List.of(RatingFolder.MODEL, rival.isPresent() ? RatingFolder.RIVAL : RatingFolder.MODEL);
        return answers(sampler, model, slots, 0, (_, _) -> false).flatMap(firsts -> {
            BiFunction<Integer, RewardInput, Rater.Group> pair = (i, second) -> new Rater.Group(
                    slots.get(i).prompt().prompt(), authors, List.of(firsts.get(i), second));
            return answers(sampler, rival.orElse(model), slots, 1, (i, second) -> pair.apply(i, second).set().isEqual())
                    .map(seconds -> IntStream.range(0, slots.size()).mapToObj(i -> pair.apply(i, seconds.get(i)))
                            .toList());
        });
    }

    /**
     * One answer of each pair. An answer that is cut off is sampled again, because it would waste a rating. Its pair would
     * teach the reward model only that short answers win.
     *
     * @param repeats tests for an answer that its pair already has
     */
    private static Optional<List<RewardInput>> answers(AnswerSampler sampler, Path model, List<Slot> slots, int side,
            BiPredicate<Integer, RewardInput> repeats) {
        boolean mustEnd = !sampler.config().get(Settings.class).keepTruncated();
        RewardInput[] answers = new RewardInput[slots.size()];
        List<Integer> open = IntStream.range(0, slots.size()).boxed().toList();
        try (AnswerSampler.Source source = sampler.open(model)) {
            for (int attempt = 0; attempt < TRIES && !open.isEmpty(); attempt++) {
                int number = attempt;
                boolean delivered = side == 0 && attempt == 0 && sampler.config().get(Settings.class).deliveredAnswer();
                Optional<List<RewardInput>> sampled = source.answers(open.stream()
                        .map(i -> slots.get(i).draw(side, number))
                        .map(draw -> new AnswerSampler.Draw(draw.prompt(), draw.sample(), delivered)).toList(),
                        Double.POSITIVE_INFINITY);
                if (sampled.isEmpty()) { return Optional.empty(); }
                Iterator<RewardInput> next = sampled.get().iterator();
                open.forEach(i -> answers[i] = next.next());
                open = open.stream()
                        .filter(i -> mustEnd && answers[i].stop() == StopReason.LENGTH || repeats.test(i, answers[i]))
                        .toList();
            }
        }
        return Optional.of(List.of(answers));
    }
}
