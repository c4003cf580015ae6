package dev.hone.serve;

import module java.base;

/** A request body that throws an exception if it exceeds its limit. */
final class BoundedInput extends FilterInputStream {
    private final long most;
    private long left;

    BoundedInput(InputStream in, long most) {
        super(in);
        this.most = most;
        this.left = most;
    }

    static ApiException tooLarge(long most) {
        return ApiException.of(413,
                "the body is larger than " + most + " bytes, the limit of this endpoint: send a smaller request");
    }

    @Override public int read() throws IOException {
        int read = super.read();
        if (read >= 0) { count(1); }
        return read;
    }

    @Override public int read(byte[] bytes, int offset, int length) throws IOException {
        int read = super.read(bytes, offset, length);
        if (read > 0) { count(read); }
        return read;
    }

    @Override public long skip(long count) throws IOException { return skipNBytes(this, count); }

    private static long skipNBytes(InputStream in, long count) throws IOException {
        long skipped = 0;
        while (skipped < count && in.read() >= 0) { skipped++; }
        return skipped;
    }

    @Override public boolean markSupported() { return false; }

    private void count(long read) {
        left -= read;
        if (left < 0) { throw tooLarge(most); }
    }
}
