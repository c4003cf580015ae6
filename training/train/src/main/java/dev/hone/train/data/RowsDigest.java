package dev.hone.train.data;

import module java.base;
import dev.hone.config.io.Sha256;
import dev.hone.text.encode.Example;
import dev.hone.text.encode.Packed;

/** A short text that identifies rows of tokens. It changes with ids, weights, sequence boundaries and labels. */
public final class RowsDigest {
    private static final int DIGITS = 16;

    private RowsDigest() {}

    /** The number of rows and the start of the SHA-256 digest: {@code 7,473 rows (sha256 0123456789abcdef)}. */
    public static String of(List<Example> rows) {
        MessageDigest digest = Sha256.newDigest();
        for (Example unit : rows) {
            digest.update(bytes(unit.packed()));
            digest.update(labels(unit).getBytes(StandardCharsets.UTF_8));
        }
        return String.format(Locale.ROOT, "%,d rows (sha256 %s)", rows.size(),
                HexFormat.of().formatHex(digest.digest()).substring(0, DIGITS));
    }

    /** The labels and columns of a row; empty for rows without them. */
    private static String labels(Example row) {
        return row.numbers().isEmpty() && row.columns().isEmpty()
                ? ""
                : row.promptLength() + " " + row.numbers() + " " + row.mismatched().map(other -> sha256(other.packed()))
                        .map(HexFormat.of()::formatHex).orElse("")
                        + row.columns().values().stream().map(Arrays::toString).toList();
    }

    /** The digest of a row without its labels. */
    public static byte[] sha256(Packed row) { return Sha256.newDigest().digest(bytes(row)); }

    private static byte[] bytes(Packed row) {
        ByteBuffer bytes = ByteBuffer.allocate(4 * (2 + row.starts().length + 2 * row.sequences() + 2 * row.tokens()));
        bytes.putInt(row.sequences()).putInt(row.tokens());
        for (int start : row.starts()) { bytes.putInt(start); }
        for (int n = 0; n < row.sequences(); n++) { bytes.putInt(row.parents()[n]).putInt(row.shared()[n]); }
        for (int i = 0; i < row.tokens(); i++) { bytes.putInt(row.ids()[i]).putFloat(row.weight()[i]); }
        return bytes.array();
    }
}
