package dev.hone.pipeline.rater;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.Setting;
import dev.hone.config.SettingGroup;
import dev.hone.config.io.Notice;
import dev.hone.config.io.Notices;
import dev.hone.config.io.RowList;
import dev.hone.pipeline.stage.RowSize;
import dev.hone.pipeline.stage.Stage;
import dev.hone.reward.RewardFunction;
import dev.hone.reward.RewardInput;
import dev.hone.reward.judge.label.RatingFolder;
import dev.hone.rollout.StopReason;
import dev.hone.train.data.PromptRow;
import dev.hone.train.data.PromptText;
import dev.hone.train.memory.Inference;
import dev.hone.train.run.TrainingJob;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.ModelSettings;

/**
 * Samples two answers to random prompts, has them rated, and writes pairs. Every fifth pair has a held-out prompt. A
 * larger number of ratings begins with the same pairs, so their stored ratings count again.
 *
 * @param function the rater of a Java program
 */
public record RatingStage(Optional<RewardFunction> function) implements Stage {
    /** The pairs on held-out prompts. Those for training are in {@link #ROWS}. */
    public static final String HELD_OUT = "held-out.jsonl";
    /** The better answers of the pairs, as demonstrations. */
    public static final String PREFERRED = "preferred.jsonl";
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
            @Setting(required = true, doc = "Folder for the pairs. The ratings are in the folder ratings next to it.")
            Path out) {}

    /** @param lap the number of earlier pairs with this prompt */
    private record Slot(PromptRow prompt, int lap, boolean heldOut) {
        /** @param side 0 for the first answer of the pair, and 1 for the second */
        AnswerSampler.Draw draw(int side, int attempt) {
            return new AnswerSampler.Draw(prompt, 2 * (TRIES * lap + attempt) + side);
        }
    }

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
        List<Slot> slots = slots(text, settings, config.get(AnswerSampler.Settings.class).seed());
        Path ratings = RatingFolder.ofStage(settings.out());
        RatedPairs pairs = new RatedPairs(settings, rater.name(), ratings);
        notices.accept("sampling " + slots.size() + " pairs of answers for " + rater.name());
        return answers(new AnswerSampler(config, text, settings.out(), context), slots).flatMap(groups -> {
            pairs.requireComparable(groups.stream().map(Rater.Group::set).toList());
            return rater.rate(groups, ratings, context);
        }).map(rankings -> new Outcome(true, pairs.write(rankings, i -> slots.get(i).heldOut(), notices)))
                .orElse(Outcome.UNFINISHED);
    }

    private static List<Slot> slots(PromptText text, Settings settings, long seed) {
        List<PromptRow> training = shuffled(text.training(), seed);
        List<PromptRow> heldOut = shuffled(text.evaluation(), seed);
        int first = settings.earlierRatings() / 2;
        return IntStream.range(first, first + settings.ratings() / 2).mapToObj(pair -> {
            int tests = heldOut.isEmpty() ? 0 : pair / HELD_OUT_EVERY;
            boolean held = !heldOut.isEmpty() && (pair + 1) % HELD_OUT_EVERY == 0;
            List<PromptRow> prompts = held ? heldOut : training;
            int place = held ? tests : pair - tests;
            return new Slot(prompts.get(place % prompts.size()), place / prompts.size(), held);
        }).toList();
    }

    private static List<PromptRow> shuffled(List<PromptRow> rows, long seed) {
        List<Integer> order = new ArrayList<>(IntStream.range(0, rows.size()).boxed().toList());
        Collections.shuffle(order, new Random(seed));
        return RowList.part(rows, order.stream().mapToInt(Integer::intValue).toArray());
    }

    /** Empty if the stage was stopped. */
    private static Optional<List<Rater.Group>> answers(AnswerSampler sampler, List<Slot> slots) {
        Path model = sampler.config().get(ModelSettings.class).model();
        Optional<Path> rival = sampler.config().get(Settings.class).rival();
        List<String> authors = List.of("model", rival.isPresent() ? "rival" : "model");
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
                Optional<List<RewardInput>> sampled = source.answers(
                        open.stream().map(i -> slots.get(i).draw(side, number)).toList());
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
