package io.headgate.ratelimit.control;

import io.headgate.ratelimit.LimitAccess;
import java.util.Arrays;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Names keys in lists, events and the store: by a truncated value, or by the id of a ban. Stateless. */
final class KeyLabels {
    private static final String ELLIPSIS = "...";
    private static final int SHOWN_CHARACTERS = 4;
    private static final Pattern IPV4 = Pattern.compile("[0-9]{1,3}(\\.[0-9]{1,3}){3}");
    private static final Pattern IPV6_NETWORK = Pattern.compile("[0-9a-f:]+/64");

    /** Descriptions that contain no value. */
    private static final List<String> WITHOUT_VALUE = List.of("", "all", "without a key");

    private static final int ID_DIGITS = 10;
    private static final Pattern ID = Pattern.compile("ban-[0-9a-f]{" + ID_DIGITS + "}");
    private static final Pattern FINGERPRINT = Pattern.compile(LimitAccess.FINGERPRINT_PREFIX + "[0-9a-f]{16}");

    private KeyLabels() {}

    /** Truncates the parts of a key's description that are still complete. */
    static String ofDescription(String description) {
        return WITHOUT_VALUE.contains(description)
                ? description
                : Arrays.stream(description.split(" ", -1))
                        .map(part -> part.endsWith(ELLIPSIS) ? part : truncate(part))
                        .collect(Collectors.joining(" "));
    }

    static String ofValues(List<String> values) {
        return values.isEmpty()
                ? "all"
                : values.stream().map(KeyLabels::truncate).collect(Collectors.joining(" "));
    }

    private static String truncate(String value) {
        int shown;
        if (IPV4.matcher(value).matches()) {
            shown = value.lastIndexOf('.');
        } else if (IPV6_NETWORK.matcher(value).matches()) {
            shown = value.length() / 2;
        } else {
            shown = value.offsetByCodePoints(
                    0, Math.min(SHOWN_CHARACTERS, value.codePointCount(0, value.length()) / 2));
        }
        return value.substring(0, shown) + ELLIPSIS;
    }

    /** Returns the id of the ban of a key, given the key's hash in hexadecimal. */
    static String banId(String hash) {
        return "ban-" + hash.substring(0, ID_DIGITS);
    }

    static boolean isFingerprint(String text) {
        return FINGERPRINT.matcher(text).matches();
    }

    /** Returns whether a value was probably copied from a list of truncated keys. */
    static boolean isTruncated(String value) {
        return value.endsWith(ELLIPSIS);
    }

    static boolean isBanId(String text) {
        return ID.matcher(text).matches();
    }
}
