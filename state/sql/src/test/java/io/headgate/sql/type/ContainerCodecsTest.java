package io.headgate.sql.type;

import static io.headgate.property.Generators.integers;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.type.ArrayValue.Dimension;
import io.headgate.sql.type.DataType.Field;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;

/** Arrays and rows read what they write. The differential tests compare what they write with PostgreSQL. */
final class ContainerCodecsTest {
    private static final List<String> FRAGMENTS =
            List.of("a", "é", "NULL", " ", "\n", "\"", "\\", ",", "{", "}", "(", ")");

    private static final DataType ROW = DataType.composite(
            100_000,
            100_001,
            "public",
            "t",
            "t",
            List.of(new Field("s", Types.TEXT), new Field("a", Types.TEXT.array()), new Field("j", Types.JSONB)));

    private static final TestDatabase DATABASE = new TestDatabase();
    private static final ValueContext CONTEXT = DATABASE.client().session().values();

    @AfterAll
    static void close() {
        DATABASE.close();
    }

    @HegelTest
    void bothFormatsRoundTrip(TestCase tc) {
        ValueCodec<Object> codec = ROW.array().codec();
        ArrayValue value = array(tc, () -> row(tc));

        Object parsed = codec.parse(codec.format(value, CONTEXT), CONTEXT);
        Object received = codec.receive(ByteBuffer.wrap(codec.send(value, CONTEXT)), CONTEXT);

        assertThat(List.of(parsed, received)).allSatisfy(copy -> {
            assertThat(codec.compare(copy, value)).isZero();
            assertThat(codec.hash(copy)).isEqualTo(codec.hash(value));
        });
    }

    @HegelTest
    void damagedBinaryInputIsReadOrRejectedAsTheClientsError(TestCase tc) {
        ValueCodec<Object> codec = ROW.array().codec();
        byte[] bytes = codec.send(array(tc, () -> row(tc)), CONTEXT);
        bytes[tc.draw(integers(0, bytes.length - 1))] =
                tc.draw(integers(-128, 127)).byteValue();
        var damaged = ByteBuffer.wrap(bytes, 0, bytes.length - tc.draw(integers(0, 1)));

        try {
            codec.format(codec.receive(damaged, CONTEXT), CONTEXT);
        } catch (SqlException e) {
            assertThat(e.state()).isNotEqualTo(SqlState.INTERNAL_ERROR);
        }
    }

    private static RowValue row(TestCase tc) {
        var json = new JsonbArray(List.of(new JsonbString(text(tc))));
        return new RowValue(ROW.fields(), new @Nullable Object[] {
            orNull(tc, () -> text(tc)), orNull(tc, () -> array(tc, () -> text(tc))), orNull(tc, () -> json)
        });
    }

    private static ArrayValue array(TestCase tc, Supplier<Object> element) {
        List<Dimension> shape = Stream.generate(() -> new Dimension(tc.draw(integers(-1, 1)), tc.draw(integers(1, 2))))
                .limit(tc.draw(integers(0, 2)))
                .toList();
        @Nullable Object[] elements = new Object[ArrayValue.checkedSize(shape)];
        for (int i = 0; i < elements.length; i++) {
            elements[i] = orNull(tc, element);
        }
        return ArrayValue.of(shape, elements);
    }

    private static String text(TestCase tc) {
        return Stream.generate(() -> FRAGMENTS.get(tc.draw(integers(0, FRAGMENTS.size() - 1))))
                .limit(tc.draw(integers(0, 3)))
                .collect(Collectors.joining());
    }

    private static @Nullable Object orNull(TestCase tc, Supplier<Object> value) {
        return tc.draw(integers(0, 4)) == 0 ? null : value.get();
    }
}
