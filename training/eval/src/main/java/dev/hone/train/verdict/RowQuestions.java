package dev.hone.train.verdict;

import module java.base;
import dev.hone.train.report.RowKind;
import dev.hone.config.io.RowList;
import dev.hone.reward.RewardInput;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.DataKind;
import dev.hone.text.data.ExpectedAnswer;
import dev.hone.text.data.Label;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.ReplyParts;
import dev.hone.train.classes.WordCounts;
import dev.hone.train.data.PromptGroups;
import dev.hone.train.report.Metric;
import dev.hone.train.task.Task;

/** The prompts of the trained replies of some rows, with their answers. Replies to the same prompt are one question. */
final class RowQuestions {
    /** A model that has not learned the form of the answers needs more tokens to come to the point. */
    private static final int PREAMBLE_TOKENS = 40;
    private static final int EXAMPLES = 4;
    /** The examples of a prompt together have at most this many tokens. */
    private static final int EXAMPLE_TOKENS = 768;

    private final ReplyWriter writer;
    private final ReplyDecoder replies;
    private final CheckRows rows;
    private final boolean allTurns;
    private final AnswerMatch match;
    private final List<Question> questions = new ArrayList<>();

    /**
     * @param index of its row
     * @param answers accepted answers; empty for a text without a prompt and for a bad answer
     * @param tokens of the longest answer
     */
    private record Question(int index, Sample row, Turn turn, int[] ids, List<ReplyParts> answers, int tokens) {
        /** Leaves room for other spacing. */
        int room() { return tokens + tokens / 8 + 6; }

        Question and(ReplyParts answer, int length) {
            answers.add(answer);
            return new Question(index, row, turn, ids, answers, Math.max(tokens, length));
        }

        int limit(int most) { return Math.min(most, room() + Math.max(PREAMBLE_TOKENS, room() / 2)); }
    }

    /** @param allTurns whether the earlier replies of a dialogue are trained too */
    RowQuestions(ReplyWriter writer, CheckRows rows, Task task, boolean allTurns, int longestPrompt) {
        this.writer = writer;
        this.replies = writer.text().replies();
        this.rows = rows;
        this.allTurns = allTurns;
        this.match = AnswerMatch.of(task);
        Map<Passage, Question> byPrompt = new LinkedHashMap<>();
        for (int i = 0; i < rows.samples().size(); i++) {
            Sample row = rows.samples().get(i);
            for (Turn turn : turns(row)) {
                if (byPrompt.containsKey(turn.prompt())) { continue; }
                ReplyParts answer = turn.answer()
                        .orElseGet(() -> replies.format().read(row.answers().getFirst().text()));
                byPrompt.put(turn.prompt(),
                        new Question(i, row, turn, writer.encode(turn.prompt()), new ArrayList<>(), tokens(answer)));
            }
        }
        for (Sample row : rows.pool()) { // a prompt can have further good answers outside the selection
            if (rows.kind() == DataKind.GRADED || row.numbers(Label.DESIRABLE).contains(0.0)) { continue; }
            turns(row).forEach(turn -> turn.answer().ifPresent(
                    answer -> byPrompt.computeIfPresent(turn.prompt(), (_, each) -> each.and(answer, tokens(answer)))));
        }
        byPrompt.values().stream().filter(each -> writer.fits(each.ids()) && each.ids().length <= longestPrompt)
                .forEach(questions::add);
        if (rows.source() == RowKind.HELD_OUT && allTurns) { // a new dialogue can begin like a trained one
            Set<UUID> unseen = PromptGroups.unseen(questions.stream().map(RowQuestions::digest).toList(),
                    rows.training());
            questions.removeIf(each -> !unseen.contains(digest(each)));
        }
    }

    private static UUID digest(Question question) { return PromptGroups.digest(question.turn().prompt()); }

    private List<Turn> turns(Sample row) { return Turn.of(row, replies.format(), allTurns); }

    /** A template writes calls with marks and blanks. */
    private int tokens(ReplyParts answer) {
        int tokens = writer.text().tokenizer().longTexts().count(answer.reasoning() + AnswerMatch.shown(answer));
        return answer.calls().isEmpty() && answer.reasoning().isEmpty() ? tokens : 3 * tokens / 2 + 16;
    }

    /** Whether nearly all questions have an answer that a model can write within a limit. */
    boolean haveAnswers(int limit) {
        return !questions.isEmpty()
                && questions.stream().filter(each -> !each.answers().isEmpty() && each.room() <= limit)
                        .count() >= 0.9 * questions.size();
    }

