package dev.hone.text;

import module java.base;
import dev.hone.config.Internal;
import dev.hone.config.io.DiskMap;
import dev.hone.config.io.Http;
import dev.hone.config.io.Sha256;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;

/**
 * An image for a model that sees. A text refers to it by its {@link #tag}, so you can put an image into any text:
 *
 * <pre>{@code
 * model.answer(Image.of(Path.of("sign.png")).tag() + "What does the sign say?");
 * }</pre>
 *
 * <p>A tag is a digest of the file's content. It is valid in the process that has opened the image. Images take no
 * heap: the process remembers their paths, and keeps those without a path in a temporary file.
 */
public final class Image {
    /** Larger images are refused from their header. */
    public static final int MOST_PIXELS = 64 << 20;
    /** The limit of width and height. */
    public static final int LONGEST_SIDE = 32_768;
    /** The limit of a file's size. */
    public static final int MOST_BYTES = 128 << 20;

    private static final String OPENING = "<image:";
    private static final int DIGITS = 32;
    private static final Pattern TAG = Pattern.compile(OPENING + "([0-9a-f]{" + DIGITS + "})>");
    private static final Duration DOWNLOAD = Duration.ofMinutes(1);
    private static final Store LASTING = new Store(new DiskMap(), new DiskMap());
    private static final Store TEMPORARY = new Store(new DiskMap(16 << 20), new DiskMap(2L << 30));

    private final String digest;
    private final int width;
    private final int height;
    private final Optional<Path> file;
    private final Store store;

    /** @param facts the digest, size and path of each image */
    private record Store(DiskMap facts, DiskMap contents) {
        Optional<Image> find(String digest) {
            return facts.get(key(digest)).map(bytes -> new String(bytes, StandardCharsets.UTF_8).split(" ", 4))
                    .filter(words -> words[0].equals(digest))
                    .map(words -> new Image(digest, Integer.parseInt(words[1]), Integer.parseInt(words[2]),
                            Optional.of(words[3]).filter(path -> !path.isEmpty()).map(Path::of), this));
        }

        Image add(byte[] content, Optional<Path> file) {
            if (content.length > MOST_BYTES) { throw new DataException(tooLarge()); }
            return add(content, file, digest(content));
        }

        Image add(byte[] content, Optional<Path> file, String digest) {
            Optional<Image> known = find(digest);
            if (known.isPresent() && known.get().content().isPresent()) { return known.get(); }
            ImageDecoder.Size size = ImageDecoder.check(content);
            if (file.isEmpty()) { contents.put(key(digest), content); }
            facts.put(key(digest), (digest + " " + size.width() + " " + size.height() + " "
                    + file.map(Path::toString).orElse("")).getBytes(StandardCharsets.UTF_8));
            return new Image(digest, size.width(), size.height(), file, this);
        }

        static long key(String digest) { return HexFormat.fromHexDigitsToLong(digest, 0, 16); }
    }

    private Image(String digest, int width, int height, Optional<Path> file, Store store) {
        this.digest = digest;
        this.width = width;
        this.height = height;
        this.file = file;
        this.store = store;
    }

    /**
     * Opens a PNG, JPEG, WebP, GIF, BMP or TIFF file. The file must stay unchanged while the image is in use.
     *
     * @throws DataException if it is missing, damaged or too large
     */
    public static Image of(Path file) {
        return opening(" " + file, () -> LASTING.add(read(file), Optional.of(file.toAbsolutePath().normalize())));
    }

    /** An image from the content of its file; otherwise as {@link #of(Path)}. */
    public static Image of(byte[] content) { return opening("", () -> LASTING.add(content, Optional.empty())); }

    /** An image from a data URL, a {@code file:} URL or a web address, which is downloaded now. */
    public static Image ofUrl(String url) {
        if (isDataUrl(url)) { return opening("", () -> LASTING.add(decoded(url), Optional.empty())); }
        return ofUrl(url, Http::new);
    }

