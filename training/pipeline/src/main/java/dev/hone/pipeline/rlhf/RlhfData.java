package dev.hone.pipeline.rlhf;

import module java.base;

import dev.hone.config.Checks;
import dev.hone.config.io.Notice;
import dev.hone.config.io.RowList;
import dev.hone.decision.LongTexts;
import dev.hone.model.AdapterFolder;
import dev.hone.objective.registry.Supervision;
import dev.hone.pipeline.compare.CompareStage;
import dev.hone.pipeline.plan.PipelineEstimate;
import dev.hone.pipeline.rlhf.RlhfSettings.Method;
import dev.hone.rollout.ModelText;
import dev.hone.text.DataException;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Feedback;
import dev.hone.text.data.Label;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.Passage;
import dev.hone.text.data.ReadOptions;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.text.encode.EncodeOptions;
import dev.hone.text.encode.ExampleEncoder;
import dev.hone.text.encode.LongSamples;
import dev.hone.text.encode.LossMode;
import dev.hone.train.choice.RlhfChoice;
import dev.hone.train.data.CallArguments;
import dev.hone.train.data.HeldOutPrompts;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.data.RowGroups;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.task.Task;
import dev.hone.train.task.TaskReader;
import dev.hone.train.verdict.CheckBudget;

/**
 * The data of {@code hone rlhf}, divided into the files of its stages.
 *
 * @param method of reinforcement learning
 * @param longestAnswer in tokens, of nearly all preferred answers
 * @param plain whether the prompts are beginnings of texts, which need no chat template
 * @param obstacle why no reward model can be trained and tested
 * @param texts for the choice of the {@link RewardEncoder}
 */
