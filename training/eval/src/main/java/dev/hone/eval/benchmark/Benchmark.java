package dev.hone.eval.benchmark;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Notice;
import dev.hone.eval.ScoreSummary;
import dev.hone.eval.benchmark.Item.Choice;
import dev.hone.eval.benchmark.Item.Written;
import dev.hone.eval.benchmark.Likelihood.Found;
import dev.hone.eval.benchmark.Likelihood.Request;
import dev.hone.hub.Hub;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.model.hub.WeightFormat;
import dev.hone.reward.Score;
import dev.hone.reward.code.CodeRunner;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ModelText;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.tensor.Engine;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.checkpoint.CheckpointJson;
import dev.hone.train.settings.ModelSettings;
import tools.jackson.databind.node.ObjectNode;

/** Runs a public benchmark on a model, and optionally compares it with another model. */
public final class Benchmark {
    private final ModelSettings model;
    private final BenchmarkSettings settings;

    public Benchmark(ModelSettings model, BenchmarkSettings settings) {
        this.model = model;
        this.settings = settings;
    }

    /**
     * The result of a benchmark.
     *
     * @param suite the detected or selected benchmark
     * @param scores over all questions
     * @param groups the first score by subject; empty if there is only one subject
     * @param files the perplexities of each file with texts; empty if there is only one
     */
    public record Result(Suite suite, List<ScoreSummary> scores, Map<String, ScoreSummary> groups,
            Map<String, List<ScoreSummary>> files) {}

    /**
     * The scores of a model: scores of each question by name, and counts for metrics of the whole set.
     *
     * @param reasoning of each written answer
     * @param truncated the questions whose prompts lost their beginning
     */
    private record Marks(Map<String, List<Score>> scores, Map<String, List<Optional<double[]>>> counts,
            List<String> answers, List<String> reasoning, PositionLoss positions, BitSet truncated) {
        void add(String name, Score score) { scores.computeIfAbsent(name, key -> new ArrayList<>()).add(score); }

        List<Optional<double[]>> counts(String name, List<Integer> rows) {
            return rows.stream().map(counts.getOrDefault(name, List.of())::get).toList();
        }

        void count(String name, Optional<double[]> count) {
            counts.computeIfAbsent(name, key -> new ArrayList<>()).add(count);
        }
    }

    /** Reads the files, runs the models, and writes the results. */
    public Result run(Consumer<String> notes) {
        if (model.threads() > 0) { Engine.threads(model.threads()); }
        Questions questions = Questions.read(settings, notes);
        List<Item> items = questions.items();
        notes.accept(questions.suite().key() + ": " + items.size() + " questions, " + settings.shots()
                + " examples before each");
        Optional<Marks> before = settings.before().map(folder -> marks(folder, questions, notes));
        Marks now = marks(model.model(), questions, notes);
        Result result = result(questions.suite(), items, now, before);
        if (settings.out().isPresent()) { write(settings.out().get(), result, items, now, before); }
        return result;
    }

    private List<String> descriptions(Suite suite, List<Item> items) {
        return items.stream().map(item -> settings.description().isEmpty()
                ? suite.description(item.group())
                : settings.description()).toList();
    }

    private Marks marks(Path folder, Questions questions, Consumer<String> notes) {
        Suite suite = questions.suite();
        List<Item> items = questions.items();
        notes.accept(Hub.named(folder.toString()) + " answers");
        ModelText text = ModelText.open(folder, settings.chatTemplate(), settings.chatTemplateKwargs());
        Tokenizer tokenizer = text.tokenizer();
        Optional<ChatTemplate> template = text.template();
        boolean variables = !settings.chatTemplateKwargs().isEmpty();
        boolean chat = settings.chat().orElse(variables || suite == Suite.IFEVAL && template.isPresent());
        new Checks().require(!chat || template.isPresent(), "chat", true, "false for " + folder,
                "The model has no chat template; choose one with chat_template.")
                .require(chat || !variables, "chat", false, "true with chat_template_kwargs",
                        "Only the chat template reads these variables.")
                .done();
        Prompts prompts = new Prompts(template.filter(each -> chat), descriptions(suite, items), questions.shots(),
                questions.variables());
        Marks marks = new Marks(new LinkedHashMap<>(), new LinkedHashMap<>(), new ArrayList<>(),
                new ArrayList<>(), new PositionLoss(), new BitSet());
        try (Decoder policy = Models.decoder(folder, model.computed(), model.place(), WeightFormat.AUTO)) {
            if (suite == Suite.TEXT) {
                perplexity(items, new Likelihood(policy, tokenizer), tokenizer, policy.longest(), marks);
            } else if (suite.chooses()) {
                Likelihood likelihood = new Likelihood(policy, tokenizer);
                marks.answers().addAll(choose(suite, items, prompts, likelihood, marks, settings.mutualInfo()));
                choose(suite, questions.seconds(), prompts, likelihood, marks, false);
            } else {
                write(suite, items, prompts, policy, text, marks, notes);
            }
        }
        if (!marks.truncated().isEmpty()) {
            Notice.warning("truncated", marks.truncated().cardinality() + " of " + items.size() + " prompts lost their"
                    + " beginning, because the model reads too few tokens: use fewer shots"
                    + (suite.chooses() ? "" : " or a smaller max_completion_length")).sendTo(notes);
        }
        return marks;
    }

