package dev.hone.train.run;

import module java.base;
import dev.hone.config.io.AtomicFiles;
import dev.hone.text.DataException;
import dev.hone.text.tokenizer.Tokenizer;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

/** The answers that a run rehearses, as it stores them for later runs. */
record RehearsedAnswers(List<Answer> answers) {
    static final RehearsedAnswers NONE = new RehearsedAnswers(List.of());

    /** The texts show whether another tokenizer gives the tokens the same meaning. */
    record Answer(String prompt, String answer, List<Integer> promptTokens, List<Integer> answerTokens) {
        private boolean fits(Tokenizer tokenizer) {
            return Stream.concat(promptTokens.stream(), answerTokens.stream())
                    .allMatch(id -> id != null && id >= 0 && id < tokenizer.vocabulary().size())
                    && tokenizer.decodeWithoutSpecialTokens(ids(promptTokens)).equals(prompt)
                    && tokenizer.decodeWithoutSpecialTokens(ids(answerTokens)).equals(answer);
        }
    }

    static RehearsedAnswers of(List<int[]> prompts, List<int[]> answers, Tokenizer tokenizer) {
        return new RehearsedAnswers(IntStream.range(0, prompts.size())
                .mapToObj(i -> new Answer(tokenizer.decodeWithoutSpecialTokens(prompts.get(i)),
                        tokenizer.decodeWithoutSpecialTokens(answers.get(i)), list(prompts.get(i)),
                        list(answers.get(i))))
                .toList());
    }

    /** @throws DataException if the file has another content */
    static RehearsedAnswers read(Path file) {
        try {
            return JsonMapper.shared().readerFor(RehearsedAnswers.class)
                    .with(DeserializationFeature.FAIL_ON_NULL_CREATOR_PROPERTIES).readValue(AtomicFiles.read(file));
        } catch (JacksonException damaged) {
            throw new DataException(
                    "rehearsal_answers: " + file + " is damaged, or is not the rehearsed-answers.json of"
                            + " a run. Delete it, or name another file. " + damaged.getOriginalMessage());
        }
    }

    void write(Path file) { AtomicFiles.replace(file, JsonMapper.shared().writeValueAsBytes(this)); }

    /** Finds the answer to the tokens of a prompt. */
    Function<int[], Optional<int[]>> byPrompt(Tokenizer tokenizer) {
        Map<List<Integer>, int[]> known = new HashMap<>();
        answers.stream().filter(each -> each.fits(tokenizer))
                .forEach(each -> known.put(each.promptTokens(), ids(each.answerTokens())));
        return prompt -> Optional.ofNullable(known.get(list(prompt)));
    }

    private static List<Integer> list(int[] ids) { return IntStream.of(ids).boxed().toList(); }

    private static int[] ids(List<Integer> tokens) { return tokens.stream().mapToInt(Integer::intValue).toArray(); }
}
