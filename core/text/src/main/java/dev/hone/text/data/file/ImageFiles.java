package dev.hone.text.data.file;

import module java.base;

/** Finds the files that rows name, also if their paths were written on another operating system. */
public final class ImageFiles {
    private final Optional<Path> folder;
    /** The entries of each searched folder, by their folded names. */
    private final Map<Path, Map<String, List<String>>> listings = new HashMap<>();

    /** @param folder of the images; empty for that of the data file, and then the working folder */
    public ImageFiles(Optional<Path> folder) { this.folder = folder; }

    /**
     * The file with exactly this name. Otherwise the only one that differs in separators, surrounding blanks and quotes,
     * case or the form of accents. If there is none, the result does not exist.
     */
    public Path find(String name, Path dataFile) {
        return find(name, folder.map(List::of).orElseGet(() -> List.of(dataFile.resolveSibling(""), Path.of(""))));
    }

    /**
     * Like {@link #find(String, Path)}, for a stranger's row.
     *
     * @return empty if the name or a link leads out of the repository, or out of the folder of the images
     */
    public Optional<Path> findInside(String name, Path dataFile, Path repository) {
        Path start = folder.orElseGet(() -> dataFile.resolveSibling("")).toAbsolutePath();
        Path root = folder.isEmpty() ? repository : HubFiles.repository(start).orElse(start).normalize();
        // On Windows, even a test for existence can connect to the host in a path.
        Path named = start.resolve(plain(name)).normalize();
        if (!named.startsWith(root) && !named.startsWith(start.normalize())) { return Optional.empty(); }
        return Optional.of(find(name, List.of(start)))
                .filter(file -> !Files.exists(file) || HubFiles.real(file).startsWith(HubFiles.real(root)));
    }

    private static String plain(String name) {
        return name.strip().replaceFirst("^\"(.*)\"$", "$1").replace('\\', '/');
    }

    private Path find(String name, List<Path> starts) {
        String plain = plain(name);
        String exact = File.separatorChar == '/' ? name : plain; // Windows refuses quotes and a final blank
        return starts.stream().map(start -> start.resolve(exact)).filter(Files::exists).findFirst()
                .or(() -> starts.stream().flatMap(start -> similar(start.resolve(plain).toAbsolutePath()).stream())
                        .findFirst())
                .orElseGet(() -> starts.getFirst().resolve(exact));
    }

    private Optional<Path> similar(Path path) {
        Path found = Objects.requireNonNull(path.getRoot());
        for (Path part : path) {
            List<String> names = Files.exists(found.resolve(part))
                    ? List.of(part.toString())
                    : listings.computeIfAbsent(found, ImageFiles::listing).getOrDefault(folded(part.toString()),
                            List.of());
            if (names.size() != 1) { return Optional.empty(); }
            found = found.resolve(names.getFirst());
        }
        return Optional.of(found);
    }

    private static Map<String, List<String>> listing(Path directory) {
        return Stream.ofNullable(directory.toFile().list()).flatMap(Stream::of)
                .collect(Collectors.groupingBy(ImageFiles::folded));
    }

    private static String folded(String name) {
        return Normalizer.normalize(name, Normalizer.Form.NFC).toLowerCase(Locale.ROOT);
    }
}
