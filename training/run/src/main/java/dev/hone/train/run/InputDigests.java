package dev.hone.train.run;

import module java.base;
import dev.hone.config.Config;
import dev.hone.config.ConfigWriter;
import dev.hone.config.Setting;
import dev.hone.config.UrlKeys;
import dev.hone.config.io.AtomicFiles;
import dev.hone.config.io.Sha256;
import dev.hone.config.io.TryParse;
import dev.hone.model.AdapterFolder;
import dev.hone.model.GgufFolder;
import dev.hone.model.HubFolder;
import dev.hone.model.ModelException;
import dev.hone.model.TrainingRecord;
import dev.hone.tensor.gguf.GgufFile;
import dev.hone.text.DataException;
import dev.hone.text.annotation.AnnotationFolder;
import dev.hone.text.data.file.DataFiles;
import dev.hone.train.checkpoint.FolderDigests;
import dev.hone.train.plan.RewardPlan;
import dev.hone.train.settings.RewardSettings;

/**
 * Identifies the models, data sets and other files in settings by their content. Their paths and dates do not count.
 * Checkpoints and pipelines store these digests, so their computation must not change.
 */
public final class InputDigests {
    private static final int FOLDER_DEPTH = 4;

    private final Function<Path, Optional<String>> names;

    private InputDigests(Function<Path, Optional<String>> names) { this.names = names; }

    /** The digest of each setting that has inputs, by key. */
    public static Map<String, String> of(List<Record> settings) { return of(settings, _ -> Optional.empty()); }

    /** @param names identifies an input without reading it, such as the result of an earlier stage */
    public static Map<String, String> of(List<Record> settings, Function<Path, Optional<String>> names) {
        InputDigests inputs = new InputDigests(names);
        Map<String, String> digests = new TreeMap<>();
        for (Record record : settings) {
            Map<String, Object> values = ConfigWriter.toMap(record);
            Config.declarations(record).forEach((key, setting) -> {
                Object value = values.getOrDefault(key, "");
                List<String> texts = (value instanceof List<?> list ? list : List.of(value)).stream()
                        .map(Object::toString).filter(text -> !text.isEmpty()).toList();
                if (texts.isEmpty()) { return; }
                inputs.reader(record, key, setting)
                        .ifPresent(reader -> digests.put(key, sha256(texts.stream().map(reader))));
            });
        }
        return digests;
    }

    /** Empty if the setting names no files. */
    private Optional<UnaryOperator<String>> reader(Record record, String key, Setting setting) {
        if (record instanceof RewardSettings rewards && key.equals("reward")) {
            return Optional.of(text -> reward(UrlKeys.masked(text), RewardPlan.models(rewards.chosen())));
        }
        return switch (setting.names()) {
            case DATASET -> Optional.of(this::data);
            case MODEL, TOKENIZER, CONFIG -> Optional.of(text -> input(text, InputDigests::model));
            case OTHER -> setting.files() ? Optional.of(text -> input(text, InputDigests::files)) : Optional.empty();
        };
    }

    private String reward(String text, List<Path> models) {
        return models.stream().map(Path::toString).filter(text::contains).max(Comparator.comparingInt(String::length))
                .map(model -> text.replace(model, input(model, InputDigests::model))).orElse(text);
    }

    /** A text that names no file is its own digest, such as the name of a chat template. */
    private String input(String text, Function<Path, String> content) {
        Optional<Path> path = TryParse.path(text);
        return path.flatMap(names).or(() -> path.filter(Files::exists).map(content)).orElse(text);
    }

    /** A data set without the options in parentheses behind it. */
    public static String withoutOptions(String data) {
        return new File(data).exists() ? data : data.replaceFirst("\\([^()]*=[^()]*\\)$", "");
    }

    private String data(String text) {
        String place = withoutOptions(text);
        Optional<Path> path = TryParse.path(place);
        return path.flatMap(names).or(() -> path.filter(Files::isDirectory).map(InputDigests::files))
                .orElseGet(() -> dataFiles(place)) + text.substring(place.length());
    }

    /** The name of a sheet, or of a recorder's part, counts too. Such a part is read from all logs. */
    private static String dataFiles(String place) {
        try {
            return sha256(DataFiles.find(List.of(place)).stream().map(found -> {
                Path file = DataFiles.onDisk(found);
                AnnotationFolder folder = new AnnotationFolder(AtomicFiles.folderOf(file));
                Stream<Path> read = folder.isRecorded()
                        ? Stream.of(file, folder.records(), folder.judgements(), folder.reviews())
                        : Stream.of(file);
                return sha256(read.filter(Files::exists).map(InputDigests::files))
                        + found.toString().replace(file.toString(), "");
            }));
        } catch (DataException missing) {
            return place; // the reader of the rows reports it
        }
    }

    /** Only the files that Hone reads count, so a folder may gain a README or weights in other formats. */
    private static String model(Path folder) {
        if (!Files.isDirectory(folder)) { return files(folder); }
        Stream<Path> companions = Stream.concat(HubFolder.companions().stream(), Stream.of(TrainingRecord.FILE))
                .sorted().map(folder::resolve);
        Stream<Path> gguf = GgufFolder.weights(folder).stream().flatMap(file -> GgufFile.parts(file).stream());
        return FolderDigests.checksum(folder)
                + sha256(Stream.concat(companions, gguf).filter(Files::isRegularFile).map(FolderDigests::fileChecksum))
                + (AdapterFolder.isAdapter(folder) ? base(folder) : "");
    }

    private static String base(Path adapter) {
        try {
            return model(AdapterFolder.baseFolder(adapter));
        } catch (ModelException missing) {
            return ""; // another setting can name the base
        }
    }

    /** A file, or the files in a folder. Hidden files are left out, because download tools write dates into them. */
    private static String files(Path path) {
        try (Stream<Path> files = Files.walk(path, FOLDER_DEPTH, FileVisitOption.FOLLOW_LINKS)) {
            return sha256(files.filter(Files::isRegularFile)
                    .map(file -> path.relativize(file).toString().replace(File.separatorChar, '/'))
                    .filter(name -> !name.startsWith(".") && !name.contains("/.")).sorted()
                    .map(name -> name + " " + FolderDigests.fileChecksum(path.resolve(name))));
        } catch (IOException e) {
            throw AtomicFiles.unreadable(path, e);
        }
    }

    public static String sha256(Stream<String> parts) {
        return Sha256.hex(parts.collect(Collectors.joining("\0", "", "\0")).getBytes(StandardCharsets.UTF_8));
    }
}
