package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.proxy.message.HttpDate;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Objects;

/**
 * The text of a directory listing. The layouts are those of nginx's {@code autoindex}, which mirror scripts parse. A
 * name is read as UTF-8 for display; only a link keeps bytes that are not valid in it.
 */
public enum ListingFormat {
    HTML("text/html; charset=utf-8"),
    JSON("application/json");

    /** The characters that the HTML page has for a name. The link is never shortened. */
    private static final int NAME_COLUMNS = 50;

    private static final int SIZE_COLUMNS = 19;
    private static final String SHORTENED = "..>";
    private static final char REPLACEMENT = 0xFFFD;

    /** The end of the year 9999. A file system may report any time. */
    private static final long MAX_SECONDS = 253_402_300_799L;

    private static final DateTimeFormatter MINUTE =
            DateTimeFormatter.ofPattern("dd-MMM-yyyy HH:mm", Locale.ENGLISH).withZone(ZoneOffset.UTC);

    /** A regular file or a directory. Its name has one char per byte. */
    record Entry(String name, boolean isDirectory, long size, long modifiedSeconds) {
        /** Directories first, and then by the bytes of the names. */
        static final Comparator<Entry> ORDER =
                Comparator.comparing((Entry entry) -> !entry.isDirectory).thenComparing(Entry::name);

        Entry {
            modifiedSeconds = Math.clamp(modifiedSeconds, 0, MAX_SECONDS);
        }
    }

    private final String contentType;

    ListingFormat(String contentType) {
        this.contentType = contentType;
    }

    String contentType() {
        return contentType;
    }

    /** Returns the text before the entries, for a request with this percent-encoded path. */
    String start(String requestPath) {
        if (this == JSON) {
            return "[";
        }
        String title = "Index of " + html(text(Objects.requireNonNullElse(FilePaths.decode(requestPath), requestPath)));
        return "<html>\r\n<head><title>" + title + "</title></head>\r\n<body>\r\n<h1>" + title
                + "</h1><hr><pre><a href=\"../\">../</a>\r\n";
    }

    String line(Entry entry, boolean isFirst) {
        return this == JSON ? (isFirst ? "\r\n" : ",\r\n") + jsonObject(entry) : htmlLine(entry);
    }

    String end() {
        return this == JSON ? "\r\n]" : "</pre><hr></body>\r\n</html>\r\n";
    }

    private static String htmlLine(Entry entry) {
        String slash = entry.isDirectory() ? "/" : "";
        String shown = text(entry.name());
        int columns = shown.codePointCount(0, shown.length());
        if (columns > NAME_COLUMNS) {
            shown = shown.substring(0, shown.offsetByCodePoints(0, NAME_COLUMNS - SHORTENED.length())) + SHORTENED;
        } else if (columns < NAME_COLUMNS) {
            shown += slash;
            columns += slash.length();
        }
        String size = entry.isDirectory() ? "-" : Long.toString(entry.size());
        return "<a href=\"" + FilePaths.encode(entry.name()) + slash + "\">" + html(shown) + "</a>"
                + " ".repeat(1 + Math.max(0, NAME_COLUMNS - columns))
                + MINUTE.format(Instant.ofEpochSecond(entry.modifiedSeconds()))
                + " ".repeat(1 + Math.max(0, SIZE_COLUMNS - size.length()))
                + size + "\r\n";
    }

    private static String jsonObject(Entry entry) {
        return "{ \"name\":\"" + json(text(entry.name()))
                + "\", \"type\":\"" + (entry.isDirectory() ? "directory" : "file")
                + "\", \"mtime\":\"" + HttpDate.format(entry.modifiedSeconds()) + "\""
                + (entry.isDirectory() ? "" : ", \"size\":" + entry.size()) + " }";
    }

    private static String text(String name) {
        return new String(name.getBytes(ISO_8859_1), UTF_8);
    }

    /** Also replaces control characters, so that an entry stays on its line. */
    private static String html(String text) {
        var out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            switch (c) {
                case '&' -> out.append("&amp;");
                case '<' -> out.append("&lt;");
                case '>' -> out.append("&gt;");
                case '"' -> out.append("&quot;");
                default -> out.append(Character.isISOControl(c) ? REPLACEMENT : c);
            }
        }
        return out.toString();
    }

    private static String json(String text) {
        var out = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c < ' ') {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else {
                out.append(c == '"' || c == '\\' ? "\\" : "").append(c);
            }
        }
        return out.toString();
    }
}
