package io.headgate.failover.postgres;

import java.util.HexFormat;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Names of files in {@code pg_wal}, and the placeholders of the commands that archive and restore them. */
final class WalFiles {
    private static final int TIMELINE_DIGITS = 8;
    private static final Pattern SEGMENT = Pattern.compile("[0-9A-F]{24}");
    private static final Pattern PLACEHOLDER = Pattern.compile("%[pfr%]");

    private WalFiles() {}

    static long timeline(String name) {
        return HexFormat.fromHexDigitsToLong(name, 0, TIMELINE_DIGITS);
    }

    static boolean isSegment(String name) {
        return SEGMENT.matcher(name).matches();
    }

    static String history(long timeline) {
        return String.format(Locale.ROOT, "%08X.history", timeline);
    }

    /** Returns the name of the segment that contains a position. */
    static String segment(long timeline, long lsn, long segmentBytes) {
        return String.format(
                Locale.ROOT, "%08X%08X%08X", timeline, lsn >>> Integer.SIZE, (lsn & 0xFFFF_FFFFL) / segmentBytes);
    }

    /** Returns the part of a segment's name that orders segments across timelines. */
    static String number(String segment) {
        return segment.substring(TIMELINE_DIGITS);
    }

    /** Expands {@code archive_command} or {@code restore_command} as the server does. */
    static String expand(String command, String path, String name) {
        return PLACEHOLDER
                .matcher(command)
                .replaceAll(found -> Matcher.quoteReplacement(
                        switch (found.group()) {
                            case "%p" -> path;
                            case "%f" -> name;
                            case "%r" -> "0".repeat(3 * TIMELINE_DIGITS); // No file may be cleaned up.
                            default -> "%";
                        }));
    }
}
