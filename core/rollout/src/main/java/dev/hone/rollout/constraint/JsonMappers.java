package dev.hone.rollout.constraint;

import module java.base;
import com.fasterxml.jackson.annotation.JsonTypeInfo;

import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.cfg.EnumFeature;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.ser.BeanPropertyWriter;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Jackson's mappers for the types of a program. They keep the order of the declarations, and the names of constants. */
public final class JsonMappers {
    /** For answers. */
    static final JsonMapper ANNOTATED = builder(true).build();
    /** Ignores annotations, as the versions of Hone did that trained on Java's names. */
    static final JsonMapper JAVA_NAMES = builder(false).build();
    /** For prompts. The order of a hash set or map differs between processes, so it is sorted. */
    static final JsonMapper PROMPTS = builder(true).enable(SerializationFeature.ORDER_MAP_ENTRIES_BY_KEYS)
            .addModule(new SimpleModule("sets").addSerializer(new SortedSets())).build();

    private JsonMappers() {}

    private static JsonMapper.Builder builder(boolean annotated) {
        AnnotationIntrospector conventions = new TypeConventions(annotated);
        SimpleModule module = new SimpleModule("hone") {
            private static final long serialVersionUID = 1;

            @Override public void setupModule(SetupContext context) {
                super.setupModule(context);
                context.addValueInstantiators(new KotlinClass.Instantiators());
            }
        };
        module.addAbstractTypeMapping(Set.class, LinkedHashSet.class).setSerializerModifier(new RecordComponents())
                .addSerializer(Year.class, ToStringSerializer.instance)
                .addSerializer(Month.class, ToStringSerializer.instance)
                .addSerializer(byte[].class, new ValueSerializer<byte[]>() { // otherwise a tree has them as an object
                    @Override
                    public void serialize(byte[] bytes, JsonGenerator json, SerializationContext context) {
                        json.writeString(Base64.getEncoder().encodeToString(bytes));
                    }
                }).addDeserializer(Month.class, new ValueDeserializer<Month>() {
                    @Override
                    public Month deserialize(JsonParser parser, DeserializationContext context) {
                        return Month.valueOf(parser.getString());
                    }
                });
        return JsonMapper.builder().addModule(module)
                .annotationIntrospector(
                        annotated
                                ? AnnotationIntrospector.pair(conventions, new JacksonAnnotationIntrospector())
                                : conventions)
                .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .enable(DeserializationFeature.USE_BIG_DECIMAL_FOR_FLOATS,
                        DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES) // ignored components have no value
                .disable(EnumFeature.WRITE_ENUMS_USING_TO_STRING, EnumFeature.READ_ENUMS_USING_TO_STRING)
                .enable(DateTimeFeature.WRITE_DATES_WITH_ZONE_ID)
                .disable(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE,
                        DateTimeFeature.WRITE_DURATIONS_AS_TIMESTAMPS);
    }

    /** The components of a record that Jackson writes. {@code @JsonIgnore} excludes a component. */
    public static List<RecordComponent> writtenComponents(Class<?> record) {
        SerializationContext context = ANNOTATED._serializationContext();
        ValueSerializer<?> serializer = context.findValueSerializer(record);
        Set<String> written = new HashSet<>();
        serializer.properties().forEachRemaining(property -> written.add(property.getMember().getName()));
        for (BeanPropertyDefinition property : context.introspectBeanDescription(ANNOTATED.constructType(record))
                .findProperties()) { // Jackson prefers getName() to name()
            if (property.hasGetter() && written.contains(property.getGetter().getName())) {
                written.add(property.getInternalName());
            }
        }
        return Stream.of(record.getRecordComponents()).filter(component -> !(serializer instanceof BeanSerializerBase)
                || written.contains(component.getName())).toList();
    }

    /** Does not call the other getters of a record, which can fail or lead into a cycle. */
    private static final class RecordComponents extends ValueSerializerModifier {
        private static final long serialVersionUID = 1;

        @Override
        public List<BeanPropertyWriter> changeProperties(SerializationConfig config, BeanDescription.Supplier bean,
                List<BeanPropertyWriter> writers) {
            if (!bean.getBeanClass().isRecord()) { return writers; }
            Set<String> kept = Stream.of(bean.getBeanClass().getRecordComponents()).map(RecordComponent::getName)
                    .collect(Collectors.toCollection(HashSet::new));
            JsonTypeInfo.Value info = config.getAnnotationIntrospector().findPolymorphicTypeInfo(config,
                    bean.getClassInfo());
            bean.get().findProperties().stream().filter(property -> property.couldDeserialize()
                    || info != null && property.getName().equals(info.getPropertyName()))
                    .filter(property -> property.getAccessor() != null)
                    .forEach(property -> kept.add(property.getAccessor().getName()));
            return writers.stream().filter(writer -> kept.contains(writer.getMember().getName()))
                    .collect(Collectors.toCollection(ArrayList::new));
        }
    }

    private static final class SortedSets extends ValueSerializer<Set<?>> {
        @Override public Class<?> handledType() { return Set.class; }

        @Override public void serialize(Set<?> set, JsonGenerator json, SerializationContext context) {
            context.writeValue(json, set.stream().<JsonNode>map(context::valueToTree)
                    .sorted(Comparator.comparing(JsonNode::toString)).toList());
        }
    }
}
