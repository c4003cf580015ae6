package dev.hone.spring;

import static dev.hone.spring.HoneProperties.use;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.tensor.ComputeDType;

/** Opens and closes the models that the properties name. */
final class OpenModels implements AutoCloseable {
    private final Map<String, LocalModel> models = new TreeMap<>();
    private final Map<String, LocalClassifier> classifiers = new TreeMap<>();
    private final int threads;

    OpenModels(HoneProperties properties) {
        threads = properties.threads();
        try {
            properties.models().forEach((name, model) -> models.put(name, open("hone.models." + name, model)));
            properties.classifiers()
                    .forEach((name, model) -> classifiers.put(name, open("hone.classifiers." + name, model)));
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    private LocalModel open(String prefix, HoneProperties.Model properties) {
        ModelLoader loader = loader(prefix, properties.location(), properties.device(), properties.dtype())
                .quantisation(properties.quantisation()).drafts(properties.drafts());
        use(prefix + ".max-waiting", properties.maxWaiting(), loader::maxWaiting);
        LocalModel model = use(prefix + ".location", properties.location(), _ -> loader.languageModel());
        if (model.template().isEmpty()) {
            Log.notice(Notice.warning("model", "the model of " + prefix + ".location has no chat template, so it can"
                    + " only continue texts: use an instruction model, or train this one with a chat template"));
        }
        return model;
    }

    private LocalClassifier open(String prefix, HoneProperties.Classifier properties) {
        ModelLoader loader = loader(prefix, properties.location(), properties.device(), properties.dtype())
                .quantisation(properties.quantisation());
        return use(prefix + ".location", properties.location(), _ -> loader.classifier());
    }

    private ModelLoader loader(String prefix, String location, String device, ComputeDType dtype) {
        ModelLoader loader = use(prefix + ".location", location, OpenModels::loader).dtype(dtype);
        use("hone.threads", threads, loader::threads);
        return use(prefix + ".device", device, loader::device);
    }

    private static ModelLoader loader(String location) {
        if (location.isBlank()) {
            throw new IllegalArgumentException("it is missing, expected a folder, a name on the hub or classpath:PATH");
        }
        return location.startsWith(ClassPathModels.PREFIX)
                ? ModelLoader.of(ClassPathModels.path(location.substring(ClassPathModels.PREFIX.length())))
                : ModelLoader.of(location);
    }

    Map<String, LocalModel> models() { return models; }

    Map<String, LocalClassifier> classifiers() { return classifiers; }

    boolean areOpen() {
        return models.values().stream().allMatch(LocalModel::isOpen)
                && classifiers.values().stream().allMatch(LocalClassifier::isOpen);
    }

    /** The state of each model, for the health endpoint. */
    Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        models.forEach((name, model) -> details.put("models." + name,
                Map.of("open", model.isOpen(), "waiting", model.load().waiting(), "running", model.load().running())));
        classifiers.forEach((name, model) -> details.put("classifiers." + name, Map.of("open", model.isOpen())));
        return details;
    }

    @Override public void close() {
        models.values().forEach(LocalModel::close);
        classifiers.values().forEach(LocalClassifier::close);
    }
}
