package dev.hone.rollout;

import module java.base;
import dev.hone.rollout.DecodingRules.BatchKey;
import dev.hone.rollout.RolloutEngine.EngineLimits;
import dev.hone.rollout.SlotModels.Scores;
import dev.hone.tensor.Scope;
import dev.hone.text.DataException;

/** Requests that are decoded together. Row i is in slot i of the caches; other requests wait for a slot. */
final class RunningBatch implements AutoCloseable {
    /** New rows wait until one in this many slots is free, because reading prompts one by one is slow. */
    private static final int ADMISSION_SHARE = 4;
    /** Initial room for new tokens in a row that grows. */
    private static final int AHEAD = 64;

    private final SlotModels models;
    private final EngineLimits limits;
    private final RequestQueue queue;
    private final ParkedSequences parked;
    private final Optional<Drafter> drafter;
    private final TokenChooser chooser;
    private final boolean grows;
    private final IntUnaryOperator affordable;
    private final Deque<ActiveRow> pending = new ArrayDeque<>();
    private final List<ActiveRow> rows = new ArrayList<>();
    /** Whether the last step read prompts. In a serving engine, the next step then decodes the running rows. */
    private boolean hasRead;
    /** The number of next admissions that take one request each, to find the request with a lost image. */
    private int singleAdmissions;
    /** The number of slots that fit into memory at the current capacity. */
    private int most;
    /** Scores [1, V] after the next prompt in the queue, by its tokens; empty if this prompt has not been read. */
    private final Map<IntBuffer, Scores> firstScores = new HashMap<>();

    /**
     * @param first waiting requests, at least one
     * @param mayGrow whether the rows of a list start small if their full lengths do not fit into memory together
     * @param affordable computes from the tokens per slot how many slots fit into memory
     * @param open creates the caches from the number of slots and the tokens per slot
     */
    RunningBatch(List<ActiveRow> first, EngineLimits limits, RequestQueue queue, ParkedSequences parked,
            Optional<Drafter> drafter, int version, boolean mayGrow, IntUnaryOperator affordable,
            BiFunction<Integer, Integer, SlotModels> open) {
        this.limits = limits;
        this.queue = queue;
        this.parked = parked;
        this.drafter = drafter;
        this.affordable = affordable;
        this.chooser = new TokenChooser(version);
        pending.addAll(first);
        int wanted = Math.min(Math.max(first.size(), limits.reserved()), limits.slots());
        int longest = first.stream().mapToInt(ActiveRow::longest).max().orElseThrow();
        this.grows = limits.joinsAtOnce() || mayGrow && affordable.applyAsInt(longest) < wanted;
        int capacity = first.stream().mapToInt(this::planned).max().orElseThrow();
        this.most = affordable.applyAsInt(capacity);
        this.models = open.apply(Math.min(most, wanted), capacity);
    }

    static BatchKey key(ActiveRow row) { return row.rules().batch(); }

    void add(ActiveRow row) { pending.add(row); }

    boolean isIdle() { return rows.isEmpty() && pending.isEmpty(); }

    int running() { return rows.size(); }

    long slots() { return models.slots(); }

    int capacity() { return models.capacity(); }

    /**
     * Reads prompts or one token per row, and chooses the next tokens.
     *
     * @return number of chosen tokens
     */
    int step() {
        try (Scope scope = Scope.open()) {
            removeFinished(); // cancelled rows
            while (!pending.isEmpty() && pending.element().result().isDone()) { pending.remove(); }
            if (isIdle()) { return 0; }
            shorten();
            makeRoom();
            hasRead = shouldAdmit() && (rows.isEmpty() || !hasRead || !limits.joinsAtOnce());
            int chosen = hasRead ? admit() : decode();
            removeFinished();
            return chosen;
        }
    }

    private int decode() {
        try {
            lengthen();
            // Drafts change when a slot becomes free, and thus which waiting prompts are read together.
            OptionalInt speculated = new Speculation(rows, models, chooser)
                    .step(drafter.filter(each -> !each.keepsBits() || pending.isEmpty() && models.extendsExactly()));
            if (speculated.isPresent()) { return speculated.getAsInt(); }
            chooser.choose(rows, models.decode(rows.stream().mapToInt(ActiveRow::lastToken).toArray()),
                    models.choosers());
        } catch (RuntimeException | Error failure) {
            rows.forEach(row -> row.result().completeExceptionally(failure));
            rows.clear();
            models.truncate(0); // the caches are in an unknown state
            requireRecoverable(failure);
        }
        return rows.size();
    }

