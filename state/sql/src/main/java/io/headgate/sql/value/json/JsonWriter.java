package io.headgate.sql.value.json;

import io.headgate.sql.value.json.JsonItem.Member;
import io.headgate.sql.value.json.JsonbValue.JsonbArray;
import io.headgate.sql.value.json.JsonbValue.JsonbBoolean;
import io.headgate.sql.value.json.JsonbValue.JsonbNull;
import io.headgate.sql.value.json.JsonbValue.JsonbNumber;
import io.headgate.sql.value.json.JsonbValue.JsonbObject;
import io.headgate.sql.value.json.JsonbValue.JsonbString;
import java.math.BigDecimal;
import java.util.HexFormat;

/** Writes {@code jsonb} values and strings as JSON text, with PostgreSQL's white space. */
public final class JsonWriter {
    private final StringBuilder out = new StringBuilder();
    private final boolean isIndented;

    private JsonWriter(boolean isIndented) {
        this.isIndented = isIndented;
    }

    static String compact(JsonbValue value) {
        return new JsonWriter(/* isIndented= */ false).document(value);
    }

    /** Returns the text of {@code jsonb_pretty}. */
    public static String indented(JsonbValue value) {
        return new JsonWriter(/* isIndented= */ true).document(value);
    }

    /** Appends a string in quotes, with escapes only where JSON requires them. */
    public static void quote(String text, StringBuilder out) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c != '"' && c != '\\') {
                out.append(c);
                continue;
            }
            int simple = "\"\\\b\f\n\r\t".indexOf(c);
            if (simple >= 0) {
                out.append('\\').append("\"\\bfnrt".charAt(simple));
            } else {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            }
            JsonLimits.checkLength(out.length());
        }
        out.append('"');
    }

    private String document(JsonbValue value) {
        write(value, 0);
        return out.toString();
    }

    private void write(JsonbValue value, int level) {
        switch (value) {
            case JsonbNull _ -> out.append("null");
            case JsonbBoolean(boolean bool) -> out.append(bool);
            case JsonbNumber(BigDecimal number) -> out.append(number.toPlainString());
            case JsonbString(String text) -> quote(text, out);
            case JsonbValue.JsonbDateTime moment -> quote(moment.asString().value(), out);
            case JsonbArray array -> {
                out.append('[');
                for (int i = 0; i < array.elements().size(); i++) {
                    startItem(i, level + 1);
                    write(array.elements().get(i), level + 1);
                }
                close(']', level);
            }
            case JsonbObject object -> {
                out.append('{');
                for (int i = 0; i < object.members().size(); i++) {
                    Member<JsonbValue> member = object.members().get(i);
                    startItem(i, level + 1);
                    quote(member.key(), out);
                    out.append(": ");
                    write(member.value(), level + 1);
                }
                close('}', level);
            }
        }
        JsonLimits.checkLength(out.length());
    }

    private void startItem(int index, int level) {
        if (index > 0) {
            out.append(isIndented ? "," : ", ");
        }
        newLine(level);
    }

    private void close(char bracket, int level) {
        newLine(level);
        out.append(bracket);
    }

    private void newLine(int level) {
        if (isIndented) {
            out.append('\n').repeat(' ', 4 * level);
        }
    }
}
