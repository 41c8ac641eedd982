package io.headgate.importer.output;

import io.headgate.importer.output.SharedValues.Alias;
import io.headgate.importer.output.SharedValues.Anchor;
import io.headgate.importer.source.UnsetVariables;
import io.headgate.telemetry.DisplayText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Writes YAML as a person would: flow style for what fits on a line or a few, block style for the rest, comments at the
 * end of a line that has room, and quotes only where they are needed. No text from a source file can end a comment or a
 * value. Confined to one document.
 */
public final class YamlWriter {
    private static final int COLUMNS = 120;
    private static final String INDENT = "  ";
    private static final String TRAILING = "  # ";
    private static final OutputMap NO_COMMENTS = new OutputMap();

    /** A longer mapping is easier to read in block style. */
    private static final int MAX_FLOW_LINES = 3;

    /** Mappings of up to this length can share a line with other items of their list. */
    private static final int SHORT_ITEM = 36;

    /** The items of a list of this length use flow style even if that saves a little less than half of their lines. */
    private static final int LONG_LIST = 8;

    /** A shorter document fits on a screen, and needs no empty lines between its sections. */
    private static final int MIN_SPACED_LINES = 40;

    /** Text that means the same without quotes, in block and flow style. */
    private static final Pattern PLAIN =
            Pattern.compile("[A-Za-z/_][A-Za-z0-9/_.+*-]*|[0-9]+(?:ms|[smhd%]|[KM]iB|/[smhd])");

    private static final int MAX_IMPLICIT_KEY = 1_024;

    /** Words that YAML 1.1 or 1.2 reads as a boolean or null. */
    private static final Pattern KEYWORD = Pattern.compile("(?i)true|false|null|yes|no|on|off|y|n");

    /** @param isOpen whether a comment at its end would be read as that of the mapping that is being written */
    private record Line(String text, boolean isOpen) {}

    /**
     * A document in two forms, which have each value on the same line.
     *
     * @param text with an {@code !env} value for each text that has a stand-in
     * @param withStandIns for a check, which cannot read the variables
     */
    public record Document(String text, String withStandIns) {}

    private final SourceComments wording;
    private final UnaryOperator<String> scalars;
    private final Predicate<String> fits;
    private final List<Line> lines = new ArrayList<>();

    private YamlWriter(SourceComments wording, UnaryOperator<String> scalars, Predicate<String> fits) {
        this.wording = wording;
        this.scalars = scalars;
        this.fits = fits;
    }

    /** Returns the text of a document, with any stand-ins as they are. */
    public static String document(OutputMap document, SourceComments wording) {
        return new YamlWriter(wording, YamlWriter::scalar, line -> line.length() <= COLUMNS).write(document);
    }

    /** Returns a document whose values may depend on environment variables. */
    public static Document document(OutputMap document, SourceComments wording, UnsetVariables unset) {
        if (unset.isEmpty()) {
            String text = document(document, wording);
            return new Document(text, text);
        }
        // The second form repeats the first one's choices of line breaks.
        Queue<Boolean> choices = new ArrayDeque<>();
        Predicate<String> measured = line -> {
            boolean fits = line.length() <= COLUMNS;
            choices.add(fits);
            return fits;
        };
        UnaryOperator<String> tagged =
                text -> unset.expression(text).map(it -> "!env " + quoted(it)).orElseGet(() -> scalar(text));
        String text = new YamlWriter(wording, tagged, measured).write(document);
        return new Document(text, new YamlWriter(wording, YamlWriter::scalar, _ -> choices.remove()).write(document));
    }

    private String write(OutputMap document) {
        document.comments().forEach(text -> lines.addAll(commentLines("", text)));
        Set<Integer> sections = new HashSet<>();
        SharedValues.in(document).entries().forEach((key, value) -> {
            sections.add(lines.size());
            node(scalar(key) + ":", "", value, "", /* isInLongList= */ false);
        });
        var out = new StringBuilder();
        for (int i = 0; i < lines.size(); i++) {
            boolean isSpaced = lines.size() >= MIN_SPACED_LINES && sections.contains(i);
            out.append(isSpaced ? "\n" : "").append(lines.get(i).text()).append('\n');
        }
        return out.isEmpty() ? "{}\n" : out.toString();
    }

    /** Returns any text as comment lines. */
    public static String comment(String text) {
        return commentLines("", text).stream().map(line -> line.text() + "\n").collect(Collectors.joining());
    }

