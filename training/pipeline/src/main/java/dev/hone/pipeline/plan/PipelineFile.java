package dev.hone.pipeline.plan;

import module java.base;
import dev.hone.stored.StoredPipeline;
import dev.hone.config.ConfigWriter;
import dev.hone.config.YamlFile.Section;
import dev.hone.config.YamlFile.Staged;
import dev.hone.config.YamlFile;
import dev.hone.config.io.TryParse;

/**
 * Reads a pipeline's file. A path that begins with {@value #FOLDER} is relative to the file. So is a path inside
 * {@code out}, if the file was moved or copied together with that folder.
 */
public final class PipelineFile {
    public static final String FOLDER = "$folder";
    public static final String STAGES = "stages";
    public static final String RESULT = "result";

    private final Path file;
    private final Path folder;
    private final Staged written;
    private final Optional<String> firstPlace;

    /** The content of a file that is not written yet. Mistakes name {@code origin} as their place. */
    public record Content(Map<String, Object> shared, List<Map<String, Object>> stages, String origin) {
        public static String name(Map<String, Object> stage) {
            return stage.getOrDefault("name", stage.getOrDefault("command", "")).toString();
        }

        /** Empty if no stage has this name. */
        public Map<String, Object> stage(String name) {
            return stages.stream().filter(stage -> name(stage).equals(name)).findFirst().orElse(Map.of());
        }

        public String yaml() {
            Map<String, Object> all = new LinkedHashMap<>(shared);
            all.put(STAGES, stages);
            return ConfigWriter.yaml(all);
        }
    }

    public PipelineFile(Path file, Content content) {
        this(file, new Staged(Section.of(content.shared, content.origin),
                content.stages.stream().map(stage -> Section.of(stage, content.origin)).toList()));
    }

    public PipelineFile(Path file) { this(file, YamlFile.staged(file, STAGES)); }

    private PipelineFile(Path file, Staged written) {
        this.file = file;
        this.folder = Objects.requireNonNullElse(file.getParent(), Path.of("."));
        this.written = written;
        this.firstPlace = written.shared().text("out")
                .filter(out -> !out.matches("(\\./?)?") && !out.startsWith(FOLDER))
                .filter(out -> StoredPipeline.hasBegunWith(file, out))
                .map(out -> Path.of(out).toString());
    }

    Path path() { return file; }

    /** The value of {@code out} as the file has it. */
    String out() { return written.shared().text("out").orElse(""); }

    /** The sections, in which all paths inside the file's folder begin with {@value #FOLDER}. */
    public Staged relative() {
        return firstPlace.map(place -> {
            Staged moved = replace(written, Pattern.quote(place) + "(?=[/\\\\])", FOLDER);
            return new Staged(moved.shared().with("out", FOLDER), moved.sections());
        }).orElse(written);
    }

    /** The {@link #relative} sections with other names for some files. */
    public Content content(Map<String, String> renamed) {
        Function<Section, Map<String, Object>> values = section -> section
                .mapTexts(text -> renamed.getOrDefault(text, text)).toMap();
        Staged staged = relative();
        return new Content(values.apply(staged.shared()), staged.sections().stream().map(values).toList(),
                file.toString());
    }

    Staged resolved() { return replace(relative(), Pattern.quote(FOLDER) + "(?![^/\\\\])", folder.toString()); }

    /** A path is a whole value, or an option as in {@code model(path=DIR)}. */
    private static Staged replace(Staged staged, String beginning, String replacement) {
        Pattern pattern = Pattern.compile("(?<![^=])" + beginning);
        UnaryOperator<String> change = text -> pattern.matcher(text).replaceAll(Matcher.quoteReplacement(replacement));
        return new Staged(staged.shared().mapTexts(change),
                staged.sections().stream().map(section -> section.mapTexts(change)).toList());
    }

    /** The name for a path in a file of this folder. Names outside the folder, or on the hub, stay as they are. */
    public static String nameIn(Path folder, String name) {
        Path root = folder.toAbsolutePath().normalize();
        return TryParse.path(name).filter(Files::exists).map(path -> path.toAbsolutePath().normalize())
                .filter(path -> path.startsWith(root))
                .map(path -> FOLDER + "/" + root.relativize(path).toString().replace(File.separatorChar, '/'))
                .orElse(name);
    }
}
