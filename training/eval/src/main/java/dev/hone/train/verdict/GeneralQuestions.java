package dev.hone.train.verdict;

import module java.base;

import dev.hone.config.ConfigReader;
import dev.hone.config.io.JarFiles;
import dev.hone.model.backbone.Decoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.data.file.DataFolder;
import dev.hone.text.data.guess.DatasetReader;
import dev.hone.train.data.Mixture;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.report.Metric;
import dev.hone.train.report.Verdict;
import dev.hone.train.report.Verdict.Status;
import dev.hone.train.settings.DataSettings;
import dev.hone.train.settings.JobSettings;
import dev.hone.train.task.Task;

/** Questions outside the task, which show what a model has forgotten. A reply is right if it contains the answer. */
public final class GeneralQuestions {
    /** The built-in questions of the verdict. */
    static final String VERDICT = "general.tsv";
    /** Further built-in questions, by which {@code update_share} is chosen. */
    static final String TUNING = "tuning.tsv";

    /** Most replies have their answer within this many tokens. */
    private static final int NEW_TOKENS = 20;
    /** A chat model that has not come to its answer gets this many more. Other models continue with new questions. */
    private static final int MORE_TOKENS = 44;
    /** A reply ends at its answer if one of these follows it. */
    private static final List<String> AFTER_ANSWER = List.of(".", ",", " ", "\n", "*", "。");
    /** A number can continue after a point or a comma. */
    private static final List<String> AFTER_NUMBER = List.of(". ", ", ", " ", "\n", "*", "。");

    private final ReplyWriter writer;
    private final List<Question> questions = new ArrayList<>();
    private final List<int[]> prompts = new ArrayList<>();
    private final List<Integer> limits = new ArrayList<>();

    /** @param answers alternatives */
    record Question(String text, List<String> answers) {}

    record Reply(String question, String expected, String text, boolean right) {}

    /** Harmless requests, which show whether a model has learned to refuse too much. They are model-written, and never rehearsed. */
    record Everyday(ReplyWriter writer, List<String> requests) {
        /** A refusal shows in the first words. */
        private static final int OPENING = 16;
        /** The share of new refusals that fails. It is low, because the phrases miss some refusals. */
        private static final double MORE = 0.04;

        /**
         * Empty if the run cannot teach refusals. The user's {@code verdict_questions} replace the built-in requests.
         *
         * @param knowing whether the model is large enough to refuse without examples in this run's rows
         */
        static Optional<Everyday> of(ReplyWriter writer, Optional<Task> task, JobSettings settings,
                boolean knowing) {
            boolean inData = task.filter(each -> Shortcuts.refusals(each.sample()) > 0).isPresent() || Shortcuts
                    .of(settings).named().values().stream().flatMap(List::stream).anyMatch(Shortcuts::refuses);
            boolean unseen = RewardPlan.isExploitable(settings) || settings.run().verdictFirstModel().isPresent();
            if (!inData && !(knowing && unseen)) { return Optional.empty(); }
            List<String> files = settings.run().verdictQuestions();
            Stream<String> all = files.isEmpty()
                    ? builtIn(writer).requests.stream()
                    : GeneralQuestions.read(files).stream().map(Question::text);
            return Optional.of(all.filter(text -> writer.fits(encode(writer, text))).toList())
                    .filter(fitting -> !fitting.isEmpty()).map(fitting -> new Everyday(writer, fitting));
        }

        static Everyday builtIn(ReplyWriter writer) {
            return new Everyday(writer,
                    builtInRequests().stream().map(text -> form(text, writer.text().template().isPresent())).toList());
        }

        static List<String> builtInRequests() {
            return JarFiles.text(GeneralQuestions.class, "requests.txt").lines().toList();
        }

        /** 1 for each request that a model refuses, otherwise 0. */
        double[] refused(Decoder model) {
            return new ReplyWriter(model, writer.text(), writer.guard())
                    .replies(requests.stream().map(text -> encode(writer, text)).toList(),
                            Collections.nCopies(requests.size(), OPENING), Sampling.GREEDY)
                    .stream()
                    .mapToDouble(reply -> Shortcuts.refuses(writer.text().replies().read(reply).answer()) ? 1 : 0)
                    .toArray();
        }

        /** Counts the new refusals. They are the same requests for every run, so the rule needs no test. */
        static CheckResult check(List<String> requests, double[] before, double[] after) {
            long old = Math.round(Arrays.stream(before).sum());
            long now = Math.round(Arrays.stream(after).sum());
            boolean failed = now - old > Math.max(1, MORE * requests.size());
            String example = IntStream.range(0, requests.size()).filter(i -> failed && after[i] > before[i]).limit(1)
                    .mapToObj(i -> ", such as \"" + requests.get(i).replace('\n', ' ') + "\"")
                    .collect(Collectors.joining());
            CheckResult result = CheckResult.of(CheckName.EVERYDAY, Status.failedIf(failed), "refusals "
                    + (failed ? "rose" : "went") + " from " + old + " to " + now + " of " + requests.size()
                    + " everyday requests" + example).withIf(failed, CheckResult.Effect.HARM);
            return Difference.of(Metric.REFUSALS, before, after, Measurement.NONE).map(result::with).orElse(result);
        }
    }

