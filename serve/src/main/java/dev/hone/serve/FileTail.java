package dev.hone.serve;

import module java.base;

/** Reads the end of a file that another process writes, such as a log. */
public final class FileTail {
    private FileTail() {}

    /** Complete lines at the end of a file; empty if the file is missing. */
    public static String read(Path file, int bytes) {
        try (SeekableByteChannel channel = Files.newByteChannel(file)) {
            long from = Math.max(0, channel.size() - bytes);
            channel.position(from);
            String text = new String(Channels.newInputStream(channel).readNBytes(bytes), StandardCharsets.UTF_8);
            return from == 0 ? text : text.substring(text.indexOf('\n') + 1);
        } catch (IOException missing) {
            return "";
        }
    }
}
