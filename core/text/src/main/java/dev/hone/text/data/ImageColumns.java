package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.data.file.ColumnNames;
import dev.hone.text.data.file.HubFiles;
import dev.hone.text.data.file.ImageFiles;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;

/**
 * Finds the columns of a file that hold images: those that the user names, else {@code images} or {@code image}, else a
 * column whose values are images.
 */
public final class ImageColumns {
    static final List<String> USUAL = List.of("images", "image");
    /** The keys under which an object has its image. */
    static final List<String> SOURCES = List.of("bytes", "base64", "image", "image_url", "url", "path");
    static final Pattern WEB = Pattern.compile("(?is)(https?|file)://.*");
    private static final Pattern FILE = Pattern
            .compile("(?i)[^\\x00\\n]{1,4096}\\.(png|jpe?g|jfif|webp|gif|bmp|tiff?|hei[cf]|avif)(\\?\\S*)?\"?");
    private static final Pattern NAME = Pattern
            .compile("(image|img|picture|photo|screenshot)s?_?(path|file|file_?name|name|url|uri|link)?s?_?\\d*");
    /** The first bytes of PNG, JPEG, GIF, TIFF, WebP and BMP files in Base64. */
    private static final Pattern BASE64 = Pattern
            .compile("(iVBORw0KGg|/9j/|R0lGOD|SUkqA|TU0AK|UklGR.{6}XRUJQ|Qk.{6}AAAAA)[A-Za-z0-9+/]{24}");

    private final ImageOptions options;
    private final ImageFiles files;
    private final Map<Path, Optional<Path>> repositories = new HashMap<>();
    /** The columns of the current file that have a usual name, and those whose values are images. */
    private final Set<String> usual = new LinkedHashSet<>();
    private final SequencedSet<String> detected = new LinkedHashSet<>();
    /** In all files: the columns that were read, and those with images or the names of images. */
    private final Set<String> used = new HashSet<>();
    private final Set<String> candidates = new TreeSet<>();

    ImageColumns(ImageOptions options) {
        this.options = options;
        this.files = new ImageFiles(options.folder());
    }

    ImageOptions options() { return options; }

    /** The hub's repository that a row comes from, unless the user trusts all rows. */
    Optional<Path> stranger(Row row) {
        return options.sources() == ImageOptions.Sources.TRUSTED
                ? Optional.empty()
                : repositories.computeIfAbsent(row.origin().file(), HubFiles::repository);
    }

    /** @return empty if the row must not open this file */
    Optional<Path> file(String name, Row row) {
        Optional<Path> repository = stranger(row);
        return repository.isEmpty()
                ? Optional.of(files.find(name, row.origin().file()))
                : files.findInside(name, row.origin().file(), repository.get());
    }

    /** Begins a file with its first rows. */
    void begin(List<Row> rows, Schema schema) {
        usual.clear();
        detected.clear();
        rows.forEach(row -> inspect(row, schema.texts()));
    }

    private void inspect(Row row, Collection<String> texts) {
        if (options.sources() == ImageOptions.Sources.NONE || !options.columns().isEmpty()) { return; }
        for (String column : row.fields().propertyNames()) {
            if (texts.contains(column) || usual.contains(column) || detected.contains(column)) { continue; }
            if (USUAL.contains(ColumnNames.normal(column))) {
                usual.add(column);
                continue;
            }
            boolean suggests = NAME.matcher(ColumnNames.normal(column)).matches();
            for (JsonNode cell : cells(row, column)) {
                String text = text(source(cell));
                boolean address = FILE.matcher(text).matches() || suggests && WEB.matcher(text).matches();
                if (suggests && address || isImage(cell, row)) { detected.add(column); }
                if (address || detected.contains(column)) { candidates.add(column); }
            }
        }
    }

    /** The columns with the images of a row, in their order. Numbered columns such as image_1 and image_2 all count. */
    List<String> of(Row row, Collection<String> texts) {
        inspect(row, texts);
        List<String> columns = options.columns();
        if (!usual.isEmpty()) {
            used.addAll(usual);
            columns = usual.stream().filter(name -> !cells(row, name).isEmpty())
                    .min(Comparator.comparingInt(name -> USUAL.indexOf(ColumnNames.normal(name)))).stream().toList();
        }
        if (columns.isEmpty() && !detected.isEmpty()) {
            String stem = stem(
                    detected.stream().filter(name -> NAME.matcher(ColumnNames.normal(name)).matches()).findFirst()
                            .orElseGet(detected::getFirst));
            columns = detected.stream().filter(name -> stem(name).equals(stem))
                    .sorted(Comparator.comparingInt(String::length).thenComparing(Comparator.naturalOrder())).toList();
        }
        columns.stream().filter(row.fields()::has).forEach(used::add);
        return columns.stream().filter(name -> !texts.contains(name) && !cells(row, name).isEmpty()).toList();
    }