    private void requireRecoverable(Throwable failure) {
        if (failure instanceof Error fatal) { throw fatal; }
        if (!ranksCanContinue(failure)) { throw (RuntimeException) failure; }
    }

    /** After most failures, the other ranks wait for this one inside a forward pass. */
    private boolean ranksCanContinue(Throwable failure) {
        return models.ranks().size() == 1 || failure instanceof RankCommands.UnsentException;
    }

    /** Frees the room of a long row that has ended. A busy engine would otherwise keep its few, long slots. */
    private void shorten() {
        if (!grows) { return; }
        int needed = Stream.concat(rows.stream(), pending.stream().limit(1)).mapToInt(row -> row.length() + AHEAD).max()
                .orElseThrow();
        if (needed > models.capacity() / 2) { return; }
        most = Math.max(models.slots(), affordable.applyAsInt(needed));
        models.resize(models.slots(), needed);
    }

    /** Enlarges the caches for new requests if there is enough memory. */
    private void makeRoom() {
        if (pending.isEmpty() || rows.size() == limits.slots()) { return; }
        int wanted = Math.min(rows.size() + pending.size(), limits.slots());
        int capacity = Math.max(models.capacity(), planned(pending.element()));
        boolean longer = capacity > models.capacity();
        if (!longer && Math.min(wanted, most) <= models.slots()) { return; }
        int possible = longer ? affordable.applyAsInt(capacity) : most;
        if (longer && !rows.isEmpty() && possible <= rows.size()) { return; } // wait until some rows have finished
        most = possible;
        models.resize(Math.clamp(roundUp(wanted), rows.size(), Math.min(most, limits.slots())), capacity);
    }

    private static int roundUp(int slots) { return slots == 1 ? 1 : 2 * Integer.highestOneBit(slots - 1); }

    private boolean shouldAdmit() {
        return rows.isEmpty() || !pending.isEmpty() && free() > 0 && fits(pending.element())
                && (limits.joinsAtOnce() || free() * ADMISSION_SHARE >= models.slots());
    }

    /**
     * The initial capacity for a row. Lists of prompts get their maximum length, so that they run without interruption.
     * Clients often allow far more tokens than they need, so their rows start small and grow. So do the rows of a
     * list on a GPU that would otherwise wait for memory.
     */
    private int planned(ActiveRow row) {
        return grows ? Math.min(row.longest(), row.length() + AHEAD) : row.longest();
    }

    private boolean fits(ActiveRow row) { return planned(row) <= models.capacity(); }

    /**
     * Makes room for the next token of the longest row. If memory runs out, the rows with the fewest new tokens wait
     * until others end.
     */
    private void lengthen() {
        int needed = rows.stream().mapToInt(ActiveRow::length).max().orElse(0);
        if (needed <= models.capacity()) { return; }
        int longest = rows.stream().mapToInt(ActiveRow::longest).max().orElseThrow();
        int capacity = Math.min(longest, 2 * models.capacity());
        most = affordable.applyAsInt(capacity);
        if (most < rows.size()) {
            capacity = needed;
            most = affordable.applyAsInt(capacity);
        }
        while (rows.size() > most) { suspend(); }
        models.resize(Math.clamp(models.slots(), rows.size(), most), capacity);
    }

    /** Puts the row with the fewest new tokens back at the head of the queue. */
    private void suspend() {
        int slot = IntStream.range(0, rows.size()).boxed().min(Comparator.comparingInt(i -> rows.get(i).count()))
                .orElseThrow();
        ActiveRow row = rows.get(slot);
        keep(row, slot);
        remove(slot);
        putBack(row);
    }

    private void putBack(ActiveRow row) {
        queue.entered(row.result());
        pending.addFirst(row);
    }

    private int free() { return models.slots() - rows.size(); }

    /**
     * The next requests that get a slot.
     *
     * @param readers requests whose prompts are read together
     * @param copiers samples of a prompt that is running or is read now
     * @param resumers requests that continue a parked sequence, with the number of its cached tokens
     */
    private record Arrivals(List<ActiveRow> readers, List<ActiveRow> copiers,
            SequencedMap<ActiveRow, Integer> resumers) {
        Arrivals() { this(new ArrayList<>(), new ArrayList<>(), new LinkedHashMap<>()); }

        int count() { return readers.size() + copiers.size() + resumers.size(); }

        /** All requests in the order of their slots. */
        List<ActiveRow> all() {
            return Stream.of(readers, copiers, resumers.keySet()).flatMap(Collection::stream).toList();
        }
    }