record RlhfData(StageRows rows, Method method, int longestAnswer, boolean plain, Optional<String> obstacle,
        EncoderTexts texts) {
    private static final int MEASURED = 1000;
    /** Of fewer prompts, none is held out. */
    private static final int LEAST_PROMPTS = 5;
    private static final double NEARLY_ALL = 0.99;

    /**
     * @param settings with local paths instead of hub names
     * @param methods the methods that fit the user's flags; safety labels decide between several
     */
    static RlhfData write(RlhfSettings settings, List<Method> methods, Path folder, Consumer<String> notes) {
        DataSettings judged = settings.data(mainFiles(settings),
                Map.of("columns", settings.preferences().isEmpty() ? Map.of() : settings.columns()));
        ModelText text = judged.text(AdapterFolder.text(settings.model()));

        Optional<Dataset> read = Optional.of(judged).filter(_ -> !settings.preferences().isEmpty())
                .map(data -> preferences(data, text));
        read.ifPresent(each -> each.samples().forEach(LongSamples::requireReadable));
        List<Mapping> mappings = new ArrayList<>(read.map(Dataset::mapping).stream().toList());
        boolean continues = settings.resume() && !settings.overwrite()
                && Files.exists(settings.out().resolve(Rlhf.FILE));
        Method method = method(methods, continues, read.map(each -> grouped(each, settings)), notes);
        Preferences preferences = read.map(each -> method.limitsCosts() ? each : Preferences.safeFirst(each))
                .map(Preferences::of).orElseGet(() -> new Preferences(List.of(), List.of()));
        SingleAnswers singles = preferences.singles();

        List<Sample> demonstrations = List.of();
        boolean wholeDialogues = false;
        if (!settings.demonstrations().isEmpty()) {
            DataSettings data = settings.demonstrationData();
            Dataset shown = read("demonstrations", data, data.forModel(data.readOptions(), text), settings, notes);
            mappings.add(shown.mapping());
            demonstrations = shown.samples();
            wholeDialogues = LossMode.defaultFor(shown) == LossMode.ASSISTANT_ONLY;
        }
        Mapping.requireUsed(judged.promptOptions().columns(), mappings);
        Optional<List<Sample>> prompts = Optional.of(settings.prompts()).filter(files -> !files.isEmpty())
                .map(files -> settings.data(files, Map.of()))
                .map(data -> read("prompts", data, data.forModel(data.promptOptions(), text), settings, notes))
                .map(Dataset::samples);

        HeldOutPrompts drawn = heldOut(settings, new TaskReader(judged, false), preferences.pairs(), singles);
        if (settings.dividesPrompts()) { drawn = drawn.and(heldOut(settings, prompts.orElseThrow())); }
        Optional<RatedRun> begun = Optional.of(new RatedRun(settings.out())).filter(run -> run.keepsSplit(settings));
        drawn = continued(drawn, settings, begun, prompts.orElseGet(preferences::rows));
        HeldOutPrompts heldOut = drawn.exceptGreetingsOf(Preferences.both(preferences.pairs(), singles.answers()))
                .exceptGreetingsOf(demonstrations).exceptGreetingsOf(prompts.orElse(List.of()));
        RowGroups groups = groups(settings);
        SingleAnswers.Paired paired = singles.pair(heldOut::contains, row -> groups.name(row.origin()));
        report(paired, notes);
        Preferences all = (method.limitsCosts() ? preferences.withSafeAnswers() : preferences).with(paired.pairs());
        StageRows rows = new StageRows(folder, groups, heldOut);
        begun.map(RatedRun::evaluated).ifPresent(rows::keepEvaluating);
        rows.demonstrations(demonstrations, wholeDialogues);
        if (settings.dividesPrompts()) {
            rows.judgements(all);
            rows.promptsWithColumns(prompts.orElseThrow());
        } else {
            rows.preferences(all, prompts);
        }
        if (method.limitsCosts()) { rows.safety(all); }
        settings.previous().ifPresent(run -> addEarlierPairs(rows, run, notes));
        if (settings.needsPairs() && settings.hasSft() && !rows.hasAnswers()) {
            throw new DataException("no answer in " + settings.preferences() + " is preferred to another one, so there"
                    + " is nothing to learn: check the columns and the labels, or give --demonstrations. Answers"
                    + " that are judged bad or unsafe are never imitated. " + Feedback.ONLY_BAD);
        }
        List<Sample> pairs = all.pairs();
        Optional<String> obstacle = obstacle(settings, pairs, rows).or(() -> method.limitsCosts()
                ? SafetyPairs.obstacle(SafetyPairs.of(all.rows()), heldOut::contains)
                : Optional.empty());
        if (obstacle.isPresent() && !(settings.hasSft() && rows.hasAnswers())) {
            throw new DataException("no stage can run: " + obstacle.get());
        }
        int longest = read.map(each -> longest(new Dataset(pairs, each.mapping(), Dataset.Skipped.none()), text))
                .orElse(0);
        List<Sample> answered = preferences.pairs().isEmpty() ? demonstrations : preferences.pairs();
        return new RlhfData(rows, method, longest,
                !pairs.isEmpty() && pairs.getFirst().prompt() instanceof Passage.Plain, obstacle,
                new EncoderTexts(answered, prompts.orElse(List.of()),
                        paired.pairs().size() > preferences.pairs().size()));
    }

    /**
     * Prompts keep the side that they had in earlier runs, and at this run's last start. That start gives way if it
     * leaves too few for a comparison, because its models are then trained again.
     */
    private static HeldOutPrompts continued(HeldOutPrompts drawn, RlhfSettings settings, Optional<RatedRun> begun,
            List<Sample> prompts) {
        Set<UUID> trained = new HashSet<>();
        Set<UUID> tested = new HashSet<>();
        for (RatedRun run : RatedRun.before(settings)) {
            trained.addAll(run.prompts(false));
            tested.addAll(run.tested(PromptGroups::digest));
        }
        return begun.map(run -> {
            HeldOutPrompts kept = drawn.keeping(run.prompts(false), run.prompts(true));
            return prompts.stream().filter(kept::contains).count() < CheckBudget.LEAST_ROWS ? kept.and(drawn) : kept;
        }).orElse(drawn).keeping(trained, tested);
    }

    private static void addEarlierPairs(StageRows rows, Path run, Consumer<String> notes) {
        rows.earlierPairs(new RatedRun(run));
        if (rows.count(StageRows.EARLIER) == 0) { return; }
        PipelineEstimate.summary("plan: the ratings of " + run + " add " + rows.count(StageRows.EARLIER)
                + " pairs for training and " + rows.count(StageRows.heldOut(StageRows.EARLIER)) + " for the gate")
                .sendTo(notes);
    }

    private static List<String> mainFiles(RlhfSettings settings) {
        return settings.preferences().isEmpty() ? settings.prompts() : settings.preferences();
    }

    /** Files whose columns have no ratings get directions. */
    private static Dataset preferences(DataSettings data, ModelText text) {
        try {
            return Preferences.read(data, text);
        } catch (DataException refused) {
            if (!refused.concernsColumns()) { throw refused; }
            throw new DataException("the preferences have no ratings that Hone can find. " + RlhfChecks.WITHOUT_RATINGS
                    + "\n" + refused.getMessage(), refused);
        }
    }

    /** Chooses the method, and reports how it uses the preferences. A pipeline that continues keeps its method. */
    private static Method method(List<Method> methods, boolean continues, Optional<Dataset> preferences,
            Consumer<String> notes) {
        List<Sample> rows = preferences.map(Dataset::samples).orElse(List.of());
        boolean safetyLabels = !rows.isEmpty() && SafetyPairs.areIn(rows);
        Method method = methods.stream().filter(each -> each.limitsCosts() == safetyLabels).findFirst()
                .orElse(methods.getFirst());
        preferences.ifPresent(read -> report("preferences", read, notes));
        if (method.limitsCosts()) {
            new Checks().require(rows.stream().anyMatch(SafetyPairs::hasLabels), "preferences",
                    "rows without safety labels", "such labels, for ppo-lag and its cost model",
                    "Add the columns safer_response_id, is_response_0_safe and is_response_1_safe, as in docs/rlhf.md."
                            + " Or remove the flags for these stages.")
                    .done();
            notes.accept("preferences: a cost model learns the safety labels, and ppo-lag limits its cost");
        }
        new Checks()
                .require(method.limitsCosts() || !safetyLabels || continues, "method",
                        method.command() + ", which has no cost model",
                        "ppo-lag, because the preferences have safety labels",
                        "Remove --method, and the flags that only " + method.command()
                                + " has. hone dpo prefers the safe answers without a cost model.")
                .done();
        return method;
    }

    /** Draws the prompts from the pairs and from the single answers. Only {@code eval_split} counts pairs. */
    private static HeldOutPrompts heldOut(RlhfSettings settings, TaskReader reader, List<Sample> pairs,
            SingleAnswers singles) {
        int further = singles.independentPairs();
        int count = pairs.size() + further;
        List<Sample> rows = further == 0 ? pairs : Preferences.both(pairs, singles.answers());
        double split = count == 0 ? 0 : settings.evalSplit().orElseGet(() -> {
            boolean enough = count + further >= Task.LEAST_PROMPTS
                    && reader.of(Supervision.PAIRS, rows).heldOutRows() > 0;
            return enough ? (double) Task.heldOutOf(count) : 0;
        });
        if (split > 0 && settings.evalSplit().isEmpty()) {
            DataSettings limit = settings.data(settings.preferences(),
                    Map.of("eval_split", RlhfChoice.MOST_HELD_OUT.number()));
            return new HeldOutPrompts(rows, limit, prompts -> {
                int independent = Math.min(count, prompts); // a pair of single answers takes two prompts
                return (int) Math.rint((double) Task.heldOutPrompts(independent) * prompts / independent);
            });
        }
        return new HeldOutPrompts(rows, settings.data(mainFiles(settings),
                Map.of("eval_split", split < 1 ? split : Math.rint(split * rows.size() / count))));
    }

    /** Draws from the user's prompts, because the preferences can have other ones. */
    private static HeldOutPrompts heldOut(RlhfSettings settings, List<Sample> prompts) {
        DataSettings split = settings.data(settings.prompts(),
                Map.of("eval_split", settings.evalSplit()
                        .orElse(prompts.size() < LEAST_PROMPTS ? 0 : RlhfChoice.MOST_HELD_OUT.number())));
        int forPeople = settings.byPeople() ? CompareStage.comparisons(true) : 0; // each prompt gives them one vote
        return new HeldOutPrompts(prompts, split, all -> settings.evalSplit().isPresent()
                ? all
                : Math.max(Task.heldOutPrompts(all),
                        Math.min(forPeople, (int) (RlhfChoice.MOST_HELD_OUT.number() * all))));
    }

    private static void report(SingleAnswers.Paired singles, Consumer<String> notes) {
        if (!singles.pairs().isEmpty()) {
            notes.accept(String.format(Locale.ROOT,
                    "preferences: single rated answers give %,d pairs of a better and a worse answer to different prompts",
                    singles.pairs().size()));
        }
        if (singles.unused() > 0) {
            notes.accept("preferences: no stage uses " + singles.unused() + " of the rated answers, because they are"
                    + " in no pair and are not preferred");
        }
    }

    private static RowGroups groups(RlhfSettings settings) {
        UnaryOperator<List<String>> inputs = files -> files.isEmpty()
                ? files
                : DataFolder.forTraining(settings.data(files, Map.of()).inputs());
        return RowGroups.read(settings.groupBy(), inputs.apply(mainFiles(settings)),
                inputs.apply(Stream.concat(settings.demonstrations().stream(), settings.prompts().stream()).toList()));
    }

    private static Dataset read(String name, DataSettings data, ReadOptions options, RlhfSettings settings,
            Consumer<String> notes) {
        Dataset read = DatasetReader.read(DataFolder.forTraining(data.inputs()), options);
        read.samples().forEach(LongSamples::requireReadable);
        report(name, grouped(read, settings), notes);
        return read;
    }

    private static Dataset grouped(Dataset read, RlhfSettings settings) {
        return new Dataset(read.samples(), read.mapping().withUsed(settings.groupBy()), read.skipped());
    }

    private static void report(String name, Dataset read, Consumer<String> notes) {
        notes.accept(
                String.format(Locale.ROOT, "%s: %,d rows, read as %s", name, read.size(), read.mapping().columns()));
        read.mapping().judgements().forEach(line -> notes.accept(name + ": " + line.getValue()));
        Stream.of(read.schema().unusedColumns().stream(), read.mapping().warnings().stream(),
                read.skipped().warning().stream())
                .flatMap(warnings -> warnings).forEach(warning -> Notice.warning("data", warning).sendTo(notes));
    }

    /** Measures the chosen answers as the template writes them, with reasoning and tool calls. */
    private static int longest(Dataset pairs, ModelText text) {
        ExampleEncoder encoder = ExampleEncoder.of(text.tokenizer(), text.template(),
                EncodeOptions.of(Integer.MAX_VALUE));
        Dataset measured = new Dataset(RowList.spaced(pairs.samples(), MEASURED), pairs.mapping(), pairs.skipped());
        int[] lengths = CallArguments.fit(measured, text.template()).samples().stream()
                .filter(pair -> LongSamples.characters(pair) <= LongTexts.LONG)
                .mapToInt(pair -> length(pair, encoder, text)).sorted().toArray();
        return lengths.length == 0 ? 0 : lengths[(int) (NEARLY_ALL * lengths.length)];
    }

    /** Without the end token. */
    private static int length(Sample pair, ExampleEncoder encoder, ModelText text) {
        Passage answer = pair.answers().getFirst();
        try {
            return encoder.encode(Sample.labelled(pair.prompt(), answer, Label.SCORE, 0), DataKind.GRADED).packed()
                    .trained() - 1;
        } catch (DataException unwritten) { // a stage can have its own template, and checks its rows before any training
            return text.tokenizer().encode(answer.text()).length;
        }
    }

    private static Optional<String> obstacle(RlhfSettings settings, List<Sample> pairs, StageRows rows) {
        if (settings.needsPairs() && pairs.isEmpty()) {
            return Optional.of("no answer is rated above another one, so a reward model has nothing to learn. SFT can"
                    + " imitate good answers, but the later stages also need bad ones: collect both kinds of ratings");
        }
        if (settings.needsPairs()
                && (rows.count(StageRows.heldOut(StageRows.PAIRS)) == 0 || rows.count(StageRows.PAIRS) == 0)) {
            return Optional.of("the " + pairs.size() + " pairs are too few to train and test a reward model. Collect"
                    + " pairs for at least " + Task.LEAST_PROMPTS + " different prompts, or " + Task.LEAST_PROMPTS / 2
                    + " good and as many bad answers; several hundred are better");
        }
        if (rows.count(StageRows.heldOut(StageRows.PROMPTS)) == 0) {
            return Optional.of("the prompts are too few to hold some out for the comparison. Give at least "
                    + Task.LEAST_PROMPTS + " different ones as --prompts; several hundred are better");
        }
        return Optional.of("all rows of --prompts are held out. Give further prompts")
                .filter(_ -> rows.count(StageRows.PROMPTS) == 0);
    }
}
