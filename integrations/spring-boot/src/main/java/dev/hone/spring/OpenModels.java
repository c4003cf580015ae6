package dev.hone.spring;

import static dev.hone.spring.HoneProperties.use;

import module java.base;
import dev.hone.config.io.Log;
import dev.hone.config.io.Notice;
import dev.hone.config.io.TryParse;
import dev.hone.rollout.chat.LocalModel;
import dev.hone.rollout.pick.BestOf;
import dev.hone.runtime.LocalClassifier;
import dev.hone.runtime.ModelLoader;
import dev.hone.runtime.ModelSplit;
import dev.hone.runtime.ModelVersion;
import dev.hone.runtime.Recorder;
import dev.hone.tensor.ComputeDType;
import org.jspecify.annotations.Nullable;

/** Opens and closes the models that the properties name. */
final class OpenModels implements AutoCloseable {
    private final Map<String, ModelSplit<LocalModel>> models = new TreeMap<>();
    private final Map<String, ModelSplit<LocalClassifier>> classifiers = new TreeMap<>();
    private final List<Runnable> closers = new ArrayList<>();
    private final int threads;

    /** Opens the model at a location. */
    private interface Opener<T> {
        /** @param property that has the location */
        T open(String property, String location);
    }

    OpenModels(HoneProperties properties) {
        threads = properties.threads();
        try {
            properties.models().forEach((name, model) -> {
                String prefix = "hone.models." + name;
                models.put(name, new Versions<>(prefix, name, (key, place) -> open(prefix, model, key, place),
                        LocalModel::folder).open(model.location(), model.version(), model.candidate()));
            });
            properties.classifiers().forEach((name, model) -> {
                String prefix = "hone.classifiers." + name;
                classifiers.put(name, new Versions<>(prefix, name, (key, place) -> open(prefix, model, key, place),
                        LocalClassifier::folder).open(model.location(), model.version(), model.candidate()));
            });
        } catch (RuntimeException failure) {
            close();
            throw failure;
        }
    }

    /** Opens the versions below one name. */
    private record Versions<T>(String prefix, String name, Opener<T> opener, Function<T, Path> folder) {
        ModelSplit<T> open(String location, String version, HoneProperties.@Nullable Candidate candidate) {
            ModelSplit.Side<T> current = side(prefix, location, version);
            ModelSplit<T> alone = ModelSplit.of(current.model(), current.version());
            if (candidate == null) { return alone; }
            use(prefix + ".candidate.share", candidate.share(), ModelSplit::requireShare);
            ModelSplit.Side<T> second = side(prefix + ".candidate", candidate.location(), candidate.version());
            return use(prefix + ".candidate.version", second.version().version(),
                    _ -> alone.withCandidate(second.model(), second.version(), candidate.share()));
        }

        private ModelSplit.Side<T> side(String key, String location, String named) {
            T model = opener.open(key + ".location", location);
            ModelVersion version = use(key + ".location", location, _ -> ModelVersion.of(name, folder.apply(model)));
            if (TryParse.path(location).filter(Files::exists).isEmpty()) { version = version.withLocation(location); }
            if (!named.isBlank()) { version = version.withVersion(named.strip()); }
            Log.notice(Notice.info(key + " is " + version.location() + ", version " + version.version()));
            return new ModelSplit.Side<>(model, version);
        }
    }

    private LocalModel open(String prefix, HoneProperties.Model properties, String key, String location) {
        ModelLoader loader = loader(prefix, key, location, properties.device(), properties.dtype())
                .quantisation(properties.quantisation()).drafts(properties.drafts());
        use(prefix + ".max-waiting", properties.maxWaiting(), loader::maxWaiting);
        int candidates = use(prefix + ".best-of", Objects.requireNonNullElse(properties.bestOf(),
                properties.rewardModel().isBlank() ? 1 : BestOf.USUAL_CANDIDATES), count -> checked(count, properties));
        if (!properties.rewardModel().isBlank()) {
            use(prefix + ".reward-model", properties.rewardModel(), place -> loader.bestOf(candidates, located(place)));
        }
        LocalModel model = use(key, location, _ -> loader.languageModel());
        closers.add(model::close);
        if (model.template().isEmpty()) {
            Log.notice(Notice.warning("model", "the model of " + key + " has no chat template, so it can"
                    + " only continue texts: use an instruction model, or train this one with a chat template"));
        }
        return model;
    }

