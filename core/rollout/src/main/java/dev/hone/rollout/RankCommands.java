package dev.hone.rollout;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.model.vision.PortableProcessor;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;
import dev.hone.text.DataException;
import dev.hone.text.Image;
import dev.hone.text.image.ImageProcessor;
import dev.hone.text.image.ImageTokens.Tile;
import dev.hone.text.image.Prompt;

/**
 * Sends commands from the first rank to the others, so that all ranks compute the same steps with their parts of a
 * model. Only the first rank knows the requests and chooses tokens.
 *
 * @param batch number of the caches that the commands use
 */
record RankCommands(Collective ranks, int batch) {
    private enum Command {
        OPEN, READ, REPORT, DECODE, REPEAT, REMOVE, TRUNCATE, RESIZE, CLOSE, STAY, LEAVE
    }

    /** A command was not sent because an image is lost. The other ranks still wait for the next command. */
    static final class UnsentException extends DataException {
        UnsentException(DataException cause) { super(String.valueOf(cause.getMessage()), cause); }
    }

    void open(int slots, int capacity) { send(Command.OPEN, slots, capacity); }

    void read(List<Prompt> sequences, int[] prompts) {
        IntStream.Builder numbers = IntStream.builder().add(prompts.length);
        for (int n = 0; n < prompts.length; n++) {
            numbers.add(prompts[n]).add(sequences.get(n).length());
            IntStream.of(sequences.get(n).ids()).forEach(numbers);
        }
        send(Command.READ, Prompt.tiles(sequences), numbers.build().toArray());
    }

    void report(Prompt prompt) { send(Command.REPORT, prompt.tiles(), prompt.ids()); }

    void decode(int[] tokens) { send(Command.DECODE, tokens); }

    void repeat(int slot, int length, int copies) { send(Command.REPEAT, slot, length, copies); }

    void remove(int slot) { send(Command.REMOVE, slot); }

    void truncate(int live) { send(Command.TRUNCATE, live); }

    void resize(int slots, int capacity) { send(Command.RESIZE, slots, capacity); }

    void close() { send(Command.CLOSE); }

    /** Resets the timeout of the other ranks. */
    void stay() { send(Command.STAY); }

    /** Ends {@link #follow} on the other ranks. */
    void leave() { send(Command.LEAVE); }

    private void send(Command command, int... numbers) { send(command, List.of(), numbers); }

    /**
     * Sends a message: the command, the batch, the number of images and the numbers. The file and the processor of each
     * image follow, because other processes may not know them.
     */
    private void send(Command command, List<Tile> tiles, int[] numbers) {
        record Source(Image image, ImageProcessor processor) {}
        List<Source> images = tiles.stream().map(tile -> new Source(tile.image(), tile.processor())).distinct()
                .toList();
        List<byte[]> parts = new ArrayList<>();
        try { // a file can be missing, which must not interrupt a message
            for (Source source : images) {
                parts.add(source.image.bytes());
                parts.add(source.processor.bytes());
            }
        } catch (DataException lost) {
            throw new UnsentException(lost);
        }
        exchange(IntStream.concat(IntStream.of(command.ordinal(), batch, images.size()), IntStream.of(numbers))
                .asLongStream().toArray());
        parts.forEach(ranks::gather);
    }

    private List<Tile> receiveImages(int count) {
        List<Tile> tiles = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            Image image = Image.temporary(ranks.gather(new byte[0]).getFirst());
            tiles.addAll(Tile.all(image, PortableProcessor.of(ranks.gather(new byte[0]).getFirst())));
        }
        return tiles;
    }

    private int[] exchange(long... local) {
        try (Scope scope = Scope.open()) {
            return LongStream.of(ranks.gather(Tensors.of(local, local.length)).toLongs()).mapToInt(Math::toIntExact)
                    .toArray();
        }
    }

    /** Executes the commands of the first rank until it leaves. */
    void follow(Decoder part, long layoutBytes) {
        Map<Integer, SlotModels> open = new HashMap<>();
        Optional<PrepackedWeights> layout = Optional.empty();
        try {
            int[] message = exchange();
            for (; message[0] != Command.LEAVE.ordinal(); message = exchange()) {
                Command command = Command.values()[message[0]];
                List<Tile> tiles = receiveImages(message[2]);
                int[] numbers = Arrays.copyOfRange(message, 3, message.length);
                if (command == Command.OPEN) {
                    open.put(message[1], new SlotModels(part, DecodingRules.BatchKey.PLAIN, numbers[0], numbers[1], 0,
                            Optional.empty()));
                    if (layout.isEmpty()) { layout = Optional.of(PrepackedWeights.of(part, numbers[0], layoutBytes)); }
                } else if (command == Command.CLOSE) {
                    Objects.requireNonNull(open.remove(message[1])).close();
                } else if (command != Command.STAY) {
                    try (Scope scope = Scope.open()) {
                        step(command, numbers, tiles, part, Objects.requireNonNull(open.get(message[1])));
                    }
                }
            }
        } finally {
            open.values().forEach(SlotModels::close);
            layout.ifPresent(PrepackedWeights::close);
        }
    }

    private static void step(Command command, int[] numbers, List<Tile> tiles, Decoder part, SlotModels models) {
        switch (command) {
            case READ -> {
                int[] prompts = new int[numbers[0]];
                List<Prompt> sequences = new ArrayList<>();
                for (int n = 0, at = 1; n < prompts.length; n++) {
                    prompts[n] = numbers[at];
                    int end = at + 2 + numbers[at + 1];
                    sequences.add(Prompt.of(Arrays.copyOfRange(numbers, at + 2, end), tiles));
                    at = end;
                }
                models.read(sequences, prompts);
            }
            case REPORT -> TopTokens.hidden(part, Prompt.of(numbers, tiles));
            case DECODE -> models.decode(numbers);
            case REPEAT -> models.repeat(numbers[0], numbers[1], numbers[2]);
            case REMOVE -> models.remove(numbers[0]);
            case TRUNCATE -> models.truncate(numbers[0]);
            case RESIZE -> models.resize(numbers[0], numbers[1]);
            default -> throw new IllegalStateException("a step " + command);
        }
    }
}
