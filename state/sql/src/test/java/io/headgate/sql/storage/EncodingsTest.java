package io.headgate.sql.storage;

import static io.headgate.property.Generators.integers;
import static io.headgate.property.Generators.sampledFrom;
import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.property.HegelTest;
import io.headgate.property.TestCase;
import io.headgate.sql.catalog.ColumnDefinition;
import io.headgate.sql.catalog.Deferral;
import io.headgate.sql.catalog.IndexDefinition;
import io.headgate.sql.catalog.IndexKey;
import io.headgate.sql.catalog.TableDefinition;
import io.headgate.sql.session.TestDatabase;
import io.headgate.sql.storage.format.ByteSource;
import io.headgate.sql.storage.format.IndexLayout;
import io.headgate.sql.storage.format.RowCodec;
import io.headgate.sql.storage.format.StorageId;
import io.headgate.sql.type.DataType;
import io.headgate.sql.type.Types;
import io.headgate.sql.value.ValueContext;
import io.headgate.store.Bytes;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;

/** Compares the encodings of keys and rows with the order and the values of their types. */
class EncodingsTest {
    private static final List<Sample> SAMPLES = List.of(
            new Sample(Types.BOOL, "t|f"),
            new Sample(Types.INT2, "-32768|-1|0|255|256"),
            new Sample(Types.INT8, "-9223372036854775808|0|9223372036854775807"),
            new Sample(Types.FLOAT4, "-Infinity|-1.5|-0|0|1e-40|NaN"),
            new Sample(Types.FLOAT8, "-1e308|-0|0|0.1|Infinity|NaN"),
            new Sample(
                    Types.NUMERIC,
                    "-Infinity|-100|-1.01|-1|0.00|0|0.001|1|1.0|10|123456789012345678901.5|Infinity|NaN"),
            new Sample(Types.TEXT, "|a|a |ab|é|\ufffd|😀|a😀|a\ufffd"),
            new Sample(Types.BPCHAR, "|a|a |a\t|b"),
            new Sample(Types.BYTEA, "\\x|\\x00|\\x0000|\\x00ff|\\x01|\\xff"),
            new Sample(Types.DATE, "-infinity|0001-01-01 BC|1970-01-01|2000-01-01|infinity"),
            new Sample(Types.TIME, "00:00|00:00:00.000001|24:00"),
            new Sample(Types.TIMESTAMP, "-infinity|1969-12-31 23:59:59.999999|1970-01-01|294276-12-31|infinity"),
            new Sample(Types.TIMETZ, "01:00+01|00:00+00|23:00-05"),
            new Sample(Types.INTERVAL, "-1 mon|-1 us|0|1 day -24 hours|30 days|1 mon"),
            new Sample(Types.UUID, "00000000-0000-0000-0000-000000000001|80000000-0000-0000-8000-000000000000"),
            new Sample(Types.JSONB, "null|1|1.0|10|\"1.0\"|[1.50]|[1.5]|{\"a\": \"\\\\\"}"),
            new Sample(Types.NUMERIC.array(), "{}|{-1}|{1}|{1.0}|{1,NULL}|{1,2}|{{1},{2}}|[0:1]={1,2}"));

    private final TestDatabase database = new TestDatabase();
    private final ValueContext context = database.client().session().values();

    private record Sample(DataType type, String texts) {}

    @AfterEach
    void close() {
        database.close();
    }

    private @Nullable Object value(TestCase tc, Sample sample) {
        String text = tc.draw(sampledFrom(List.of((sample.texts() + "|NULL").split("\\|", -1))));
        return text.equals("NULL") ? null : sample.type().codec().parse(text, context);
    }

