package dev.hone.rollout.chat;

import module java.base;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.tokenizer.TokenSet;

/**
 * Computes the probability that a model which may write only some texts writes each of them. The texts form a tree of
 * tokens. At each fork, the model's distribution is renormalised over the branches.
 */
final class ChoiceTree {
    /** Stands for all end tokens. */
    private static final int END = -1;

    private final Set<Integer> ends;
    private final List<List<Integer>> paths = new ArrayList<>();
    /** The score of each branch, by the tokens before the fork. */
    private final Map<List<Integer>, Map<Integer, Double>> forks = new LinkedHashMap<>();

    ChoiceTree(List<int[]> texts, Set<Integer> ends) {
        this.ends = ends;
        for (int[] text : texts) {
            List<Integer> path = IntStream.concat(IntStream.of(text), IntStream.of(END)).boxed().toList();
            paths.add(path);
            for (int at = 0; at < path.size(); at++) {
                forks.computeIfAbsent(path.subList(0, at), _ -> new ConcurrentHashMap<>()).put(path.get(at),
                        Double.NaN);
            }
        }
        forks.values().removeIf(branches -> branches.size() < 2);
    }

    /** The fewest completions that pass all forks. */
    List<Walk> walks() {
        Set<List<Integer>> deepest = new LinkedHashSet<>(forks.keySet());
        for (List<Integer> fork : forks.keySet()) {
            for (int at = 0; at < fork.size(); at++) { deepest.remove(fork.subList(0, at)); }
        }
        return deepest.stream().map(Walk::new).toList();
    }

    /** Forces the tokens up to a fork, and notes the model's scores at each fork on the way. */
    final class Walk implements LogitsProcessor {
        private final List<Integer> path;

        private Walk(List<Integer> path) { this.path = path; }

        int tokens() { return path.size() + 1; }

        @Override public TokenSet allowed(Written written) {
            return written.ids().length < path.size() ? TokenSet.of(path.get(written.ids().length)) : TokenSet.ALL;
        }

        @Override public float[] scores(float[] policy, Written written) {
            Map<Integer, Double> branches = forks.get(IntStream.of(written.ids()).boxed().toList());
            if (branches != null) {
                double end = logSumExp(ends.stream().map(id -> (double) policy[id]).toList());
                branches.replaceAll((token, _) -> token == END ? end : policy[token]);
            }
            return policy;
        }
    }

    /** The probability of each text, after all walks have ended. */
    double[] probabilities() { return paths.stream().mapToDouble(this::probability).toArray(); }

    private double probability(List<Integer> path) {
        double logProb = 0;
        for (int at = 0; at < path.size(); at++) {
            Map<Integer, Double> branches = forks.get(path.subList(0, at));
            if (branches != null) {
                logProb += Objects.requireNonNull(branches.get(path.get(at))) - logSumExp(branches.values());
            }
        }
        return Math.exp(logProb) / Collections.frequency(paths, path); // an uncased tokenizer can make texts equal
    }

    private static double logSumExp(Collection<Double> scores) {
        double most = scores.stream().max(Double::compare).orElse(0.0);
        return most + Math.log(scores.stream().mapToDouble(score -> Math.exp(score - most)).sum());
    }
}
