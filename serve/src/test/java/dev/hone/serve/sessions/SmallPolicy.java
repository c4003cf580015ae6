package dev.hone.serve.sessions;

import module java.base;
import com.openai.client.OpenAIClient;
import com.openai.client.okhttp.OpenAIOkHttpClient;
import com.openai.models.chat.completions.ChatCompletion;
import com.openai.models.chat.completions.ChatCompletionCreateParams;
import dev.hone.environment.Episode;
import dev.hone.environment.EpisodeLimits;
import dev.hone.environment.Policy;
import dev.hone.environment.Task;
import dev.hone.reward.Score;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.hub.Models;
import dev.hone.rollout.GenerationConfig;
import dev.hone.rollout.PromptTokens;
import dev.hone.rollout.RolloutEngine;
import dev.hone.rollout.StoppingCriteria;
import dev.hone.rollout.sampling.Sampling;
import dev.hone.serve.openai.SmallServer;
import dev.hone.tensor.DType;
import dev.hone.tensor.Device;
import dev.hone.text.Message;
import dev.hone.text.template.ChatTemplate;
import dev.hone.text.tokenizer.Tokenizer;

/** A policy of 25,000 numbers, whose words mean nothing, and agents for it. */
record SmallPolicy(Decoder model, Policy policy) implements AutoCloseable {
    static final int END = 505;
    static final EpisodeLimits LIMITS = new EpisodeLimits(10, 20, 4000, Duration.ofSeconds(30),
            Duration.ofMinutes(10), 8);

    static SmallPolicy open(Path folder) throws IOException {
        SmallServer.folder(folder);
        Tokenizer tokenizer = Tokenizer.load(folder);
        Decoder model = Models.decoder(folder, DType.FLOAT32, Device.CPU);
        RolloutEngine engine = new RolloutEngine(model, tokenizer::decodeWithoutSpecialTokens);
        engine.generate(PromptTokens.of(List.of(new int[]{1})), new GenerationConfig(1, 1, Sampling.GREEDY,
                StoppingCriteria.NEVER)); // some tables are made once
        return new SmallPolicy(model, new Policy(engine, tokenizer,
                ChatTemplate.of(folder, tokenizer.vocabulary(), "chatml").orElseThrow()));
    }

    /** Replies of at most 12 tokens at temperature 1, 200 tokens in an episode. */
    GenerationConfig generation(int samples) {
        return new GenerationConfig(200, samples, Sampling.of(1, 7), StoppingCriteria.at(Set.of(END)));
    }

    Task task(int index, String question) {
        List<Message> messages = List.of(Message.user(question));
        return new Task(index, messages, List.of(), policy.tokenizer().encode(policy.template()
                .render(messages, ChatTemplate.Options.PROMPT).text()), Map.of("answer", "4"), Map.of());
    }

    /** Plays one episode. */
    Episode play(RecordedAgents agents) {
        try (agents) {
            return agents.play(List.of(task(3, "Hi")), policy, generation(1)).getFirst();
        }
    }

    Episode play(Agent agent) { return play(RecordedAgents.start(agent, LIMITS)); }

    static OpenAIClient client(AgentTask task) {
        return OpenAIOkHttpClient.builder().baseUrl(task.baseUrl()).apiKey(task.apiKey()).build();
    }

    /** What an agent does with its client. */
    interface Talk {
        void with(OpenAIClient client) throws Exception;
    }

    /** What an agent does with its client and its task. */
    interface Work {
        void with(OpenAIClient client, AgentTask task) throws Exception;
    }

    static Agent agent(Talk talk, Optional<Score> reward) { return agent((client, task) -> talk.with(client), reward); }

    /** An agent that knows nothing of Hone but a base URL and a key. */
    static Agent agent(Work work, Optional<Score> reward) {
        return task -> {
            OpenAIClient client = client(task);
            try {
                work.with(client, task);
            } finally {
                client.close();
            }
            return reward;
        };
    }

    static ChatCompletionCreateParams.Builder question(String text) {
        return ChatCompletionCreateParams.builder().model("any").maxCompletionTokens(12).addUserMessage(text);
    }

    /** A conversation of several turns with OpenAI's client. */
    static void talk(OpenAIClient client, int turns) {
        ChatCompletionCreateParams params = question("Hi").build();
        for (int turn = 0; turn < turns; turn++) {
            ChatCompletion answer = client.chat().completions().create(params);
            params = params.toBuilder().addMessage(answer.choices().getFirst().message()).addUserMessage("More")
                    .build();
        }
    }

    @Override public void close() { model.close(); }
}
