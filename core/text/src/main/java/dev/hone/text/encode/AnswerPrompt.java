package dev.hone.text.encode;

import module java.base;
import dev.hone.config.io.RowList;
import dev.hone.text.DataException;
import dev.hone.text.Message;
import dev.hone.text.Role;
import dev.hone.text.data.Dataset;
import dev.hone.text.data.Passage;
import dev.hone.text.data.Sample;
import dev.hone.text.template.TemplateVariables;
import org.jspecify.annotations.Nullable;

/**
 * A pair whose rejected answer belongs to another prompt. A reward model learns from single judgements through such
 * pairs. The answer's first turn has that prompt in a field, so code that replaces the answer also removes its prompt.
 */
public final class AnswerPrompt {
    /** The field of the turn. Its value is an object with {@code messages}, and optionally tools and variables. */
    private static final String FIELD = "own_prompt";
    private static final String MESSAGES = "messages";
    private static final String TOOLS = "tools";

    private AnswerPrompt() {}

    /** A pair of two answers, each of which keeps its prompt. */
    public static Sample pair(Sample better, Sample worse) {
        return Sample.pair(better.prompt(), better.answers().getFirst(), withPrompt(worse)).at(better.origin());
    }

    private static Passage withPrompt(Sample row) {
        Passage.Dialogue prompt = dialogue(row.prompt(), Role.USER);
        Map<String, Object> written = new LinkedHashMap<>();
        written.put(MESSAGES, prompt.messages().stream().map(Message::toMap).toList());
        if (!prompt.tools().isEmpty()) { written.put(TOOLS, prompt.tools()); }
        if (!prompt.variables().isEmpty()) { written.put(TemplateVariables.NAME, new TreeMap<>(prompt.variables())); }
        return withField(dialogue(row.answers().getFirst(), Role.ASSISTANT), written);
    }

    private static Passage.Dialogue dialogue(Passage passage, Role role) {
        return passage instanceof Passage.Dialogue turns
                ? turns
                : new Passage.Dialogue(List.of(new Message(role, passage.text())));
    }

    private static Passage withField(Passage answer, @Nullable Object value) {
        List<Message> turns = new ArrayList<>(answer.messages());
        Map<String, Object> extras = new HashMap<>(turns.getFirst().extras());
        extras.compute(FIELD, (_, _) -> value);
        turns.set(0, new Message(turns.getFirst().role(), turns.getFirst().content(), extras));
        return new Passage.Dialogue(turns);
    }

    private static boolean isIn(Sample row) {
        return row.answers().size() == 2 && row.answers().getLast().messages().stream().limit(1)
                .anyMatch(turn -> turn.extras().containsKey(FIELD));
    }

    /** The rejected answer with its prompt; empty if the row's answers have the same prompt. */
    public static Optional<Sample> rejected(Sample row) {
        if (!isIn(row)) { return Optional.empty(); }
        Passage answer = row.answers().getLast();
        Map<String, Object> prompt = object(answer.messages().getFirst().extras().get(FIELD));
        if (!(prompt.get(MESSAGES) instanceof List<?> turns)) { throw malformed(); }
        return Optional.of(row.withAnswers(List.of(withField(answer, null)))
                .withPrompt(new Passage.Dialogue(turns.stream().map(AnswerPrompt::turn).toList(),
                        prompt.get(TOOLS) instanceof List<?> tools ? tools : List.of(),
                        object(prompt.get(TemplateVariables.NAME)))));
    }

    private static Message turn(@Nullable Object json) {
        Map<String, Object> fields = object(json);
        Role role = Role.of(String.valueOf(fields.remove("role"))).orElseThrow(AnswerPrompt::malformed);
        if (!(fields.remove("content") instanceof String content)) { throw malformed(); }
        return new Message(role, content, fields);
    }

    private static Map<String, Object> object(@Nullable Object json) {
        Map<String, Object> fields = new LinkedHashMap<>();
        if (json instanceof Map<?, ?> map) { map.forEach((key, value) -> fields.put(String.valueOf(key), value)); }
        fields.values().removeIf(Objects::isNull);
        return fields;
    }

    private static DataException malformed() {
        return new DataException("the field " + FIELD + " of a rejected answer cannot be read: expected an object"
                + " such as {\"messages\": [{\"role\": \"user\", \"content\": \"…\"}]}");
    }

    /**
     * Applies a change of the prompts to both sides of each pair. Otherwise a reward model would recognise the chosen
     * answers by that change.
     *
     * @param change keeps the number and the order of the rows
     */
    public static Dataset changeBoth(Dataset rows, UnaryOperator<Dataset> change) {
        Dataset changed = change.apply(rows);
        if (changed == rows || rows.samples().stream().noneMatch(AnswerPrompt::isIn)) { return changed; }
        List<Sample> chosen = changed.samples();
        List<Sample> rejected = change.apply(new Dataset(RowList.map(rows.samples(), row -> rejected(row).orElse(row)),
                rows.mapping(), rows.skipped())).samples();
        return new Dataset(RowList.derived(chosen.size(), i -> {
            Sample row = chosen.get(i);
            return isIn(row) ? row.withAnswers(List.of(row.answers().getFirst(), withPrompt(rejected.get(i)))) : row;
        }, chosen, rejected), rows.mapping(), rows.skipped());
    }
}
