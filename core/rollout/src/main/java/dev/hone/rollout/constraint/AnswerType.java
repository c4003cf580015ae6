package dev.hone.rollout.constraint;

import module java.base;

import dev.hone.config.ConfigException;
import dev.hone.config.Internal;
import dev.hone.config.Problem;
import dev.hone.text.DataException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * A Java type as a model's answer: the text to train on, the schema that constrains decoding, and the parser. A string
 * and an enum constant are plain text; all other values are JSON. Jackson's annotations apply.
 *
 * @param <T> usually a record, a bean, a Kotlin data class, an enum, a sealed type, or a list of these
 */
public final class AnswerType<T> {
    private static final ClassValue<Map<List<Object>, Derived>> DERIVED = new ClassValue<>() {
        @Override
        protected Map<List<Object>, Derived> computeValue(Class<?> element) { return new ConcurrentHashMap<>(); }
    };

    private final Class<T> type;
    private final JavaType generic;
    /** The forms that the model may write, at least one. Texts for training have the first. */
    private final List<Form> forms;
    private final Set<String> nulls;

    private record Form(JsonMapper mapper, JsonType json) {}

    /** A form, or the problems of a type that has none. */
    private record Derived(Optional<Form> form, List<Problem> problems) {
        Form require() { return form.orElseThrow(() -> new ConfigException(problems)); }
    }

    private AnswerType(Class<T> type, JavaType generic, List<Form> forms, Set<String> nulls) {
        this.type = type;
        this.generic = generic;
        this.forms = forms;
        this.nulls = Set.copyOf(nulls);
    }

    /** @throws ConfigException with the name of each property that cannot be described */
    public static <T> AnswerType<T> of(Class<T> type) { return of(type, TrainedAnswers.NONE); }

    /**
     * A list as the whole answer.
     *
     * @throws ConfigException with the name of each property that cannot be described
     */
    public static <E> AnswerType<List<E>> listOf(Class<E> element) { return listOf(element, TrainedAnswers.NONE); }

    /** The type with the names and the nulls that a model has learned. */
    @Internal
    public static <T> AnswerType<T> of(Class<T> type, TrainedAnswers trained) {
        return create(JsonMappers.ANNOTATED.constructType(type), trained);
    }

    /** The list with the names and the nulls that a model has learned. */
    @Internal
    public static <E> AnswerType<List<E>> listOf(Class<E> element, TrainedAnswers trained) {
        return create(JsonMappers.ANNOTATED.getTypeFactory().constructCollectionType(List.class, element), trained);
    }

    /** The type of a value; see {@link #ofValue(Object, TrainedAnswers)}. */
    @Internal
    public static AnswerType<Object> ofValue(Object value) { return ofValue(value, TrainedAnswers.NONE); }

    /**
     * The type of a value: its widest sealed or polymorphic type, otherwise its class. The first entry of a collection
     * gives the type of all entries.
     */
    @Internal
    public static AnswerType<Object> ofValue(Object value, TrainedAnswers trained) {
        if (!(value instanceof Collection<?> entries)) { return create(typeOf(value), trained); }
        return create(JsonMappers.ANNOTATED.getTypeFactory().constructCollectionType(
                value instanceof Set ? Set.class : Collection.class,
                typeOf(entries.stream().filter(Objects::nonNull).<Object>map(any -> any).findFirst().orElse(""))),
                trained);
    }

    private static JavaType typeOf(Object value) {
        return JsonMappers.ANNOTATED.constructType(value instanceof Enum<?> constant
                ? constant.getDeclaringClass()
                : value instanceof ZoneId ? ZoneId.class : widest(value.getClass()));
    }

    private static Class<?> widest(Class<?> type) {
        Class<?> widest = type;
        for (Class<?> parent : TypeConventions.parents(type).toList()) {
            if (TypeConventions.isPolymorphic(parent)) { return widest(parent); }
            // A record keeps its own type if other implementations are no records.
            boolean fits = parent.isSealed() && TypeConventions.implementations(parent).stream()
                    .allMatch(each -> each.isRecord() || !type.isRecord() && !each.isEnum() && !each.isInterface());
            Class<?> candidate = fits ? widest(parent) : widest;
            if (TypeConventions.implementations(candidate).size() >= TypeConventions.implementations(widest).size()) {
                widest = candidate;
            }
        }
        return widest;
    }

    @SuppressWarnings("unchecked") // the callers derive the JavaType from T
    private static <T> AnswerType<T> create(JavaType type, TrainedAnswers trained) {
        return new AnswerType<>((Class<T>) type.getRawClass(), type, forms(type, trained), trained.nulls());
    }

    /** Earlier versions ignored Jackson's annotations. A model without a schema may write either form. */
    private static List<Form> forms(JavaType type, TrainedAnswers trained) {
        Derived annotated = derive(type, JsonMappers.ANNOTATED);
        Optional<Form> former = trained.schema().isPresent() || trained.names() != TrainedAnswers.Names.JACKSON
                ? derive(type, JsonMappers.JAVA_NAMES).form
                : Optional.empty();
        if (former.isEmpty()) { return List.of(annotated.require()); }
        if (annotated.form.isEmpty() || trained.names() == TrainedAnswers.Names.JAVA) { return List.of(former.get()); }
        JsonNode current = annotated.require().json.schema(Set.of());
        JsonNode earlier = former.get().json.schema(Set.of());
        if (trained.schema().isPresent()) {
            return List.of(trained.distance(earlier) < trained.distance(current) ? former.get() : annotated.require());
        }
        return current.equals(earlier) ? List.of(annotated.require()) : List.of(annotated.require(), former.get());
    }