    private static List<Line> commentLines(String indent, String text) {
        List<Line> lines = new ArrayList<>();
        String rest = commentText(text);
        String start = indent + "# ";
        while (start.length() + rest.length() > COLUMNS) {
            int space = rest.lastIndexOf(' ', COLUMNS - start.length());
            if (space <= 0) {
                break;
            }
            lines.add(new Line(start + rest.substring(0, space), /* isOpen= */ false));
            rest = rest.substring(space + 1);
            start = indent + "#   ";
        }
        lines.add(new Line(start + rest, /* isOpen= */ false));
        return lines;
    }

    private static String commentText(String text) {
        return escaped(DisplayText.text(text));
    }

    /**
     * Writes the value of a key or an item of a list, with its comments.
     *
     * @param lead the start of the line, up to the key's colon or the item's dash
     * @param indent the indentation of the key or the dash
     * @param previous the value before it in the same mapping or list
     */
    private void node(String lead, String indent, Object written, Object previous, boolean isInLongList) {
        Object value = unwrapped(written);
        String start = written instanceof Anchor anchor ? lead + " &" + anchor.name() : lead;
        List<?> children = children(value);
        List<OutputMap> commented = commentedWithin(value);
        boolean isSection = indent.isEmpty() && children.stream().anyMatch(it -> unwrapped(it) instanceof OutputMap);
        String line = start + " " + flow(value, scalars);
        boolean isShort = !isSection && fits.test(line);
        OutputMap own = commentsOf(written);
        int first = lines.size();
        boolean isWrapped = false;
        if (children.isEmpty() || (isShort && commented.isEmpty())) {
            lines.add(new Line(line, /* isOpen= */ true));
        } else {
            if (isShort && commented.size() == 1 && isChain(value)) {
                lines.add(new Line(line, /* isOpen= */ true));
                if (trail(first, 1, new OutputMap().commentsOf(own).commentsOf(commented.getFirst()))) {
                    return;
                }
                lines.removeLast();
            }
            block(start, indent, value);
            int count = lines.size() - first;
            int half = (isInLongList && count > MAX_FLOW_LINES ? count + 1 : count) / 2;
            isWrapped = commented.isEmpty() && !isSection && wrap(first, start, value, half);
        }
        boolean isFirstRoute =
                first > 0 && lines.get(first - 1).text().equals(indent.replaceFirst(INDENT, "") + "routes:");
        if (own.hasComments()
                && !trail(first, isWrapped ? MAX_FLOW_LINES : 2, own)
                && !(isFirstRoute && own.comments().isEmpty() && trail(first - 1, 1, own))) {
            above(first, lead.substring(0, lead.length() - lead.stripLeading().length()), own, commentsOf(previous));
        }
    }

    private void block(String start, String indent, Object value) {
        String inner = indent + INDENT;
        String lead = inner;
        if (start.equals(indent + "-") && value instanceof OutputMap) {
            lead = start + " ";
        } else {
            lines.add(new Line(start, /* isOpen= */ true));
        }
        Object previous = "";
        if (value instanceof OutputMap map) {
            for (Map.Entry<String, Object> entry : map.entries().entrySet()) {
                String key = lead + key(entry.getKey(), scalars);
                if (key.startsWith("? ", lead.length())) {
                    lines.add(new Line(key, /* isOpen= */ false));
                    key = inner;
                }
                node(key + ":", inner, entry.getValue(), previous, /* isInLongList= */ false);
                previous = entry.getValue();
                lead = inner;
            }
        } else {
            List<?> items = children(value);
            for (Object item : items) {
                node(inner + "-", inner, item, previous, items.size() >= LONG_LIST);
                previous = item;
            }
        }
    }

    /** Replaces the block that starts at a line with flow style, if that takes at most {@code maxLines}. */
    private boolean wrap(int first, String start, Object value, int maxLines) {
        List<String> parts;
        int most = maxLines;
        if (value instanceof OutputMap map) {
            parts = flowEntries(map, scalars).toList();
            most = Math.min(most, MAX_FLOW_LINES);
        } else if (children(value).stream().allMatch(it -> it instanceof String || flow(it).length() <= SHORT_ITEM)) {
            parts = children(value).stream().map(it -> flow(it, scalars)).toList();
        } else {
            return false;
        }
        String opening = start + (value instanceof OutputMap ? " { " : " [");
        String closing = value instanceof OutputMap ? " }" : "]";
        List<String> wrapped = new ArrayList<>();
        for (int i = 0; i < parts.size(); i++) {
            String part = parts.get(i) + (i == parts.size() - 1 ? closing : ",");
            if (!fits.test(opening + part)) {
                return false;
            } else if (i > 0 && fits.test(wrapped.getLast() + " " + part)) {
                wrapped.add(wrapped.removeLast() + " " + part);
            } else {
                wrapped.add((i == 0 ? opening : " ".repeat(opening.length())) + part);
            }
        }
        if (wrapped.size() <= most) {
            lines.subList(first, lines.size()).clear();
            wrapped.forEach(text -> lines.add(new Line(text, /* isOpen= */ true)));
        }
        return wrapped.size() <= most;
    }

