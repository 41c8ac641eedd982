package io.headgate.sql.value.json;

import io.headgate.sql.error.SqlException;
import io.headgate.sql.error.SqlState;
import io.headgate.sql.value.ValueCodec;
import io.headgate.sql.value.ValueContext;
import io.headgate.sql.value.text.Utf8Text;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** The codecs of the JSON types. */
public final class JsonCodecs {
    public static final ValueCodec<String> JSON = new TextCodec();
    public static final ValueCodec<JsonbValue> JSONB = new TreeCodec();
    public static final ValueCodec<JsonPath> JSONPATH = new PathCodec();

    /** The byte before the text in the binary formats of {@code jsonb} and {@code jsonpath}. */
    private static final char VERSION = 1;

    private JsonCodecs() {}

    private static String decodeVersioned(ByteBuffer in) {
        if (!in.hasRemaining() || in.get() != VERSION) {
            throw new SqlException(
                    SqlState.INVALID_BINARY_REPRESENTATION, "unsupported version of a binary JSON value");
        }
        return Utf8Text.decode(in);
    }

    private static SqlException unordered(String type) {
        return new SqlException(
                SqlState.UNDEFINED_FUNCTION, "could not identify a comparison function for type " + type);
    }

    private static final class TextCodec implements ValueCodec<String> {
        @Override
        public String parse(String text, ValueContext context) {
            JsonScanner.validate(text);
            return text;
        }

        @Override
        public String format(String value, ValueContext context) {
            return value;
        }

        @Override
        public String receive(ByteBuffer in, ValueContext context) {
            return parse(Utf8Text.decode(in), context);
        }

        @Override
        public byte[] send(String value, ValueContext context) {
            return value.getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public boolean isOrdered() {
            return false;
        }

        @Override
        public int compare(String left, String right) {
            throw unordered("json");
        }

        @Override
        public long heapBytes(String value) {
            return 40L + value.length();
        }
    }

    private static final class TreeCodec implements ValueCodec<JsonbValue> {
        @Override
        public JsonbValue parse(String text, ValueContext context) {
            return JsonbValue.parse(text);
        }

        @Override
        public String format(JsonbValue value, ValueContext context) {
            return value.text();
        }

        @Override
        public JsonbValue receive(ByteBuffer in, ValueContext context) {
            return JsonbValue.parse(decodeVersioned(in));
        }

        @Override
        public byte[] send(JsonbValue value, ValueContext context) {
            return (VERSION + value.text()).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public int compare(JsonbValue left, JsonbValue right) {
            return JsonbOrder.compareDocuments(left, right);
        }

        @Override
        public long heapBytes(JsonbValue value) {
            return value.heapBytes();
        }
    }

    private static final class PathCodec implements ValueCodec<JsonPath> {
        @Override
        public JsonPath parse(String text, ValueContext context) {
            return new JsonPathParser(text).parse();
        }

        @Override
        public String format(JsonPath value, ValueContext context) {
            return JsonPathPrinter.print(value);
        }

        @Override
        public JsonPath receive(ByteBuffer in, ValueContext context) {
            return parse(decodeVersioned(in), context);
        }

        @Override
        public byte[] send(JsonPath value, ValueContext context) {
            return (VERSION + format(value, context)).getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public boolean isOrdered() {
            return false;
        }

        @Override
        public int compare(JsonPath left, JsonPath right) {
            throw unordered("jsonpath");
        }

        @Override
        public long heapBytes(JsonPath value) {
            return 32L * JsonPathPrinter.print(value).length();
        }
    }
}
