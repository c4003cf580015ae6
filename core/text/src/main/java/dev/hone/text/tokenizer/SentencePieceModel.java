package dev.hone.text.tokenizer;

import module java.base;
import dev.hone.text.DataException;

/**
 * A model file of SentencePiece: a protocol buffer with the pieces and a table for normalising characters.
 *
 * @param pieces by id
 * @param unknown id of the piece for unknown text
 * @param characters the precompiled table; can be empty
 * @param spaced whether a space is added before each text ({@code add_dummy_prefix})
 * @see <a href="https://github.com/google/sentencepiece/blob/master/src/sentencepiece_model.proto">the format</a>
 */
record SentencePieceModel(List<Piece> pieces, int unknown, byte[] characters, boolean spaced) {
    static final int UNIGRAM = 1;
    static final int BPE = 2;
    private static final int TYPE_UNKNOWN = 2;
    private static final int TYPE_CONTROL = 3;
    private static final int TYPE_USER_DEFINED = 4;

    record Piece(String text, float score, int type) {
        boolean isSpecial() { return type == TYPE_UNKNOWN || type == TYPE_CONTROL; }

        /** Whether the piece is found in a text as a whole, before any merge. */
        boolean isSymbol() { return isSpecial() || type == TYPE_USER_DEFINED; }
    }

    /** @throws DataException for a damaged file, and for a model of another kind than {@code expected} */
    static SentencePieceModel read(Path file, int expected) throws IOException {
        List<Piece> pieces = new ArrayList<>();
        byte[] characters = new byte[0];
        int kind = UNIGRAM;
        boolean spaced = true;
        try {
            for (Fields fields = new Fields(ByteBuffer.wrap(Files.readAllBytes(file))); fields.next();) {
                switch (fields.number) {
                    case 1 -> pieces.add(piece(new Fields(fields.bytes)));
                    case 2 -> kind = kind(new Fields(fields.bytes));
                    case 3 -> {
                        characters = characters(new Fields(fields.bytes.duplicate()));
                        spaced = spaced(new Fields(fields.bytes));
                    }
                    default -> {
                    }
                }
            }
        } catch (BufferUnderflowException | IllegalArgumentException | ArithmeticException e) {
            throw new DataException(file + " is not a SentencePiece model: it is damaged or incomplete; download"
                    + " or copy it again", e);
        }
        int unknown = IntStream.range(0, pieces.size()).filter(id -> pieces.get(id).type == TYPE_UNKNOWN).findFirst()
                .orElse(-1);
        if (kind != expected || unknown < 0) {
            throw new DataException(file
                    + (kind == expected ? " has no piece for unknown text" : " has the type " + kind)
                    + ", expected a " + (expected == BPE ? "BPE" : "unigram")
                    + " model of SentencePiece; use the tokenizer.json of the published model");
        }
        return new SentencePieceModel(List.copyOf(pieces), unknown, characters, spaced);
    }

    private static Piece piece(Fields fields) {
        String text = "";
        float score = 0;
        int type = 1;
        while (fields.next()) {
            switch (fields.number) {
                case 1 -> text = StandardCharsets.UTF_8.decode(fields.bytes).toString();
                case 2 -> score = Float.intBitsToFloat((int) fields.value);
                case 3 -> type = (int) fields.value;
                default -> {
                }
            }
        }
        return new Piece(text, score, type);
    }

    /** {@code model_type} of the trainer's settings. */
    private static int kind(Fields trainer) {
        int kind = UNIGRAM;
        while (trainer.next()) { if (trainer.number == 3) { kind = (int) trainer.value; } }
        return kind;
    }

    /** {@code precompiled_charsmap} of the normaliser's settings. */
    private static byte[] characters(Fields normalizer) {
        byte[] characters = new byte[0];
        while (normalizer.next()) {
            if (normalizer.number == 2) {
                characters = new byte[normalizer.bytes.remaining()];
                normalizer.bytes.get(characters);
            }
        }
        return characters;
    }

    /** {@code add_dummy_prefix} of the normaliser's settings. */
    private static boolean spaced(Fields normalizer) {
        boolean spaced = true;
        while (normalizer.next()) { if (normalizer.number == 3) { spaced = normalizer.value != 0; } }
        return spaced;
    }

    /** The fields of a message, one after the other. */
    private static final class Fields {
        private final ByteBuffer message;
        int number;
        long value;
        ByteBuffer bytes = ByteBuffer.allocate(0);

        Fields(ByteBuffer message) { this.message = message.order(ByteOrder.LITTLE_ENDIAN); }

        boolean next() {
            if (!message.hasRemaining()) { return false; }
            long key = varint();
            number = (int) (key >>> 3);
            switch ((int) (key & 7)) {
                case 0 -> value = varint();
                case 1 -> value = message.getLong();
                case 2 -> {
                    int length = Math.toIntExact(varint());
                    if (length < 0 || length > message.remaining()) { throw new BufferUnderflowException(); }
                    bytes = message.slice(message.position(), length);
                    message.position(message.position() + length);
                }
                case 5 -> value = message.getInt();
                default -> throw new IllegalArgumentException("wire type " + (key & 7));
            }
            return true;
        }

        private long varint() {
            long value = 0;
            for (int shift = 0; shift < Long.SIZE; shift += 7) {
                byte next = message.get();
                value |= (long) (next & 0x7F) << shift;
                if (next >= 0) { return value; }
            }
            throw new IllegalArgumentException("a number of more than 64 bits");
        }
    }
}
