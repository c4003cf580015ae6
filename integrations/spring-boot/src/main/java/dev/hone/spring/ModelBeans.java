package dev.hone.spring;

import module java.base;
import dev.hone.config.HoneException;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.chat.ReplyOptions;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.Recorder;
import io.micrometer.observation.ObservationRegistry;
import org.springframework.ai.chat.model.ChatModel;
import org.springframework.ai.chat.observation.ChatModelObservationConvention;
import org.springframework.ai.model.tool.ToolCallingManager;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.beans.factory.support.AutowireCandidateQualifier;
import org.springframework.beans.factory.support.BeanDefinitionRegistry;
import org.springframework.beans.factory.support.RootBeanDefinition;
import org.springframework.context.annotation.ImportBeanDefinitionRegistrar;
import org.springframework.core.ResolvableType;
import org.springframework.core.env.Environment;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/** Declares the beans of each model in the properties. The model's name is their qualifier. */
final class ModelBeans implements ImportBeanDefinitionRegistrar {
    private final Environment environment;
    private final BeanFactory beans;
    private final ClassLoader classes;

    ModelBeans(Environment environment, BeanFactory beans, ClassLoader classes) {
        this.classes = classes;
        this.environment = environment;
        this.beans = beans;
    }

    @Override public void registerBeanDefinitions(AnnotationMetadata source, BeanDefinitionRegistry registry) {
        HoneProperties properties = HoneProperties.of(environment);
        properties.classifiers().forEach((name, model) -> declare(registry, name, "Classifier", LocalClassifier.class,
                model.candidate() != null, () -> Objects.requireNonNull(open().classifiers().get(name))));
        properties.models().forEach((name, model) -> {
            Supplier<ModelSplit<LocalModel>> opened = () -> Objects.requireNonNull(open().models().get(name));
            declare(registry, name, "LocalModel", LocalModel.class, model.candidate() != null, opened);
            if (hasChatModel(model) && isPresent("org.springframework.ai.chat.model.ChatModel")) {
                if (!isPresent("org.springframework.ai.model.tool.StructuredOutputChatOptions")) {
                    throw new HoneException("this version of Spring AI has no options for structured output, expected"
                            + " 1.1.2 or newer: update spring-ai-bom, or set hone.models." + name
                            + ".chat-model=false");
                }
                registry.registerBeanDefinition(name + "ChatModel", ChatBeans.of(name, model, opened, beans));
            }
        });
    }

    /** Declares the split of a model's versions, and its current version. The latter warns if it bypasses a candidate. */
    private static <T> void declare(BeanDefinitionRegistry registry, String name, String suffix, Class<T> type,
            boolean hasCandidate, Supplier<ModelSplit<T>> opened) {
        RootBeanDefinition split = bean(name, ModelSplit.class, opened::get);
        split.setTargetType(ResolvableType.forClassWithGenerics(ModelSplit.class, type));
        registry.registerBeanDefinition(name + suffix + "Split", split);
        RootBeanDefinition current = bean(name, type, () -> {
            if (hasCandidate) {
                Log.notice(Notice.warning("unused_setting", "the bean " + name + suffix + " sends no requests to the"
                        + " candidate of " + name + ": inject ModelSplit<" + type.getSimpleName() + "> instead"));
            }
            return opened.get().sides().getFirst().model();
        });
        if (hasCandidate) { current.setLazyInit(true); }
        registry.registerBeanDefinition(name + suffix, current);
    }

    /** The model's own property has priority over Spring AI's choice of a provider. */
    private boolean hasChatModel(HoneProperties.Model model) {
        return Objects.requireNonNullElseGet(model.chatModel(), () -> HoneChatModel.PROVIDER
                .equalsIgnoreCase(environment.getProperty("spring.ai.model.chat", HoneChatModel.PROVIDER).strip()));
    }

    private OpenModels open() { return beans.getBean(OpenModels.class); }

    private boolean isPresent(String type) { return ClassUtils.isPresent(type, classes); }

    private static <T> RootBeanDefinition bean(String name, Class<T> type, Supplier<T> instance) {
        RootBeanDefinition bean = new RootBeanDefinition(type, instance);
        bean.addQualifier(new AutowireCandidateQualifier(Qualifier.class, name));
        bean.setDependsOn(HoneAutoConfiguration.MODELS);
        return bean;
    }

    /** Loaded only if the application has Spring AI. */
    private static final class ChatBeans {
        static RootBeanDefinition of(String name, HoneProperties.Model properties,
                Supplier<ModelSplit<LocalModel>> opened, BeanFactory beans) {
            return bean(name, ChatModel.class, () -> {
                ObservationRegistry observations = beans.getBeanProvider(ObservationRegistry.class)
                        .getIfUnique(() -> ObservationRegistry.NOOP);
                ReplyOptions defaults = defaults("hone.models." + name, properties);
                ToolCallingManager tools = beans.getBeanProvider(ToolCallingManager.class)
                        .getIfUnique(() -> ToolCallingManager.builder().observationRegistry(observations).build());
                ModelSplit<HoneChatModel> split = opened.get()
                        .map(side -> new HoneChatModel(side.model(), name, defaults,
                                tools, observations,
                                beans.getBeanProvider(ChatModelObservationConvention.class).getIfUnique()));
                Recorder recorder = beans.getBeanProvider(Recorder.class).getIfUnique();
                if (split.sides().size() > 1) { return new SplitChatModel(split, recorder); }
                ModelSplit.Side<HoneChatModel> only = split.choose();
                return recorder == null ? only.model() : new RecordingChatModel(only.model(), recorder, only.version());
            });
        }

        private static ReplyOptions defaults(String prefix, HoneProperties.Model properties) {
            ReplyOptions options = ReplyOptions.DEFAULT;
            if (properties.maxTokens() != null) {
                options = options.withMaxTokens(atLeast(1, prefix + ".max-tokens", properties.maxTokens()));
            }
            return properties.temperature() == null
                    ? options
                    : options.withTemperature(atLeast(0, prefix + ".temperature", properties.temperature()));
        }

        private static <N extends Number> N atLeast(int least, String property, N number) {
            return HoneProperties.use(property, number, value -> {
                if (Double.isFinite(value.doubleValue()) && value.doubleValue() >= least) { return value; }
                throw new IllegalArgumentException("expected a number of at least " + least);
            });
        }
    }
}