    /** Appends comments to one of the first lines of their mapping, and returns whether one had room. */
    private boolean trail(int first, int count, OutputMap comments) {
        for (String text : wordings(comments)) {
            for (int i = first; i < Math.min(lines.size(), first + count); i++) {
                String line = lines.get(i).text() + TRAILING + commentText(text);
                if (lines.get(i).isOpen() && fits.test(line)) {
                    lines.set(i, new Line(line, /* isOpen= */ true));
                    close(first);
                    return true;
                }
            }
        }
        return false;
    }

    /** Only references to the source can be shortened. A comment that has both kinds goes above its mapping. */
    private List<String> wordings(OutputMap comments) {
        if (comments.comments().isEmpty()) {
            return wording.wordings(List.copyOf(comments.sources()));
        }
        return comments.sources().isEmpty() ? List.of(String.join(" ", comments.comments())) : List.of();
    }

    /** Writes comments above their mapping, unless they only repeat the sources of the value before it. */
    private void above(int first, String indent, OutputMap comments, OutputMap previous) {
        List<Line> added = new ArrayList<>();
        if (!comments.sources().isEmpty() && !comments.sources().equals(previous.sources())) {
            List<String> wordings = wording.wordings(List.copyOf(comments.sources()));
            List<Line> whole = commentLines(indent, wordings.getFirst());
            added.addAll(whole.size() == 1 ? whole : commentLines(indent, wordings.get(1)));
        }
        comments.comments().forEach(text -> added.addAll(commentLines(indent, text)));
        lines.addAll(first, added);
        close(first);
    }

    private void close(int first) {
        lines.subList(first, lines.size()).replaceAll(line -> new Line(line.text(), /* isOpen= */ false));
    }

    /** Whether the comment within a value is in no list with further items, to which it would seem to apply too. */
    private static boolean isChain(Object value) {
        List<?> children = children(value);
        return !(unwrapped(value) instanceof List<?> && children.size() > 1)
                && children.stream().filter(YamlWriter::hasComments).allMatch(YamlWriter::isChain);
    }

    static boolean hasComments(Object value) {
        return commentsOf(value).hasComments() || children(value).stream().anyMatch(YamlWriter::hasComments);
    }

    /** Returns the mappings with comments below a value. */
    private static List<OutputMap> commentedWithin(Object value) {
        List<OutputMap> found = new ArrayList<>();
        for (Object child : children(value)) {
            if (commentsOf(child).hasComments()) {
                found.add(commentsOf(child));
            }
            found.addAll(commentedWithin(child));
        }
        return found;
    }

    private static OutputMap commentsOf(Object value) {
        return switch (unwrapped(value)) {
            case OutputMap map -> map;
            case Alias alias -> alias.comments();
            default -> NO_COMMENTS;
        };
    }

    private static Object unwrapped(Object value) {
        return value instanceof Anchor anchor ? anchor.value() : value;
    }

    private static List<?> children(Object value) {
        return switch (unwrapped(value)) {
            case OutputMap map -> List.copyOf(map.entries().values());
            case List<?> items -> items;
            default -> List.of();
        };
    }

    private static Stream<String> flowEntries(OutputMap map, UnaryOperator<String> scalars) {
        return map.entries().entrySet().stream()
                .map(entry -> key(entry.getKey(), scalars) + ": " + flow(entry.getValue(), scalars));
    }

    /** YAML requires a question mark before a long key. */
    private static String key(String text, UnaryOperator<String> scalars) {
        String key = scalars.apply(text);
        return key.length() < MAX_IMPLICIT_KEY ? key : "? " + key;
    }

    static String flow(Object value) {
        return flow(value, YamlWriter::scalar);
    }

    private static String flow(Object value, UnaryOperator<String> scalars) {
        return switch (value) {
            case OutputMap map when map.isEmpty() -> "{}";
            case OutputMap map -> flowEntries(map, scalars).collect(Collectors.joining(", ", "{ ", " }"));
            case List<?> items ->
                items.stream().map(it -> flow(it, scalars)).collect(Collectors.joining(", ", "[", "]"));
            case String text -> scalars.apply(text);
            case Anchor anchor -> "&" + anchor.name() + " " + flow(anchor.value(), scalars);
            case Alias alias -> "*" + alias.name();
            default -> value.toString();
        };
    }

    private static String scalar(String text) {
        return PLAIN.matcher(text).matches() && !KEYWORD.matcher(text).matches() ? text : quoted(text);
    }

    private static String quoted(String text) {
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