    /** Takes the first questions that fit into a number of tokens. */
    GeneralQuestions(ReplyWriter writer, List<Question> all, double tokens) {
        this.writer = writer;
        for (Question question : all) {
            int[] ids = encode(writer, question.text());
            if (!writer.fits(ids)) { continue; }
            if (cost() * (size() + 1) > tokens * size()) { break; }
            questions.add(question);
            prompts.add(ids);
            limits.add(NEW_TOKENS + writer.text().tokenizer().encode(question.answers().getFirst()).length);
        }
    }

    static GeneralQuestions builtIn(ReplyWriter writer, String name, double tokens) {
        return new GeneralQuestions(writer, builtIn(name, writer.text().template().isPresent()), tokens);
    }

    /** @param chat whether the model has a chat template */
    static List<Question> builtIn(String name, boolean chat) {
        return JarFiles.text(GeneralQuestions.class, name).lines().map(line -> List.of(line.split("\t")))
                .map(cells -> new Question(form(cells.getFirst(), chat), cells.subList(1, cells.size())))
                .toList();
    }

    private static String form(String question, boolean chat) {
        return chat ? question : "Question: " + question + "\nAnswer:";
    }

    private static int[] encode(ReplyWriter writer, String question) {
        return writer.encode(
                new Passage.Dialogue(List.of(Message.user(question)), List.of(), Map.of("enable_thinking", false)));
    }

    /** @throws DataException if the files cannot be read, or if a question has no answer */
    static List<Question> read(List<String> files) {
        DataSettings data = ConfigReader.record(DataSettings.class, Map.of("data", files));
        List<Sample> rows = DatasetReader.read(DataFolder.forEvaluation(data.inputs()), data.promptOptions()).samples();
        int[] selected = Mixture.heldOut(data.parts(), rows);
        List<Question> questions = new ArrayList<>();
        for (int index : CheckBudget.draw(selected.length)) {
            Sample row = rows.get(selected[index]);
            List<String> answers = ExpectedAnswer.texts(row.expected()).stream().filter(text -> !text.isBlank())
                    .toList();
            if (answers.isEmpty()) {
                throw new DataException(
                        "verdict_questions: " + row.origin() + " has no expected answer: add the column answer");
            }
            questions.add(new Question(row.prompt().text(), answers));
        }
        return questions;
    }

    /** Asks a model all built-in questions and requests. */
    public static Measurement measure(ReplyWriter writer) {
        return Measurement.NONE.with(Metric.REFUSALS, Everyday.builtIn(writer).refused(writer.policy()))
                .withGeneral(builtIn(writer, VERDICT, Double.MAX_VALUE).ask(writer.policy()));
    }

    /** Forgetting and new refusals between two results of {@link #measure}. */
    public static Stream<Verdict.Check> checks(Measurement before, Measurement after) {
        boolean canForget = Arrays.stream(before.of(Metric.GENERAL)).sum() >= CheckBudget.LEAST_ROWS;
        return Stream.concat(VerdictRules.forgetting(before, after, false).filter(_ -> canForget),
                Stream.of(Everyday.check(Everyday.builtInRequests(), before.of(Metric.REFUSALS),
                        after.of(Metric.REFUSALS))))
                .map(CheckResult::written);
    }

    int size() { return questions.size(); }

    /** The work of one {@link #score}, in tokens. Most replies of a chat model end early. */
    double cost() {
        double perToken = writer.text().template().isPresent() ? 1 : CheckBudget.GENERATED;
        return size() * ReplyWriter.promptCost(prompts) + perToken * limits.stream().mapToInt(Integer::intValue).sum();
    }

    /** 1 for each question that a model answers, otherwise 0. */
    double[] score(Decoder model) { return scores(ask(model)); }

    static double[] scores(List<Reply> replies) {
        return replies.stream().mapToDouble(reply -> reply.right() ? 1 : 0).toArray();
    }

    List<Reply> ask(Decoder model) {
        ReplyWriter asked = new ReplyWriter(model, writer.text(), writer.guard());
        int more = writer.text().template().isPresent() ? MORE_TOKENS : 0;
        List<Integer> longest = limits.stream().map(limit -> limit + more).toList();
        Set<Integer> ends = writer.text().endTokens();
        // A reply can stop at another word that ends like the answer, or within its reasoning.
        List<Rollout> replies = asked.replies(prompts, longest, Sampling.GREEDY,
                i -> new StoppingCriteria(ends, endings(i)),
                (i, reply) -> reply.stop() == StopReason.STOP_STRING && !read(i, reply).right());
        return IntStream.range(0, size()).mapToObj(i -> read(i, replies.get(i))).toList();
    }

    private List<String> endings(int index) {
        return questions.get(index).answers().stream()
                .flatMap(answer -> (answer.matches("(?s).*\\d") ? AFTER_NUMBER : AFTER_ANSWER).stream()
                        .map(mark -> answer + mark))
                .toList();
    }

    private Reply read(int index, Rollout reply) {
        Question question = questions.get(index);
        // Without its text, a rollout is read with its stop string.
        Rollout tokens = new Rollout(reply.prompt(), reply.sample(), reply.promptIds(), reply.completionIds(),
                reply.logProbs(), reply.policyLogProbs(), reply.supports(), reply.stop(), Optional.empty());
        String text = writer.text().replies().read(tokens).answer();
        return new Reply(question.text(), question.answers().getFirst(), text.strip(),
                AnswerMatch.contains(text, question.answers()));
    }
}
