package dev.hone.train.data;

import module java.base;
import dev.hone.text.DataException;

/**
 * The tokens in a pair of files in the binidx format of Megatron and RWKV. NAME.bin has the ids of all documents, end
 * to end. NAME.idx has their type and the length of each document.
 *
 * @param ids the mapped content of NAME.bin
 * @param width bytes of an id
 */
record Binidx(MemorySegment ids, int width) {
    private static final byte[] MAGIC = "MMIDIDX\0\0".getBytes(StandardCharsets.US_ASCII);
    /** The magic, a version, the type of the ids, and the numbers of sequences and documents. */
    private static final int HEADER = MAGIC.length + 8 + 1 + 8 + 8;
    /** Bytes of an id by the code of its type: uint8, int32, int64 and uint16. */
    private static final Map<Integer, Integer> WIDTHS = Map.of(1, 1, 4, 4, 5, 8, 8, 2);

    /**
     * @param file either of the two files
     * @param vocabulary number of tokens of the model
     * @throws DataException if a file is missing or damaged, or an id is beyond the vocabulary
     */
    static Binidx open(Path file, int vocabulary) {
        String stem = file.toString().substring(0, file.toString().lastIndexOf('.'));
        Path data = Path.of(stem + ".bin");
        Path index = Path.of(stem + ".idx");
        MemorySegment header = map(index, file);
        if (header.byteSize() < HEADER
                || header.asSlice(0, MAGIC.length).mismatch(MemorySegment.ofArray(MAGIC)) >= 0) {
            throw new DataException(index + " is not the index of a binidx file: expected it to begin with MMIDIDX;"
                    + " create both files again");
        }
        int type = (int) number(header, MAGIC.length + 8, 1);
        Integer width = WIDTHS.get(type);
        if (width == null) {
            throw new DataException(index + " has ids of the type " + type + ", expected uint8, uint16, int32 or int64;"
                    + " create both files again with one of these");
        }
        long sequences = Math.clamp(number(header, MAGIC.length + 9, 8), 0, (header.byteSize() - HEADER) / 4);
        long listed = LongStream.range(0, sequences).map(i -> number(header, HEADER + 4 * i, 4)).sum();
        Binidx tokens = new Binidx(map(data, file), width);
        if (tokens.ids.byteSize() != listed * width) {
            throw new DataException(data + " has " + tokens.size() + " tokens, but " + index + " lists " + listed
                    + ": the files are incomplete or do not belong together; copy both again");
        }
        for (long at = 0; at < tokens.size(); at++) {
            if (tokens.id(at) < 0 || tokens.id(at) >= vocabulary) {
                throw new DataException(data + ", token " + (at + 1) + ": found the id " + tokens.id(at) + ", expected"
                        + " one below " + vocabulary + "; create the files with the tokenizer of this model");
            }
        }
        return tokens;
    }

    long size() { return ids.byteSize() / width; }

    long id(long at) { return number(ids, at * width, width); }

    private static long number(MemorySegment bytes, long offset, int width) {
        long number = 0;
        for (int i = width - 1; i >= 0; i--) {
            number = (number << 8) | Byte.toUnsignedInt(bytes.get(ValueLayout.JAVA_BYTE, offset + i));
        }
        return number;
    }

    private static MemorySegment map(Path file, Path given) {
        try (FileChannel channel = FileChannel.open(file)) {
            return channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size(), Arena.ofAuto());
        } catch (NoSuchFileException missing) {
            throw new DataException(given + " is read as binidx tokens, but " + file + " does not exist: put the .bin"
                    + " and the .idx file into the same folder", missing);
        } catch (IOException unreadable) {
            throw new DataException(file + " cannot be read (" + unreadable.getMessage() + "): copy it again",
                    unreadable);
        }
    }
}
