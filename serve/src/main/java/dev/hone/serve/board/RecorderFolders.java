package dev.hone.serve.board;

import module java.base;
import dev.hone.serve.ApiException;
import dev.hone.serve.Json;
import dev.hone.text.annotation.AnnotationFolder;

/**
 * The folders of recorders that the board shows. A request selects one by its name in the list.
 *
 * @param roots the folders to search
 * @param summary gives the ratings of a folder, as {@code hone ratings} prints them in JSON
 */
public record RecorderFolders(List<Path> roots, Function<Path, Object> summary) {
    static final RecorderFolders NONE = new RecorderFolders(List.of(), _ -> Map.of());

    /** Each folder, after its parent if that has several: they can be the instances of one service. */
    private SortedMap<String, Path> find() {
        SortedMap<String, Path> found = new TreeMap<>();
        Set<Path> seen = new HashSet<>();
        for (Path root : roots) {
            Set<Path> parents = new HashSet<>();
            for (AnnotationFolder folder : AnnotationFolder.below(root)) {
                Path path = folder.path().normalize();
                if (!seen.add(path.toAbsolutePath().normalize())) { continue; }
                found.put(name(path), path);
                Path parent = path.resolveSibling("");
                if (!parents.add(parent)) { found.put(name(parent), parent); }
            }
        }
        return found;
    }

    private static String name(Path folder) { return folder.toString().isEmpty() ? "." : folder.toString(); }

    /** The names of all folders, and the ratings of one. One summary runs at a time, because each needs memory. */
    synchronized Map<String, Object> ratings(Optional<String> wanted) {
        SortedMap<String, Path> folders = find();
        Optional<String> chosen = wanted.or(() -> folders.keySet().stream().findFirst());
        Optional<Object> ratings = chosen.map(name -> Optional.ofNullable(folders.get(name)).orElseThrow(
                () -> ApiException
                        .notFound("there is no recorder's folder '" + name + "': expected one of " + folders.keySet())))
                .map(summary);
        return Json.object("folders", folders.keySet(), "folder", Json.orNull(chosen), "ratings", Json.orNull(ratings));
    }
}
