package dev.hone.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import module java.base;
import dev.hone.rollout.chat.ChatRequest;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.Recorder;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.contextpropagation.ObservationThreadLocalAccessor;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.ai.chat.client.ChatClient;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.model.ChatResponse;
import org.springframework.ai.chat.observation.ChatModelMeterObservationHandler;
import org.springframework.ai.chat.observation.ChatModelObservationContext;
import org.springframework.ai.chat.prompt.Prompt;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.boot.LazyInitializationBeanFactoryPostProcessor;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.FilteredClassLoader;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.context.ApplicationContext;
import org.springframework.util.ReflectionUtils;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

@Tag("slow")
class HoneAutoConfigurationTest {
    private static final ApplicationContextRunner EMPTY = new ApplicationContextRunner()
            .withConfiguration(AutoConfigurations.of(HoneAutoConfiguration.class));

    @TempDir
    private static Path folder;
    private static ApplicationContextRunner both;

    @BeforeAll
    static void models() throws IOException {
        both = EMPTY.withPropertyValues("hone.models.chat.location=" + TinyModels.language(folder.resolve("chat")),
                "hone.models.chat.max-tokens=4", "hone.models.chat.temperature=0",
                "hone.classifiers.router.location=" + TinyModels.classifier(folder.resolve("router")));
        Path weights = TinyModels.language(folder.resolve("damaged")).resolve("model.safetensors");
        Files.write(weights, Arrays.copyOf(Files.readAllBytes(weights), 50_000));
        Files.writeString(TinyModels.classifier(folder.resolve("broken")).resolve("config.json"), "{");
    }

    @Test
    void withoutPropertiesNothingOpens() {
        EMPTY.run(context -> assertThat(context).hasNotFailed().doesNotHaveBean(LocalModel.class)
                .doesNotHaveBean(ChatModel.class).doesNotHaveBean(Recorder.class));
    }

    @Test
    void beansAnswerAndCloseAtShutdown() {
        both.run(context -> {
            LocalModel model = context.getBean(LocalModel.class);
            LocalClassifier router = context.getBean(LocalClassifier.class);
            assertThat(router.answer("a cat")).isIn("c0", "c1", "c2");
            assertThat(context.getBean(ChatModel.class).call(new Prompt("Hi")).getMetadata().getUsage()
                    .getCompletionTokens()).isEqualTo(4);
            context.close();
            assertThatThrownBy(() -> model.answer("Hi")).isInstanceOf(CancellationException.class);
            assertThatThrownBy(() -> router.answer("Hi")).isInstanceOf(IllegalStateException.class);
        });
    }

    @Test
    void aRewardModelPicksTheAnswer() throws IOException {
        String reward = TinyModels.reward(folder.resolve("reward")).toString();
        ChatRequest request = ChatRequest.of("Hi").with(ReplyOptions.DEFAULT.withMaxTokens(4).withTemperature(0));
        both.withPropertyValues("hone.models.chat.reward-model=" + reward, "hone.models.chat.best-of=5")
                .run(context -> {
                    ChatResponse response = context.getBean(ChatModel.class).call(new Prompt("Hi"));
                    assertThat(response.getMetadata().getUsage().getCompletionTokens()).isEqualTo(5 * 4);
                    try (LocalModel model = ModelLoader.of(folder.resolve("chat")).bestOf(5, reward).languageModel()) {
                        assertThat(response.getResults().getFirst().getOutput().getText())
                                .isEqualTo(model.answer(request).text());
                    }
                });
    }

    record User(@Qualifier("second") LocalModel model, ChatModel chat) {}

    @Test
    void theNameSelectsAmongSeveralModels() {
        both.withPropertyValues("hone.models.second.location=" + folder.resolve("chat"),
                "hone.models.second.chat-model=false").withBean(User.class).run(context -> {
                    assertThat(context.getBean(User.class).model()).isSameAs(context.getBean("secondLocalModel"));
                    assertThat(context.getBean(User.class).chat()).isSameAs(context.getBean("chatChatModel"));
                });
    }

