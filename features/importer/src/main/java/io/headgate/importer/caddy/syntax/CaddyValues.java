package io.headgate.importer.caddy.syntax;

import static java.util.stream.Collectors.joining;

import io.headgate.base.IpNetwork;
import io.headgate.importer.output.Units;
import java.math.BigInteger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Parses the values in a Caddyfile. A malformed value is an error at its directive. Stateless. */
public final class CaddyValues {
    private static final Pattern DURATION_PART = Pattern.compile("(\\d{1,9}(?:\\.\\d+)?)(ns|us|ms|s|m|h|d)");
    private static final Map<String, Double> MILLIS_PER_UNIT =
            Map.of("ns", 1e-6, "us", 1e-3, "ms", 1.0, "s", 1e3, "m", 6e4, "h", 3.6e6, "d", 8.64e7);
    private static final Pattern SIZE = Pattern.compile("(\\d{1,15}(?:\\.\\d+)?) ?(?:([kmgt])(i)?)?b?");

    private static final List<String> PRIVATE_RANGES =
            List.of("192.168.0.0/16", "172.16.0.0/12", "10.0.0.0/8", "127.0.0.0/8", "fd00::/8", "::1/128");

    private CaddyValues() {}

    /** Parses the first argument as a duration such as {@code 1m30s}. */
    public static Duration duration(CaddyDirective directive) {
        String text = directive.arg(0);
        if (!text.equals("0")
                && (text.isEmpty()
                        || !DURATION_PART.matcher(text).replaceAll("").isEmpty())) {
            throw directive.invalid(text + " (expected: a duration such as 30s)");
        }
        double millis = DURATION_PART
                .matcher(text)
                .results()
                .mapToDouble(part ->
                        Double.parseDouble(part.group(1)) * Objects.requireNonNull(MILLIS_PER_UNIT.get(part.group(2))))
                .sum();
        return Duration.ofMillis((long) Math.ceil(millis));
    }

    /** Parses a duration, and reports if it has to be raised or lowered into a range. */
    public static Duration duration(CaddyDirective directive, Duration min, Duration max) {
        Duration given = duration(directive);
        Duration duration = given.compareTo(min) < 0 ? min : given.compareTo(max) > 0 ? max : given;
        if (!duration.equals(given)) {
            directive.entry().differs("The output has " + Units.duration(duration) + ".");
        }
        return duration;
    }

    /** Parses a timeout that has a minimum. Zero, and any that is longer than Headgate accepts, is {@code none}. */
    public static String timeout(CaddyDirective directive, Duration min) {
        Duration given = duration(directive);
        return given.isZero()
                ? "none"
                : Units.timeout(given.compareTo(min) < 0 ? duration(directive, min, min) : given);
    }

    /** Parses the first argument as bytes: {@code 1MB} is 1,000,000, and {@code 1MiB} is 1,048,576. */
    public static long size(CaddyDirective directive) {
        Matcher size = SIZE.matcher(directive.arg(0).toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw directive.invalid(directive.arg(0) + " (expected: a size such as 10MB)");
        }
        int power = size.group(2) == null ? 0 : "kmgt".indexOf(size.group(2)) + 1;
        return (long) (Double.parseDouble(size.group(1)) * Math.pow(size.group(3) == null ? 1_000 : 1_024, power));
    }

    /** Parses a whole number from {@code min} to {@code max}. */
    public static int number(CaddyDirective directive, String text, int min, int max) {
        if (!text.matches("\\d{1,9}") || Integer.parseInt(text) < min || Integer.parseInt(text) > max) {
            throw directive.invalid(text + " (expected: " + min + ".." + max + ")");
        }
        return Integer.parseInt(text);
    }

    /**
     * Returns networks, with {@code private_ranges} written out and a prefix length after each address. Like Caddy, it
     * reads {@code 192.168.1.1/24} as the network that contains the address. One with a zone is left as it is.
     */
    public static List<String> networks(CaddyDirective directive, List<String> ranges) {
        return ranges.stream()
                .flatMap(range -> (range.equals("private_ranges") ? PRIVATE_RANGES : List.of(range)).stream())
                .map(range -> range.contains("%") ? range : network(directive, range))
                .distinct()
                .toList();
    }

    private static String network(CaddyDirective directive, String range) {
        IpNetwork network;
        try {
            network = IpNetwork.parse(range);
        } catch (IllegalArgumentException _) {
            throw directive.invalid(range + " (expected: an address or a network, such as 10.0.0.0/16)");
        }
        byte[] given = network.address().getAddress();
        int hostBits = given.length * Byte.SIZE - network.length();
        BigInteger number = new BigInteger(1, given);
        BigInteger start = number.shiftRight(hostBits).shiftLeft(hostBits);
        String address;
        if (given.length == Integer.BYTES) {
            address = IntStream.of(24, 16, 8, 0)
                    .mapToObj(shift -> String.valueOf(start.intValue() >> shift & 0xff))
                    .collect(joining("."));
        } else if (start.equals(number)) {
            address = range.replaceFirst("/.*", "");
        } else {
            address = IntStream.range(0, 8)
                    .mapToObj(i ->
                            Integer.toHexString(start.shiftRight(112 - 16 * i).intValue() & 0xffff))
                    .collect(joining(":"))
                    .replaceFirst("(:0){2,}$", "::");
        }
        return address + "/" + network.length();
    }
}