    /** Whether nearly all answers end with a marked result, as worked solutions do. */
    boolean haveResults() {
        return questions.stream().filter(each -> each.answers().stream().anyMatch(AnswerMatch::hasResult))
                .count() >= 0.9 * questions.size();
    }

    /** The mean work of answering the questions of a row. */
    double cost(int limit) {
        long asked = Math.max(1, questions.stream().mapToInt(Question::index).distinct().count());
        double answer = questions.stream().mapToInt(each -> Math.min(limit, each.room())).average().orElse(0);
        return (ReplyWriter.promptCost(questions.stream().map(Question::ids).toList()) + CheckBudget.GENERATED * answer)
                * Math.max(1, questions.size()) / asked;
    }

    HeldOutQuestions stored(boolean graded, int limit) {
        return HeldOutQuestions.of(graded, match.form(), match.labels(),
                questions.stream()
                        .map(each -> HeldOutQuestions.Question.of(each.ids(), each.limit(limit), each.answers())));
    }

    /** The questions of the first rows. */
    private List<Question> first(int count) {
        int last = questions.stream().mapToInt(Question::index).distinct().limit(count).max().orElse(-1);
        return questions.stream().filter(each -> each.index() <= last).toList();
    }

    /** Lets a model answer the questions of the first rows. */
    List<Measurement.Reply> ask(ReplyWriter model, int count, int limit, Sampling sampling) {
        List<Question> asked = first(count);
        return ask(model, asked, asked.stream().map(Question::ids).toList(), limit, sampling);
    }

    /** As {@link #ask}, but the model encodes the prompts with its own tokenizer and template. */
    List<Measurement.Reply> askAnew(ReplyWriter model, int count, int limit) {
        List<Question> asked = first(count);
        return ask(model, asked, asked.stream().map(each -> model.encode(each.turn().prompt())).toList(), limit,
                Sampling.GREEDY);
    }

    private List<Measurement.Reply> ask(ReplyWriter model, List<Question> asked, List<int[]> prompts, int limit,
            Sampling sampling) {
        List<Rollout> rollouts = model.replies(prompts,
                asked.stream().map(each -> each.limit(limit))
                        .toList(),
                sampling);
        ReplyDecoder decoder = model.text().replies();
        List<Measurement.Reply> all = new ArrayList<>();
        for (Question question : asked) {
            Rollout rollout = rollouts.get(all.size());
            String expected = question.answers().stream().findFirst().map(AnswerMatch::shown).orElse("");
            Map<String, String> facts = new HashMap<>(question.row().facts());
            if (!expected.isEmpty()) { facts.putIfAbsent(ExpectedAnswer.FACT, expected); }
            Passage given = question.turn().prompt();
            Passage prompt = given.messages().isEmpty() ? Passage.user(given.text()) : given;
            all.add(new Measurement.Reply(question.index(), prompt.messages().getLast().content(), expected,
                    rollout.stop() == StopReason.LENGTH && question.room() <= limit,
                    RewardInput.of(prompt, rollout, facts, decoder),
                    question.answers().stream().map(AnswerMatch::shown).toList(), question.row().origin()));
        }
        return all;
    }

    /** Grades replies to the first questions. */
    Map<Metric, double[]> grade(List<Measurement.Reply> answered, Set<Metric> metrics) {
        return gradeParts(answered.stream().map(reply -> reply.input().parts()).toList(), metrics);
    }

    private Map<Metric, double[]> gradeParts(List<ReplyParts> answers, Set<Metric> metrics) {
        Map<Metric, double[]> values = new EnumMap<>(Metric.class);
        for (Metric metric : metrics) {
            values.put(metric, IntStream.range(0, answers.size())
                    .mapToDouble(i -> match.grade(metric, answers.get(i), questions.get(i).answers())).toArray());
        }
        return values;
    }

    /** The values of the commonest training answer and of the nearest training row, for the first rows. */
    Map<Alternative, Map<Metric, double[]>> lookUps(int count, Set<Metric> metrics) {
        List<Question> asked = first(count);
        List<Turn> training = trainingTurns();
        if (training.isEmpty()) { return Map.of(); }
        int hash = CheckRows.commonest(training.stream().map(RowQuestions::answerHash)).orElseThrow();
        ReplyParts commonest = training.stream().filter(turn -> answerHash(turn) == hash).findFirst()
                .flatMap(Turn::answer).orElseThrow();
        int[] nearest = new WordCounts(RowList.map(training, Turn::question), writer.guard())
                .nearest(asked.stream().map(each -> each.turn().question()).toList());
        return Map.of(Alternative.COMMONEST_ANSWER, gradeParts(Collections.nCopies(asked.size(), commonest), metrics),
                Alternative.NEAREST_ROW,
                gradeParts(IntStream.of(nearest).mapToObj(row -> training.get(row).answer().orElseThrow()).toList(),
                        metrics));
    }

