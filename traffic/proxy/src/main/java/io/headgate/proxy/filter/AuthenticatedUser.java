package io.headgate.proxy.filter;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * The user that a request has been authenticated as. Immutable, so one instance can serve many requests. Its texts may
 * contain any character, including control characters.
 *
 * @param name empty if the method of authentication does not name the user
 * @param claims the verified facts about the user, each with one or more values
 * @param arrays the claims whose values are elements of an array, in which a comma separates nothing
 */
public record AuthenticatedUser(String name, Map<String, List<String>> claims, Set<String> arrays) {
    public AuthenticatedUser {
        claims = Map.copyOf(claims);
        arrays = Set.copyOf(arrays);
    }

    public AuthenticatedUser(String name, Map<String, List<String>> claims) {
        this(name, claims, Set.of());
    }

    /** Returns the values of a claim; none if the user lacks it. */
    public List<String> claim(String claimName) {
        return claims.getOrDefault(claimName, List.of());
    }

    /**
     * Returns the values of a claim as one {@link #headerValue}, joined by commas. A comma inside an array's element is
     * escaped, so that endpoints do not take the group {@code x,admin} for two.
     */
    public String claimHeader(String claimName) {
        boolean isArray = arrays.contains(claimName);
        return headerValue(claim(claimName).stream()
                .map(value -> isArray ? value.replace(",", "%2C") : value)
                .collect(Collectors.joining(",")));
    }

    /**
     * Returns a name or claim as a header value: its UTF-8 bytes, one per character. Control characters become {@code
     * %XX}, and so does a space at either end, which a recipient would trim and so take one user for another.
     */
    public static String headerValue(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        var value = new StringBuilder(bytes.length);
        for (int i = 0; i < bytes.length; i++) {
            int c = bytes[i] & 0xFF;
            if (c < ' ' || c == 0x7F || (c == ' ' && (i == 0 || i == bytes.length - 1))) {
                value.append('%').append(HexFormat.of().withUpperCase().toHexDigits(bytes[i]));
            } else {
                value.append((char) c);
            }
        }
        return value.toString();
    }
}
