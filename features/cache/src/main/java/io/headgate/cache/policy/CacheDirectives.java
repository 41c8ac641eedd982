package io.headgate.cache.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** The directives of one {@code Cache-Control} header, or of a header with its syntax. Not modified after parsing. */
final class CacheDirectives {
    /** The value of a number of seconds that the header does not state. */
    static final long ABSENT = -1;

    /** RFC 9111, section 1.2.2. */
    static final long MAX_SECONDS = 1L << 31;

    static final CacheDirectives NONE = new CacheDirectives();

    /** A member of a structured dictionary (RFC 8941, section 3.2), with its parameters. */
    private static final Pattern DICTIONARY_MEMBER = Pattern.compile("[A-Za-z*][\\w.*-]*+([=;]\\S.*)?");

    boolean isPublic;
    boolean isPrivate;
    boolean noStore;
    boolean noCache;
    boolean mustRevalidate;
    boolean proxyRevalidate;
    boolean mustUnderstand;
    long maxAge = ABSENT;
    long sharedMaxAge = ABSENT;
    long staleWhileRevalidate = ABSENT;
    long staleIfError = ABSENT;

    /** The lower-case names in {@code private="..."} and {@code no-cache="..."}. */
    final List<String> unsharedHeaders = new ArrayList<>(0);

    private CacheDirectives() {}

    static CacheDirectives ofCacheControl(List<String> elements) {
        var directives = new CacheDirectives();
        elements.forEach(directives::read);
        return directives;
    }

    /** Parses {@code CDN-Cache-Control} (RFC 9213). Of an invalid header, only the restrictions count. */
    static CacheDirectives ofCdnCacheControl(List<String> elements) {
        var directives = new CacheDirectives();
        boolean isValid = true;
        for (String element : elements) {
            isValid &= DICTIONARY_MEMBER.matcher(element).matches();
            int parameters = element.indexOf(';');
            String member = parameters < 0 ? element : element.substring(0, parameters);
            directives.readRestrictions(element.substring(member.length()));
            // A lifetime must be an integer, not a string.
            if (!member.endsWith("=?0") && !member.contains("age=\"")) {
                directives.read(member.endsWith("=?1") ? member.substring(0, member.length() - 3) : member);
            }
        }
        if (!isValid) {
            directives.maxAge = ABSENT;
            directives.sharedMaxAge = ABSENT;
        }
        return directives;
    }

    /** Parses {@code Surrogate-Control} (W3C Edge Architecture Specification 1.0). */
    static CacheDirectives ofSurrogateControl(List<String> elements) {
        var directives = new CacheDirectives();
        for (String element : elements) {
            if (element.indexOf(';') < 0) { // Otherwise it names the device that it is meant for.
                int extension = element.indexOf('+');
                directives.read(extension < 0 ? element : element.substring(0, extension));
            }
        }
        return directives;
    }

    /** Returns {@code s-maxage}, or else {@code max-age}, or else {@link #ABSENT}. */
    long lifetimeSeconds() {
        return sharedMaxAge != ABSENT ? sharedMaxAge : maxAge;
    }

    boolean decidesFreshness() {
        return noCache || lifetimeSeconds() != ABSENT;
    }

    boolean forbidsStale() {
        return noCache || mustRevalidate || proxyRevalidate;
    }

    private void read(String element) {
        int nameEnd = 0;
        while (nameEnd < element.length() && "=; \t".indexOf(element.charAt(nameEnd)) < 0) {
            nameEnd++;
        }
        boolean hasArgument = element.startsWith("=", nameEnd);
        String argument = hasArgument ? EndpointLines.unquote(element.substring(nameEnd + 1)) : "";
        switch (element.substring(0, nameEnd).toLowerCase(Locale.ROOT)) {
            case "public" -> isPublic = true;
            case "private" -> isPrivate |= !readHeaderNames(argument);
            case "no-store" -> noStore = true;
            case "no-cache" -> noCache |= !readHeaderNames(argument);
            case "must-revalidate" -> mustRevalidate = true;
            case "proxy-revalidate" -> proxyRevalidate = true;
            case "must-understand" -> mustUnderstand = true;
            case "max-age" -> maxAge = shortest(maxAge, argument);
            case "s-maxage" -> sharedMaxAge = shortest(sharedMaxAge, argument);
            case "stale-while-revalidate" -> staleWhileRevalidate = shortest(staleWhileRevalidate, argument);
            case "stale-if-error" -> staleIfError = shortest(staleIfError, argument);
            default -> {}
        }
        if (!element.endsWith("\"")) {
            readRestrictions(element.substring(nameEnd));
        }
    }

    /** Finds restrictions that a wrong separator would hide, as in {@code max-age=60; private}. */
    private void readRestrictions(String text) {
        String rest = text.toLowerCase(Locale.ROOT);
        isPrivate |= rest.contains("private");
        noStore |= rest.contains("no-store");
        noCache |= rest.contains("no-cache");
    }

    /** Returns false if the directive applies to the whole response, or to a header that it cannot do without. */
    private boolean readHeaderNames(String argument) {
        List<String> names = EndpointLines.split(argument.toLowerCase(Locale.ROOT), ",");
        for (String name : names) {
            if (!VaryNames.isToken(name)
                    || name.endsWith("-control")
                    || name.equals("content-encoding")
                    || name.equals("content-type")
                    || name.equals("vary")
                    || name.equals("date")) {
                return false;
            }
        }
        unsharedHeaders.addAll(names);
        return !names.isEmpty();
    }

    /** An invalid number counts as 0, and the smallest of several applies (RFC 9111, section 4.2.1). */
    private static long shortest(long earlier, String argument) {
        long seconds = Math.max(0, EndpointLines.number(argument, MAX_SECONDS));
        return earlier == ABSENT ? seconds : Math.min(earlier, seconds);
    }
}
