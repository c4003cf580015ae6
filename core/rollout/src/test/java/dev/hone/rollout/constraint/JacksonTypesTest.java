package dev.hone.rollout.constraint;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.fasterxml.jackson.annotation.JsonAnyGetter;
import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.annotation.JsonIgnore;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonProperty;
import com.fasterxml.jackson.annotation.JsonPropertyOrder;
import com.fasterxml.jackson.annotation.JsonRawValue;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonTypeName;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import com.fasterxml.jackson.annotation.JsonValue;
import dev.hone.config.ConfigException;
import dev.hone.text.DataException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.PropertyNamingStrategies;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.ser.std.NullSerializer;
import tools.jackson.databind.ser.std.ToStringSerializer;

/** Answers with Jackson's annotations, and the types other than plain records. */
@Tag("slow")
class JacksonTypesTest {
    enum Team {
        @JsonProperty("billing-team")
        BILLING,
        SHIPPING
    }

    record Triage(@JsonProperty("order_id") String orderId, Team team, @JsonIgnore @Nullable String note,
            @JsonIgnore int cost) {}

    private static final Triage TRIAGE = new Triage("A7", Team.BILLING, null, 0);

    private static boolean allows(AnswerType<?> type, String text) {
        return new Automaton(JsonSchema.grammar(type.schema())).matches(text);
    }

    /** Checks the text of a value with ' for ", that the grammar allows it, and that it gives the value back. */
    private static void assertText(Object value, String expected) {
        AnswerType<Object> type = AnswerType.ofValue(value);
        String text = type.text("", value);
        assertThat(text).isEqualTo(expected.replace('\'', '"'));
        assertThat(allows(type, text)).as(text).isTrue();
        assertThat(type.parse(text)).usingRecursiveComparison().isEqualTo(value);
    }

    /** Also checks that a program's own mapper reads the text. */
    private static void assertJackson(Object value, String expected) {
        assertText(value, expected);
        assertThat(JsonMapper.shared().readValue(expected.replace('\'', '"'), AnswerType.ofValue(value).type()))
                .usingRecursiveComparison().isEqualTo(value);
    }

    @Test
    void namesAreJacksonsAndIgnoredComponentsAreNotTrained() {
        AnswerType<Triage> type = AnswerType.of(Triage.class);
        assertText(TRIAGE, "{'order_id':'A7','team':'billing-team'}");
        assertThat(type.text("", new Triage("A7", Team.BILLING, "secret", 5))).isEqualTo(type.text("", TRIAGE));
        assertThatThrownBy(() -> type.parse("{\"order_id\":\"A7\",\"team\":\"SHIPPING\",\"note\":\"x\"}"))
                .isInstanceOf(DataException.class);
        assertThat(AnswerType.of(Team.class).text("", Team.BILLING)).isEqualTo("billing-team");
        assertThat(AnswerType.of(Team.class).parse(" billing-team")).isEqualTo(Team.BILLING);
        assertThat(JsonMappers.writtenComponents(Triage.class)).extracting(RecordComponent::getName)
                .containsExactly("orderId", "team");
        record WithGetter(String name) {
            public String getName() { return name; }
        }
        assertThat(JsonMappers.writtenComponents(WithGetter.class)).hasSize(1);
        assertText(new WithGetter("a"), "{'name':'a'}");
    }

    enum Level {
        LOW, HIGH;

        @JsonValue
        int code() { return 10 * ordinal(); }
    }

    record Sku(@JsonValue String code) {}

    record Place(String city, @Nullable String floor) {}

    @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
    @JsonInclude(JsonInclude.Include.NON_EMPTY)
    @JsonPropertyOrder("level")
    record Styled(List<String> freeTags, Level level, Sku itemSku, Map<Team, Integer> load,
            @JsonSerialize(using = ToStringSerializer.class) Long id,
            @JsonFormat(pattern = "dd.MM.yyyy 'at' HH:mm") LocalDateTime due, @JsonUnwrapped(prefix = "to_") Place to,
            @JsonIgnoreProperties("floor") Place from) {
        public Styled getCopy() { return this; }
    }

