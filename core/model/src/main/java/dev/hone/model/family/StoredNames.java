package dev.hone.model.family;

import module java.base;

/**
 * Alternative tensor names in the files of a model folder.
 *
 * @param root a prefix that some files of the family omit
 * @param foreign name prefixes of other heads, which are not loaded
 * @param ignored name endings of buffers in old files, which are not needed
 * @param older name endings with their equivalents in old files
 */
public record StoredNames(String root, List<String> foreign, List<String> ignored, Map<String, String> older) {
    /** Prefix of the language model's tensors in multimodal models. */
    private static final String SEES = "language_model.";
    private static final List<String> EYES = List.of("vision_tower.", "multi_modal_projector.", "model.vision_tower.",
            "model.multi_modal_projector.");

    /** Only the regular names. Tensors with the given prefixes are not loaded. */
    public static StoredNames but(List<String> foreign) {
        return new StoredNames("", foreign, List.of(), Map.of());
    }

    /** Finds the name under which the files contain a tensor. */
    public Optional<String> find(String name, Predicate<String> there) {
        String bare = name.startsWith(root) ? name.substring(root.length()) : name;
        return Stream.of(name, bare, SEES + name, "model." + SEES + bare)
                .flatMap(spelled -> Stream.concat(Stream.of(spelled), olderNames(spelled)))
                .filter(there).findFirst();
    }

    private Stream<String> olderNames(String name) {
        return older.entrySet().stream().filter(entry -> name.endsWith(entry.getKey()))
                .map(entry -> name.substring(0, name.length() - entry.getKey().length()) + entry.getValue());
    }

    /** Whether the files may contain this tensor although the model does not use it. */
    public boolean mayStay(String name) {
        return Stream.concat(foreign.stream().flatMap(head -> Stream.of(head, SEES + head)), EYES.stream())
                .anyMatch(name::startsWith) || ignored.stream().anyMatch(name::endsWith);
    }
}
