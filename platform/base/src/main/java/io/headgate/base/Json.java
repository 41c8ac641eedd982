package io.headgate.base;

import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.io.JsonStringEncoder;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.MapperFeature;
import tools.jackson.databind.json.JsonMapper;

/** Converts records to and from JSON, for operator output and stored values. */
public final class Json {
    /** Initializes Jackson on first use. That loads 700 classes, which startup does not need. */
    private static final class Mapper {
        static final JsonMapper OF_RECORDS = JsonMapper.builder()
                .enable(DeserializationFeature.USE_LONG_FOR_INTS)
                .disable(MapperFeature.SORT_PROPERTIES_ALPHABETICALLY)
                .build();
    }

    /**
     * Characters that JSON allows unescaped in strings but YAML does not; configurations are parsed as YAML. YAML
     * allows U+0085, but after a space the parser treats it as a line break.
     */
    private static final Pattern NOT_IN_YAML = Pattern.compile("[\\x7f-\\x9f\\ufeff\\ufffe\\uffff]");

    /**
     * The same characters, plus the separators and bidirectional controls that {@code DisplayText} escapes for
     * terminals.
     */
    private static final Pattern NOT_PRINTABLE =
            Pattern.compile("[\\x7f-\\x9f\\u2028-\\u202e\\u2066-\\u2069\\ufeff\\ufffe\\uffff]");

    private Json() {}

    /** Returns JSON on one line, with keys in the order of the record's components. It is also valid YAML. */
    public static String line(@Nullable Object value) {
        return escaped(NOT_IN_YAML, Mapper.OF_RECORDS.writeValueAsString(value));
    }

    /** Returns pretty-printed JSON in UTF-8. It is also valid YAML. */
    public static byte[] page(Object value) {
        String json = Mapper.OF_RECORDS.writerWithDefaultPrettyPrinter().writeValueAsString(value);
        return (escaped(NOT_PRINTABLE, json) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    /** Returns a JSON string literal, escaped as in {@link #page}. Does not initialize the Jackson mapper. */
    public static String quoted(String text) {
        var json = new StringBuilder("\"");
        JsonStringEncoder.getInstance().quoteAsString(text, json);
        return escaped(NOT_PRINTABLE, json.append('"').toString());
    }

    /** These characters occur only inside strings, so they can be escaped throughout the document. */
    private static String escaped(Pattern characters, String json) {
        return characters
                .matcher(json)
                .replaceAll(found -> String.format(
                        Locale.ROOT, "\\\\u%04x", (int) found.group().charAt(0)));
    }

    /**
     * Parses a record. Unknown keys are ignored, so that an older release can read the output of a newer one.
     *
     * @throws JacksonException if the JSON is malformed or does not match the type
     */
    public static <T> T read(byte[] json, Class<T> type) {
        return Mapper.OF_RECORDS.readValue(json, type);
    }

    /** Like {@link #read}, but rejects an object with a repeated key, of which one value would be lost. */
    public static <T> T readUnambiguous(byte[] json, Class<T> type) {
        return Mapper.OF_RECORDS
                .readerFor(type)
                .with(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
                .readValue(json);
    }
}
