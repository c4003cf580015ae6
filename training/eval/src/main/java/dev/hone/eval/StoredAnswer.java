package dev.hone.eval;

import module java.base;

/**
 * An answer in the files of an evaluation.
 *
 * @param complete whether the prompt is known as a whole; older files have only its last message
 * @param markedText the completion with the special tokens that mark its reasoning and calls
 */
record StoredAnswer(PromptKey prompt, boolean complete, List<String> expected, Answer answer, String markedText) {
    /**
     * Finds the stored answer to each prompt. Copies of a prompt are paired in their order. If the system prompt has changed
     * or only last messages are known, answers are paired only where this is unambiguous.
     *
     * @param expected answers of each prompt
     * @param complete whether the prompts are known as a whole
     */
    static List<Optional<StoredAnswer>> pair(List<PromptKey> prompts, List<List<String>> expected, boolean complete,
            List<StoredAnswer> stored) {
        boolean whole = complete && stored.stream().allMatch(StoredAnswer::complete);
        Function<PromptKey, Object> part = whole ? PromptKey::withoutSystem : PromptKey::last;
        Map<Object, List<StoredAnswer>> candidates = stored.stream()
                .collect(Collectors.groupingBy(each -> part.apply(each.prompt)));
        Map<Object, List<Integer>> groups = IntStream.range(0, prompts.size()).boxed()
                .collect(Collectors.groupingBy(i -> part.apply(prompts.get(i))));
        List<Optional<StoredAnswer>> paired = new ArrayList<>(Collections.nCopies(prompts.size(), Optional.empty()));
        for (Map.Entry<Object, List<Integer>> group : groups.entrySet()) {
            List<Integer> rows = group.getValue();
            List<StoredAnswer> answers = candidates.getOrDefault(group.getKey(), List.of());
            boolean onePrompt = rows.stream().map(prompts::get).distinct().count() == 1;
            boolean inOrder = whole
                    ? onePrompt && answers.stream().map(StoredAnswer::prompt).distinct().count() == 1
                    : rows.size() == 1 && answers.size() == 1 && prompts.get(rows.getFirst()).history().isEmpty()
                            || rows.stream().map(expected::get).toList()
                                    .equals(answers.stream().map(StoredAnswer::expected).toList());
            if (inOrder) {
                for (int k = 0; k < Math.min(rows.size(), answers.size()); k++) {
                    paired.set(rows.get(k), Optional.of(answers.get(k)));
                }
            } else if (whole) {
                Map<PromptKey, Deque<StoredAnswer>> exact = answers.stream()
                        .collect(Collectors.groupingBy(StoredAnswer::prompt, Collectors.toCollection(ArrayDeque::new)));
                for (int row : rows) {
                    paired.set(row, Optional.ofNullable(exact.get(prompts.get(row))).map(Deque::poll));
                }
            }
        }
        return paired;
    }
}
