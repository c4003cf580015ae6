package dev.hone.text.data;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.template.ChatTemplate;

/**
 * Writes properties before each reply, such as "quality: 0.9" and "length: 3". After training on such data, users can
 * request these properties, as with the models of Open-Assistant.
 *
 * @param names fields of a reply, columns of its row or labels of a message tree; {@code length} is computed if the
 *         data does not have it: one fifth of the number of words, plus 1
 * @param dropout probability of omitting a property, drawn for each reply, so that the model also learns to reply
 *         without it
 * @param apart whether the chat template has a place for properties; if not, they are appended to the message before
 *         the reply
 */
public record ReplyProperties(List<String> names, double dropout, boolean apart) {
    private static final String KEY = "properties";
    private static final String LENGTH = "length";
    private static final Pattern PLACE = Pattern.compile("message(\\.|\\[.)properties");
    private static final Pattern WORD = Pattern.compile("\\w+", Pattern.UNICODE_CHARACTER_CLASS);

    public ReplyProperties { names = List.copyOf(names); }

    /** Whether a template writes the properties of a message. */
    public static boolean apart(ChatTemplate template) { return PLACE.matcher(template.source()).find(); }

    /** Adds requested properties to the message before a reply. */
    public static Message asked(Message turn, Map<String, ?> wanted, boolean apart) {
        if (wanted.isEmpty()) { return turn; }
        String lines = wanted.entrySet().stream().map(each -> each.getKey() + ": " + format(each.getValue()))
                .collect(Collectors.joining("\n"));
        Map<String, Object> extras = new HashMap<>(turn.extras());
        if (apart) {
            extras.put(KEY, lines);
            return new Message(turn.role(), turn.content(), extras);
        }
        extras.computeIfPresent("input", (key, input) -> input + "\n\n" + lines);
        return new Message(turn.role(), turn.content() + "\n\n" + lines, extras);
    }

    /** Rounds a number to one decimal place, unless it is an integer. */
    private static String format(Object value) {
        String text = value.toString().strip();
        try {
            BigDecimal number = new BigDecimal(text);
            return number.stripTrailingZeros().scale() > 0
                    ? number.setScale(1, RoundingMode.HALF_EVEN).toPlainString()
                    : text;
        } catch (NumberFormatException word) {
            return text;
        }
    }

    /**
     * Adds the properties of all replies to a dataset.
     *
     * @throws DataException for a property that no reply has
     */
    public Dataset of(Dataset data) {
        Set<String> found = new HashSet<>();
        List<Sample> samples = new RowList<>();
        for (Sample sample : data.samples()) {
            samples.add(withProperties(sample, new SplittableRandom(samples.size()), found));
        }
        names.stream().filter(name -> !found.contains(name)).findFirst().ifPresent(name -> {
            throw new DataException("properties: no reply has " + name + ", expected a column, a message field, a label"
                    + " of a message tree, or length. The data must be dialogues, or prompts with completions");
        });
        return new Dataset(samples, data.mapping(), data.skipped());
    }

    private Sample withProperties(Sample sample, SplittableRandom random, Set<String> found) {
        if (!(sample.prompt() instanceof Passage.Dialogue prompt)) { return sample; }
        List<Message> turns = new ArrayList<>(sample.messages());
        int before = prompt.messages().size();
        for (int i = 0; i < turns.size(); i++) {
            Optional<Message> reply = i + 1 < turns.size() ? Optional.of(turns.get(i + 1)) : Optional.empty();
            if (turns.get(i).role() != Role.USER || reply.filter(next -> next.role() != Role.ASSISTANT).isPresent()) {
                continue;
            }
            Map<String, Object> values = new LinkedHashMap<>();
            for (String name : names) { value(name, reply, sample).ifPresent(value -> values.put(name, value)); }
            found.addAll(values.keySet());
            List<String> kept = new ArrayList<>(values.keySet());
            kept.removeIf(name -> random.nextDouble() < dropout);
            Collections.shuffle(kept, random);
            Map<String, Object> wanted = new LinkedHashMap<>();
            kept.forEach(name -> wanted.put(name, Objects.requireNonNull(values.get(name))));
            turns.set(i, asked(turns.get(i), wanted, apart));
        }
        return new Sample(prompt.with(turns.subList(0, before)), before == turns.size()
                ? List.of()
                : List.of(new Passage.Dialogue(turns.subList(before, turns.size()))), sample.numbers(), sample.fields(),
                sample.origin(), sample.expected());
    }

    private static Optional<Object> value(String name, Optional<Message> reply, Sample sample) {
        return reply.map(turn -> turn.extras().get(name)).or(() -> Optional.ofNullable(sample.fields().get(name)))
                .filter(value -> !value.toString().isBlank())
                .or(() -> reply.filter(turn -> name.equals(LENGTH))
                        .map(turn -> 1 + WORD.matcher(turn.content()).results().count() / 5));
    }
}