    /** Formats questions as plain text or as a conversation. */
    private record Prompts(Optional<ChatTemplate> template, List<String> descriptions, List<String> shots,
            List<Map<String, Object>> variables) {
        String of(int item, String question) {
            if (template.isEmpty()) { return descriptions.get(item) + shots.get(item) + question; }
            List<Message> messages = new ArrayList<>();
            if (!descriptions.get(item).isBlank()) { messages.add(Message.system(descriptions.get(item).strip())); }
            messages.add(Message.user(shots.get(item) + question));
            return template.get().withVariables(variables.get(item)).render(messages, ChatTemplate.Options.PROMPT)
                    .text();
        }

        /** The separator between question and answer; empty in a conversation. */
        String between() { return template.isPresent() ? "" : " "; }
    }

    /** Scores the choices, and returns the most probable one of each question. */
    private static List<String> choose(Suite suite, List<Item> items, Prompts prompts, Likelihood likelihood,
            Marks marks, boolean mutualInfo) {
        List<String> answers = new ArrayList<>();
        List<Request> requests = new ArrayList<>();
        List<Request> alone = new ArrayList<>();
        for (int i = 0; i < items.size(); i++) {
            Choice question = (Choice) items.get(i);
            for (int c = 0; c < question.count(); c++) {
                requests.add(new Request(prompts.of(i, question.context(c)), prompts.between() + question.choice(c)));
                if (!likelihood.fits(requests.getLast())) { marks.truncated().set(i); }
                if (mutualInfo && ChoiceScores.comparesTexts(suite, question)) {
                    alone.add(new Request("", prompts.between() + question.choice(c)));
                }
            }
        }
        List<Found> found = likelihood.score(requests);
        List<Found> foundAlone = likelihood.score(alone);
        int from = 0;
        int fromAlone = 0;
        for (Item item : items) {
            Choice question = (Choice) item;
            List<Found> foundHere = found.subList(from, from + question.count());
            from += question.count();
            int more = mutualInfo && ChoiceScores.comparesTexts(suite, question) ? question.count() : 0;
            ChoiceScores.add(suite, question, foundHere, foundAlone.subList(fromAlone, fromAlone + more), marks::add,
                    marks::count);
            fromAlone += more;
            answers.add(question.choice(ChoiceScores.best(foundHere, each -> 1)));
        }
        return answers;
    }

    private static void perplexity(List<Item> items, Likelihood likelihood, Tokenizer tokenizer, int window,
            Marks marks) {
        for (Item item : items) {
            String text = ((Written) item).prompt();
            Perplexity found = Perplexity.of(List.of(text), likelihood, tokenizer, window, marks.positions());
            marks.count("word_perplexity", Optional.of(new double[]{-found.logProb(), found.words()}));
            marks.count("byte_perplexity", Optional.of(new double[]{-found.logProb(), found.bytes()}));
            marks.count("token_perplexity", Optional.of(new double[]{-found.logProb(), found.tokens()}));
            marks.answers().add("");
        }
    }

