package dev.hone.train.data;

import module java.base;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.DialogueFormat;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;

/** Groups samples that must not be on both sides of a split: copies of a prompt, and parts of one dialogue or row. */
public final class PromptGroups {
    /** An opening that more dialogues share is a greeting, if they are also a twentieth of all. */
    private static final int COMMON = 20;
    private static final String FINAL_MARKS = ".?!。 ";
    private static final UUID NO_TURNS = digest("");
    /** The digests of the prompts that are in the heap. The split, the warnings and the verdict all read them. */
    private static final Map<Passage, List<UUID>> DIGESTS = Collections.synchronizedMap(new WeakHashMap<>());

    private final int[] first;

    private PromptGroups(int samples) { first = IntStream.range(0, samples).toArray(); }

    /** [samples] for each sample, the index of the first sample in its group. */
    static int[] of(List<Sample> samples) {
        List<List<UUID>> prompts = samples.parallelStream().map(PromptGroups::readPrompts).toList();
        Set<UUID> greetings = greetings(prompts.stream(), samples.size());
        return of(samples, i -> prompts.get(i).stream().filter(prompt -> !greetings.contains(prompt)).findFirst()
                .or(() -> prompts.get(i).reversed().stream().findFirst()));
    }

    /** The prompts that so many samples share that they do not identify a dialogue. */
    static Set<UUID> greetings(Stream<List<UUID>> prompts, int samples) {
        Map<UUID, Integer> counts = new HashMap<>();
        prompts.flatMap(List::stream).forEach(prompt -> counts.merge(prompt, 1, Integer::sum));
        counts.values().removeIf(count -> count <= Math.max(COMMON, samples / COMMON));
        return Set.copyOf(counts.keySet());
    }

    /** Joins the samples of one row, and those with equal keys. */
    public static int[] of(List<Sample> samples, IntFunction<Optional<?>> keys) {
        PromptGroups groups = new PromptGroups(samples.size());
        Map<Object, Integer> seen = new HashMap<>();
        for (int i = 0; i < samples.size(); i++) {
            for (Object key : Stream.concat(Stream.of(samples.get(i).origin()), keys.apply(i).stream()).toList()) {
                groups.join(i, seen.getOrDefault(key, i));
                seen.putIfAbsent(key, i);
            }
        }
        return IntStream.range(0, samples.size()).map(groups::root).toArray();
    }

    /**
     * The text by which samples are grouped: the prompt, or the only answer if there is no prompt. Empty if there is no
     * prompt and not exactly one answer.
     */
    public static Optional<Passage> key(Sample sample) {
        return !sample.prompt().isBlank()
                ? Optional.of(sample.prompt())
                : sample.answers().size() == 1 ? Optional.of(sample.answers().getFirst()) : Optional.empty();
    }

    /** The digests of a sample's {@link #key} and, in a dialogue, of the prompts of its earlier replies; shortest first. */
    static List<UUID> readPrompts(Sample sample) {
        return key(sample).map(PromptGroups::digests).orElse(List.of());
    }

    private static List<UUID> digests(Passage prompt) {
        List<UUID> known = DIGESTS.get(prompt);
        if (known != null) { return known; }
        List<UUID> digests = digests(prompt.messages().isEmpty()
                ? DialogueFormat.HH.split(prompt.text()).orElse(List.of(Message.user(prompt.text())))
                : prompt.messages());
        // Equal calls have different digests if their arguments are in another order.
        if (prompt.messages().stream().noneMatch(Message::hasToolCalls)) { DIGESTS.put(prompt, digests); }
        return digests;
    }

    private static List<UUID> digests(List<Message> turns) {
        List<UUID> prompts = new ArrayList<>();
        UUID prefix = NO_TURNS;
        for (Message turn : turns) {
            if (turn.role() == Role.ASSISTANT && !turn.content().isBlank() || turn.hasToolCalls()) {
                prompts.add(prefix);
            }
            prefix = extended(prefix, turn);
        }
        prompts.add(prefix);
        return List.copyOf(prompts);
    }

    /** Returns the prompts that no sample has as its key or before an earlier reply. */
    public static Set<UUID> unseen(Collection<UUID> prompts, List<Sample> samples) {
        Set<UUID> unseen = ConcurrentHashMap.newKeySet();
        unseen.addAll(prompts);
        if (!unseen.isEmpty()) { samples.parallelStream().forEach(row -> readPrompts(row).forEach(unseen::remove)); }
        return unseen;
    }

    /** The first sample with each {@link #key}, unless one of the used samples has that key. */
    public static int[] independent(List<Sample> samples, List<Sample> used) {
        List<UUID> keys = samples.stream().map(sample -> digest(key(sample).orElse(sample.prompt()))).toList();
        Set<UUID> open = unseen(keys, used);
        IntStream.Builder first = IntStream.builder();
        for (int i = 0; i < keys.size(); i++) { if (open.remove(keys.get(i))) { first.add(i); } }
        return first.build().toArray();
    }

    /** Equal for prompts that differ only in letter case, blanks, the form of characters or a final mark. */
    public static UUID digest(Passage prompt) { return digests(prompt).getLast(); }

    private static UUID extended(UUID prefix, Message turn) {
        if (turn.content().isBlank() && !turn.hasToolCalls()) { return prefix; }
        StringBuilder text = new StringBuilder(prefix + normalised(turn.content()));
        turn.toolCalls().forEach(call -> text.append(call.name()).append(call.arguments()));
        return digest(text.toString());
    }

    /** Replaces a text, because the texts of a data set can be larger than the memory. */
    private static UUID digest(String text) {
        return UUID.nameUUIDFromBytes(text.getBytes(StandardCharsets.UTF_8));
    }

    static String normalised(Passage passage) { return normalised(passage.text()); }

    private static String normalised(String text) {
        String plain = withSingleBlanks(Normalizer.normalize(text, Normalizer.Form.NFKC)).strip();
        int end = plain.length();
        while (end > 1 && FINAL_MARKS.indexOf(plain.charAt(end - 1)) >= 0) { end--; }
        return plain.substring(0, end).toLowerCase(Locale.ROOT);
    }

    /** Replaces each run of Unicode's white space by a blank. A regular expression is too slow for large data. */
    static String withSingleBlanks(String text) {
        char[] chars = text.toCharArray();
        int length = 0;
        for (char c : chars) {
            boolean blank = c <= '\r' ? c >= '\t' : c == 0x85 || Character.isSpaceChar(c);
            if (!blank || length == 0 || chars[length - 1] != ' ') { chars[length++] = blank ? ' ' : c; }
        }
        return new String(chars, 0, length);
    }

    private int root(int sample) {
        int at = sample;
        while (first[at] != at) {
            first[at] = first[first[at]];
            at = first[at];
        }
        return at;
    }

    private void join(int one, int other) {
        int a = root(one);
        int b = root(other);
        first[Math.max(a, b)] = Math.min(a, b);
    }
}
