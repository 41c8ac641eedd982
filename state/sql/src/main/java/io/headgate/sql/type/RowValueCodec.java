package io.headgate.sql.type;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.type.DataType.Field;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.util.List;
import java.util.StringJoiner;
import org.jspecify.annotations.Nullable;

/**
 * The codec of a row type. Output and comparison take the fields from the values, so they also work for {@code record}.
 *
 * @param fields empty if they are unknown
 */
record RowValueCodec(List<Field> fields) implements ValueCodec<RowValue> {
    @Override
    public RowValue parse(String text, ValueContext context) {
        requireFields();
        var in = CharBuffer.wrap(text);
        skipSpace(in);
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            if (next(in, text) != (i == 0 ? '(' : ',')) {
                throw malformed(text);
            }
            String item = item(in, text);
            Field field = fields.get(i);
            values[i] = item == null ? null : field.type().codec().parse(item, field.modifier(), context);
        }
        char last = next(in, text);
        skipSpace(in);
        if (last != ')' || in.hasRemaining()) {
            throw malformed(text);
        }
        return new RowValue(fields, values);
    }

    /** Reads up to the comma or parenthesis that ends a field. Nothing at all is null. */
    private static @Nullable String item(CharBuffer in, String text) {
        int start = in.position();
        var item = new StringBuilder();
        boolean isQuoted = false;
        for (char c = next(in, text); isQuoted || (c != ',' && c != ')'); c = next(in, text)) {
            if (c == '\\' || (c == '"' && isQuoted && text.startsWith("\"", in.position()))) {
                item.append(next(in, text));
            } else if (c == '"') {
                isQuoted = !isQuoted;
            } else {
                item.append(c);
            }
        }
        in.position(in.position() - 1);
        return in.position() == start ? null : item.toString();
    }

    private static char next(CharBuffer in, String text) {
        if (!in.hasRemaining()) {
            throw malformed(text);
        }
        return in.get();
    }

    private static void skipSpace(CharBuffer in) {
        while (in.hasRemaining() && ContainerCodecs.isSpace(in.charAt(0))) {
            in.get();
        }
    }

    private static SqlException malformed(String text) {
        return new SqlException(SqlState.INVALID_TEXT_REPRESENTATION, "malformed record literal: \"" + text + "\"");
    }

    private void requireFields() {
        if (fields.isEmpty()) {
            throw SqlException.unsupported("input of an anonymous composite type");
        }
    }

    @Override
    public String format(RowValue row, ValueContext context) {
        var out = new StringJoiner(",", "(", ")");
        for (int i = 0; i < row.size(); i++) {
            Object value = row.get(i);
            out.add(value == null ? "" : quote(type(row, i).codec().format(value, context)));
            ContainerCodecs.checkLength(out.length());
        }
        return out.toString();
    }

    private static String quote(String item) {
        return ContainerCodecs.needsQuotes(item, "(),\"\\")
                ? '"' + item.replace("\\", "\\\\").replace("\"", "\"\"") + '"'
                : item;
    }

    @Override
    public RowValue receive(ByteBuffer in, ValueContext context) {
        requireFields();
        if (ContainerCodecs.readInt(in) != fields.size()) {
            throw new SqlException(SqlState.DATATYPE_MISMATCH, "wrong number of columns, expected " + fields.size());
        }
        @Nullable Object[] values = new Object[fields.size()];
        for (int i = 0; i < values.length; i++) {
            Field field = fields.get(i);
            int oid = ContainerCodecs.readInt(in);
            if (oid != field.type().oid() && Types.byOid(oid).isPresent()) {
                throw new SqlException(SqlState.DATATYPE_MISMATCH, "wrong data type in record column " + (i + 1));
            }
            Object value = ContainerCodecs.readItem(field.type(), in, context);
            values[i] = value == null || field.modifier() == NO_MODIFIER
                    ? value
                    : field.type().codec().applyModifier(value, field.modifier(), /* isExplicit= */ false);
        }
        return new RowValue(fields, values);
    }

    @Override
    public byte[] send(RowValue row, ValueContext context) {
        var out = new ByteArrayOutputStream();
        ContainerCodecs.writeInt(row.size(), out);
        for (int i = 0; i < row.size(); i++) {
            ContainerCodecs.writeInt(type(row, i).oid(), out);
            ContainerCodecs.writeItem(type(row, i), row.get(i), out, context);
        }
        return out.toByteArray();
    }

    @Override
    public int compare(RowValue left, RowValue right) {
        for (int i = 0; i < Math.min(left.size(), right.size()); i++) {
            DataType type = type(left, i);
            if (!type.isSame(type(right, i))) {
                throw new SqlException(
                        SqlState.DATATYPE_MISMATCH,
                        "cannot compare dissimilar column types " + type + " and " + type(right, i)
                                + " at record column " + (i + 1));
            }
            ContainerCodecs.requireOrder(type);
            int order = ContainerCodecs.compareItems(type, left.get(i), right.get(i));
            if (order != 0) {
                return order;
            }
        }
        if (left.size() != right.size()) {
            throw new SqlException(
                    SqlState.DATATYPE_MISMATCH, "cannot compare record types with different numbers of columns");
        }
        return 0;
    }

    @Override
    public int hash(RowValue row) {
        int hash = 1;
        for (int i = 0; i < row.size(); i++) {
            Object value = row.get(i);
            hash = 31 * hash + (value == null ? 0 : type(row, i).codec().hash(value));
        }
        return hash;
    }

    @Override
    public long heapBytes(RowValue row) {
        long bytes = 40;
        for (int i = 0; i < row.size(); i++) {
            Object value = row.get(i);
            bytes += 4 + (value == null ? 0 : type(row, i).codec().heapBytes(value));
        }
        return bytes;
    }

    private static DataType type(RowValue row, int index) {
        return row.fields().get(index).type();
    }
}
