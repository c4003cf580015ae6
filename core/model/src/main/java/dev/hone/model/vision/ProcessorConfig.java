package dev.hone.model.vision;

import module java.base;
import dev.hone.config.io.TryParse;
import dev.hone.model.AdapterFolder;
import dev.hone.model.HubConfig;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.text.Pixels.Filter;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.tokenizer.Vocabulary;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The settings of a model's image processor: {@code image_processor} in {@code processor_config.json}, or else
 * {@code preprocessor_config.json}.
 *
 * @param model the whole configuration of the model
 */
public record ProcessorConfig(HubConfig values, HubConfig model, Vocabulary vocabulary) {
    static final List<Double> HALF = List.of(0.5, 0.5, 0.5);
    static final List<Double> CLIP_MEAN = List.of(0.48145466, 0.4578275, 0.40821073);
    static final List<Double> CLIP_DEVIATION = List.of(0.26862954, 0.26130258, 0.27577711);
    private static final String NESTED = "image_processor";
    private static final String OUTER_FILE = "processor_config.json";
    private static final String FILE = "preprocessor_config.json";

    /**
     * The image processor of a model; empty if the model reads only text, or if the folder has no settings for one.
     *
     * @param folder has the files of tokenizer and processor
     * @param changes other values for keys of the file, as JSON; a dot leads into an object
     * @throws ModelException for a change that the processor does not read
     */
    public static Optional<ImageProcessor> open(Path model, Path folder, Vocabulary vocabulary,
            Map<String, String> changes) {
        Optional<HubConfig> config = namesProcessor(folder) ? seeing(model) : Optional.empty();
        Optional<Path> found = config
                .flatMap(modelConfig -> file(folder).or(() -> modelConfig.folder().flatMap(ProcessorConfig::file)));
        if (config.isEmpty() || found.isEmpty()) {
            if (changes.isEmpty()) { return Optional.empty(); }
            throw new ModelException("image_processor is " + changes + ", but the model reads only text: remove it");
        }
        Path file = found.get();
        HubConfig values = HubConfig.of(settings(changed(file, changes)),
                file + (changes.isEmpty() ? "" : " or image_processor"));
        ImageProcessor processor = VisionFamilies.processor(config.get(),
                new ProcessorConfig(values, config.get().wrapper().orElseThrow(), vocabulary));
        for (String key : changes.keySet()) {
            if (!values.wasAsked(key)) {
                throw new ModelException("image_processor names " + key + ", which the processor of this model does not"
                        + " read: docs/data.md#images lists the keys");
            }
        }
        return Optional.of(processor);
    }

    /**
     * The processor's file of a folder with changes, by its name; empty without changes. A trained model gets it, so
     * that it sees images as in its training.
     */
    public static Map<String, byte[]> changedFiles(Path folder, Map<String, String> changes) {
        return changes.isEmpty()
                ? Map.of()
                : file(folder).stream().collect(Collectors
                        .toMap(file -> file.getFileName().toString(), file -> HubFolder.json(changed(file, changes))));
    }

    /** An adapter may have a tokenizer that names a processor, while only its base has the processor's files. */
    private static boolean namesProcessor(Path folder) {
        Path tokenizer = folder.resolve("tokenizer_config.json");
        return file(folder).isPresent() || AdapterFolder.isAdapter(folder) && Files.isRegularFile(tokenizer)
                && HubConfig.readFile(tokenizer).has("processor_class");
    }

    private static Optional<HubConfig> seeing(Path model) {
        try {
            return Optional.of(HubConfig.read(AdapterFolder.weights(model))).filter(VisionFamilies::sees);
        } catch (ModelException onlyText) { // a folder with a tokenizer needs no model
            return Optional.empty();
        }
    }

    private static Optional<Path> file(Path folder) {
        return Optional.of(folder.resolve(OUTER_FILE))
                .filter(file -> Files.isRegularFile(file) && HubConfig.readFile(file).has(NESTED))
                .or(() -> Optional.of(folder.resolve(FILE)).filter(Files::isRegularFile));
    }

    private static ObjectNode settings(ObjectNode file) {
        return file.get(NESTED) instanceof ObjectNode nested ? nested : file;
    }

    private static ObjectNode changed(Path file, Map<String, String> changes) {
        ObjectNode json = HubConfig.readFile(file).json();
        changes.forEach((key, text) -> {
            int dot = key.indexOf('.');
            ObjectNode parent = dot < 0 ? settings(json) : settings(json).withObjectProperty(key.substring(0, dot));
            parent.set(key.substring(dot + 1), value(text));
            // these older keys would hide the change
            if (key.equals("size.longest_edge")) { settings(json).remove("max_pixels"); }
            if (key.equals("size.shortest_edge")) { settings(json).remove("min_pixels"); }
        });
        return json;
    }

    private static JsonNode value(String text) {
        return TryParse.json(JsonMapper.shared(), text).orElseGet(() -> JsonMapper.shared().stringNode(text));
    }

    /** The token whose id is in a key of the model's configuration. */
    String token(int otherwise, String... keys) {
        return vocabulary.token(id(otherwise, keys)).orElse("<token " + id(otherwise, keys) + ">");
    }

    int id(int otherwise, String... keys) { return model.wholeNumber(model.named(keys), otherwise); }

    /** A side in an object such as {@code size}. Older files have one number instead of the object. */
    int side(String key, String side, int otherwise) {
        return values.json().path(key).isNumber() ? values.count(key) : values.count(key + "." + side, otherwise);
    }

    Filter filter(Filter otherwise) {
        return values.optionalCount("resample").map(code -> switch (code) {
            case 1 -> Filter.LANCZOS;
            case 2 -> Filter.BILINEAR;
            case 3 -> Filter.BICUBIC;
            default -> throw values.wrong("resample", code, "1 (Lanczos), 2 (bilinear) or 3 (bicubic)");
        }).orElse(otherwise);
    }

    /** As {@link ImageProcessor#mean}. */
    List<Double> mean(List<Double> otherwise) { return inBytes("image_mean", otherwise, 0); }

    List<Double> deviation(List<Double> otherwise) { return inBytes("image_std", otherwise, 1); }

    private List<Double> inBytes(String key, List<Double> otherwise, double neutral) {
        double factor = values.flag("do_rescale", true) ? values.positive("rescale_factor", 1 / 255.0) : 1;
        JsonNode given = values.has(key) ? values.json().path(key) : JsonMapper.shared().valueToTree(otherwise);
        boolean normalises = values.flag("do_normalize", true);
        return IntStream.range(0, 3).mapToObj(channel -> given.isArray() ? given.path(channel) : given).map(value -> {
            if (!value.isNumber()) { throw values.wrong(key, given, "three numbers"); }
            return (normalises ? value.doubleValue() : neutral) / factor;
        }).toList();
    }
}