    /** Takes requests from the queue until the slots are full or there are too many tokens to read. */
    private Arrivals arrivals() {
        Arrivals next = new Arrivals();
        int tokens = 0;
        int wanted = singleAdmissions > 0 ? 1 : free();
        singleAdmissions = Math.max(0, singleAdmissions - 1);
        while (!pending.isEmpty() && next.count() < wanted && fits(pending.element())) {
            ActiveRow row = pending.element();
            if (row.result().isDone()) {
                pending.remove();
                continue;
            }
            if (isKnown(row) || next.readers.stream().anyMatch(reader -> reader.count() == 0 && begins(reader, row))) {
                next.copiers.add(pending.remove());
                continue;
            }
            int known = parkedTokens(row);
            if (next.resumers.isEmpty() || !areEqual(next.resumers.sequencedKeySet().getLast(), row)) {
                tokens += row.prompt().length + row.count() - known;
            }
            boolean first = next.readers.isEmpty() && next.resumers.isEmpty();
            if ((limits.readsAlone() || tokens > limits.readTokens()) && !first) { break; }
            pending.remove();
            if (known > 0) {
                next.resumers.put(row, known);
            } else {
                next.readers.add(row);
            }
        }
        next.all().forEach(row -> {
            row.admitted(next.resumers.containsKey(row));
            queue.left(row.result());
        });
        return next;
    }

    /** The number of tokens of a row that are cached from another sequence. */
    private int parkedTokens(ActiveRow row) {
        // Running rows change the passes anyway, so a busy engine keeps the speed of its cache.
        boolean fresh = rows.isEmpty() && models.needsFixedPasses(row);
        boolean looks = (limits.joinsAtOnce() && !fresh || row.conversation().isPresent())
                && models.extendsSequences();
        return looks ? row.boundary(parked.known(row.cacheKey(), row.owner(), row.sequence(), models.shortens())) : 0;
    }

    /** Fills free slots. New prompts are read together; other samples of a known prompt copy its slot. */
    private int admit() {
        if (readsPiece(pending.element())) { return 0; }
        int before = rows.size();
        Arrivals next = arrivals();
        try {
            List<ActiveRow> added = next.all();
            if (added.isEmpty()) { return 0; }
            Scores scores = read(next);
            chooser.report(added, models);
            chooser.choose(added, scores, models.choosers());
            return added.size();
        } catch (RuntimeException | Error failure) {
            if (failure instanceof DataException && next.count() > 1 && ranksCanContinue(failure)) {
                singleAdmissions = next.count();
                next.all().reversed().forEach(this::putBack);
            } else {
                next.all().forEach(row -> row.result().completeExceptionally(failure));
            }
            rows.subList(before, rows.size()).clear();
            models.truncate(before);
            requireRecoverable(failure);
            return 0;
        }
    }

    /** Reads a part of a long prompt, so that running rows do not wait for the whole prompt. Returns whether it did. */
    private boolean readsPiece(ActiveRow row) {
        int known = rows.isEmpty() || row.result().isDone() ? 0 : parkedTokens(row);
        int limit = known + limits.readTokens();
        if (rows.isEmpty() || !limits.joinsAtOnce() || !models.extendsSequences() || row.readsWhole()
                || limit >= row.prompt().length + row.count()) {
            return false;
        }
        int slot = rows.size();
        int[] sequence = row.sequence();
        int end = row.boundary(limit);
        if (end <= known) { return false; }
        try {
            if (known > 0 && parked.resume(row.cacheKey(), row.owner(), sequence, known, models)) {
                models.extend(row.input().slice(known, end));
            } else {
                models.read(List.of(row.input().slice(0, end)), new int[]{end});
            }
            row.readsWhole(!parked.keep(row.cacheKey(), row.owner(), Arrays.copyOf(sequence, end), models.park(slot)));
        } catch (RuntimeException | Error failure) {
            row.result().completeExceptionally(failure);
            requireRecoverable(failure);
        } finally {
            models.truncate(slot);
        }
        return true;
    }

