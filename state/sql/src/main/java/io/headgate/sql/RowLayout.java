package io.headgate.sql;

import io.headgate.sql.RowCodec.ByteSink;
import io.headgate.store.Bytes;
import java.util.Arrays;
import java.util.stream.IntStream;
import org.h2.result.Row;
import org.h2.result.SearchRow;
import org.h2.value.DataType;
import org.h2.value.Value;
import org.h2.value.ValueNull;
import org.h2.value.ValueVarbinary;
import org.jspecify.annotations.Nullable;

/** How rows of a table become keys and values of the store, and back. Confined to one thread, by its reader. */
final class RowLayout {
    private final RowReader reader = new RowReader();
    private final Catalog.Table table;
    private final ColumnType[] types;
    private final int[] numbers;
    private final Value[] missing;

    /** Where columns stand whose values may come as texts that the library would not read. */
    private final int[] written;

    /** The places of the text columns, to which H2 would assign {@code bytea} by decoding it as UTF-8. */
    private final int[] texts;

    /** Where a column stands in a row that is shown, by its number. */
    private final int[] places;

    RowLayout(Catalog.Table table) {
        this.table = table;
        int size = table.columns().size();
        types = new ColumnType[size];
        numbers = new int[size];
        missing = new Value[size];
        places = new int[table.nextColumn()];
        Arrays.fill(places, -1);
        for (int i = 0; i < size; i++) {
            Catalog.Column column = table.columns().get(i);
            types[i] = column.type();
            numbers[i] = column.number();
            missing[i] = missing(column);
            places[column.number()] = i;
        }
        written = IntStream.range(0, size)
                .filter(i -> types[i].type() == SqlType.BYTEA || types[i].type() == SqlType.JSON)
                .toArray();
        texts = IntStream.range(0, size)
                .filter(i -> DataType.isCharacterStringType(types[i].info().getValueType()))
                .toArray();
    }

    /** Converts the values of a row that is about to be written, where H2 would do it differently from PostgreSQL. */
    void convert(Row row) {
        for (int place : texts) {
            if (row.getValue(place) instanceof ValueVarbinary bytes) {
                row.setValue(place, Conversion.TO_TEXT.apply(bytes));
            }
        }
        for (int place : written) {
            Value value = row.getValue(place);
            // Null is what the statement says nothing of.
            if (value != null) {
                row.setValue(place, Values.written(value, types[place].type()));
            }
        }
    }

    private static Value missing(Catalog.Column column) {
        Bytes missing = column.missing();
        if (missing == null) {
            return ValueNull.INSTANCE;
        }
        RowReader row = new RowReader().at(missing, 0);
        RowCodec.begin(row);
        return RowCodec.read(row, column.type());
    }

    int size() {
        return types.length;
    }

    /** For the row that is read right now. */
    RowReader reader() {
        return reader;
    }

    ColumnType type(int place) {
        return types[place];
    }

    int number(int place) {
        return numbers[place];
    }

    Value missing(int place) {
        return missing[place];
    }

    /** Where the column with a number stands; -1 if there is none. */
    int place(int number) {
        return number < places.length ? places[number] : -1;
    }

    Bytes encode(SearchRow row) {
        var values = new Value[table.nextColumn() - 1];
        Arrays.fill(values, ValueNull.INSTANCE);
        for (int i = 0; i < numbers.length; i++) {
            values[numbers[i] - 1] = row.getValue(i);
        }
        return RowCodec.encode(values);
    }

    /** The key of a row: its primary key, or its number. */
    Bytes key(SearchRow row) {
        ByteSink key = Keys.row(table.id());
        Catalog.Index primary = table.primaryKey();
        if (primary == null) {
            key.int64(row.getKey());
        } else {
            appendParts(key, primary, row);
        }
        return key.toBytes();
    }

    /** The key of a row's entry in an index. */
    Bytes entryKey(Catalog.Index index, SearchRow row, Bytes rowKey) {
        ByteSink key = Keys.entry(index.id());
        appendParts(key, index, row);
        if (!isOnly(index, row)) {
            key.octets(suffix(rowKey));
        }
        return key.toBytes();
    }

    /** What its entry holds: where the row is, if the key does not say that. */
    Bytes entryValue(Catalog.Index index, SearchRow row, Bytes rowKey) {
        return isOnly(index, row) ? Bytes.wrap(suffix(rowKey)) : Bytes.EMPTY;
    }

    /** Whether no other row may have the same values in an index: nulls are all different. */
    boolean isOnly(Catalog.Index index, SearchRow row) {
        return index.isUnique() && index.parts().stream().noneMatch(part -> row.isNull(place(part.column())));
    }

    private void appendParts(ByteSink key, Catalog.Index index, SearchRow row) {
        for (Catalog.Part part : index.parts()) {
            int place = place(part.column());
            KeyCodec.write(key, row.getValue(place), types[place], part.isDescending());
        }
    }

    /** The part of a row's key that no other row has. */
    static byte[] suffix(Bytes rowKey) {
        return Arrays.copyOfRange(rowKey.toArray(), Keys.headLength(), rowKey.size());
    }

    Bytes rowKey(byte[] suffix) {
        ByteSink key = Keys.row(table.id());
        key.octets(suffix);
        return key.toBytes();
    }

    Catalog.@Nullable Index primaryKey() {
        return table.primaryKey();
    }
}
