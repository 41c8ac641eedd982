package io.headgate.proxy.files;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.net.URI;
import java.nio.file.Path;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Converts between URL paths and file names. A file name has one char per byte. */
final class FilePaths {
    private static final String WELL_KNOWN = "/.well-known";
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private FilePaths() {}

    /**
     * Decodes a percent-encoded path. Returns null if it names no file below a root: if it is relative or malformed, or
     * has a dot segment, a backslash, NUL or an encoded slash. Routes may have read such a path differently.
     */
    static @Nullable String decode(String path) {
        String name = path.indexOf('%') < 0 ? path : unescape(path);
        if (name == null || !name.startsWith("/") || name.indexOf('\\') >= 0 || name.indexOf('\0') >= 0) {
            return null;
        }
        for (int dot = name.indexOf("/."); dot >= 0; dot = name.indexOf("/.", dot + 1)) {
            if (isSegment(name, dot, "/.") || isSegment(name, dot, "/..")) {
                return null;
            }
        }
        return name;
    }

    private static @Nullable String unescape(String path) {
        var name = new StringBuilder(path.length());
        int at = 0;
        while (at < path.length()) {
            char next = path.charAt(at++);
            if (next == '%') {
                if (at + 2 > path.length()
                        || !HexFormat.isHexDigit(path.charAt(at))
                        || !HexFormat.isHexDigit(path.charAt(at + 1))) {
                    return null;
                }
                next = (char) HexFormat.fromHexDigits(path, at, at + 2);
                at += 2;
                if (next == '/') {
                    return null;
                }
            }
            name.append(next);
        }
        return name.toString();
    }

    /** Percent-encodes all but slashes and unreserved characters. */
    static String encode(String name) {
        var path = new StringBuilder(name.length());
        for (int i = 0; i < name.length(); i++) {
            char next = name.charAt(i);
            if ((next < 0x80 && Character.isLetterOrDigit(next)) || "/-._~".indexOf(next) >= 0) {
                path.append(next);
            } else {
                HEX.toHexDigits(path.append('%'), (byte) next);
            }
        }
        return path.toString();
    }

    static String withoutFinalSlashes(String path) {
        int end = path.length();
        while (end > 0 && path.charAt(end - 1) == '/') {
            end--;
        }
        return path.substring(0, end);
    }

    /** Returns whether a segment starts with a dot, apart from a leading {@code /.well-known} (RFC 8615). */
    static boolean isHidden(String name) {
        return name.indexOf("/.", isSegment(name, 0, WELL_KNOWN) ? 1 : 0) >= 0;
    }

    /** Returns whether {@code name} is {@code directory} or lies below it. Both are real paths. */
    static boolean isWithin(String name, String directory) {
        return directory.equals("/") || isSegment(name, 0, directory);
    }

    private static boolean isSegment(String name, int at, String segment) {
        int end = at + segment.length();
        return name.startsWith(segment, at) && (end == name.length() || name.charAt(end) == '/');
    }

    /** Returns the file name for configured text, which is stored as UTF-8. */
    static String ofText(String text) {
        return new String(text.getBytes(UTF_8), ISO_8859_1);
    }

    /** Returns the path with exactly these bytes. {@code Path.of(String)} would encode them for the JVM's locale. */
    static Path toPath(String absoluteName) {
        return Path.of(URI.create("file://" + encode(absoluteName.replaceAll("/{2,}", "/"))));
    }

    /** Returns the bytes of the last name in an absolute path. May block. */
    static String lastName(Path path) {
        String text = String.valueOf(path.getFileName());
        if (text.chars().allMatch(c -> c < 0x80)) {
            return text;
        }
        String whole = ofPath(path);
        return whole.substring(whole.lastIndexOf('/') + 1);
    }

    /** Returns the bytes of an absolute path. May block. */
    static String ofPath(Path path) {
        String name = unescape(path.toUri().getRawPath());
        if (name == null) {
            throw new IllegalArgumentException("path: " + path + " (expected: one of the default file system)");
        }
        return name.length() > 1 && name.endsWith("/") ? name.substring(0, name.length() - 1) : name;
    }
}