    /** Fills new slots and returns the scores of the next token in each. */
    private Scores read(Arrivals next) {
        Map<IntBuffer, Scores> first = new HashMap<>(firstScores);
        List<ActiveRow> readers = next.readers;
        Optional<Scores> read = readers.isEmpty()
                ? Optional.empty()
                : Optional.of(models.read(readers.stream().map(ActiveRow::input).toList(),
                        readers.stream().mapToInt(row -> row.prompt().length).toArray()));
        read.ifPresent(scores -> IntStream.range(0, readers.size())
                .forEach(n -> first.put(IntBuffer.wrap(readers.get(n).sequence()), scores.row(n))));
        rows.addAll(readers);
        next.copiers.stream()
                .collect(Collectors.groupingBy(row -> List.of(prompt(row), row.cacheKey()), LinkedHashMap::new,
                        Collectors.toList()))
                .values().forEach(samples -> {
                    int slot = 0;
                    while (!begins(rows.get(slot), samples.getFirst())) { slot++; }
                    models.repeat(slot, samples.getFirst().prompt().length, samples.size());
                    rows.addAll(samples);
                });
        List<Scores> resumed = new ArrayList<>();
        next.resumers.forEach((row, known) -> {
            int[] sequence = row.sequence();
            if (!resumed.isEmpty() && areEqual(rows.getLast(), row)) {
                models.copy(rows.size() - 1);
                resumed.add(resumed.getLast());
            } else if (parked.resume(row.cacheKey(), row.owner(), sequence, known, models)) {
                resumed.add(models.extend(row.input().slice(known, sequence.length)));
            } else {
                resumed.add(models.read(List.of(row.input()), new int[]{row.prompt().length}));
            }
            rows.add(row);
        });
        Scores all = read.filter(any -> next.count() == readers.size()).orElseGet(() -> Scores.joined(
                Stream.concat(Stream.concat(readers.stream(), next.copiers.stream())
                        .map(row -> Objects.requireNonNull(first.get(IntBuffer.wrap(row.sequence())))),
                        resumed.stream()).toList()));
        keepNext(first);
        return all;
    }

    /** Keeps only the scores of the next prompt, because samples of the same prompt are adjacent in the queue. */
    private void keepNext(Map<IntBuffer, Scores> first) {
        Optional<IntBuffer> next = pending.stream().findFirst().map(RunningBatch::prompt).filter(first::containsKey);
        if (next.filter(firstScores::containsKey).isPresent()) { return; }
        List<Scores> old = List.copyOf(firstScores.values());
        firstScores.clear();
        next.ifPresent(prompt -> firstScores.put(prompt,
                Objects.requireNonNull(first.get(prompt)).each(scores -> Scope.release(scores.copy()))));
        old.forEach(Scores::close);
    }

    private static IntBuffer prompt(ActiveRow row) { return IntBuffer.wrap(row.prompt()); }

    /**
     * Whether another row can copy the slot of a running row: both have the same salt and the same prompt, which was read in one pass.
     */
    private static boolean begins(ActiveRow running, ActiveRow other) {
        return !running.continued() && other.count() == 0 && prompt(running).equals(prompt(other))
                && running.cacheKey().equals(other.cacheKey());
    }

    /** Whether two rows are new samples of one prompt, with the same salt. */
    private static boolean areEqual(ActiveRow one, ActiveRow other) {
        return one.count() == 0 && other.count() == 0 && prompt(one).equals(prompt(other))
                && one.cacheKey().equals(other.cacheKey());
    }

    /** Whether a row can copy the slot of a running row and the scores after its prompt are known. */
    private boolean isKnown(ActiveRow row) {
        return firstScores.containsKey(prompt(row)) && rows.stream().anyMatch(other -> begins(other, row));
    }

    /** Removes rows from the last slot to the first, so that the cache fills each gap with a running row. */
    private void removeFinished() {
        for (int slot = rows.size() - 1; slot >= 0; slot--) {
            ActiveRow row = rows.get(slot);
            if (row.isOver()) {
                keep(row, slot);
                remove(slot);
                drafter.ifPresent(answers -> answers.remember(row));
                row.finish();
            }
        }
    }

    /** Moves the last row to the free slot, as the caches do. */
    private void remove(int slot) {
        models.remove(slot);
        ActiveRow last = rows.removeLast();
        if (slot < rows.size()) { rows.set(slot, last); }
    }

    /** Parks the sequence of a row that may be continued. */
    private void keep(ActiveRow row, int slot) {
        boolean continues = row.conversation().isPresent() || limits.joinsAtOnce();
        if (!continues || !models.extendsSequences()) { return; }
        parked.keep(row.cacheKey(), row.owner(), Arrays.copyOf(row.sequence(), models.length(slot)), models.park(slot));
    }

    /** Frees the caches and returns the unfinished requests in the order of their arrival. */
    List<ActiveRow> leave() {
        close();
        List<ActiveRow> all = new ArrayList<>(rows);
        all.addAll(pending);
        return all;
    }

    @Override public void close() {
        firstScores.values().forEach(Scores::close);
        firstScores.clear();
        models.close();
    }
}
