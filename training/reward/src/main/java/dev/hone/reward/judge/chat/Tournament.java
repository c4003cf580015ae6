package dev.hone.reward.judge.chat;

import module java.base;
import dev.hone.reward.Score;

/** The comparisons among the answers to each prompt. The answers form a ring, and each one meets the following ones. */
record Tournament(int answers, List<Match> matches) {
    /** Indices of two answers to the same prompt. */
    record Match(int first, int second) {}

    /** @param keys one for each answer; only answers with equal keys meet */
    static Tournament of(List<?> keys, int opponents) {
        Map<Object, List<Integer>> groups = new LinkedHashMap<>();
        for (int i = 0; i < keys.size(); i++) { groups.computeIfAbsent(keys.get(i), _ -> new ArrayList<>()).add(i); }
        Set<Match> matches = new LinkedHashSet<>();
        for (List<Integer> group : groups.values()) {
            for (int i = 0; i < group.size(); i++) {
                for (int next = 1; next <= Math.min(opponents, group.size() - 1); next++) {
                    int one = group.get(i);
                    int other = group.get((i + next) % group.size());
                    matches.add(new Match(Math.min(one, other), Math.max(one, other)));
                }
            }
        }
        return new Tournament(keys.size(), List.copyOf(matches));
    }

    /**
     * Scores each answer by its share of the points.
     *
     * @param results the points of the first answer of each match
     */
    List<Score> scores(List<Score> results) {
        double[] won = new double[answers];
        int[] judged = new int[answers];
        Score[] missing = new Score[answers];
        Arrays.fill(missing, Score.unusable("mode=pairs needs another answer to the same prompt"));
        for (int i = 0; i < matches.size(); i++) {
            Match match = matches.get(i);
            Score result = results.get(i);
            for (int answer : new int[]{match.first(), match.second()}) {
                if (result.usable()) {
                    won[answer] += answer == match.first() ? result.total() : 1 - result.total();
                    judged[answer]++;
                } else {
                    missing[answer] = result;
                }
            }
        }
        return IntStream.range(0, answers).mapToObj(i -> judged[i] > 0 ? Score.of(won[i] / judged[i]) : missing[i])
                .toList();
    }
}