    /** An image from a web address that a stranger has chosen. It must not lead to this machine or a private network. */
    @Internal
    public static Image ofPublicUrl(String url) {
        if (!url.matches("(?is)https?://.*")) { throw new DataException("the image " + url + " has no web address"); }
        return ofUrl(url, Http::publicOnly);
    }

    private static Image ofUrl(String url, Supplier<Http> client) {
        try {
            URI address = URI.create(url.replace(" ", "%20"));
            return "file".equals(address.getScheme())
                    ? of(Path.of(address))
                    : opening(" " + url, () -> LASTING.add(download(address, client), Optional.empty()));
        } catch (IllegalArgumentException malformed) {
            throw new DataException("the image " + url + " has no valid address: " + malformed.getMessage(), malformed);
        }
    }

    /**
     * An image of a request, for programs that run for a long time. The process keeps only the latest 1 to 2 GB of such
     * images.
     */
    public static Image temporary(byte[] content) {
        return opening("", () -> TEMPORARY.add(content, Optional.empty()));
    }

    /**
     * As {@link #temporary(byte[])}, from a data URL. It opens no path and no web address, so clients may choose the
     * text.
     */
    public static Image temporary(String dataUrl) {
        return opening("", () -> TEMPORARY.add(decoded(dataUrl), Optional.empty()));
    }

    /** Whether an address contains its data. */
    public static boolean isDataUrl(String url) { return url.regionMatches(true, 0, "data:", 0, 5); }

    private static <T> T opening(String name, Supplier<T> open) {
        try {
            return open.get();
        } catch (DataException cause) {
            throw new DataException("the image" + name + " cannot be used: " + cause.getMessage(), cause);
        }
    }

    private static String tooLarge() { return "it has more than " + (MOST_BYTES >> 20) + " MB: scale it down"; }

    private static byte[] read(Path file) {
        try {
            if (!Files.isRegularFile(file)) { throw new DataException("there is no such file"); }
            if (Files.size(file) > MOST_BYTES) { throw new DataException(tooLarge()); }
            return Files.readAllBytes(file);
        } catch (IOException e) {
            throw new DataException("it cannot be read (" + e + ")", e);
        }
    }

    private static byte[] decoded(String url) {
        int comma = url.indexOf(',');
        if (!isDataUrl(url) || !url.regionMatches(true, comma - 7, ";base64", 0, 7)) {
            throw new DataException("expected its content as a data URL, data:image/png;base64,…, not a path or a web"
                    + " address");
        }
        try {
            return Base64.getMimeDecoder().decode(url.substring(comma + 1));
        } catch (IllegalArgumentException e) {
            throw new DataException("its data is not valid Base64", e);
        }
    }

    private static byte[] download(URI address, Supplier<Http> clients) {
        try (Http client = clients.get()) {
            HttpResponse<byte[]> response = client.read(HttpRequest.newBuilder(address).build(),
                    Http.Redirects.ANY_HOST,
                    MOST_BYTES, DOWNLOAD);
            if (response.statusCode() == 200) { return response.body(); }
            throw new DataException("its server answers with status " + response.statusCode());
        } catch (Http.PrivateHostException e) {
            throw new DataException(String.valueOf(e.getMessage()), e);
        } catch (IOException e) {
            throw new DataException("the download failed (" + e + ")", e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DataException("the download was interrupted", e);
        }
    }

    private static String digest(byte[] content) { return Sha256.hex(content).substring(0, DIGITS); }

    /** Whether a text contains the tag of an image. */
    public static boolean occursIn(String text) { return text.contains(OPENING) && TAG.matcher(text).find(); }

    /** The ranges of the tags in a text. */
    public static List<Span> tags(String text) {
        return text.contains(OPENING)
                ? TAG.matcher(text).results().map(tag -> new Span(tag.start(), tag.end())).toList()
                : List.of();
    }

    /** The image of a tag; empty if this process does not know it. */
    public static Optional<Image> find(String tag) {
        Matcher matcher = TAG.matcher(tag);
        return matcher.matches()
                ? LASTING.find(matcher.group(1)).or(() -> TEMPORARY.find(matcher.group(1)))
                : Optional.empty();
    }

    /** The known images of a text, in their order. */
    public static List<Image> in(String text) {
        return tags(text).stream().flatMap(tag -> find(text.substring(tag.start(), tag.end())).stream()).toList();
    }

    /** Replaces the tags of known images in a text. */
    public static String replace(String text, Function<Image, String> replacement) {
        return TAG.matcher(text)
                .replaceAll(tag -> Matcher.quoteReplacement(find(tag.group()).map(replacement).orElse(tag.group())));
    }

    /** Joins the parts of a message: texts, and the tags of images. A line break separates two texts. */
    public static String joined(List<String> parts) {
        StringBuilder text = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            boolean apart = i > 0 && Stream.of(i - 1, i).noneMatch(at -> TAG.matcher(parts.get(at)).matches());
            text.append(apart ? "\n" : "").append(parts.get(i));
        }
        return text.toString();
    }