    @Test
    void springAiMetersAndHealthAreOptional() {
        both.withClassLoader(new FilteredClassLoader("org.springframework.ai", "io.micrometer",
                "org.springframework.boot.health", "org.springframework.boot.actuate"))
                .run(context -> assertThat(context).hasSingleBean(LocalModel.class).doesNotHaveBean("chatChatModel")
                        .doesNotHaveBean("honeMeters").doesNotHaveBean("honeHealthIndicator"));
    }

    @Test
    void anOlderSpringAiIsNamed() {
        both.withClassLoader(new FilteredClassLoader("org.springframework.ai.model.tool.StructuredOutput"))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("expected 1.1.2 or newer"));
    }

    @Test
    void aModelOpensFromAJar() throws IOException {
        Path jar = folder.resolve("my models.jar");
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar));
                Stream<Path> files = Files.list(folder.resolve("router"))) {
            out.putNextEntry(new JarEntry("models/"));
            out.putNextEntry(new JarEntry("models/router/"));
            StringJoiner index = new StringJoiner("\n");
            for (Path file : files.toList()) {
                index.add(file.getFileName().toString());
                for (String place : List.of("models/router/", "META-INF/hone/built/")) {
                    out.putNextEntry(new JarEntry(place + file.getFileName()));
                    Files.copy(file, out);
                }
            }
            out.putNextEntry(new JarEntry("META-INF/hone/built/files.txt"));
            out.write(index.toString().getBytes(StandardCharsets.UTF_8));
        }
        try (URLClassLoader loader = new URLClassLoader(new URL[]{jar.toUri().toURL()}, getClass().getClassLoader())) {
            both.withClassLoader(loader)
                    .withPropertyValues("hone.classifiers.copied.location=classpath:/models/router/",
                            "hone.classifiers.built.location=classpath:built")
                    .run(context -> assertThat(context.getBeansOfType(LocalClassifier.class).values().stream()
                            .map(each -> each.probabilities("a cat")).toList()).hasSize(3).containsOnly(
                                    context.getBean("routerClassifier", LocalClassifier.class).probabilities("a cat")));
        }
    }

    @Test
    void theFolderOfARunStandsForItsModel() throws IOException {
        Path run = Files.createDirectory(folder.resolve("run"));
        TinyModels.classifier(run.resolve("model"));
        EMPTY.withPropertyValues("hone.classifiers.router.location=" + run)
                .run(context -> assertThat(context).hasSingleBean(LocalClassifier.class));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hone.models.chat.location        | FOLDER/missing          | missing
            hone.models.chat.location        | FOLDER/damaged          | model.safetensors
            hone.models.chat.location        | FOLDER/router           | hone.classifiers
            hone.models.chat.location        | classpath:nothing       | src/main/resources/nothing
            hone.models.chat.location        | ''                      | expected a folder
            hone.classifiers.router.location | FOLDER/broken           | config.json
            hone.classifiers.router.location | FOLDER/chat             | no named classes
            hone.models.chat.device          | tpu                     | cuda
            hone.models.chat.max-waiting     | 0                       | at least 1
            hone.models.chat.best-of         | 4                       | set reward-model
            hone.models.chat.best-of         | 300                     | max-waiting
            hone.models.chat.reward-model    | FOLDER/chat             | no score head
            hone.models.chat.reward-model    | FOLDER/router           | several labels
            hone.models.chat.max-tokens      | 0                       | at least 1
            hone.models.chat.temperature     | -1                      | at least 0
            hone.models.chat.dtype           | fp8                     | fp8
            hone.models.chat.path            | FOLDER/chat             | unbound
            hone.models.chat.candidate.location | FOLDER/missing       | missing
            hone.models.chat.candidate.share | 10                      | from 0 to 1
            hone.recorder.folder             | FOLDER/chat/config.json | config.json
            """)
    void aMistakeStopsTheStartWithTheNameOfItsProperty(String property, String value, String reason) {
        both.withPropertyValues(property + "=" + value.replace("FOLDER", folder.toString())).run(context -> {
            assertThat(context).hasFailed();
            assertThat(Stream.iterate(context.getStartupFailure(), Objects::nonNull, Throwable::getCause)
                    .map(Throwable::getMessage).collect(Collectors.joining("\n"))).contains(property, reason);
        });
    }

    @Test
    void aLazyApplicationStopsToo() {
        EMPTY.withPropertyValues("hone.models.chat.location=" + folder.resolve("damaged"))
                .withInitializer(context -> context
                        .addBeanFactoryPostProcessor(new LazyInitializationBeanFactoryPostProcessor()))
                .run(context -> assertThat(context).getFailure().hasMessageContaining("hone.models.chat.location"));
    }

    @Test
    void healthIsDownIfAModelIsClosed() {
        both.run(context -> {
            assertThat(health(context)).startsWith("UP").contains("models.chat", "classifiers.router");
            context.getBean(LocalClassifier.class).close();
            assertThat(health(context)).startsWith("DOWN");
        });
    }

    /** The indicator's interface depends on the version of Boot. */
    private static String health(ApplicationContext context) {
        Object indicator = context.getBean("honeHealthIndicator");
        return ReflectionUtils
                .invokeMethod(ReflectionUtils.findMethod(indicator.getClass().getInterfaces()[0], "health"),
                        indicator)
                .toString();
    }

    @Test
    void metersCountRequestsWithoutTheirTexts() {
        both.run(context -> {
            MeterRegistry meters = new SimpleMeterRegistry();
            context.getBean(MeterBinder.class).bindTo(meters);
            context.getBean(ChatModel.class).call("secret");
            List.of("secret", "secret").forEach(context.getBean(LocalClassifier.class)::answer);
            await().until(() -> meters.get("hone.tokens").tags("part", "reply").counter().count() == 4);
            assertThat(meters.get("hone.requests").tags("model", "chat", "outcome", "answered").timer().count())
                    .isOne();
            assertThat(meters.get("hone.requests").tags("model", "router", "outcome", "answered").timer().count())
                    .isEqualTo(2);
            assertThat(meters.get("hone.requests.waiting").gauge().value()).isZero();
            assertThat(meters.getMeters()).noneMatch(meter -> meter.getId().toString().contains("secret"));
        });
    }

    @Test
    void theRecorderGetsRedactedTextsAndTheVersions(@TempDir Path feedback) throws IOException {
        both.withPropertyValues("hone.recorder.folder=" + feedback)
                .withBean(Redactor.class, () -> text -> text.replace("Kim", "[name]")).run(context -> {
                    String id = context.getBean(ChatModel.class).call(new Prompt("I am Kim")).getMetadata().getId();
                    assertThat(context.getBean(Recorder.class).rate(id, true)).isTrue();
                    context.getBean(Recorder.class).recordClass("router", "a cat", "c0");
                });
        assertThat(feedback.resolve("records.jsonl")).content().contains("I am [name]").doesNotContain("Kim");
        assertThat(records(feedback)).allMatch(row -> row.path("version").asString().matches("[0-9a-f]{12}"))
                .map(row -> Path.of(row.path("location").asString()))
                .containsExactly(folder.resolve("chat"), folder.resolve("router"));
    }

    private static List<JsonNode> records(Path feedback) throws IOException {
        return Files.readAllLines(feedback.resolve("records.jsonl")).stream().map(JsonMapper.shared()::readTree)
                .toList();
    }

    record Routers(ModelSplit<LocalClassifier> split) {}

    @Test
    void aCandidateGetsItsShareOfTheCallersAndItsOwnMeters(@TempDir Path feedback) {
        both.withPropertyValues("hone.recorder.folder=" + feedback, "hone.models.chat.version=old",
                "hone.models.chat.candidate.location=" + folder.resolve("chat"),
                "hone.models.chat.candidate.version=new",
                "hone.models.chat.candidate.share=0.5", "hone.classifiers.router.candidate.share=1",
                "hone.classifiers.router.candidate.location=" + folder.resolve("router"),
                "hone.classifiers.router.candidate.version=next").withBean(Routers.class).run(context -> {
                    MeterRegistry meters = new SimpleMeterRegistry();
                    context.getBean(MeterBinder.class).bindTo(meters);
                    Recorder recorder = context.getBean(Recorder.class);
                    ChatClient client = ChatClient.create(context.getBean(ChatModel.class));
                    for (int i = 0; i < 16; i++) {
                        int caller = i / 2;
                        ChatClient.ChatClientRequestSpec request = client.prompt()
                                .user(user -> user.text("Hi").metadata(HoneChatModel.CALLER, caller));
                        recorder.rate((i % 2 == 0
                                ? request.call().chatResponse()
                                : request.stream().chatResponse().blockLast())
                                .getMetadata().getId(), true);
                    }
                    Map<String, List<String>> sides = records(feedback).stream()
                            .collect(Collectors.groupingBy(row -> row.path("caller").asString(),
                                    Collectors.mapping(row -> row.path("version").asString(), Collectors.toList())));
                    assertThat(sides.values()).hasSize(8).containsOnly(List.of("old", "old"), List.of("new", "new"));
                    long expected = 2L * Collections.frequency(sides.values(), List.of("new", "new"));
                    assertThat(meters.get("hone.ratings").tags("version", "new", "rating", "good").counter().count())
                            .isEqualTo(expected);
                    await().until(
                            () -> meters.get("hone.requests").tags("version", "new", "outcome", "answered").timer()
                                    .count() == expected);

                    ModelSplit.Side<LocalClassifier> side = context.getBean(Routers.class).split().choose();
                    assertThat(side.model()).isNotSameAs(context.getBean(LocalClassifier.class));
                    recorder.correct(recorder.recordClass(side.version(), "a cat", side.model().answer("a cat")), "c1");
                    assertThat(meters.get("hone.corrections").tags("version", "next").counter().count()).isOne();
                    assertThat(health(context)).contains("classifiers.router.candidate", "version=next", "share=1.0",
                            folder.resolve("router").toString());
                    context.close();
                    assertThat(side.model().isOpen()).isFalse();
                });
    }

    @Test
    void aCandidateWithTheSameFilesNeedsAVersion() {
        both.withPropertyValues("hone.classifiers.router.candidate.location=" + folder.resolve("router"))
                .run(context -> assertThat(
                        context).getFailure().hasMessageContaining("hone.classifiers.router.candidate.version"));
    }

    @ParameterizedTest
    @CsvSource({"hone, '', 1", "openai, '', 0", "none, '', 0", "openai, true, 1", "hone, false, 0"})
    void springAiSelectsTheProvider(String provider, String own, int chatModels) {
        both.withPropertyValues("spring.ai.model.chat=" + provider)
                .withPropertyValues(own.isEmpty() ? new String[0] : new String[]{"hone.models.chat.chat-model=" + own})
                .run(context -> assertThat(context).hasSingleBean(LocalModel.class).getBeans(ChatModel.class)
                        .hasSize(chatModels));
    }

    @Test
    void callsAndStreamsAreObserved() {
        MeterRegistry meters = new SimpleMeterRegistry();
        List<ChatModelObservationContext> seen = new CopyOnWriteArrayList<>();
        ObservationRegistry registry = ObservationRegistry.create();
        registry.observationConfig().observationHandler(new ChatModelMeterObservationHandler(meters))
                .observationHandler(each -> each instanceof ChatModelObservationContext chat && seen.add(chat));
        both.withBean(ObservationRegistry.class, () -> registry).run(context -> {
            ChatModel chat = context.getBean(ChatModel.class);
            String answer = chat.call("Hi");
            Observation parent = Observation.start("request", registry);
            chat.stream("Hi").contextWrite(values -> values.put(ObservationThreadLocalAccessor.KEY, parent))
                    .blockLast();
            assertThat(seen).map(each -> each.getResponse().getResult().getOutput().getText()).containsExactly(answer,
                    answer);
            assertThat(seen.getLast().getParentObservation()).isSameAs(parent);
            assertThat(meters.get("gen_ai.client.token.usage")
                    .tags("gen_ai.system", "hone", "gen_ai.response.model", "chat", "gen_ai.token.type", "output")
                    .counter().count()).isEqualTo(8);
            assertThatThrownBy(() -> chat.call("word ".repeat(3000))).isSameAs(seen.getLast().getError());
        });
    }
}