    private static int checked(int candidates, HoneProperties.Model properties) {
        if (candidates < 1 || candidates > properties.maxWaiting()) {
            throw new IllegalArgumentException("expected 1 to max-waiting, " + properties.maxWaiting());
        }
        if (candidates > 1 && properties.rewardModel().isBlank()) {
            throw new IllegalArgumentException("no model picks among the candidates: set reward-model too");
        }
        return candidates;
    }

    private LocalClassifier open(String prefix, HoneProperties.Classifier properties, String key, String location) {
        ModelLoader loader = loader(prefix, key, location, properties.device(), properties.dtype())
                .quantisation(properties.quantisation());
        LocalClassifier model = use(key, location, _ -> loader.classifier());
        closers.add(model::close);
        return model;
    }

    private ModelLoader loader(String prefix, String key, String location, String device, ComputeDType dtype) {
        ModelLoader loader = use(key, location, OpenModels::loader).dtype(dtype);
        use("hone.threads", threads, loader::threads);
        return use(prefix + ".device", device, loader::device);
    }

    private static ModelLoader loader(String location) {
        if (location.isBlank()) {
            throw new IllegalArgumentException("it is missing, expected a folder, a name on the hub or classpath:PATH");
        }
        return ModelLoader.of(located(location));
    }

    private static String located(String location) {
        return location.startsWith(ClassPathModels.PREFIX)
                ? ClassPathModels.path(location.substring(ClassPathModels.PREFIX.length())).toString()
                : location;
    }

    Map<String, ModelSplit<LocalModel>> models() { return models; }

    Map<String, ModelSplit<LocalClassifier>> classifiers() { return classifiers; }

    /** All versions of some models. */
    static <T> List<ModelSplit.Side<T>> sides(Map<String, ModelSplit<T>> splits) {
        return splits.values().stream().flatMap(split -> split.sides().stream()).toList();
    }

    List<ModelVersion> versions() {
        return Stream.concat(sides(models).stream(), sides(classifiers).stream()).map(ModelSplit.Side::version)
                .toList();
    }

    /** Tells a recorder the version behind each name that has only one. */
    void register(Recorder recorder) {
        versions().stream().collect(Collectors.groupingBy(ModelVersion::name)).values().stream()
                .filter(versions -> versions.size() == 1).forEach(versions -> recorder.register(versions.getFirst()));
    }

    boolean areOpen() {
        return sides(models).stream().allMatch(side -> side.model().isOpen())
                && sides(classifiers).stream().allMatch(side -> side.model().isOpen());
    }

    /** The version and state of each model, for the health endpoint. */
    Map<String, Object> details() {
        Map<String, Object> details = new LinkedHashMap<>();
        models.forEach((name, split) -> describe("models." + name, split, details,
                model -> Map.of("open", model.isOpen(), "waiting", model.load().waiting(), "running",
                        model.load().running())));
        classifiers.forEach(
                (name, split) -> describe("classifiers." + name, split, details,
                        model -> Map.of("open", model.isOpen())));
        return details;
    }

    private static <T> void describe(String key, ModelSplit<T> split, Map<String, Object> details,
            Function<T, Map<String, Object>> state) {
        for (int i = 0; i < split.sides().size(); i++) {
            ModelSplit.Side<T> side = split.sides().get(i);
            Map<String, Object> values = new TreeMap<>(state.apply(side.model()));
            values.put("version", side.version().version());
            values.put("location", side.version().location());
            if (i > 0) { values.put("share", split.share()); }
            details.put(i > 0 ? key + ".candidate" : key, values);
        }
    }

    @Override public void close() { closers.forEach(Runnable::run); }
}