    /** The text that stands for this image in a message or a prompt: {@code <image:…>} with 32 digits. */
    public String tag() { return OPENING + digest + ">"; }

    /** The width in pixels, after the rotation that EXIF data demands. */
    public int width() { return width; }

    public int height() { return height; }

    /** The absolute path of a file with this image, if it was opened from one. */
    public Optional<Path> file() { return file; }

    /** A temporary copy with another tag for each salt, so that no cache is shared. The tag's second half stays. */
    @Internal
    public Image salted(String salt) {
        String start = digest((salt + digest).getBytes(StandardCharsets.UTF_8)).substring(0, DIGITS / 2);
        return TEMPORARY.add(bytes(), Optional.empty(), start + digest.substring(DIGITS / 2));
    }

    /** Whether the process may forget this image; see {@link #temporary(byte[])}. */
    public boolean isTemporary() { return store.equals(TEMPORARY); }

    private Optional<byte[]> content() {
        return (file.isPresent()
                ? file.filter(Files::isRegularFile).map(Image::read)
                : store.contents.get(Store.key(digest)))
                .filter(bytes -> digest(bytes).endsWith(digest.substring(DIGITS / 2)));
    }

    /**
     * The content of the image's file.
     *
     * @throws DataException if the file has changed
     */
    public byte[] bytes() {
        return content().orElseThrow(() -> new DataException(file.map(path -> "the image " + path + " was changed or"
                + " removed while it was in use: restore it").orElse("an image has expired: send it again")));
    }

    /** The content of the image's file as a data URL. */
    public String dataUrl() {
        byte[] content = bytes();
        return "data:image/" + ImageHeader.of(content).format().key() + ";base64,"
                + Base64.getEncoder().encodeToString(content);
    }

    /** The path of the image, or else its data URL: text from which a data file can open it again. */
    public String source() { return file.map(Path::toString).orElseGet(this::dataUrl); }

    /** Decodes the image: upright, with transparent parts on white. */
    public Pixels pixels() {
        byte[] content = bytes();
        return opening(file.map(path -> " " + path).orElse(""), () -> ImageDecoder.decode(content));
    }

    /** The content of a PNG file for pages, whose longer side has at most this many pixels. */
    public byte[] preview(int side) {
        double factor = Math.min(1, (double) side / Math.max(width, height));
        return pixels().resized(Math.max(1, (int) (width * factor)), Math.max(1, (int) (height * factor)),
                Pixels.Filter.BICUBIC).png();
    }

    @Override
    public boolean equals(Object other) { return other instanceof Image that && digest.equals(that.digest); }

    @Override public int hashCode() { return digest.hashCode(); }

    /** The {@link #tag}. */
    @Override public String toString() { return tag(); }
}
