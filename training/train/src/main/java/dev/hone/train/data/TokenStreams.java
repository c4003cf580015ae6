package dev.hone.train.data;

import module java.base;
import dev.hone.config.Checks;
import dev.hone.config.io.RowList;
import dev.hone.decision.LongTexts;
import dev.hone.text.DataException;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Mapping;
import dev.hone.text.data.Sample;
import dev.hone.text.data.Schema;
import dev.hone.text.data.Shape;
import dev.hone.text.data.file.DataFiles;
import dev.hone.text.data.file.Origin;
import dev.hone.text.encode.Encoded;
import dev.hone.text.encode.EncodedDataset;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packer;
import dev.hone.text.tokenizer.Tokenizer;
import dev.hone.train.settings.DataPart;
import dev.hone.train.settings.DataSettings;

/**
 * Cuts files that are one running sequence of tokens into rows: binidx files, and texts with {@code stream=true}. A row
 * begins with the last token of the row before, so every token except the first is trained once.
 */
final class TokenStreams {
    /** A text is tokenized in pieces of at least this many characters, which end before a line break. */
    private static final int PIECE = 1 << 20;

    private final Tokenizer tokenizer;
    private final int window;
    private final Map<Path, Tokens> files = new HashMap<>();

    private record Tokens(long size, LongToIntFunction id) {}

    /** @param window tokens of a row */
    TokenStreams(DataSettings data, Tokenizer tokenizer, int window) {
        this.tokenizer = tokenizer;
        this.window = window;
        new Checks()
                .require(Stream.concat(data.parts().stream(), data.evalParts().stream()).allMatch(DataPart::isStream),
                        "data", data.data(), "only streams in data and eval_data, or none",
                        "Streams are binidx files and texts with (stream=true).")
                .done();
    }

    /** The rows of some files, as texts for reports. */
    Dataset read(List<String> inputs) {
        List<Sample> rows = new RowList<>();
        for (Path found : DataFiles.find(inputs)) {
            Path file = DataFiles.onDisk(found);
            long size = files.computeIfAbsent(file, _ -> open(found)).size();
            if (size < 2) { throw new DataException(file + " has " + size + " tokens, expected at least two"); }
            for (long row = 0; row * (window - 1) < size - 1; row++) {
                Origin origin = new Origin(file, row + 1, "row");
                rows.add(Sample.document(tokenizer.decode(ids(origin))).at(origin));
            }
        }
        return new Dataset(rows, Mapping.of(new Schema(Shape.TEXT, Map.of("text", "a stream of tokens"))),
                Dataset.Skipped.none());
    }

    /** The tokens of rows from {@link #read}, as the files have them. */
    EncodedDataset encode(Dataset rows) {
        List<Origin> origins = RowList.map(rows.samples(), Sample::origin);
        int[] lengths = origins.stream().mapToInt(origin -> ids(origin).length).toArray();
        return new EncodedDataset(RowList.map(origins, this::example), IntStream.range(0, rows.size()).toArray(),
                origins,
                new EncodedDataset.Counts(rows.size(), 0, 0, 0, 0, lengths, List.of()));
    }

    private Example example(Origin row) {
        int[] ids = ids(row);
        float[] weight = new float[ids.length];
        Arrays.fill(weight, 1, ids.length, 1);
        return new Example(Packer.batch(List.of(new Encoded(ids, weight))));
    }

    private int[] ids(Origin row) {
        Tokens tokens = Objects.requireNonNull(files.get(row.file()));
        long from = (row.number() - 1) * (window - 1);
        return LongStream.range(from, Math.min(tokens.size(), from + window)).mapToInt(tokens.id()).toArray();
    }

    private Tokens open(Path file) {
        if (DataFiles.isTokens(file.toString())) {
            Binidx binidx = Binidx.open(file, tokenizer.vocabulary().size());
            return new Tokens(binidx.size(), at -> (int) binidx.id(at));
        }
        String text = DataFiles.text(file);
        IntStream.Builder all = IntStream.builder();
        for (int from = 0; from < text.length();) {
            int line = text.length() - from > PIECE ? text.indexOf('\n', from + PIECE) : -1;
            int end = line < 0 ? text.length() : line;
            if (end - from > LongTexts.MOST) { // a text without line breaks, such as text8
                int blank = text.lastIndexOf(' ', from + PIECE);
                end = blank > from ? blank : text.offsetByCodePoints(from, PIECE);
            }
            IntStream.of(tokenizer.encode(text.substring(from, end))).forEach(all);
            from = end;
        }
        int[] ids = all.build().toArray();
        return new Tokens(ids.length, at -> ids[(int) at]);
    }
}
