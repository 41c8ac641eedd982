package io.headgate.proxy.message;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The bytes {@code from..to - 1} of a body. */
public record ByteRange(long from, long to) {
    /** The ranges in one request. Each costs a system call or a seek; a request for more gets the whole body. */
    public static final int MAX_RANGES = 32;

    private static final String UNIT = "bytes=";
    private static final Pattern SPEC = Pattern.compile("([0-9]+)-([0-9]*)|-([0-9]+)");

    public long length() {
        return to - from;
    }

    /**
     * Parses a {@code Range} header (RFC 9110, section 14.1.2).
     *
     * @return the ranges in the order of the request; an empty list if the header is malformed or none is satisfiable;
     *     null if the whole body is sent instead: for another unit, an empty body, too many ranges, or ranges that add
     *     up to more than the body
     */
    public static @Nullable List<ByteRange> parse(String header, long size) {
        if (size == 0 || !header.regionMatches(/* ignoreCase= */ true, 0, UNIT, 0, UNIT.length())) {
            return null;
        }
        String[] specs = header.substring(UNIT.length()).split(",", MAX_RANGES + 1);
        if (specs.length > MAX_RANGES) {
            return null;
        }
        List<ByteRange> ranges = new ArrayList<>(specs.length);
        long remaining = size;
        for (String spec : specs) {
            if (spec.isBlank()) {
                continue;
            }
            Matcher matcher = SPEC.matcher(spec.strip());
            if (!matcher.matches()) {
                return List.of();
            }
            ByteRange range = clamped(matcher, size);
            if (range.length() > 0) {
                ranges.add(range);
                remaining -= range.length();
            }
            if (remaining < 0) {
                return null;
            }
        }
        return Collections.unmodifiableList(ranges);
    }

    private static ByteRange clamped(Matcher spec, long size) {
        String suffix = spec.group(3);
        if (suffix != null) {
            return new ByteRange(size - atMost(suffix, size), size);
        }
        String last = spec.group(2);
        return new ByteRange(atMost(spec.group(1), size), last.isEmpty() ? size : atMost(last, size - 1) + 1);
    }

    private static long atMost(String digits, long max) {
        try {
            return Math.min(Long.parseLong(digits), max);
        } catch (NumberFormatException _) {
            return max; // It exceeds a long.
        }
    }
}
