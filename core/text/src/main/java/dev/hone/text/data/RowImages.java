package dev.hone.text.data;

import module java.base;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.file.BadRowException;
import dev.hone.text.data.file.JsonText;
import dev.hone.text.data.file.Row;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;
import tools.jackson.databind.node.StringNode;

/**
 * Moves the images of a row into its texts, as tags. The readers of all shapes then need to know only text. Images
 * come from content parts, or from a column that markers and parts without a source use in order.
 */
public final class RowImages {
    private static final String MARKER = "<image>";
    private static final Set<String> PARTS = Set.of("image", "image_url", "input_image");
    private static final String STRANGER = ". Rows from the hub open only their own files, those in image_folder, and"
            + " public hosts. If you trust the rows, set image_sources to trusted, or read a copy of their file";
    /** LLaVA's files separate a marker from the text by a line break, which belongs to the chat template. */
    private static final Pattern AT_EDGE = Pattern.compile("\\A(<image>)\\n|\\n(<image>)\\z");

    private final ImageOptions options;
    private final ImageColumns columns;
    private final Row row;
    /** Images without a marker. They precede the first text of the user. */
    private String leading = "";

    private RowImages(Row row, ImageColumns columns) {
        this.options = columns.options();
        this.columns = columns;
        this.row = row;
    }

    /**
     * The samples of a row.
     *
     * @param reader creates the samples from the row with tags
     * @throws BadRowException if an image is missing or damaged, or if markers and images differ in number
     */
    static List<Sample> read(Row row, Schema schema, ImageColumns columns, Function<Row, List<Sample>> reader) {
        if (columns.options().sources() == ImageOptions.Sources.NONE) { return reader.apply(row); }
        ObjectNode copy = JsonText.MAPPER.createObjectNode().setAll(row.fields());
        RowImages images = new RowImages(new Row(copy, row.origin()), columns);
        images.place(schema);
        return reader.apply(images.row).stream().map(images::withLeading).toList();
    }

    /** Whether a content part is an image. */
    static boolean isPart(JsonNode part) { return PARTS.contains(part.path("type").asString("")); }

    private void place(Schema schema) {
        List<String> texts = Stream.of(schema.column("system").stream(), schema.column("history").stream(),
                schema.prompt().stream(), schema.texts().stream()).flatMap(names -> names).distinct()
                .filter(name -> row.fields().has(name) && !schema.column("tools").equals(Optional.of(name))).toList();
        List<String> sources = columns.of(row, texts);
        List<String> parts = new ArrayList<>(); // the columns with parts that have no source
        for (String name : texts) { row.fields().set(name, joined(row.fields().path(name), name, parts)); }
        if (options.marker().isEmpty() && parts.isEmpty() && !areImages(sources)) { return; }
        boolean marked = columns.exist() || !parts.isEmpty() || options.marker().equals(MARKER);
        Pattern marker = Pattern.compile(Stream.of(marked ? MARKER : "", options.marker())
                .filter(each -> !each.isEmpty()).map(Pattern::quote).reduce((one, other) -> one + "|" + other)
                .orElse("(?!)"));
        int[] counts = texts.stream().mapToInt(name -> count(row.fields().path(name), marker)).toArray();
        int markers = IntStream.of(counts).sum();
        // a column such as file_name can repeat an image that the messages already have
        boolean complete = markers == 0 && sources.stream().anyMatch(columns::isDetected)
                && texts.stream().anyMatch(name -> Image.occursIn(row.fields().path(name).toString()));
        List<String> tags = new ArrayList<>();
        for (String name : complete ? List.<String>of() : sources) {
            for (JsonNode cell : ImageColumns.cells(row, name)) { tags.add(open(cell, name).tag()); }
        }
        columns.remove(row, sources);
        if (markers == 0) {
            boolean alone = !tags.isEmpty() && new PassageReader(row, schema).lacksPrompt();
            if (alone) { row.fields().put(schema.prompt().getLast(), String.join("", tags)); }
            leading = alone ? "" : String.join("", tags);
            return;
        }
        // both answers of a pair can repeat the prompt
        boolean repeated = IntStream.of(counts).allMatch(count -> count == 0 || count == tags.size());
        if (markers != tags.size() && !repeated) {
            throw row.bad((sources.isEmpty() ? ImageColumns.USUAL : sources).getFirst(), "found " + tags.size()
                    + (tags.size() == 1 ? " image" : " images") + " for " + markers
                    + (markers == 1 ? " marker" : " markers") + " (" + MARKER + " or a part of type image), expected"
                    + " one image for each marker");
        }
        int[] next = {0};
        for (String name : texts) {
            row.fields().set(name, eachText(row.fields().path(name), text -> marker
                    .matcher(parts.contains(name) ? text : AT_EDGE.matcher(text).replaceAll("$1$2"))
                    .replaceAll(found -> tags.get(next[0]++ % tags.size()))));
        }
    }

