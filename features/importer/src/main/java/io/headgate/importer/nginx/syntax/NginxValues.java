package io.headgate.importer.nginx.syntax;

import io.headgate.configuration.model.CidrBlock;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses nginx's numbers, sizes, times and networks. A malformed one is an error of its directive. Stateless. */
public final class NginxValues {
    /** The start of a named group in a regular expression, which defines a variable. Its group is the name. */
    public static final Pattern NAMED_GROUP = Pattern.compile("\\(\\?P?[<']([A-Za-z_]\\w*)");

    private static final Pattern SIZE = Pattern.compile("([0-9]{1,18})([kmg]?)");
    private static final Pattern TIME_PART = Pattern.compile("([0-9]{1,11})(ms|[smhdwMy]?) *");

    /** Far more than any timeout or expiry that Headgate accepts, and safe from overflow. */
    private static final Duration MAX_TIME = Duration.ofDays(365_000);

    private NginxValues() {}

    public static int number(NginxDirective directive, String text) {
        if (!text.matches("[0-9]{1,9}")) {
            throw directive.invalid(text + " (expected: a number)");
        }
        return Integer.parseInt(text);
    }

    public static long bytes(NginxDirective directive, String text) {
        Matcher size = SIZE.matcher(text.toLowerCase(Locale.ROOT));
        if (!size.matches()) {
            throw directive.invalid(text + " (expected: a size such as 10m)");
        }
        int shift = size.group(2).isEmpty() ? 0 : 10 * ("kmg".indexOf(size.group(2)) + 1);
        return Math.min(Long.parseLong(size.group(1)), Long.MAX_VALUE >> shift) << shift;
    }

    /** Parses the directive's first argument. */
    public static Duration time(NginxDirective directive) {
        return time(directive, directive.arg(0));
    }

    public static Duration time(NginxDirective directive, String text) {
        Duration total = Duration.ZERO;
        Matcher part = TIME_PART.matcher(text);
        int at = 0;
        do {
            if (!part.region(at, text.length()).lookingAt()) {
                throw directive.invalid(text + " (expected: a time such as 30s)");
            }
            total = total.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
            total = total.compareTo(MAX_TIME) > 0 ? MAX_TIME : total;
            at = part.end();
        } while (at < text.length());
        return total;
    }

    private static Duration unit(String suffix) {
        return switch (suffix) {
            case "ms" -> Duration.ofMillis(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            case "d" -> Duration.ofDays(1);
            case "w" -> Duration.ofDays(7);
            case "M" -> Duration.ofDays(30);
            case "y" -> Duration.ofDays(365);
            default -> Duration.ofSeconds(1);
        };
    }

    /**
     * Parses an address or a network, ignoring the bits after the prefix as nginx does. {@code unix:} stands for the
     * address that Headgate gives the clients of a Unix socket.
     *
     * @throws IllegalArgumentException if the text is anything else, such as a host name
     */
    public static CidrBlock network(String text) {
        String[] parts = (text.equals("unix:") ? "0.0.0.0" : text).split("/", 2);
        byte[] address = InetAddress.ofLiteral(parts[0]).getAddress();
        int length = parts.length == 1 ? address.length * 8 : Integer.parseUnsignedInt(parts[1]);
        for (int bit = Math.max(0, length); bit < address.length * 8; bit++) {
            address[bit / 8] &= (byte) ~(0x80 >> bit % 8);
        }
        try {
            return new CidrBlock(InetAddress.getByAddress(address), length);
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException(e);
        }
    }
}