    /** All trained replies. They stay on the disk if the rows do. */
    private List<Turn> trainingTurns() {
        LongStream.Builder found = LongStream.builder();
        for (int row = 0; row < rows.training().size(); row++) {
            List<Turn> turns = turns(rows.training().get(row));
            for (int turn = 0; turn < turns.size(); turn++) {
                if (turns.get(turn).answer().isPresent()) { found.add((long) row << Integer.SIZE | turn); }
            }
        }
        long[] places = found.build().toArray();
        return RowList.derived(places.length,
                i -> turns(rows.training().get((int) (places[i] >> Integer.SIZE))).get((int) places[i]),
                rows.training());
    }

    private static int answerHash(Turn turn) { return AnswerMatch.key(turn.answer().orElseThrow()).hashCode(); }

    /** The values of a model with some training rows before each prompt; empty if the rows do not fit into it. */
    Optional<Map<Metric, double[]>> fewShot(ReplyWriter model, int count, int limit, Set<Metric> metrics) {
        List<Question> asked = first(count);
        List<Sample> examples = examples(model.policy().longest() - limit(asked, limit));
        if (examples.isEmpty()) { return Optional.empty(); }
        List<int[]> prompts;
        try {
            prompts = asked.stream().map(each -> writer.encode(after(examples, each.turn().prompt()))).toList();
        } catch (DataException refused) { // a template can refuse several turns
            return Optional.empty();
        }
        if (!prompts.stream().allMatch(model::fits)) { return Optional.empty(); }
        List<ReplyParts> answers = new ArrayList<>();
        for (Measurement.Reply reply : ask(model, asked, prompts, limit, Sampling.GREEDY)) {
            // Without a chat template, the model also invents the next example.
            boolean continues = asked.get(answers.size()).turn().prompt().messages().isEmpty()
                    && !reply.expected().contains("\n\n");
            answers.add(continues ? replies.format().read(reply.text().split("\n\n", 2)[0]) : reply.input().parts());
        }
        return Optional.of(gradeParts(answers, metrics));
    }

    /** The most tokens of a question with its answer. */
    private static int limit(List<Question> asked, int limit) {
        return asked.stream().mapToInt(each -> each.ids().length + Math.min(limit, each.room())).max().orElse(0);
    }

    /** Training rows with different answers. */
    private List<Sample> examples(int room) {
        Map<Passage, Sample> examples = new LinkedHashMap<>();
        int left = Math.min(room, EXAMPLE_TOKENS);
        for (int index : CheckBudget.draw(rows.training().size())) {
            Sample row = rows.training().get(index);
            List<Turn> turns = Turn.of(row, replies.format(), false);
            if (examples.size() == EXAMPLES) { break; }
            if (turns.isEmpty() || turns.getFirst().answer().isEmpty()) { continue; }
            int tokens = writer.text().tokenizer().longTexts().count(turns.getFirst().question())
                    + tokens(turns.getFirst().answer().get()) + 12;
            if (tokens <= left && examples.putIfAbsent(row.answers().getFirst(), row) == null) { left -= tokens; }
        }
        return List.copyOf(examples.values());
    }

    private static Passage after(List<Sample> examples, Passage prompt) {
        if (!(prompt instanceof Passage.Dialogue dialogue)) {
            return new Passage.Plain(
                    examples.stream().map(row -> row.prompt().text() + row.answers().getFirst().text() + "\n\n")
                            .collect(Collectors.joining()) + prompt.text());
        }
        List<Message> turns = new ArrayList<>(
                dialogue.messages().stream().takeWhile(turn -> turn.role() == Role.SYSTEM).toList());
        int system = turns.size();
        for (Sample row : examples) {
            row.prompt().messages().stream().filter(turn -> turn.role() != Role.SYSTEM).forEach(turns::add);
            turns.addAll(row.answers().getFirst().messages());
        }
        turns.addAll(dialogue.messages().subList(system, dialogue.messages().size()));
        return dialogue.with(turns);
    }
}
