package dev.hone.model.family;

import module java.base;
import dev.hone.model.HubConfig;

/**
 * Alternative tensor names in the files of a model folder.
 *
 * @param root a prefix that some files of the family omit
 * @param foreign name prefixes of other heads, which are not loaded
 * @param ignored name endings of buffers in old files, which are not needed
 * @param older name endings with their equivalents in old files
 * @param kept name prefixes of tensors that Hone does not compute with, but saves again with the model
 */
public record StoredNames(String root, List<String> foreign, List<String> ignored, Map<String, String> older,
        List<String> kept, ExpertLayout experts) {
    /** Prefix of the language model's tensors in multimodal models. */
    private static final String TEXT = "language_model.";
    /** The root of the language model in SmolVLM. */
    private static final String TEXT_MODEL = "model.text_model.";
    /** Older files have one more level in the names of a tower. */
    private static final String TOWER = "vision_tower.";
    /** The root in Nemotron's files. */
    private static final String BACKBONE = "backbone.";
    /** The parts for images and sound in multimodal models, and the layers for multi-token prediction. */
    private static final Pattern OTHER_PARTS = Pattern
            .compile("(model\\.)?(vision_tower|vision_model|connector|visual|vision_embedder"
                    + "|multi_modal_projector|mm_projector|embed_vision|audio_tower|embed_audio|mtp)\\..*");

    public StoredNames(String root, List<String> foreign, List<String> ignored, Map<String, String> older) {
        this(root, foreign, ignored, older, List.of(), ExpertLayout.SEPARATE);
    }

    /** Only the regular names. Tensors with the given prefixes are not loaded. */
    public static StoredNames but(List<String> foreign) {
        return new StoredNames("", foreign, List.of(), Map.of());
    }

    /** Finds the name under which the files contain a tensor. */
    public Optional<String> find(String name, Predicate<String> there) {
        return spellings(name).flatMap(spelled -> Stream.concat(Stream.of(spelled), olderNames(spelled)))
                .filter(there).findFirst();
    }

    private Stream<String> spellings(String name) {
        return Stream.of(name, bare(name), TEXT + name, "model." + TEXT + bare(name), BACKBONE + bare(name),
                TEXT_MODEL + bare(name), name.replace("embed_vision.multimodal_embedder.", "embed_vision."),
                name.replace("embed_vision.patch_", "vision_embedder.patch_").replace("embed_vision.pos_",
                        "vision_embedder.pos_"))
                .flatMap(
                        spelled -> spelled.contains(TOWER)
                                ? Stream.of(spelled, spelled.replace(TOWER, TOWER + "vision_model."))
                                : Stream.of(spelled));
    }

    private String bare(String name) { return name.startsWith(root) ? name.substring(root.length()) : name; }

    private Stream<String> olderNames(String name) {
        return older.entrySet().stream().filter(entry -> name.endsWith(entry.getKey()))
                .map(entry -> name.substring(0, name.length() - entry.getKey().length()) + entry.getValue());
    }

    /**
     * Spells a name as the files do in which the embedding is {@code words}. A missing root is not copied, because a
     * model with a head needs one.
     */
    public String spelledLike(String words, String name) {
        if (words.startsWith(TEXT + root)) { return TEXT + name; }
        if (!name.startsWith(root)) { return name; }
        if (words.startsWith(BACKBONE)) { return BACKBONE + bare(name); }
        if (words.startsWith(TEXT_MODEL)) { return TEXT_MODEL + bare(name); }
        return words.contains(TEXT) ? inWrapper(name) : name;
    }

    /** The path of a module of the language model in transformers' class for a multimodal model. */
    public String inWrapper(String name) { return name.startsWith(root) ? "model." + TEXT + bare(name) : name; }

    /** As {@link #inWrapper(String)}, for the wrapper of this configuration. Other names do not change. */
    public String inWrapper(String name, HubConfig config) {
        if (!config.isWrapped() || isOtherPart(name)) { return name; }
        boolean textModel = config.wrapper().flatMap(whole -> whole.text("model_type"))
                .filter(Set.of("idefics3", "smolvlm")::contains).isPresent();
        return textModel && name.startsWith(root) ? TEXT_MODEL + bare(name) : inWrapper(name);
    }

    /** Whether a name belongs to a part beside the language model, such as a vision tower. */
    public static boolean isOtherPart(String name) { return OTHER_PARTS.matcher(name).matches(); }

    /** Whether a tensor belongs to a part of the model that Hone saves again without computing with it. */
    public boolean isKept(String name) {
        return isOtherPart(name) || kept.stream().flatMap(this::spellings).anyMatch(name::startsWith);
    }

    /** Whether the files may contain this tensor although the model does not use it. */
    public boolean mayStay(String name) {
        return isKept(name) || ignored.stream().anyMatch(name::endsWith)
                || foreign.stream().flatMap(head -> Stream.of(head, TEXT + head)).anyMatch(name::startsWith);
    }
}
