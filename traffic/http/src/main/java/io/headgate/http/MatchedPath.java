package io.headgate.http;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Extracts parts of a request's path by the condition that its route has matched: the rest behind a prefix, or the
 * groups of a regular expression. Thread-safe.
 *
 * <p>Routes compare a normalised reading of the path (see {@link RequestPath}), but the parts are returned as the
 * client sent them. For {@code /files/(.*)} and {@code //%66iles/a%2Fb//c}, the reading is {@code /files/a%2Fb/c} and
 * the group is {@code a%2Fb//c}.
 */
public final class MatchedPath {
    /** The condition of a route that matches every path, or that was reached without matching. */
    public static final MatchedPath ROOT = new MatchedPath(Extent.SEGMENTS, 0, /* condition= */ null);

    private static final MatchedPath EXACT = new MatchedPath(Extent.WHOLE, 0, /* condition= */ null);

    /** The part of a path that a condition covers. */
    private enum Extent {
        /** The leading segments; {@code length} is without a trailing slash. */
        SEGMENTS,
        /** The first {@code length} bytes of the reading. */
        STRING,
        WHOLE
    }

    private final Extent extent;
    private final int length;
    private final @Nullable PathMatch condition;

    /** Compiled on first use, because most routes never extract a group. Threads that race compile equal patterns. */
    private volatile @Nullable Pattern pattern;

    private MatchedPath(Extent extent, int length, @Nullable PathMatch condition) {
        this.extent = extent;
        this.length = length;
        this.condition = condition;
    }

    public static MatchedPath of(PathMatch condition) {
        return switch (condition) {
            case PathMatch.Prefix(var prefix) ->
                prefix.equals("/") ? ROOT : new MatchedPath(Extent.SEGMENTS, prefix.length(), condition);
            case PathMatch.StartsWith(var start) -> new MatchedPath(Extent.STRING, start.length(), condition);
            case PathMatch.Exact _, PathMatch.Regex _ -> new MatchedPath(Extent.WHOLE, 0, condition);
        };
    }

    /** Returns the condition as a pattern: {@code /api/*} for a prefix, or else the path or the regular expression. */
    public String template() {
        return switch (condition) {
            case null -> "/*";
            case PathMatch.Prefix(var prefix) -> prefix + "/*";
            case PathMatch.StartsWith(var start) -> start + "*";
            case PathMatch.Exact(var path) -> path;
            case PathMatch.Regex(var regex) -> regex;
        };
    }

    /** Describes a prefix of whole segments by its length without a trailing slash; -1 stands for an exact match. */
    public static MatchedPath ofPrefix(int length) {
        if (length <= 0) {
            return length == 0 ? ROOT : EXACT;
        }
        return new MatchedPath(Extent.SEGMENTS, length, /* condition= */ null);
    }

    /** Returns whether the condition is a {@link PathMatch.StartsWith}, whose rest need not begin with a slash. */
    public boolean isStringPrefix() {
        return extent == Extent.STRING;
    }

    /** Returns where the rest of a matching path begins in {@link RequestPath#octets}. */
    public int restStart(RequestPath path) {
        return switch (extent) {
            case SEGMENTS -> path.behindPrefix(length);
            case STRING -> path.behindStart(length);
            case WHOLE -> path.to();
        };
    }

    /** Returns the part of a matching path behind the prefix; empty if the condition covers the whole path. */
    public String rest(RequestPath path) {
        int start = restStart(path);
        return new String(path.octets(), start, path.to() - start, ISO_8859_1);
    }

    /** Returns whether the rest of a matching path could climb out of a prefix that replaces the matched one. */
    public boolean restLeadsOut(RequestPath path) {
        return switch (extent) {
            case SEGMENTS -> path.leadsOut(length);
            case STRING -> path.leadsOutOfStart(length);
            case WHOLE -> false;
        };
    }

    /** Returns the groups of a matching path, or null if finding them exceeds the limit of {@link BoundedRegex}. */
    public @Nullable Captures captures(RequestPath path) {
        Reading reading = Reading.matched(path);
        if (!(condition instanceof PathMatch.Regex(var regex))) {
            return new Captures(/* matcher= */ null, reading);
        }
        Pattern compiled = pattern;
        if (compiled == null) {
            compiled = BoundedRegex.compile(regex);
            pattern = compiled;
        }
        Matcher matcher = compiled.matcher(new BoundedRegex.CountedText(reading.bytes, reading.from, reading.to));
        try {
            return matcher.matches() ? new Captures(matcher, reading) : null;
        } catch (BoundedRegex.GaveUp | StackOverflowError _) {
            return null;
        }
    }

    /**
     * Returns whether a path that was composed from parts is valid, and has no dot segment for any endpoint: neither
     * with encoded dots, nor behind encoded slashes, nor with parameters.
     */
    public static boolean staysInPlace(byte[] path, int from, int to) {
        // INVALID has every bit set.
        return (PathNormalizer.signs(path, from, to) & (PathNormalizer.DOTS | PathNormalizer.HIDDEN_DOTS)) == 0;
    }

    /** The groups of one request. A group is empty if it is unknown or took no part. Valid as long as the path is. */
    public static final class Captures {
        private final @Nullable Matcher matcher;
        private final Reading reading;

        private Captures(@Nullable Matcher matcher, Reading reading) {
            this.matcher = matcher;
            this.reading = reading;
        }

        public String group(int number) {
            if (matcher == null || number > matcher.groupCount() || matcher.start(number) < 0) {
                return "";
            }
            int start = reading.sentIndex(matcher.start(number));
            return new String(reading.path.octets(), start, reading.sentIndex(matcher.end(number)) - start, ISO_8859_1);
        }

        public String group(String name) {
            Integer number = matcher == null ? null : matcher.namedGroups().get(name);
            return number == null ? "" : group(number);
        }
    }

    /** The reading of a path that its route has matched, in {@code bytes[from..to)}. */
    private static final class Reading {
        private final RequestPath path;
        private final byte[] bytes;
        private final int from;
        private final int to;

        private Reading(RequestPath path, byte[] bytes, int from, int to) {
            this.path = path;
            this.bytes = bytes;
            this.from = from;
            this.to = to;
        }

        static Reading matched(RequestPath path) {
            if (path.matchedReading() == 0) {
                return new Reading(path, path.comparedOctets(), path.comparedFrom(), path.comparedTo());
            }
            byte[] own = new byte[path.to() - path.from() + 1];
            return new Reading(path, own, 0, path.read(path.matchedReading(), own, 0));
        }

        /**
         * Returns where the byte at {@code offset} of this reading is in the forwarded path, by walking both. No dot
         * segment has been removed: a path that hides one has a route only if its first reading matches.
         */
        int sentIndex(int offset) {
            Objects.checkIndex(offset, to - from + 1);
            if (from + offset == to) {
                return path.to();
            }
            byte[] sent = path.octets();
            int at = path.from();
            for (int i = from; i < from + offset; i++) {
                at += sent[at] == '%' && bytes[i] != '%' ? 3 : 1;
                at = behindDropped(at, /* afterSlash= */ bytes[i] == '/');
            }
            return at;
        }

        /** Skips what the reading leaves out: parameters, and slashes that are merged into the previous one. */
        private int behindDropped(int start, boolean afterSlash) {
            byte[] sent = path.octets();
            int at = start;
            while (at < path.to()) {
                if (sent[at] == ';' && (path.matchedReading() & PathNormalizer.PARAMETERS) != 0) {
                    while (at < path.to() && sent[at] != '/') {
                        at++;
                    }
                } else if (afterSlash && sent[at] == '/') {
                    at++;
                } else if (afterSlash && isEncodedSlash(at)) {
                    at += 3;
                } else {
                    break;
                }
            }
            return at;
        }

        private boolean isEncodedSlash(int at) {
            if (path.octets()[at] != '%' || (path.matchedReading() & PathNormalizer.SLASHES) == 0) {
                return false;
            }
            int value = PathNormalizer.escaped(path.octets(), at, path.to());
            return value == '/' || value == '\\';
        }
    }
}