    @Test
    void theOtherAnnotationsApply() {
        assertText(new Styled(List.of(), Level.HIGH, new Sku("x1"), Map.of(Team.BILLING, 2), Long.MAX_VALUE,
                LocalDateTime.of(2025, 3, 1, 9, 5), new Place("Ulm", "2"), new Place("Rome", null)),
                "{'level':10,'free_tags':[],'item_sku':'x1','load':{'billing-team':2},'id':'9223372036854775807',"
                        + "'due':'01.03.2025 at 09:05','to_city':'Ulm','to_floor':'2','from':{'city':'Rome'}}");
    }

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "kind")
    @JsonSubTypes({@JsonSubTypes.Type(value = Refund.class, name = "refund"), @JsonSubTypes.Type(Close.class)})
    interface Action {}

    record Refund(int euros) implements Action {}

    @JsonTypeName("close")
    record Close() implements Action {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.SIMPLE_NAME, include = JsonTypeInfo.As.WRAPPER_OBJECT)
    sealed interface Wrapped {}

    record Left(int steps) implements Wrapped {}

    record Right(int steps) implements Wrapped {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.DEDUCTION)
    sealed interface Shape {}

    record Circle(int radius) implements Shape {}

    record Square(int side) implements Shape {}

    @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, include = JsonTypeInfo.As.EXISTING_PROPERTY, property = "kind")
    sealed interface Event {
        String getKind();
    }

    @JsonTypeName("start")
    record Start(int at) implements Event {
        @Override public String getKind() { return "start"; }
    }

    @Test
    void polymorphicTypesHaveJacksonsTags() {
        assertJackson(new Refund(5), "{'kind':'refund','euros':5}");
        assertJackson(new Close(), "{'kind':'close'}");
        assertJackson(new Right(2), "{'Right':{'steps':2}}");
        assertJackson(new Square(2), "{'side':2}");
        assertJackson(new Start(2), "{'kind':'start','at':2}");
        assertThat(AnswerType.ofValue(new Close()).type()).isEqualTo(Action.class);
        assertThat(AnswerType.of(Refund.class).parse("{\"kind\":\"refund\",\"euros\":5}")).isEqualTo(new Refund(5));
    }

    static class Entity {
        public long id;
    }

    static final class Bean extends Entity {
        private String title = "none";
        private boolean urgent;
        private @Nullable String city = "Ulm";

        public String getTitle() { return title; }

        public void setTitle(String title) { this.title = title; }

        public boolean isUrgent() { return urgent; }

        public void setUrgent(boolean urgent) { this.urgent = urgent; }

        public @Nullable String getCity() { return city; }

        public void setCity(@Nullable String city) { this.city = city; }

        public int getLength() { return title.length(); }
    }

    static final class Immutable {
        private final int count;

        @JsonCreator
        Immutable(@JsonProperty("count") int count) { this.count = count; }

        public int getCount() { return count; }
    }

    @JsonDeserialize(builder = Built.Builder.class)
    static final class Built {
        private final int count;

        private Built(int count) { this.count = count; }

        public int getCount() { return count; }

        static final class Builder {
            private int count;

            public Builder withCount(int value) {
                count = value;
                return this;
            }

            public Built build() { return new Built(count); }
        }
    }

    @Test
    void beansHaveThePropertiesThatJacksonWritesAndReads() {
        Bean bean = new Bean();
        bean.setTitle("late");
        bean.setCity(null);
        assertJackson(bean, "{'id':0,'title':'late','urgent':false,'city':null}");
        assertJackson(new Immutable(3), "{'count':3}");
        assertJackson(new Built(3), "{'count':3}");
    }

    record Times(OffsetDateTime offset, ZonedDateTime zoned, OffsetTime time, Duration duration, Period period,
            Year year,
            YearMonth month, MonthDay day, Month name, ZoneId zone, ZoneOffset shift, Date date, LocalTime noon) {}

    record Page<T>(List<T> items) {}

    record Others(Currency currency, Locale locale, URI link, char letter, int[] marks, Place[] places, byte[] bytes,
            OptionalInt count, Page<Team> page, long id, double share) {}

    @Test
    void timesArraysAndOtherValues() {
        OffsetDateTime moment = OffsetDateTime.of(2025, 7, 1, 9, 0, 0, 0, ZoneOffset.ofHours(2));
        ZoneId zone = ZoneId.of("Europe/Berlin");
        assertText(
                new Times(moment, moment.atZoneSameInstant(zone), moment.toOffsetTime(), Duration.ofMillis(5_400_500),
                        Period.ofDays(-3), Year.of(2025), YearMonth.of(2025, 7), MonthDay.of(2, 29), Month.MAY, zone,
                        ZoneOffset.UTC,
                        new Date(0), LocalTime.NOON),
                "{'offset':'2025-07-01T09:00+02:00','zoned':'2025-07-01T09:00+02:00[Europe/Berlin]','time':'09:00+02:00',"
                        + "'duration':'PT1H30M0.5S','period':'P-3D','year':'2025','month':'2025-07','day':'--02-29',"
                        + "'name':'MAY','zone':'Europe/Berlin','shift':'Z','date':'1970-01-01T00:00:00Z','noon':'12:00'}");
        assertText(new Others(Currency.getInstance("EUR"), Locale.GERMAN, URI.create("https://example.com/a"), 'é',
                new int[]{1, 2}, new Place[]{new Place("Ulm", null)}, new byte[]{1}, OptionalInt.empty(),
                new Page<>(List.of(Team.SHIPPING)), Long.MIN_VALUE, 0.0012345678901234567),
                "{'currency':'EUR','locale':'de','link':'https://example.com/a','letter':'é','marks':[1,2],'places':"
                        + "[{'city':'Ulm','floor':null}],'bytes':'AQ==','page':{'items':['SHIPPING']},"
                        + "'id':-9223372036854775808,'share':0.0012345678901234567}");
        assertThat(allows(AnswerType.of(Currency.class), "\"EUX\"")).isFalse();
        assertThat(allows(AnswerType.of(Duration.class), "\"PT\"")).isFalse();
    }

    @Test
    void wholeNumbersHaveTheRangeOfLong() {
        Random random = new Random(1);
        for (String schema : List.of("{\"type\":\"integer\"}", "{\"type\":\"integer\",\"multipleOf\":1}")) {
            Automaton integers = new Automaton(JsonSchema.grammar(JsonMapper.shared().readTree(schema)));
            for (int bits = 0; bits <= 66; bits++) {
                for (long edge : new long[]{0, Long.MAX_VALUE, Long.MIN_VALUE}) {
                    for (int sign : new int[]{-1, 1}) {
                        BigInteger number = new BigInteger(bits, random).multiply(BigInteger.valueOf(sign))
                                .add(BigInteger.valueOf(edge));
                        assertThat(integers.matches("" + number)).as("%s", number).isEqualTo(number.bitLength() < 64);
                    }
                }
            }
            assertThat(List.of("", "-", "01")).noneMatch(integers::matches);
        }
    }

    @Test
    void aListIsAnAnswer() {
        assertText(List.of(new Refund(1), new Close()), "[{'kind':'refund','euros':1},{'kind':'close'}]");
        assertText(Set.of(Team.SHIPPING, Team.BILLING), "['SHIPPING','billing-team']");
        assertText(new Team[]{Team.BILLING}, "['billing-team']");
        assertText(List.of(), "[]");
        assertThat(AnswerType.listOf(Team.class).parse("[\"SHIPPING\"]")).containsExactly(Team.SHIPPING);
        assertThatThrownBy(() -> AnswerType.of(List.class)).hasMessageContaining("answerList");
    }

    @Test
    void nullsOfTheTrainingDataAreAllowedForItsModel() {
        Place place = new Place(null, null);
        Set<String> nulls = new HashSet<>();
        AnswerType<Place> strict = AnswerType.of(Place.class);
        String text = strict.text("", place, nulls);
        assertThat(nulls).containsExactly("city");
        assertThat(allows(strict, text)).isFalse();
        AnswerType<Place> learned = AnswerType.of(Place.class,
                new TrainedAnswers(Optional.of(strict.withNulls(nulls).schema()), TrainedAnswers.Names.JACKSON));
        assertThat(allows(learned, text)).isTrue();
        assertThat(learned.parse(text)).isEqualTo(place);
    }

    @Test
    void modelsKeepTheNamesOfTheirTraining() {
        enum Plain {
            BILLING, SHIPPING
        }
        record Former(String orderId, Plain team, String note, int cost) {}
        String former = AnswerType.of(Former.class).text("", new Former("A7", Plain.BILLING, "x", 1));
        String current = AnswerType.of(Triage.class).text("", TRIAGE);
        Function<JsonNode, AnswerType<Triage>> trainedOn = schema -> AnswerType.of(Triage.class,
                new TrainedAnswers(Optional.of(schema), TrainedAnswers.Names.JACKSON));
        AnswerType<Triage> old = trainedOn.apply(AnswerType.of(Former.class).schema());
        assertThat(List.of(allows(old, former), allows(old, current))).containsExactly(true, false);
        assertThat(old.parse(former)).isEqualTo(new Triage("A7", Team.BILLING, "x", 1));
        AnswerType<Triage> recent = trainedOn.apply(AnswerType.of(Triage.class).schema());
        assertThat(List.of(allows(recent, former), allows(recent, current))).containsExactly(false, true);
        TrainedAnswers unknown = new TrainedAnswers(Optional.empty(), TrainedAnswers.Names.UNKNOWN);
        AnswerType<Triage> both = AnswerType.of(Triage.class, unknown);
        assertThat(List.of(former, current))
                .allMatch(text -> allows(both, text) && both.parse(text).team() == Team.BILLING);
        assertThat(AnswerType.of(Team.class, unknown).constants()).containsOnlyKeys("billing-team", "SHIPPING",
                "BILLING");
        assertThat(AnswerType.of(Team.class, unknown).parse("BILLING")).isEqualTo(Team.BILLING);
    }

    @Test
    void anInputBecomesTheSameJsonInEveryProcess() {
        record Input(Triage last, Set<String> tags, Map<String, Object> more, Optional<String> city) {}
        assertThat(AnswerType.promptOf(new Input(new Triage("A7", Team.BILLING, "secret", 1),
                new LinkedHashSet<>(List.of("b", "a")), Map.of("y", 1, "x", LocalDate.EPOCH), Optional.empty())))
                .isEqualTo(("{'last':{'order_id':'A7','team':'billing-team'},'tags':['a','b'],"
                        + "'more':{'x':'1970-01-01','y':1},'city':null}").replace('\'', '"'));
        assertThat(AnswerType.promptOf("text")).isEqualTo("text");
    }

    static final class WithoutCreator {
        private final int count;

        WithoutCreator(int first, int second) { this.count = first + second; }

        public int getCount() { return count; }
    }

    @Test
    void refusesAnnotationsThatItCannotFollow() {
        record Open(@JsonAnyGetter Map<String, String> rest) {}
        record Bad(@JsonRawValue String raw, @JsonSerialize(using = NullSerializer.class) String custom,
                @JsonFormat(pattern = "MMMM yyyy") YearMonth month, Open open, WithoutCreator closed) {}
        assertThatThrownBy(() -> AnswerType.of(Bad.class)).isInstanceOf(ConfigException.class).hasMessageContainingAll(
                "@JsonRawValue", "@JsonSerialize with NullSerializer", "MMMM", "@JsonAnyGetter", "Bad.closed");
    }
}
