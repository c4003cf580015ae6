package dev.hone.train.online.collect;

import module java.base;
import dev.hone.environment.Episode;
import dev.hone.reward.BatchReward;
import dev.hone.reward.NamedReward;
import dev.hone.reward.RewardInput;
import dev.hone.reward.Score;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Passage;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.TokenSet;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.data.PromptRow;

/**
 * A completion or an episode.
 *
 * @param rows its token sequences; empty if it could not start
 * @param reward of the environment
 * @param turns messages of an episode after the prompt, as JSON; empty for a completion
 * @param metrics of an episode
 */
public record Attempt(List<Rollout> rows, Optional<Score> reward, String turns, Map<String, Double> metrics) {
    /** Name of the environment's reward. */
    static final String ENVIRONMENT = "environment";

    private static final String SCORE = "environment/reward";
    /** Key of the text that a reply was trained with. */
    private static final String TRAINED = "text";
    private static final Rollout NOTHING = new Rollout(0, 0, new int[0], new int[0], new float[0], new float[0],
            List.of(), StopReason.LENGTH, Optional.of(""));

    public static Attempt of(Rollout completion) {
        return new Attempt(List.of(completion), Optional.empty(), "", Map.of());
    }

    /** @param tokenizer of the policy */
    static Attempt of(Episode episode, Tokenizer tokenizer) {
        Deque<String> replies = new ArrayDeque<>(episode.replies(tokenizer, Set.of()));
        boolean known = replies.size() == episode.turns().stream().filter(turn -> turn.role() == Role.ASSISTANT)
                .count();
        List<Map<String, Object>> turns = episode.turns().stream().map(turn -> {
            Map<String, Object> json = turn.toMap();
            if (known && turn.role() == Role.ASSISTANT) { json.put(TRAINED, replies.removeFirst()); }
            return json;
        }).toList();
        return new Attempt(episode.rows(), episode.reward(), JsonText.MAPPER.writeValueAsString(turns),
                episode.metrics());
    }

    public boolean isEpisode() { return !turns.isEmpty(); }

    /** The reason why the attempt has no score; empty if it has one. */
    Optional<Score> failure() { return reward.filter(score -> !score.usable()); }

    /** The sampled tokens of all rows as one completion. */
    Rollout whole() {
        if (rows.isEmpty()) { return NOTHING; }
        if (rows.size() == 1 && rows.getFirst().observed().length == 0) { return rows.getFirst(); }
        Rollout last = rows.getLast();
        List<TokenSet> supports = rows.stream().flatMap(row -> row.supports().stream()).toList();
        return new Rollout(last.prompt(), last.sample(), rows.getFirst().promptIds(),
                rows.stream().flatMapToInt(Attempt::sampled).toArray(),
                Example.concat(rows.stream().map(Rollout::logProbs).toList()),
                Example.concat(rows.stream().map(Rollout::policyLogProbs).toList()), supports, last.stop(),
                last.text(), new int[0], rows.stream().flatMapToInt(row -> IntStream.of(row.versions())).toArray());
    }

    private static IntStream sampled(Rollout row) {
        float[] weights = row.weights();
        return IntStream.range(0, weights.length).filter(i -> weights[i] != 0).map(i -> row.completionIds()[i]);
    }

    /** The messages of an episode. */
    List<Message> messages() {
        return turns.isEmpty() ? List.of() : JsonText.MAPPER.readTree(turns).valueStream().map(turn -> {
            Map<String, Object> extras = new LinkedHashMap<>();
            turn.properties().stream().filter(field -> !Set.of("role", "content", TRAINED).contains(field.getKey()))
                    .forEach(field -> extras.put(field.getKey(), JsonText.plain(field.getValue())));
            return new Message(Role.of(turn.get("role").stringValue()).orElseThrow(),
                    turn.get("content").stringValue(), extras);
        }).toList();
    }

    /**
     * The input of the rewards. For an episode, this is the last reply, with the earlier turns in the context.
     *
     * @param replies reads completions; empty if the policy has no tokenizer
     */
    RewardInput input(PromptRow row, Optional<ReplyDecoder> replies) {
        Passage prompt = row.prompt().prompt();
        Map<String, String> facts = facts(RewardInput.withTools(row.prompt().facts(), prompt));
        List<Message> transcript = messages();
        if (transcript.isEmpty() && replies.isPresent()) {
            return RewardInput.of(prompt, whole(), facts, replies.get());
        }
        List<Message> asked = row.prompt().messages();
        RewardInput input = RewardInput.of(asked, whole(), facts);
        if (transcript.isEmpty()) { return input; }
        int last = transcript.size() - 1;
        while (last > 0 && transcript.get(last).role() != Role.ASSISTANT) { last--; }
        Message reply = transcript.get(last);
        // only a malformed reply gets a tool's message without having a call
        boolean malformed = !reply.hasToolCalls() && transcript.getLast().role() == Role.TOOL;
        return new RewardInput(Stream.concat(asked.stream(), transcript.subList(0, last).stream()).toList(),
                input.prompt(), reply.content(), input.completionIds(), input.logProbs(), input.stop(), facts,
                input.sample(), "", new ReplyParts(reply.reasoning(), reply.content(), reply.toolCalls(),
                        Optional.of("the tool call is malformed").filter(any -> malformed)));
    }

    private Map<String, String> facts(Map<String, String> columns) {
        if (reward.filter(Score::usable).isEmpty()) { return columns; }
        Map<String, String> facts = new LinkedHashMap<>(columns);
        facts.put(SCORE, String.valueOf(reward.get().total()));
        return facts;
    }

    /** @param alone whether there is no other reward */
    static NamedReward environmentReward(boolean alone) {
        Score missing = alone ? Score.unusable("the environment gives no reward") : Score.of(0);
        return NamedReward.of(ENVIRONMENT, new BatchReward() {
            @Override public List<Score> scoreAll(List<RewardInput> inputs) {
                return inputs.stream()
                        .map(input -> input.fact(SCORE).map(Double::parseDouble).map(Score::of).orElse(missing))
                        .toList();
            }

            @Override public Calling calling() { return Calling.HERE; }
        });
    }

    /**
     * The training row of several completions of a prompt. Appended tokens are not trained. Rows of episodes can begin
     * differently; they share their common beginning.
     */
    public static Example example(int[] prompt, List<Rollout> rows) {
        if (rows.stream().allMatch(row -> row.observed().length == 0
                && (row.promptIds().length == 0 || Arrays.equals(row.promptIds(), prompt)))) {
            return Example.of(prompt, rows.stream().map(Rollout::completionIds).toList());
        }
        int[] first = rows.getFirst().promptIds();
        int common = first.length;
        for (Rollout row : rows) {
            int differs = Arrays.mismatch(first, 0, common, row.promptIds(), 0, row.promptIds().length);
            common = differs < 0 ? common : Math.min(common, differs);
        }
        return new Example(Packer.branched(rows.stream().map(Attempt::encoded).toList(), common), common, Map.of());
    }

    private static Encoded encoded(Rollout row) { return encoded(row.promptIds(), row.completionIds(), row.weights()); }

    /** @param weights of the completion's tokens; the prompt is not trained */
    public static Encoded encoded(int[] prompt, int[] completion, float[] weights) {
        return new Encoded(IntStream.concat(IntStream.of(prompt), IntStream.of(completion)).toArray(),
                Example.concat(List.of(new float[prompt.length], weights)));
    }
}
