package io.headgate.importer.output;

import io.headgate.importer.output.SharedValues.Alias;
import io.headgate.importer.output.SharedValues.Anchor;
import io.headgate.telemetry.DisplayText;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Writes YAML as a person would: flow style for what fits on a line, block style for the rest, and quotes only where
 * they are needed. No text from a source file can end a comment or a value. Stateless.
 */
public final class YamlWriter {
    private static final int COLUMNS = 120;
    private static final String INDENT = "  ";

    /** Text that means the same without quotes, in block and flow style. */
    private static final Pattern PLAIN =
            Pattern.compile("[A-Za-z/_][A-Za-z0-9/_.+*-]*|[0-9]+(?:ms|[smhd%]|[KM]iB|/[smhd])");

    /** Words that YAML 1.1 or 1.2 reads as a boolean or null. */
    private static final Pattern KEYWORD = Pattern.compile("(?i)true|false|null|yes|no|on|off|y|n");

    private YamlWriter() {}

    /** Returns a document, with an empty line between its top-level keys. */
    public static String document(OutputMap document) {
        var out = new StringBuilder();
        document.comments().forEach(text -> out.append(comment(text)));
        document.entries().forEach((key, value) -> {
            out.append(out.isEmpty() ? "" : "\n");
            comments(out, "", value, "");
            entry(
                    out,
                    "",
                    "",
                    key,
                    key.equals("hosts") && value instanceof OutputMap hosts ? SharedValues.in(hosts) : value);
        });
        return out.isEmpty() ? "{}\n" : out.toString();
    }

    /** Returns any text as comment lines. */
    public static String comment(String text) {
        return comment("", text);
    }

    private static String comment(String indent, String text) {
        var out = new StringBuilder();
        String rest = escaped(DisplayText.text(text));
        String start = indent + "# ";
        while (start.length() + rest.length() > COLUMNS) {
            int space = rest.lastIndexOf(' ', COLUMNS - start.length());
            if (space <= 0) {
                break;
            }
            out.append(start).append(rest, 0, space).append('\n');
            rest = rest.substring(space + 1);
            start = indent + "#   ";
        }
        return out.append(start).append(rest).append('\n').toString();
    }

    /** @param lead precedes the key: the indentation, which for the first key of a list item ends with a dash */
    private static void entry(StringBuilder out, String lead, String indent, String key, Object written) {
        Object value = written instanceof Anchor anchor ? anchor.value() : written;

        String start = lead + scalar(key) + ":" + (written instanceof Anchor anchor ? " &" + anchor.name() : "");
        if (isInline(start, value) && !(indent.isEmpty() && value instanceof OutputMap map && !map.isEmpty())) {
            out.append(start).append(' ').append(flow(value)).append('\n');
            return;
        }
        out.append(start).append('\n');
        String inner = indent + INDENT;
        if (value instanceof OutputMap map) {
            block(out, inner, inner, map);
        } else if (value instanceof List<?> items) {
            Object previous = "";
            for (Object item : items) {
                comments(out, inner, item, previous);
                item(out, inner, item);
                previous = item;
            }
        }
    }

    private static void item(StringBuilder out, String indent, Object item) {
        if (item instanceof OutputMap map && !isInline(indent + "-", map)) {
            block(out, indent + "- ", indent + INDENT, map);
        } else {
            out.append(indent).append("- ").append(flow(item)).append('\n');
        }
    }

    private static void block(StringBuilder out, String firstLead, String indent, OutputMap map) {
        String lead = firstLead;
        Object previous = "";
        for (Map.Entry<String, Object> entry : map.entries().entrySet()) {
            comments(out, lead.endsWith("- ") ? indent.substring(INDENT.length()) : indent, entry.getValue(), previous);
            entry(out, lead, indent, entry.getKey(), entry.getValue());
            previous = entry.getValue();
            lead = indent;
        }
    }

    /** Writes the comments of a value, unless those of the value before it are the same. */
    private static void comments(StringBuilder out, String indent, Object value, Object previous) {
        if (value instanceof OutputMap map
                && !(previous instanceof OutputMap other && other.comments().equals(map.comments()))) {
            map.comments().forEach(text -> out.append(comment(indent, text)));
        }
    }

    private static boolean isInline(String start, Object value) {
        List<?> children = children(value);
        return children.isEmpty()
                || (children.stream().noneMatch(YamlWriter::hasComments)
                        && start.length() + 1 + flow(value).length() <= COLUMNS);
    }

    static boolean hasComments(Object value) {
        return (value instanceof OutputMap map && !map.comments().isEmpty())
                || children(value).stream().anyMatch(YamlWriter::hasComments);
    }

    private static List<?> children(Object value) {
        return switch (value) {
            case OutputMap map -> List.copyOf(map.entries().values());
            case List<?> items -> items;
            default -> List.of();
        };
    }

    static String flow(Object value) {
        return switch (value) {
            case OutputMap map when map.isEmpty() -> "{}";
            case OutputMap map ->
                map.entries().entrySet().stream()
                        .map(entry -> scalar(entry.getKey()) + ": " + flow(entry.getValue()))
                        .collect(Collectors.joining(", ", "{ ", " }"));
            case List<?> items -> items.stream().map(YamlWriter::flow).collect(Collectors.joining(", ", "[", "]"));
            case String text -> scalar(text);
            case Anchor anchor -> "&" + anchor.name() + " " + flow(anchor.value());
            case Alias alias -> "*" + alias.name();
            default -> value.toString();
        };
    }

    private static String scalar(String text) {
        if (PLAIN.matcher(text).matches() && !KEYWORD.matcher(text).matches()) {
            return text;
        }
        // Single quotes keep regular expressions and JSON readable.
        if ((text.contains("\\") || text.contains("\"")) && text.codePoints().allMatch(YamlWriter::isPrintable)) {
            return "'" + text.replace("'", "''") + "'";
        }
        return '"' + escaped(text.replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n")) + '"';
    }

    private static String escaped(String text) {
        var out = new StringBuilder();
        text.codePoints().forEach(c -> {
            if (isPrintable(c)) {
                out.appendCodePoint(c);
            } else {
                out.append(String.format(Character.isBmpCodePoint(c) ? "\\u%04x" : "\\U%08x", c));
            }
        });
        return out.toString();
    }

    /** Only ASCII is written as it is, so that the output is the same in every locale. */
    private static boolean isPrintable(int codePoint) {
        return codePoint >= ' ' && codePoint <= '~';
    }
}
