package dev.hone.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.rollout.RequestEvents.Outcome;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.Recorder;
import dev.hone.tensor.ComputeDType;
import dev.hone.tensor.Scope;
import java.lang.management.ManagementFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.prompt.ChatOptions;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.ai.model.tool.ToolCallingManager;

/**
 * 3,000 requests to a chat model from 32 threads, or as many as {@code -Dhone.requests} says. Every tenth is cancelled,
 * and every tenth is also classified.
 */
@Tag("slow")
class ManyRequestsTest {
    private static final int THREADS = 32;
    private static final int PER_ROUND = 1000;
    private static final int ROUNDS = Integer.getInteger("hone.requests", 3000) / PER_ROUND;
    private static final List<String> TEXTS = IntStream.range(0, 47).mapToObj(i -> "ticket " + i * i * 7919).toList();
    /** With few candidates, the rounding in another batch does not change a draw. */
    private static final ChatOptions FEW_TOKENS = ChatOptions.builder().topK(4).build();
    /** Bytes that may remain of a request after the first round. */
    private static final long HEAP_GROWTH = 690;
    private static final long RESIDENT_GROWTH = 17_000;

    private final Map<Outcome, LongAdder> outcomes = new ConcurrentHashMap<>();
    private final Map<String, String> replies = new HashMap<>();
    private final Map<String, Double> probabilities = new HashMap<>();
    private final Map<String, ChatModel> chats = new HashMap<>();
    private LocalClassifier router;
    private Recorder recorder;

    /** @param resident 0 where the system does not tell it */
    private record Memory(long tensors, long heap, long resident) {}

    @Test
    void noAnswerIsWrongOrLostAndMemoryStaysLevel(@TempDir Path folder) throws Exception {
        try (LocalModel model = ModelLoader.of(TinyModels.language(folder.resolve("chat"))).dtype(ComputeDType.FP32)
                .languageModel();
                LocalClassifier classifier = ModelLoader.of(TinyModels.classifier(folder.resolve("router")))
                        .classifier();
                Recorder feedback = Recorder.open(folder.resolve("feedback"));
                ExecutorService threads = Executors.newFixedThreadPool(THREADS)) {
            router = classifier;
            recorder = feedback;
            for (String text : TEXTS) { // a random model repeats itself, so each text gets another seed
                ReplyOptions options = ReplyOptions.DEFAULT.withMaxTokens(6).withTemperature(1).withSeed(chats.size());
                chats.put(text, new RecordingChatModel(
                        new HoneChatModel(model, "tiny", options, ToolCallingManager.builder().build()), recorder));
                replies.put(text, text(chats.get(text).call(new Prompt(text, FEW_TOKENS))));
                probabilities.put(text, router.probabilities(text).get("c0"));
            }
            assertThat(Set.copyOf(replies.values())).as("swapped answers would show")
                    .hasSizeGreaterThan(TEXTS.size() / 2);
            model.freeMemory(); // waits for the engine's last step
            model.events().add(ended -> outcomes.computeIfAbsent(ended.outcome(), _ -> new LongAdder()).increment());

            List<Memory> memory = new ArrayList<>();
            for (int round = 1; round <= ROUNDS; round++) {
                for (Future<Object> request : threads.invokeAll(
                        IntStream.range(0, PER_ROUND).mapToObj(i -> Executors.callable(() -> request(i))).toList())) {
                    request.get();
                }
                long sent = (long) round * PER_ROUND;
                await().until(() -> outcomes.values().stream().mapToLong(LongAdder::sum).sum() == sent
                        && model.load().running() + model.load().waiting() == 0);
                model.freeMemory();
                memory.add(memory());
            }
            System.out.println(outcomes + " " + memory);
            assertThat(outcomes).containsOnlyKeys(Outcome.ANSWERED, Outcome.CANCELLED);
            assertThat(recorder.failures()).isZero();
            Memory warm = memory.getFirst();
            int later = (ROUNDS - 1) * PER_ROUND;
            assertThat(memory.getLast().tensors()).isEqualTo(warm.tensors());
            // A leak raises the heap in every round. A single reading can be a megabyte too high.
            assertThat(IntStream.range(1, ROUNDS).mapToObj(i -> memory.get(i).heap() - memory.get(i - 1).heap()))
                    .anyMatch(growth -> growth < PER_ROUND * HEAP_GROWTH);
            assertThat(memory.getLast().resident()).isLessThan(warm.resident() + later * RESIDENT_GROWTH);
        }
    }

    private void request(int index) {
        String text = TEXTS.get(index % TEXTS.size());
        ChatModel chat = chats.get(text);
        if (index % 10 == 0) {
            Prompt longer = new Prompt(text, ChatOptions.builder().maxTokens(100).build());
            assertThat(chat.stream(longer).blockFirst()).isNotNull();
        } else if (index % 2 == 0) {
            assertThat(chat.stream(new Prompt(text, FEW_TOKENS)).map(ManyRequestsTest::text).reduce(String::concat)
                    .block()).isEqualTo(replies.get(text));
        } else {
            ChatResponse response = chat.call(new Prompt(text, FEW_TOKENS));
            assertThat(text(response)).isEqualTo(replies.get(text));
            assertThat(recorder.contains(response.getMetadata().getId())).isTrue();
        }
        if (index % 10 == 1) { // calls that are computed together are rounded differently
            assertThat(router.probabilities(text).get("c0")).isCloseTo(probabilities.get(text), within(1e-5));
        }
    }

    private static String text(ChatResponse response) { return response.getResult().getOutput().getText(); }

    private static Memory memory() throws IOException {
        long heap = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) { // only every fourth serial collection removes all dead objects
            System.gc();
            heap = Math.min(heap, ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed());
        }
        Path status = Path.of("/proc/self/status");
        long resident = Files.exists(status)
                ? Files.readAllLines(status).stream().filter(line -> line.startsWith("VmRSS:"))
                        .mapToLong(line -> 1024 * Long.parseLong(line.replaceAll("\\D", ""))).sum()
                : 0;
        return new Memory(Scope.liveHandles(), heap, resident);
    }
}
