package dev.hone.train.spoiled;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.encode.AnswerPrompt;
import dev.hone.train.spoiled.SpoiledAnswers.Answer;

/**
 * Makes losers that differ from a row's best answer in how they treat the details of the prompt. People rate few such
 * answers, so a reward model would overlook a wrong detail, or reward a list of the prompt's words.
 *
 * @param echoes false if people mostly prefer copies of the prompt
 */
record DetailPairs(List<Sample> rows, SimilarPrompts prompts, long seed, boolean echoes) {
    static final String CHANGED = "with a changed prompt";
    static final String OMITTED = "with an omitted sentence";
    static final String ECHOED = "with an echo of the prompt";
    /** The prompts from which a changed prompt can take its detail. */
    private static final int NEAREST = 8;
    /** Shorter words occur in any text. */
    private static final int LEAST_BYTES = 4;
    private static final int SHORTEST_ECHO = 3;
    private static final int LONGEST_ECHO = 6;

    record Loser(String kind, Passage answer) {}

    /** Three of five turns change the prompt, and the others the answer. Ask in the order of the rows. */
    Optional<Loser> loser(int row, long turn) {
        SplittableRandom random = new SplittableRandom(seed + turn);
        if (turn % 5 % 2 == 0) { return changed(row, random).map(answer -> new Loser(CHANGED, answer)); }
        Answer best = Answer.of(rows.get(row));
        BiFunction<String, String, Loser> loser = (kind, text) -> new Loser(kind,
                SpoiledAnswers.rewritten(rows.get(row), best.replaced(text)));
        return omitted(best, random).map(text -> loser.apply(OMITTED, text))
                .or(() -> echoed(best, random).or(() -> keyword(row, best)).filter(_ -> echoes)
                        .map(text -> loser.apply(ECHOED, text)));
    }

    /** The keyword of the prompt, in place of an answer that is too short for a longer echo. */
    private Optional<String> keyword(int row, Answer answer) {
        List<String> said = SimilarPrompts.words(answer.text()).toList();
        return said.isEmpty() || said.size() > SHORTEST_ECHO
                ? Optional.empty()
                : prompts.keyword(row).filter(word -> !said.contains(word));
    }

    /** The best answer, with a prompt whose last turn has another detail. */
    private Optional<Passage> changed(int row, RandomGenerator random) {
        Sample source = rows.get(row);
        if (!(source.prompt() instanceof Passage.Dialogue prompt) || request(source).isEmpty()) {
            return Optional.empty();
        }
        List<String> others = prompts.nearest(row, NEAREST).stream().map(rows::get).map(DetailPairs::request).toList();
        return ChangedDetail.of(request(source), others, random).map(text -> {
            List<Message> turns = new ArrayList<>(prompt.messages());
            Message last = turns.removeLast();
            turns.add(new Message(last.role(), text, last.extras()));
            return AnswerPrompt.pair(source, source.withPrompt(prompt.with(turns))).answers().getLast();
        });
    }

    /** The user's text at the end of a dialogue without pictures; empty for other prompts. */
    private static String request(Sample row) {
        List<Message> turns = row.prompt().messages();
        boolean isText = turns.stream().allMatch(turn -> turn.images().isEmpty());
        return isText && !turns.isEmpty() && turns.getLast().role() == Role.USER ? turns.getLast().content() : "";
    }

    /** The answer without one of its later sentences, which alone has a word of the prompt. */
    static Optional<String> omitted(Answer answer, RandomGenerator random) {
        String prompt = answer.prompt().toLowerCase(Locale.ROOT);
        String text = answer.text().strip();
        Map<String, Long> uses = SimilarPrompts.words(text)
                .collect(Collectors.groupingBy(word -> word, Collectors.counting()));
        List<MatchResult> ends = SpoiledAnswers.SENTENCE_END.matcher(text).results().toList();
        List<int[]> sentences = IntStream.range(0, ends.size())
                .mapToObj(i -> new int[]{ends.get(i).start(),
                        i + 1 < ends.size() ? ends.get(i + 1).start() : text.length()})
                .filter(range -> SimilarPrompts.words(text.substring(range[0], range[1]))
                        .anyMatch(word -> uses.getOrDefault(word, 0L) == 1 && isLong(word) && prompt.contains(word)))
                .toList();
        if (sentences.isEmpty()) { return Optional.empty(); }
        int[] range = sentences.get(random.nextInt(sentences.size()));
        return Optional.of(text.substring(0, range[0]) + text.substring(range[1]));
    }

    private static boolean isLong(String word) { return word.getBytes(StandardCharsets.UTF_8).length >= LEAST_BYTES; }

    /** The last words of the prompt, in place of the first words of the answer. */
    static Optional<String> echoed(Answer answer, RandomGenerator random) {
        String prompt = answer.prompt().strip().replaceFirst("\\p{P}\\z", "");
        String text = answer.text().strip();
        List<MatchResult> asked = SpoiledAnswers.WORD.matcher(prompt).results().toList();
        List<MatchResult> said = SpoiledAnswers.WORD.matcher(text).results().toList();
        int most = Math.min(LONGEST_ECHO, Math.min(asked.size(), said.size() - 1));
        if (most < SHORTEST_ECHO) { return Optional.empty(); }
        int words = random.nextInt(SHORTEST_ECHO, most + 1);
        String echo = prompt.substring(asked.get(asked.size() - words).start());
        return Optional.of(echo + text.substring(said.get(words - 1).end()))
                .filter(_ -> !text.toLowerCase(Locale.ROOT).contains(echo.toLowerCase(Locale.ROOT)));
    }
}