    private static String stem(String column) { return ColumnNames.normal(column).replaceAll("_?\\d+", ""); }

    /** Whether rows of the file have images, so that {@code <image>} is a marker for all models. */
    boolean exist() { return !usual.isEmpty() || !detected.isEmpty() || !options.columns().isEmpty(); }

    /** Whether only its values tell that a column has images. */
    boolean isDetected(String column) { return detected.contains(column); }

    /** Removes the images from a row. A path in a column of another name stays, because rewards may read it. */
    void remove(Row row, List<String> columns) {
        row.fields().remove(usual);
        columns.stream().filter(name -> cells(row, name).stream().anyMatch(ImageColumns::isEmbedded))
                .forEach(row.fields()::remove);
    }

    /**
     * Adds the findings to the schema of all files.
     *
     * @throws DataException if no row had a column that the user has named
     */
    Schema describe(Schema schema) {
        for (String column : options.columns()) {
            if (!used.contains(column) || schema.texts().contains(column)) {
                throw new DataException(
                        "image_field names " + column + ", but the rows have no such column beside their"
                                + " texts: expected one of " + schema.unused());
            }
        }
        return options.marker().isEmpty() ? schema : schema.using(used);
    }

    /** A warning for each column that seems to have images, but was not read. */
    List<String> unread() {
        return candidates.stream().filter(column -> !used.contains(column) && !options.marker().isEmpty())
                .map(column -> "the column " + column + " seems to have images, which the model does not get: to use"
                        + " them, name all columns with images in image_field, and their folder in image_folder")
                .toList();
    }

    /** Whether a row has a column or a part that is named like an image, or the name of such a file. */
    public static boolean mayHaveImages(Row row) {
        return row.fields().findValuesAsString("type").stream().anyMatch(type -> type.contains("image"))
                || row.fields().propertyStream()
                        .anyMatch(cell -> NAME.matcher(ColumnNames.normal(cell.getKey())).matches()
                                || FILE.matcher(text(source(cell.getValue()))).matches()
                                || isEmbedded(cell.getValue()));
    }

    /** The images in a column: one, a list, or a list as text in a cell. */
    static List<JsonNode> cells(Row row, String column) {
        JsonNode value = JsonText.unpacked(row.fields().path(column));
        return (value.isArray() ? value.valueStream() : Stream.of(value)).filter(cell -> !isEmpty(cell)).toList();
    }

    /** Arrow gives all parts the same keys, with null for the unused ones. */
    static boolean isEmpty(JsonNode cell) {
        return cell.isObject()
                ? SOURCES.stream().map(cell::path).allMatch(ImageColumns::isEmpty)
                : cell.isMissingNode() || cell.isNull() || cell.isString() && cell.stringValue().isBlank();
    }

    private static JsonNode source(JsonNode cell) {
        return SOURCES.stream().map(cell::path).filter(inner -> !isEmpty(inner)).findFirst().map(ImageColumns::source)
                .orElse(cell);
    }

    private static String text(JsonNode value) { return value.isString() ? value.stringValue().strip() : ""; }

    /** Whether a text is an image file in Base64. */
    static boolean isBase64(String text) { return BASE64.matcher(text).lookingAt(); }

    private static boolean isEmbedded(JsonNode cell) {
        JsonNode value = source(cell);
        String text = value.isBinary()
                ? Base64.getEncoder().encodeToString(Arrays.copyOf(value.binaryValue(), 48))
                : text(value);
        return isBase64(Image.isDataUrl(text) ? text.substring(text.indexOf(',') + 1) : text)
                || Stream.of("data:image/", "\\x89PNG", "\\xFF\\xD8").anyMatch(text::startsWith);
    }

    /** Whether a cell contains an image or names an image file that exists. */
    boolean isImage(JsonNode cell, Row row) {
        String text = text(source(cell));
        try {
            return isEmbedded(cell) || options.sources().opensFiles() && FILE.matcher(text).matches()
                    && !WEB.matcher(text).matches() && file(text, row).filter(Files::exists).isPresent();
        } catch (InvalidPathException prose) {
            return false;
        }
    }
}
