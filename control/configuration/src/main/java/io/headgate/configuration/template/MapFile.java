package io.headgate.configuration.template;

import io.headgate.proxy.template.LookupMap;
import io.headgate.proxy.template.Template;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;

/**
 * Parses the entries of a map file: {@code KEY VALUE} on each line, or nginx's {@code KEY VALUE;}. Values are literal.
 * A problem names its line but quotes nothing, because the author of a shared configuration sees the message and may
 * have no right to read the file. Confined to one line.
 */
final class MapFile {
    /** A file in another format has a problem on every line. */
    private static final int MAX_PROBLEMS = 10;

    private final String line;
    private int at;

    private MapFile(String line) {
        this.line = line;
    }

    static void read(String text, LookupMap.Builder map, Consumer<String> problems) {
        Iterator<String> lines = text.lines().iterator();
        for (int number = 1, failed = 0; lines.hasNext() && failed < MAX_PROBLEMS; number++) {
            try {
                new MapFile(lines.next()).addTo(map);
            } catch (IllegalArgumentException e) {
                problems.accept("line " + number + ": " + e.getMessage());
                failed++;
            }
        }
    }

    private void addTo(LookupMap.Builder map) {
        List<String> words = new ArrayList<>(2);
        while (skipSpace() && line.charAt(at) != '#') {
            if (line.charAt(at) == ';') {
                at++;
                add(words, /* isNginx= */ true, map);
                words.clear();
            } else {
                words.add(line.charAt(at) == '"' || line.charAt(at) == '\'' ? quoted() : plain());
            }
        }
        if (!words.isEmpty()) {
            add(words, /* isNginx= */ false, map);
        }
    }

    /** Returns false at the end of the line. */
    private boolean skipSpace() {
        while (at < line.length() && isSpace(at)) {
            at++;
        }
        return at < line.length();
    }

    private boolean isSpace(int index) {
        return line.charAt(index) == ' ' || line.charAt(index) == '\t';
    }

    /** A semicolon within a word, as in {@code text/html;charset=utf-8}, is part of it. */
    private String plain() {
        int start = at;
        while (at < line.length() && !isSpace(at) && !endsEntry(at)) {
            at++;
        }
        return line.substring(start, at);
    }

    private boolean endsEntry(int index) {
        return line.charAt(index) == ';'
                && (index + 1 == line.length() || isSpace(index + 1) || line.charAt(index + 1) == '#');
    }

    private String quoted() {
        char quote = line.charAt(at++);
        var word = new StringBuilder();
        while (at < line.length() && line.charAt(at) != quote) {
            int escape =
                    line.charAt(at) == '\\' && at + 1 < line.length() ? "\"'\\tnr".indexOf(line.charAt(at + 1)) : -1;
            word.append(escape < 0 ? line.charAt(at) : "\"'\\\t\n\r".charAt(escape));
            at += escape < 0 ? 1 : 2;
        }
        if (at++ == line.length()) {
            throw new IllegalArgumentException("a quote is not closed");
        }
        if (at < line.length() && !isSpace(at) && line.charAt(at) != ';') {
            throw new IllegalArgumentException("a closing quote is not followed by a space");
        }
        return word.toString();
    }

    private static void add(List<String> words, boolean isNginx, LookupMap.Builder map) {
        if (words.size() != 2) {
            throw new IllegalArgumentException("not an entry (expected: KEY VALUE). Put text with spaces in quotes.");
        }
        String key = words.getFirst();
        String value = words.getLast();
        if (key.startsWith("~") || key.equals("default") || key.equals("include")) {
            throw new IllegalArgumentException("a map file has only entries. Move regular expressions and the default"
                    + " to patterns and default, or write a backslash before a key that is meant literally.");
        }
        if (isNginx && value.indexOf('$') >= 0) {
            throw new IllegalArgumentException("a value in a map file cannot have variables. Move the entry to entries,"
                    + " or omit the semicolon if the $ is meant literally.");
        }
        boolean isNew;
        try {
            isNew = map.entry(key.startsWith("\\") ? key.substring(1) : key, new Template(Template.bytesOf(value)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid key (expected: " + e.getMessage() + ")", e);
        }
        if (!isNew) {
            throw new IllegalArgumentException("the entry matches the same keys as an earlier one");
        }
    }
}
