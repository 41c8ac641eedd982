package io.headgate.telemetry;

import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The labels of a metric's samples, sorted by name, with the label values of the next sample. Confined to one thread.
 *
 * <p>Metrics that have the same labels have the same text for a row. So a row's text can be taken from here and given
 * to the labels of the next metric: of an endpoint's fifteen metrics only the first has to write it.
 */
final class MetricLabels {
    /** Places of the values, sorted by the names of the labels. */
    private final int[] order;
    /** What stands before each value, in that order. */
    private final String[] openings;

    private final String[] values;
    /** Instead of the values; null: they count. */
    private @Nullable String text;

    /** Values follow the order of {@code names}; those that are missing are {@link #set} later. */
    MetricLabels(List<String> names, String... first) {
        values = new String[names.size()];
        System.arraycopy(first, 0, values, 0, first.length);
        order = IntStream.range(0, names.size())
                .boxed()
                .sorted((a, b) -> names.get(a).compareTo(names.get(b)))
                .mapToInt(Integer::intValue)
                .toArray();
        openings = IntStream.range(0, order.length)
                .mapToObj(i -> (i == 0 ? "{" : "\",") + names.get(order[i]) + "=\"")
                .toArray(String[]::new);
    }

    boolean isEmpty() {
        return values.length == 0;
    }

    void set(int index, String value) {
        text = null;
        values[index] = value;
    }

    void setLast(String value) {
        values[values.length - 1] = value;
    }

    /** All of them, in the order of their names as they were given. */
    List<String> values() {
        return List.of(values);
    }

    /** What {@link #text} has given for the same names and values: these need not be set. */
    void setText(String its) {
        text = its;
    }

    /** All but the quotation mark behind the last value, as another label may follow. */
    String text() {
        var out = new StringBuilder();
        appendTo(out);
        return out.toString();
    }

    /** Appends {@link #text}. */
    void appendTo(StringBuilder out) {
        if (text != null) {
            out.append(text);
            return;
        }
        for (int i = 0; i < openings.length; i++) {
            out.append(openings[i]).append(escaped(values[order[i]]));
        }
    }

    /** As a value of a label, or a metric's help in OpenMetrics, has to be written. */
    static String escaped(String value) {
        return value.indexOf('"') < 0 && value.indexOf('\\') < 0 && value.indexOf('\n') < 0
                ? value
                : value.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    }
}
