package dev.hone.text;

import module java.base;
import dev.hone.text.encode.Packed;

/** @deprecated Use {@link dev.hone.text.encode.Packer}. */
@Deprecated
public final class Packer {
    private Packer() {}

    public static Packed batch(List<Encoded> rows) {
        return dev.hone.text.encode.Packer.batch(rows.stream()
                .map(row -> new dev.hone.text.encode.Encoded(row.ids(), row.weight())).toList());
    }
}