    private static TableDefinition table(DataType type, boolean isDescending, boolean nullsFirst, int format) {
        var key = new IndexKey(2, null, type, isDescending, nullsFirst, null);
        var index = new IndexDefinition(
                8,
                "s",
                "i",
                4,
                IndexDefinition.Kind.PLAIN,
                List.of(key),
                List.of(),
                null,
                false,
                Deferral.NOT_DEFERRABLE,
                IndexDefinition.Options.DEFAULT,
                2,
                format,
                true);
        List<ColumnDefinition> columns =
                List.of(ColumnDefinition.of(2, "a", type, -1), ColumnDefinition.of(4, "b", type, -1));
        return new TableDefinition(
                4, "s", "t", 1, columns, 5, List.of(index), List.of(), List.of(), TableDefinition.Options.DEFAULT);
    }

    @HegelTest(testCases = 1_000)
    void keysAreInTheOrderOfTheirValuesAndRangesMissNone(TestCase tc) {
        Sample sample = tc.draw(sampledFrom(SAMPLES));
        boolean isDescending = tc.draw(sampledFrom(false, true));
        boolean nullsFirst = tc.draw(sampledFrom(false, true));
        TableDefinition table = table(sample.type(), isDescending, nullsFirst, tc.draw(integers(1, 2)));
        IndexDefinition index = table.indexes().getFirst();
        var layout = new IndexLayout(table, index);
        Object a = value(tc, sample);
        Object b = value(tc, sample);
        Comparator<Object> values = sample.type().codec()::compare;
        Comparator<Object> directed = isDescending ? values.reversed() : values;
        Comparator<@Nullable Object> order =
                nullsFirst ? Comparator.nullsFirst(directed) : Comparator.nullsLast(directed);

        int ofKeys = layout.prefix(Collections.singletonList(a)).compareTo(layout.prefix(Collections.singletonList(b)));
        assertThat(ofKeys == 0).isEqualTo(order.compare(a, b) == 0);
        boolean isOrdered = IndexLayout.exactlyOrderedKeys(index, 0) == 1;
        if (isOrdered) {
            assertThat(Integer.signum(ofKeys)).isEqualTo(Integer.signum(order.compare(a, b)));
        }
        if (a != null && b != null) {
            boolean isInclusive = tc.draw(sampledFrom(false, true));
            Bytes entry = layout.entryKey(List.of(a), StorageId.of(table).key(new byte[] {-1}));
            boolean isAbove = values.compare(a, b) > (isInclusive ? -1 : 0);
            boolean isBelow = values.compare(a, b) < (isInclusive ? 1 : 0);
            boolean isExact = isOrdered && layout.isExact();
            assertThat(layout.range(List.of(), b, isInclusive, null, false).contains(entry))
                    .isIn(isAbove, isAbove || !isExact);
            assertThat(layout.range(List.of(), null, false, b, isInclusive).contains(entry))
                    .isIn(isBelow, isBelow || !isExact);
        }
    }

    @HegelTest(testCases = 500)
    void rowsAndKeysAreReadAsTheyWereWritten(TestCase tc) {
        Sample sample = tc.draw(sampledFrom(SAMPLES));
        TableDefinition table = table(sample.type(), tc.draw(sampledFrom(false, true)), false, tc.draw(integers(1, 2)));
        var layout = new IndexLayout(table, table.indexes().getFirst());
        @Nullable Object[] row = {value(tc, sample), value(tc, sample)};

        @Nullable Object[] read = new WholeRows(table).decode(new RowCodec(table.columns()).encode(row));
        assertThat(text(sample, read[0])).isEqualTo(text(sample, row[0]));
        assertThat(text(sample, read[1])).isEqualTo(text(sample, row[1]));

        Bytes entry = layout.entryKey(
                Collections.singletonList(row[0]), StorageId.of(table).key(new byte[] {0, 7}));
        assertThat(layout.rowSuffix(new ByteSource().reset(entry), Bytes.EMPTY)).containsExactly(0, 7);
        if (layout.readableKey(2) == 0) {
            assertThat(text(sample, layout.read(new ByteSource().reset(entry), 0)))
                    .isEqualTo(text(sample, row[0]));
        }
    }

    private String text(Sample sample, @Nullable Object value) {
        return value == null ? "NULL" : sample.type().codec().format(value, context);
    }
}
