package io.headgate.sql.value.number;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.longs;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.copy.BinaryInput;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.TestValueContext;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The properties of numbers that no SQL statement shows. The differential tests cover the others. */
class NumberCodecsTest {
    private static final ValueContext CONTEXT = new TestValueContext();

    private static BigDecimal decimal(TestCase tc) {
        return BigDecimal.valueOf(tc.draw(longs()))
                .pow(tc.draw(integers(1, 3)))
                .scaleByPowerOfTen(tc.draw(integers(-70, 20)));
    }

    private static <T> void assertBothFormatsRoundTrip(ValueCodec<T> codec, T value) {
        assertThat(codec.parse(codec.format(value, CONTEXT), CONTEXT)).hasToString(value.toString());
        assertThat(codec.receive(ByteBuffer.wrap(codec.send(value, CONTEXT)), CONTEXT))
                .hasToString(value.toString());
    }

    @HegelTest
    void aValueSurvivesItsTextAndBinaryFormats(TestCase tc) {
        long bits = tc.draw(longs());
        assertBothFormatsRoundTrip(NumberCodecs.INT2, (short) bits);
        assertBothFormatsRoundTrip(NumberCodecs.INT4, (int) bits);
        assertBothFormatsRoundTrip(NumberCodecs.INT8, bits);
        assertBothFormatsRoundTrip(NumberCodecs.OID, bits >>> Integer.SIZE);
        assertBothFormatsRoundTrip(NumberCodecs.FLOAT4, Float.intBitsToFloat((int) bits));
        assertBothFormatsRoundTrip(NumberCodecs.FLOAT8, Double.longBitsToDouble(bits));
        assertBothFormatsRoundTrip(NumberCodecs.NUMERIC, NumericValue.of(decimal(tc)));
    }

    @HegelTest
    void trailingZerosChangeNeitherEqualityNorHashCode(TestCase tc) {
        NumericValue value = NumericValue.of(decimal(tc));
        NumericValue padded =
                NumericValue.of(value.decimal().setScale(value.decimal().scale() + tc.draw(integers(1, 40))));
        assertThat(padded).isEqualTo(value).hasSameHashCodeAs(value);
    }

    @HegelTest
    void aDamagedBinaryNumericIsAValueOrAnSqlError(TestCase tc) {
        byte[] bytes = NumberCodecs.NUMERIC.send(NumericValue.of(decimal(tc)), CONTEXT);
        bytes[tc.draw(integers(0, bytes.length - 1))] =
                tc.draw(integers(-128, 127)).byteValue();
        try {
            assertThat(BinaryInput.receive(Types.NUMERIC, ValueCodec.NO_MODIFIER, ByteBuffer.wrap(bytes), CONTEXT))
                    .isNotNull();
        } catch (SqlException e) {
            assertThat(e.state()).isIn(SqlState.INVALID_BINARY_REPRESENTATION, SqlState.PROTOCOL_VIOLATION);
        }
    }

    @Test
    void millionsOfDigitsAreRejectedOrDroppedBeforeTheyAreConverted() {
        String digits = "7".repeat(4_000_000);
        assertThatThrownBy(() -> NumericValue.parse(digits)).hasMessage("value overflows numeric format");
        int modifier = NumberCodecs.NUMERIC.encodeModifier(List.of(3, 2)).orElseThrow();
        assertThat(NumberCodecs.NUMERIC.parse("0." + digits, modifier, CONTEXT)).hasToString("0.78");
    }
}