    private static int count(JsonNode value, Pattern marker) {
        return value.isString()
                ? (int) marker.matcher(value.stringValue()).results().count()
                : value.valueStream().mapToInt(inner -> count(inner, marker)).sum();
    }

    /** A copy of a value with other texts. */
    private static JsonNode eachText(JsonNode value, UnaryOperator<String> change) {
        return value.isString()
                ? StringNode.valueOf(change.apply(value.stringValue()))
                : eachChild(value, (key, inner) -> eachText(inner, change));
    }

    private static JsonNode eachChild(JsonNode value, BiFunction<String, JsonNode, JsonNode> change) {
        if (value.isArray()) {
            ArrayNode list = JsonText.MAPPER.createArrayNode();
            value.forEach(inner -> list.add(change.apply("", inner)));
            return list;
        }
        if (!value.isObject()) { return value; }
        ObjectNode object = JsonText.MAPPER.createObjectNode();
        value.forEachEntry((key, inner) -> object.set(key, change.apply(key, inner)));
        return object;
    }

    /** Joins each content that has image parts to a text, with a tag or a marker for each image. */
    private JsonNode joined(JsonNode value, String field, List<String> withoutSource) {
        return eachChild(value, (key, inner) -> {
            if (!key.equals("content") || !inner.isArray() || inner.valueStream().noneMatch(RowImages::isPart)) {
                return inner.isContainer() ? joined(inner, field, withoutSource) : inner;
            }
            StringBuilder text = new StringBuilder();
            boolean afterText = false;
            for (JsonNode part : inner) {
                if (!isPart(part)) {
                    boolean asValue = !part.has("text") && part.path("type").asString("").equals("text");
                    JsonNode words = part.path(asValue ? "value" : "text");
                    if (!words.isString()) { throw row.unexpected(field, part, "text and images"); }
                    text.append(afterText ? "\n" : "").append(words.stringValue());
                } else if (part.path("value").isString()) {
                    text.append(open(part.path("value"), field).tag());
                } else if (ImageColumns.isEmpty(part)) {
                    withoutSource.add(field);
                    text.append(MARKER);
                } else {
                    text.append(open(part, field).tag());
                }
                afterText = !isPart(part);
            }
            return StringNode.valueOf(text.toString());
        });
    }

    private boolean areImages(List<String> sources) {
        return !sources.isEmpty() && sources.stream().flatMap(name -> ImageColumns.cells(row, name).stream())
                .allMatch(cell -> columns.isImage(cell, row));
    }

    private Image open(JsonNode cell, String field) {
        try {
            return open(cell, false);
        } catch (DataException | IllegalArgumentException problem) {
            throw row.bad(field, String.valueOf(problem.getMessage()));
        }
    }

