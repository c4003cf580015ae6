package dev.hone.rollout;

import module java.base;
import dev.hone.model.backbone.Decoder;
import dev.hone.model.backbone.PrepackedWeights;
import dev.hone.tensor.Scope;
import dev.hone.tensor.Tensors;
import dev.hone.tensor.collective.Collective;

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

    void open(int slots, int capacity) { send(Command.OPEN, slots, capacity); }

    void read(List<int[]> sequences, int[] prompts) {
        send(Command.READ, IntStream.concat(IntStream.of(prompts.length), IntStream.range(0, prompts.length)
                .flatMap(n -> IntStream.concat(IntStream.of(prompts[n], sequences.get(n).length),
                        IntStream.of(sequences.get(n)))))
                .toArray());
    }

    void report(int[] prompt) { send(Command.REPORT, prompt); }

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

    private void send(Command command, int... numbers) {
        exchange(IntStream.concat(IntStream.of(command.ordinal(), batch), IntStream.of(numbers)).asLongStream()
                .toArray());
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
                int[] numbers = Arrays.copyOfRange(message, 2, message.length);
                if (command == Command.OPEN) {
                    open.put(message[1], new SlotModels(part, DecodingRules.BatchKey.PLAIN, numbers[0], numbers[1], 0,
                            Optional.empty()));
                    if (layout.isEmpty()) { layout = Optional.of(PrepackedWeights.of(part, numbers[0], layoutBytes)); }
                } else if (command == Command.CLOSE) {
                    Objects.requireNonNull(open.remove(message[1])).close();
                } else if (command != Command.STAY) {
                    try (Scope scope = Scope.open()) {
                        step(command, numbers, part, Objects.requireNonNull(open.get(message[1])));
                    }
                }
            }
        } finally {
            open.values().forEach(SlotModels::close);
            layout.ifPresent(PrepackedWeights::close);
        }
    }

    private static void step(Command command, int[] numbers, Decoder part, SlotModels models) {
        switch (command) {
            case READ -> {
                int[] prompts = new int[numbers[0]];
                List<int[]> sequences = new ArrayList<>();
                for (int n = 0, at = 1; n < prompts.length; n++) {
                    prompts[n] = numbers[at];
                    int end = at + 2 + numbers[at + 1];
                    sequences.add(Arrays.copyOfRange(numbers, at + 2, end));
                    at = end;
                }
                models.read(sequences, prompts);
            }
            case REPORT -> TopTokens.hidden(part, numbers);
            case DECODE -> models.decode(numbers);
            case REPEAT -> models.repeat(numbers[0], numbers[1], numbers[2]);
            case REMOVE -> models.remove(numbers[0]);
            case TRUNCATE -> models.truncate(numbers[0]);
            case RESIZE -> models.resize(numbers[0], numbers[1]);
            default -> throw new IllegalStateException("a step " + command);
        }
    }
}
