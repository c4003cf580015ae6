package dev.hone.serve.openai;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import module java.base;
import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.databind.PropertyNamingStrategies;
import com.fasterxml.jackson.databind.annotation.JsonNaming;
import com.fasterxml.jackson.databind.annotation.JsonSerialize;
import com.fasterxml.jackson.databind.ser.std.NullSerializer;
import com.fasterxml.jackson.databind.ser.std.ToStringSerializer;
import com.openai.auth.TokenExchangeResponse;
import dev.hone.rollout.constraint.AnswerType;
import dev.hone.text.DataException;
import kotlin.Pair;
import okhttp3.internal.ws.WebSocketExtensions;
import org.junit.jupiter.api.Test;

/**
 * Typed answers with classes of the Kotlin compiler, and with the annotations of Jackson 2. OpenAI's client brings both
 * to the tests of this module.
 */
class ForeignTypesTest {
    private static void assertText(Object value, String expected) {
        AnswerType<Object> type = AnswerType.ofValue(value);
        assertThat(type.text("", value)).isEqualTo(expected.replace('\'', '"'));
        assertThat(type.parse(type.text("", value))).isEqualTo(value);
    }

    @Test
    void aDataClassHasItsNamesAndNullableProperties() {
        assertText(new TokenExchangeResponse("a", "b", "c", null),
                "{'access_token':'a','issued_token_type':'b','token_type':'c','expires_in':null}");
        assertThatThrownBy(() -> AnswerType.of(TokenExchangeResponse.class)
                .parse("{\"access_token\":null,\"issued_token_type\":\"b\",\"token_type\":\"c\",\"expires_in\":1}"))
                .isInstanceOf(DataException.class).hasMessageContaining("a value of access_token");
    }

    @Test
    void dataClassesCanBeGenericAndHaveDefaultValues() {
        record Both(Pair<String, DayOfWeek> pair,
                @JsonIgnoreProperties({
                        "clientNoContextTakeover", "serverNoContextTakeover"})
                WebSocketExtensions flags) {
        }
        assertText(
                new Both(new Pair<>("a", DayOfWeek.MONDAY), new WebSocketExtensions(true, 9, false, null, false, true)),
                "{'pair':{'first':'a','second':'MONDAY'},'flags':{'perMessageDeflate':true,'clientMaxWindowBits':9,"
                        + "'serverMaxWindowBits':null,'unknownValues':true}}");
    }

    @Test
    void annotationsOfJackson2ApplyOrAreRefused() {
        @JsonNaming(PropertyNamingStrategies.SnakeCaseStrategy.class)
        record Order(@JsonSerialize(using = ToStringSerializer.class) long orderId) {}
        record Custom(@JsonSerialize(using = NullSerializer.class) String secret) {}
        assertText(new Order(7), "{'order_id':'7'}");
        assertThatThrownBy(() -> AnswerType.of(Custom.class))
                .hasMessageContaining("@JsonSerialize with NullSerializer");
    }
}