    private static Derived derive(JavaType type, JsonMapper mapper) {
        return DERIVED.get(element(type)).computeIfAbsent(List.of(type, mapper), _ -> {
            try {
                return new Derived(Optional.of(new Form(mapper, JsonTypes.of(type, name(type), mapper))), List.of());
            } catch (ConfigException refused) {
                return new Derived(Optional.empty(), refused.problems());
            }
        });
    }

    private static Class<?> element(JavaType type) {
        return (type.isCollectionLikeType() && type.hasGenericTypes() ? type.getContentType() : type).getRawClass();
    }

    private static String name(JavaType type) {
        return type.hasRawClass(element(type))
                ? element(type).getSimpleName()
                : "List<" + element(type).getSimpleName() + ">";
    }

    /**
     * The text that a model gets for an input: a string as it is, and any other value as JSON. Jackson's annotations
     * apply, and sets and maps are sorted.
     *
     * @throws DataException if Jackson cannot write the value
     */
    public static String promptOf(Object input) {
        if (input instanceof CharSequence text) { return text.toString(); }
        try {
            return JsonMappers.PROMPTS.writeValueAsString(input);
        } catch (JacksonException refused) {
            throw new DataException("the input " + input.getClass().getSimpleName() + " cannot be written as JSON: "
                    + refused.getOriginalMessage(), refused);
        }
    }

    /** The class of the values; for a list, {@code List}. */
    public Class<T> type() { return type; }

    /** The name of the type, for messages. */
    @Override public String toString() { return name(generic); }

    private static boolean isChoice(Form form) {
        return form.json instanceof JsonType.Scalar scalar && scalar.isText() && scalar.definition().has("enum");
    }

    private boolean isPlain(Form form) { return type == String.class || isChoice(form); }

    /** The JSON schema of the answers. */
    public JsonNode schema() {
        List<Form> allowed = forms.stream().filter(form -> isChoice(form) == isChoice(forms.getLast())).toList();
        List<ObjectNode> schemas = allowed.stream().map(form -> form.json.schema(nulls)).toList();
        if (schemas.size() == 1) { return schemas.getFirst(); }
        ObjectNode any = JsonType.NODES.objectNode();
        if (isChoice(forms.getLast())) {
            any.put("type", "string").putArray("enum")
                    .addAll(schemas.stream().flatMap(each -> each.path("enum").valueStream()).distinct().toList());
        } else {
            any.putArray("anyOf").addAll(schemas);
        }
        return any;
    }

    /** The same type, in which the properties with these names can also be null. */
    @Internal
    public AnswerType<T> withNulls(Set<String> names) {
        return new AnswerType<>(type, generic, forms,
                Stream.concat(nulls.stream(), names.stream()).collect(Collectors.toSet()));
    }

    /** For an enum, each text that the model may write, with its constant. */
    @Internal
    public SequencedMap<String, T> constants() {
        SequencedMap<String, T> texts = new LinkedHashMap<>();
        for (Form form : forms) {
            for (T constant : type.getEnumConstants()) {
                texts.putIfAbsent(form.mapper.valueToTree(constant).asString(), constant);
            }
        }
        return texts;
    }

    /**
     * The text that a model should write for a prompt.
     *
     * @throws DataException if the value contains a null that is not declared, or a number that is not finite
     */
    public String text(String prompt, T value) { return text(prompt, value, nulls::contains); }

    /**
     * Like {@link #text(String, Object)}, but any property can be null.
     *
     * @param foundNulls receives the names for {@link #withNulls}
     */
    @Internal
    public String text(String prompt, T value, Set<String> foundNulls) {
        return text(prompt, value, name -> {
            foundNulls.add(name);
            return true;
        });
    }

    private String text(String prompt, T value, Predicate<String> mayBeNull) {
        requireInstance(type, value);
        if (value instanceof Collection<?> entries) {
            entries.stream().filter(Objects::nonNull).forEach(entry -> requireInstance(element(generic), entry));
        }
        Form form = forms.getFirst();
        try {
            // In a list that has no declared type, Jackson would omit the tags of the entries.
            JsonNode json = value instanceof Collection<?> entries
                    ? JsonType.NODES.arrayNode()
                            .addAll(entries.stream().<JsonNode>map(form.mapper::valueToTree).toList())
                    : form.mapper.valueToTree(value);
            JsonNode written = form.json.write(json, prompt, mayBeNull);
            return isPlain(form) ? written.asString() : written.toString();
        } catch (JacksonException refused) {
            throw new DataException("the answer cannot be written as " + this + ": " + refused.getOriginalMessage(),
                    refused);
        }
    }

    private static void requireInstance(Class<?> expected, Object value) {
        if (!expected.isPrimitive() && !expected.isInstance(value)) {
            throw new DataException("the answer has the type " + value.getClass().getSimpleName() + ", expected "
                    + expected.getSimpleName() + ": let the records of all answers implement one sealed interface");
        }
    }

    /** @throws DataException if the text does not fit the type, or if a constructor refuses its values */
    public T parse(String text) {
        List<RuntimeException> failures = new ArrayList<>();
        for (Form form : forms) {
            try {
                JsonNode json = isPlain(form) ? JsonType.NODES.stringNode(text.strip()) : form.mapper.readTree(text);
                return form.mapper.readerFor(generic).readValue(form.json.read(json, nulls));
            } catch (JacksonException | IllegalArgumentException | DateTimeException wrong) {
                failures.add(wrong);
            }
        }
        RuntimeException first = failures.getFirst();
        throw new DataException("the answer " + text + " does not fit " + this + ": "
                + (first instanceof JacksonException jackson ? jackson.getOriginalMessage() : first.getMessage()),
                first);
    }
}