    private void write(Suite suite, List<Item> items, Prompts prompts, Decoder policy, ModelText text, Marks marks,
            Consumer<String> notes) {
        Tokenizer tokenizer = text.tokenizer();
        int longest = settings.maxCompletionLength().orElse(WrittenAnswers.longest(suite));
        List<PromptTokens> asked = asked(items, prompts, tokenizer, policy.longest(), longest, marks);
        boolean conversation = suite.isCode() && prompts.template().isPresent(); // code follows other text
        StoppingCriteria stop = text.stop(conversation ? List.of() : WrittenAnswers.stops(suite));
        int samples = suite.isCode() ? settings.samples() : 1;
        List<Rollout> rollouts = new RolloutEngine(policy, tokenizer::decodeWithoutSpecialTokens).generate(asked,
                new GenerationConfig(longest, samples,
                        samples == 1 ? Sampling.GREEDY : Sampling.of(settings.temperature(), settings.seed()), stop));
        ReplyDecoder decoder = text.replies();
        List<List<ReplyParts>> replies = Stream.<List<ReplyParts>>generate(ArrayList::new).limit(items.size()).toList();
        rollouts.forEach(rollout -> replies.get(rollout.prompt()).add(decoder.read(rollout)));
        long malformed = replies.stream().flatMap(List::stream).filter(ReplyParts::isMalformed).count();
        if (malformed > 0) {
            Notice.warning("malformed_replies",
                    malformed + " of " + rollouts.size() + " replies end inside their reasoning or"
                            + " have a malformed tool call, and count as wrong; max_completion_length is " + longest)
                    .sendTo(notes);
        }
        if (suite.isCode()) {
            program(suite, items, replies, marks);
        } else {
            for (int i = 0; i < items.size(); i++) {
                score(suite, (Written) items.get(i), replies.get(i).getFirst(), marks);
            }
        }
        replies.forEach(each -> marks.answers().add(each.getFirst().answer()));
        replies.forEach(each -> marks.reasoning().add(each.getFirst().reasoning()));
    }

    private static void score(Suite suite, Written question, ReplyParts reply, Marks marks) {
        if (suite == Suite.IFEVAL) {
            instructions(question, reply.answer(), marks);
        } else if (question.expected().isEmpty() && suite != Suite.SQUAD) {
            WrittenAnswers.scores(suite, new Written("", List.of("#"), question.row(), Optional.empty(), ""), "")
                    .keySet().forEach(name -> marks.add(name, ChoiceScores.NO_ANSWER));
        } else { // an empty answer can be right in SQuAD, a malformed reply cannot
            WrittenAnswers.scores(suite, question, reply.answer())
                    .forEach((name, score) -> marks.add(name, reply.isMalformed() ? Score.of(0) : score));
        }
    }

    /**
     * Encodes the prompts. A prompt that leaves no room for the answer loses its beginning.
     *
     * @param positions the most tokens that the model reads
     * @param longest tokens of an answer
     * @throws dev.hone.config.ConfigException if most questions do not fit, even without their examples
     */
    private static List<PromptTokens> asked(List<Item> items, Prompts prompts, Tokenizer tokenizer, int positions,
            int longest, Marks marks) {
        int room = positions - longest;
        int[] lengths = items.stream().mapToInt(item -> tokenizer.encode(((Written) item).prompt()).length).sorted()
                .toArray();
        int usual = Math.max(1, lengths[lengths.length / 2]);
        new Checks().require(usual <= room, "max_completion_length", longest,
                usual < positions ? "at most " + (positions - usual) : "room for the questions",
                "The model reads " + positions + " tokens for a question and its answer, and half of the questions have"
                        + " at least " + usual + " tokens." + (usual < positions ? "" : " Choose another model."))
                .done();
        return IntStream.range(0, items.size()).mapToObj(i -> {
            String prompt = prompts.of(i, ((Written) items.get(i)).prompt());
            int[] ids = prompts.template().isPresent()
                    ? tokenizer.encode(prompt)
                    : tokenizer.encodeWithSpecialTokens(prompt);
            marks.truncated().set(i, ids.length > room);
            return new PromptTokens(i, Arrays.copyOfRange(ids, Math.max(0, ids.length - room), ids.length));
        }).toList();
    }

    private void program(Suite suite, List<Item> items, List<List<ReplyParts>> replies, Marks marks) {
        List<List<String>> answers = replies.stream().map(each -> each.stream().map(ReplyParts::answer).toList())
                .toList();
        try (CodeRunner runner = ProgramTests.runner(settings.sandbox())) {
            new ProgramTests(runner).scores(suite, items.stream().map(Written.class::cast).toList(), answers)
                    .forEach(scores -> scores.forEach(marks::add));
        }
    }