    /** @param encoded whether a text is the content of the image, not its address */
    private Image open(JsonNode cell, boolean encoded) {
        if (cell.isBinary()) { return Image.of(cell.binaryValue()); }
        if (cell.isObject()) {
            String key = ImageColumns.SOURCES.stream().filter(name -> !ImageColumns.isEmpty(cell.path(name)))
                    .findFirst().orElseThrow();
            return open(cell.path(key), key.equals("bytes") || key.equals("base64"));
        }
        if (!cell.isString()) {
            throw new DataException(
                    "found " + Row.describe(cell) + ", expected a path, a URL or the bytes of an image");
        }
        String text = encoded ? cell.stringValue() : cell.stringValue().strip();
        if (Image.isDataUrl(text)) { return Image.ofUrl(text); }
        if (encoded || ImageColumns.isBase64(text)) {
            return Image.of(text.contains("\\x") ? unescaped(text) : Base64.getMimeDecoder().decode(text));
        }
        if (options.sources() == ImageOptions.Sources.EMBEDDED) {
            throw new DataException("found " + Row.describe(cell) + ", expected a data URL (data:image/png;base64,…):"
                    + " this run opens no paths and no web addresses (image_sources: embedded)");
        }
        if (ImageColumns.WEB.matcher(text).matches()) {
            return columns.stranger(row).isEmpty() ? Image.ofUrl(text) : ofPublicUrl(text);
        }
        Path file = columns.file(cell.stringValue(), row).orElseThrow(() -> new DataException("the image " + text
                + " is outside the data set and image_folder" + STRANGER));
        if (!Files.exists(file)) {
            throw new DataException("the image " + file + " does not exist: correct the path, or name the folder of"
                    + " the images with image_folder");
        }
        return Image.of(file);
    }

    private static Image ofPublicUrl(String url) {
        try {
            return Image.ofPublicUrl(url);
        } catch (DataException problem) {
            throw new DataException(problem.getMessage() + STRANGER, problem);
        }
    }

    /** The bytes inside the messages of a Parquet file arrive as text, with {@code \x89} for the byte 137. */
    private static byte[] unescaped(String text) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        int at = 0;
        while (at < text.length()) {
            boolean escape = text.startsWith("\\x", at) && at + 4 <= text.length();
            bytes.write(escape ? HexFormat.fromHexDigits(text, at + 2, at + 4) : text.charAt(at));
            at += escape ? 4 : 1;
        }
        return bytes.toByteArray();
    }

    private Sample withLeading(Sample sample) {
        if (leading.isEmpty()) { return sample; }
        List<Message> turns = new ArrayList<>(sample.prompt().messages());
        OptionalInt user = IntStream.range(0, turns.size()).filter(i -> turns.get(i).role() == Role.USER).findFirst();
        if (user.isPresent() && sample.prompt() instanceof Passage.Dialogue prompt) {
            Message first = turns.get(user.getAsInt());
            Map<String, Object> extras = new HashMap<>(first.extras());
            extras.computeIfPresent("instruction", (key, text) -> leading + text);
            turns.set(user.getAsInt(), new Message(Role.USER, leading + first.content(), extras));
            return sample.withPrompt(prompt.with(turns));
        }
        if (sample.prompt() instanceof Passage.Dialogue prompt) {
            turns.add(Message.user(leading));
            return sample.withPrompt(prompt.with(turns));
        }
        return sample.prompt().isBlank()
                ? sample.withAnswers(
                        sample.answers().stream().<Passage>map(text -> new Passage.Plain(leading + text.text()))
                                .toList())
                : sample.withPrompt(new Passage.Plain(leading + sample.prompt().text()));
    }

    /**
     * A row as a line of JSON that other programs and later runs can read, without a line break. Tags become
     * {@code <image>}, and the column {@code images} has the path or the data URL of each.
     */
    public static String line(Object row) {
        String json = JsonMapper.shared().writeValueAsString(row);
        return Image.occursIn(json) ? written((ObjectNode) JsonText.MAPPER.readTree(json)).toString() : json;
    }

    private static ObjectNode written(ObjectNode row) {
        ObjectNode copy = JsonText.MAPPER.createObjectNode();
        Set<List<Image>> columns = new LinkedHashSet<>(); // columns that repeat the prompt count once
        row.forEachEntry((name, value) -> {
            List<Image> images = new ArrayList<>();
            copy.set(name, eachText(value, text -> Image.replace(text, image -> {
                images.add(image);
                return MARKER;
            })));
            if (!images.isEmpty()) { columns.add(images); }
        });
        if (columns.isEmpty()) { return row; }
        ArrayNode sources = copy.putArray(ImageColumns.USUAL.getFirst());
        columns.stream().flatMap(List::stream)
                .forEach(image -> sources.add(image.source()));
        return copy;
    }
}
