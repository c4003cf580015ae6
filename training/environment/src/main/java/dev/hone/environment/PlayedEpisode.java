package dev.hone.environment;

import module java.base;
import dev.hone.environment.guard.FailureLog;
import dev.hone.environment.guard.HarmlessText;
import dev.hone.environment.guard.TimedCalls;
import dev.hone.model.ModelException;
import dev.hone.reward.Score;
import dev.hone.rollout.Conversation;
import dev.hone.rollout.DrawKey;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.Rollout;
import dev.hone.rollout.StopReason;
import dev.hone.rollout.chat.UnwrittenTools;
import dev.hone.rollout.constraint.ToolCall;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.template.ReplyParts;
import dev.hone.text.tokenizer.Tokenizer;

/** One episode in an environment, from the prompt to the reward. */
final class PlayedEpisode {
    private static final int REASON = 200;

    private final Task task;
    private final int sample;
    private final Policy policy;
    private final HarmlessText harmless;
    private final GenerationConfig generation;
    private final EpisodeLimits limits;
    private final FailureLog log;
    private final List<Message> turns = new ArrayList<>();
    private int replies;
    private int calls;
    private int failures;
    private long begun;

    /** The environment failed, so the episode has no reward. */
    private static final class FailedException extends Exception {
        FailedException(String reason, Throwable cause) { super(reason, cause); }
    }

    /** @param generation settings for the completion, which contains all turns */
    PlayedEpisode(Task task, int sample, Policy policy, HarmlessText harmless, GenerationConfig generation,
            EpisodeLimits limits, FailureLog log) {
        this.task = task;
        this.sample = sample;
        this.policy = policy;
        this.harmless = harmless;
        this.generation = generation;
        this.limits = limits;
        this.log = log;
    }

    /** @throws InterruptedException if the other episodes are cancelled */
    Episode play(EnvironmentFactory environments) throws InterruptedException {
        long seed = generation.sampling().seed() * 0x9E3779B97F4A7C15L + task.index();
        try {
            Environment environment = ask("start", () -> environments.create(task, seed));
            begun = System.nanoTime(); // the wait for a free environment does not count
            try {
                return play(environment);
            } finally {
                close(environment);
            }
        } catch (FailedException failed) {
            String reason = String.valueOf(failed.getMessage());
            log.add("an episode is left out", reason, failed);
            return Episode.unusable(task.index(), sample, reason);
        }
    }

    private void close(Environment environment) throws InterruptedException {
        try {
            ask("close", () -> {
                environment.close();
                return true;
            });
        } catch (FailedException failed) { // the episode itself is complete
            log.add("after an episode", String.valueOf(failed.getMessage()), failed);
        }
    }