    private static void instructions(Written question, String answer, Marks marks) {
        try {
            List<IfEval.Verdict> verdicts = WrittenAnswers.verdicts(question.row(), answer);
            long strict = verdicts.stream().filter(IfEval.Verdict::strict).count();
            long loose = verdicts.stream().filter(IfEval.Verdict::loose).count();
            marks.add("prompt_strict", Score.of(strict == verdicts.size()));
            marks.add("prompt_loose", Score.of(loose == verdicts.size()));
            marks.count("instruction_strict", Optional.of(new double[]{strict, verdicts.size()}));
            marks.count("instruction_loose", Optional.of(new double[]{loose, verdicts.size()}));
        } catch (IfEval.IncompleteException incomplete) {
            Score none = Score.unusable(String.valueOf(incomplete.getMessage()));
            marks.add("prompt_strict", none);
            marks.add("prompt_loose", none);
            marks.count("instruction_strict", Optional.empty());
            marks.count("instruction_loose", Optional.empty());
        }
    }

    private Result result(Suite suite, List<Item> items, Marks now, Optional<Marks> before) {
        List<ScoreSummary> scores = new ArrayList<>();
        now.scores().forEach((name, all) -> scores.add(ScoreSummary.of(name, all,
                before.map(other -> other.scores().getOrDefault(name, List.of()).stream().map(Optional::of).toList())
                        .orElse(List.of()))));
        scores.addAll(totals(now, before, IntStream.range(0, items.size()).boxed().toList()));
        Map<String, List<Integer>> subjects = IntStream.range(0, items.size()).boxed()
                .collect(Collectors.groupingBy(i -> items.get(i).group(), LinkedHashMap::new, Collectors.toList()));
        Map<String, List<ScoreSummary>> files = new LinkedHashMap<>();
        if (suite == Suite.TEXT && subjects.size() > 1) {
            subjects.forEach((file, rows) -> files.put(file, totals(now, before, rows)));
        }
        Map<String, ScoreSummary> groups = new TreeMap<>();
        if (!now.scores().isEmpty() && subjects.size() > 1) {
            Map.Entry<String, List<Score>> first = now.scores().entrySet().iterator().next();
            subjects.forEach((group, rows) -> groups.put(group,
                    ScoreSummary.of(first.getKey(), rows.stream().map(first.getValue()::get).toList(), List.of())));
        }
        return new Result(suite, List.copyOf(scores), groups, files);
    }

    /** The metrics that are computed from the summed counts of some questions. */
    private List<ScoreSummary> totals(Marks now, Optional<Marks> before, List<Integer> rows) {
        return now.counts().keySet().stream().map(name -> ScoreSummary.ofSet(name, ChoiceScores.metric(name),
                name.contains("perplexity"), now.counts(name, rows),
                before.map(other -> other.counts(name, rows)).orElse(List.of()), "an instruction lacks its arguments",
                "", settings.seed())).toList();
    }

    private void write(Path out, Result result, List<Item> items, Marks now, Optional<Marks> before) {
        ObjectNode json = CheckpointJson.MAPPER.createObjectNode();
        json.put("suite", result.suite().key()).put("model", Hub.named(model.model().toString()))
                .put("shots", settings.shots()).put("truncated_prompts", now.truncated().cardinality());
        settings.before().ifPresent(folder -> json.put("before_model", Hub.named(folder.toString())));
        ObjectNode scores = json.putObject("scores");
        result.scores().forEach(score -> score.write(scores.putObject(score.name())));
        result.groups().forEach((group, score) -> score.write(json.withObjectProperty("groups").putObject(group)));
        result.files().forEach((file, all) -> all.forEach(score -> score
                .write(json.withObjectProperty("files").withObjectProperty(file).putObject(score.name()))));
        if (result.suite() == Suite.TEXT) {
            json.putPOJO("loss_by_position", now.positions().means());
            json.putPOJO("texts_by_position", now.positions().texts());
        }
        AtomicFiles.replace(out.resolve("benchmark.json"), CheckpointJson.bytes(json));
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < items.size(); i++) {
            int place = i;
            ObjectNode row = CheckpointJson.MAPPER.createObjectNode();
            row.put("question", items.get(i) instanceof Choice choice
                    ? choice.context(0)
                    : ((Written) items.get(i)).prompt()).put("answer", now.answers().get(i));
            now.scores().forEach((name, all) -> {
                if (all.size() == items.size() && all.get(place).usable()) { row.put(name, all.get(place).total()); }
            });
            if (i < now.reasoning().size() && !now.reasoning().get(i).isEmpty()) {
                row.put("reasoning", now.reasoning().get(i));
            }
            if (now.truncated().get(i)) { row.put("truncated_prompt", true); }
            before.ifPresent(other -> row.put("answer_before", other.answers().get(place)));
            lines.append(row).append('\n');
        }
        AtomicFiles.replace(out.resolve("answers.jsonl"), lines.toString().getBytes(StandardCharsets.UTF_8));
    }
}
