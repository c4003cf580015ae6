package dev.hone.rollout.constraint;

import module java.base;
import dev.hone.rollout.ReplyDecoder;
import dev.hone.rollout.sampling.LogitsProcessor;
import dev.hone.text.Message;
import dev.hone.text.template.ReplyParser;
import dev.hone.text.tokenizer.StreamDecoder;
import dev.hone.text.tokenizer.TokenSet;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.StreamWriteFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * Enforces the schemas of strict tools if the model decides about calls itself. Arguments in JSON are constrained while
 * the model writes them. Arguments in another syntax can only be checked afterwards. Requests can share an instance.
 */
public final class StrictCalls {
    private static final JsonMapper JSON = JsonMapper.builder().enable(StreamWriteFeature.WRITE_BIGDECIMAL_AS_PLAIN)
            .build();
    /** The last token of the arguments can also contain the text after them. */
    private static final Grammar ANY_TEXT = Grammar.repeat(new Grammar.Bytes(0, 255), 0, Grammar.ANY);

    private final TokenTexts vocabulary;
    private final Map<String, Automaton> constraints = new HashMap<>();
    private final Map<String, Automaton> checks = new HashMap<>();

    /**
     * @param tools parameter schemas of the strict tools, by name
     * @throws IllegalArgumentException if a schema is invalid or not supported
     */
    public StrictCalls(Map<String, JsonNode> tools, TokenTexts vocabulary) {
        this.vocabulary = vocabulary;
        tools.forEach((name, schema) -> {
            try {
                constraints.put(name,
                        new Automaton(Grammar.sequence(JsonGrammar.SPACE, JsonSchema.grammar(schema), ANY_TEXT)));
                checks.put(name, new Automaton(JsonSchema.sorted(canonical(schema))));
            } catch (IllegalArgumentException mistake) {
                throw new IllegalArgumentException(
                        "the parameters of the strict tool " + name + ": " + mistake.getMessage(), mistake);
            }
        });
    }

    /** Whether the arguments fit the schema, in any order. It is true for tools that are not strict. */
    public synchronized boolean accepts(Message.Call call) {
        Automaton check = checks.get(call.name());
        return check == null || check.matches(JSON.writeValueAsString(canonical(JSON.valueToTree(call.arguments()))));
    }

    /** Sorts the members of objects, and gives numbers the form that the grammars match. */
    private static JsonNode canonical(JsonNode value) {
        if (value.isObject()) {
            ObjectNode sorted = JSON.createObjectNode();
            new TreeSet<>(value.propertyNames()).forEach(name -> sorted.set(name, canonical(value.get(name))));
            return sorted;
        }
        if (value.isArray()) {
            return JSON.createArrayNode().addAll(value.valueStream().map(StrictCalls::canonical).toList());
        }
        if (!value.isFloatingPointNumber() || !(Math.abs(value.doubleValue()) < 1e18)) { return value; }
        BigDecimal number = value.decimalValue().setScale(NumberInRange.DECIMALS, RoundingMode.UP).stripTrailingZeros();
        return JSON.getNodeFactory().numberNode(number.setScale(Math.max(0, number.scale())));
    }

    /**
     * The constraint of one reply.
     *
     * @param prompt the rendered prompt or its end
     */
    public LogitsProcessor constraint(ReplyDecoder decoder, String prompt) {
        return new Constraint(new StreamDecoder(decoder::text), decoder.format().parser(prompt, List.of()));
    }

    /** Allows all tokens outside of the arguments of a strict tool. */
    private final class Constraint implements LogitsProcessor {
        private final StreamDecoder decoder;
        private final ReplyParser parser;
        private int read;
        private @Nullable Place place;

        /** A position in unfinished arguments. */
        private record Place(Automaton automaton, Automaton.State state) {
            static @Nullable Place of(Automaton automaton, Automaton.@Nullable State state) {
                return state == null || state.mayEnd() ? null : new Place(automaton, state);
            }
        }

        Constraint(StreamDecoder decoder, ReplyParser parser) {
            this.decoder = decoder;
            this.parser = parser;
        }

        @Override public TokenSet allowed(Written written) {
            synchronized (StrictCalls.this) {
                while (read < written.ids().length) { add(written.ids()[read++]); }
                return place == null ? TokenSet.ALL : place.automaton.tokens(place.state, vocabulary);
            }
        }

        private void add(int id) {
            parser.add(decoder.next(id));
            if (place != null) { place = Place.of(place.automaton, vocabulary.after(place.state, id)); }
            if (place != null) { return; }
            parser.begunArguments().ifPresent(arguments -> {
                Automaton automaton = constraints.get(arguments.tool());
                if (automaton != null) { place = Place.of(automaton, automaton.after(arguments.json())); }
            });
        }
    }
}