    /** Calls a method that must not fail. */
    private <T> T ask(String operation, Callable<T> call) throws FailedException, InterruptedException {
        try {
            return TimedCalls.call(operation, limits.callTime(), call);
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (Exception failure) {
            throw new FailedException("the environment failed (" + operation + "): " + reason(failure), failure);
        }
    }

    /** The first line of an exception's message. */
    private static String reason(Throwable failure) {
        String message = Objects.requireNonNullElse(failure.getMessage(), "").strip();
        String line = message.lines().findFirst().orElse(failure.getClass().getSimpleName());
        return line.length() <= REASON ? line : line.substring(0, REASON) + "…";
    }

    private Episode play(Environment environment) throws FailedException, InterruptedException {
        Start start = Start.of(task, ask("open", environment::open), ask("tools", environment::tools),
                new Written(policy.tokenizer(), policy.template(), harmless, generation.stop().tokens()));
        turns.addAll(start.opening());
        try (Conversation conversation = policy.engine().converse(start.ids(),
                new DrawKey(task.index(), sample, 0))) {
            EpisodeEnd end = talk(environment, conversation, start.messages(), start.writer(),
                    start.tools());
            if (replies == 0) {
                throw new FailedException("no reply before the limit of " + end, new IllegalStateException(
                        "a prompt of " + start.ids().length + " tokens"));
            }
            Optional<Score> reward = ask("reward", environment::reward);
            return new Episode(task.index(), sample, List.of(ended(conversation.rollout(), end)), turns, reward,
                    metrics(end, environment));
        }
    }

    /** How conversations become tokens. */
    record Written(Tokenizer tokenizer, ChatTemplate template, HarmlessText harmless, Set<Integer> ends) {}

    /**
     * The beginning of an episode.
     *
     * @param opening messages of the environment
     * @param messages of the task and the environment
     * @param tools the row's tools, or the environment's if the row has none
     */
    record Start(List<Message> opening, List<Message> messages, List<?> tools, TurnWriter writer, int[] ids) {
        static Start of(Task task, List<Message> opened, List<ToolSpec> environmentTools, Written form) {
            List<Message> opening = opened.stream().map(form.harmless()::of).toList();
            List<?> tools = task.tools().isEmpty()
                    ? environmentTools.stream().map(tool -> tool.harmless(form.harmless()).json()).toList()
                    : task.tools();
            List<Message> messages = Episode.joined(task.messages(), opening);
            UnwrittenTools.check(form.template(), messages, tools);
            TurnWriter writer = new TurnWriter(form.tokenizer(), form.template().withVariables(task.variables()), tools,
                    form.ends());
            return new Start(opening, messages, tools, writer, opening.isEmpty() && tools.equals(task.tools())
                    ? task.promptIds()
                    : writer.prompt(messages));
        }
    }

    /** The completion without turns that no reply follows. If a limit has ended the episode, it is truncated. */
    private Rollout ended(Rollout all, EpisodeEnd end) {
        int[] observed = all.observed();
        int[] ids = all.completionIds();
        if (observed.length > 0 && observed[observed.length - 1] == ids.length) {
            ids = Arrays.copyOf(ids, observed[observed.length - 2]);
            observed = Arrays.copyOf(observed, observed.length - 2);
        }
        return new Rollout(all.prompt(), all.sample(), all.promptIds(), ids, all.logProbs(), all.policyLogProbs(),
                all.supports(), end.truncated() ? StopReason.LENGTH : all.stop(), all.text(), observed, all.versions());
    }

    private Map<String, Double> metrics(EpisodeEnd end, Environment environment) {
        Map<String, Double> metrics = new LinkedHashMap<>();
        metrics.put("episodes/turns", (double) replies);
        metrics.put("tools/call_frequency", (double) calls);
        metrics.put("tools/failures", (double) failures);
        for (EpisodeEnd each : EpisodeEnd.values()) { metrics.put(each.metric(), each == end ? 1.0 : 0.0); }
        metrics.putAll(environment.metrics());
        return metrics;
    }

    private EpisodeEnd talk(Environment environment, Conversation conversation, List<Message> prompt, TurnWriter writer,
            List<?> tools) throws FailedException, InterruptedException {
        ReplyDecoder decoder = new ReplyDecoder(policy.tokenizer(), policy.template().replyFormat()).withTools(tools);
        int room = generation.maxNewTokens();
        List<Message> all = new ArrayList<>(prompt);
        while (true) {
            if (replies == limits.turns()) { return EpisodeEnd.TURNS; }
            Optional<Rollout> written = reply(conversation, room);
            if (written.isEmpty()) { return timeLeft() <= 0 ? EpisodeEnd.TIME : EpisodeEnd.TOKENS; }
            Rollout reply = written.get();
            replies++;
            room -= reply.completionIds().length;
            ReplyParts parts = decoder.read(reply);
            boolean cut = reply.stop() == StopReason.LENGTH;
            Message message = parts.toMessage(calls);
            // a broken call that gets no error must not look like the episode's answer
            boolean hidden = parts.isMalformed() && (cut || calls == limits.calls());
            turns.add(hidden ? Message.assistant("").withReasoning(parts.reasoning()) : message);
            all.add(message);
            if (parts.isMalformed()) { report(environment, parts.problem().orElseThrow()); }
            if (cut) { return EpisodeEnd.TOKENS; }
            List<Message> answers = new ArrayList<>();
            Optional<EpisodeEnd> end = answer(environment, parts, !tools.isEmpty(), answers);
            turns.addAll(answers);
            if (end.isPresent()) { return end.get(); }
            int[] next = writer.between(all, answers, reply.completionIds()[reply.completionIds().length - 1]);
            room -= next.length;
            if (room < Math.max(1, generation.support().minNewTokens())) { return EpisodeEnd.TOKENS; }
            conversation.append(next);
            all.addAll(answers);
        }
    }

    /** The next reply; empty if there is no time or no room for it. */
    private Optional<Rollout> reply(Conversation conversation, int room) throws InterruptedException {
        long time = timeLeft();
        if (time <= 0) { return Optional.empty(); }
        GenerationConfig config = new GenerationConfig(room, 1, generation.sampling(), generation.stop(),
                generation.support(), Math.min(room, generation.shortestLimit()));
        try {
            return Optional.of(conversation.reply(config, token -> {}).get(time, TimeUnit.NANOSECONDS));
        } catch (TimeoutException late) {
            return Optional.empty();
        } catch (ModelException full) { // the conversation has reached the context length
            if (replies == 0) { throw full; }
            return Optional.empty();
        } catch (ExecutionException failed) {
            if (failed.getCause() instanceof RuntimeException unchecked) { throw unchecked; }
            throw new IllegalStateException(failed.getCause());
        }
    }

    private long timeLeft() { return limits.time().toNanos() - (System.nanoTime() - begun); }

    /**
     * Executes the calls of a reply, or passes its text to the environment.
     *
     * @param answers receives the results
     */
    private Optional<EpisodeEnd> answer(Environment environment, ReplyParts parts, boolean hasTools,
            List<Message> answers) throws FailedException, InterruptedException {
        if (parts.isMalformed()) {
            String error = harmless.of(error(parts.problem().orElseThrow()));
            if (!hasTools) {
                answers.add(Message.user(error));
                return Optional.empty();
            }
            if (calls == limits.calls()) { return Optional.of(EpisodeEnd.CALLS); }
            failures++;
            answers.add(result("", error));
            return Optional.empty();
        }
        if (parts.calls().isEmpty()) {
            Observation observation = ask("reply", () -> environment.reply(parts.text().strip()));
            if (observation.done()) { return Optional.of(EpisodeEnd.ANSWER); }
            answers.add(Message.user(text(observation)));
            return Optional.empty();
        }
        for (Message.Call call : parts.calls()) {
            if (calls == limits.calls()) { return Optional.of(EpisodeEnd.CALLS); }
            Observation observation = call(environment, ToolCall.of(call));
            answers.add(result(call.name(), text(observation)));
            if (observation.done()) { return Optional.of(EpisodeEnd.DONE); }
        }
        return Optional.empty();
    }

    private void report(Environment environment, String problem) throws FailedException, InterruptedException {
        ask("malformed", () -> {
            environment.malformed(problem);
            return true;
        });
    }

    /** The result of a call, or its error. */
    private Observation call(Environment environment, ToolCall call) throws FailedException, InterruptedException {
        try {
            return TimedCalls.call(call.name(), limits.callTime(), () -> environment.call(call));
        } catch (InterruptedException stopped) {
            throw stopped;
        } catch (TimedCalls.HangingException hangs) {
            throw new FailedException("a tool call hangs: " + hangs.getMessage(), hangs);
        } catch (Exception failure) {
            failures++;
            if (!(failure instanceof ToolMethod.Mistake)) {
                log.add("tool " + call.name() + " failed", reason(failure), failure);
            }
            // servers often explain an error after its first line
            String message = Objects.requireNonNullElse(failure.getMessage(), "").strip();
            return Observation.of(error(message.isEmpty() ? reason(failure) : message));
        }
    }

    private String text(Observation observation) { return harmless.of(limits.cut(observation.text())); }

    private static String error(String reason) { return ArgType.text(Map.of("error", reason)); }

    /** The message with the result of the next call. */
    private Message result(String tool, String text) {
        Map<String, Object> extras = new LinkedHashMap<>();
        extras.put("tool_call_id", Message.Call.id(calls++));
        if (!tool.isEmpty()) { extras.put("name", tool); }
        return new Message(Role.TOOL, text, extras);
    }
}
