package io.headgate.base;

import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/** Rewrites the messages of the JDK and of libraries that only a Java programmer would understand. Stateless. */
final class LibraryWording {
    private record Rule(Pattern pattern, String replacement) {
        Rule(String regex, String replacement) {
            this(Pattern.compile(regex, Pattern.DOTALL), replacement);
        }
    }

    /** Applied in order, each to the result of the one before. */
    private static final List<Rule> RULES = List.of(
            // The text of a cause, embedded in a message. That of a bug keeps its class.
            new Rule("(?<![\\w.])(?<!internal error: )(?:[a-z]\\w*+\\.){2,8}[A-Z][\\w$]*(?:Exception|Error): ", ""),
            // Netty's native transports, BoringSSL and the JDK's TLS put a system call or a code first.
            new Rule("^\\w+\\(\\.\\.\\) failed(?: with error\\(-?\\d+\\))?: ", ""),
            new Rule("^error:\\w+:SSL routines:\\w+:", ""),
            new Rule("^\\([a-z]+_[a-z_]+\\) ", ""),
            new Rule("^connection timed out.*", "Connection timed out"),
            new Rule(
                    "^(?:not an SSL/TLS record|WRONG_VERSION_NUMBER|Unsupported or unrecognized SSL message"
                            + "|Unrecognized SSL message|Unrecognized record version).*",
                    "the peer does not speak TLS"),
            new Rule(
                    "^No (?:subject alternative (?:DNS )?)?names? matching (?:IP address )?(\\S+) found\\.?$",
                    "the certificate is not valid for $1"),
            new Rule("^No subject alternative names present$", "the certificate is not valid for this address"),
            // The JDK's HTTP clients and Netty's HTTP/2 codec.
            new Rule("^First received frame was not SETTINGS.*", "the peer does not speak HTTP/2"),
            new Rule(
                    "^(?:Invalid Http response|Invalid status line|parsing HTTP/1.1 status line).*",
                    "the response is not HTTP"),
            new Rule(
                    "^(?:EOF reached while reading|HTTP/1.1 header parser received no bytes)$",
                    "the connection was closed"),
            new Rule(
                    "^Cannot run program \"([^\"]*)\"(.*?): "
                            + "(?:Exec failed, error: \\d+ \\((.*)\\) ?|error=\\d+, (.*))$",
                    "cannot run $1$2: $3$4"),
            new Rule("^For input string: (\".*\")(?: under radix \\d+)?$", "$1 is not a valid number"),
            // Jackson names its classes and options, and appends a description of its source.
            new Rule(": expected a valid value \\(JSON String[^)]*\\)|: was expecting \\(JSON String[^)]*\\)", ""),
            new Rule(" at \\[(?:Source: [^\\]]*?; line: (\\d+), column: (\\d+))\\]", " at line $1, column $2"),
            new Rule(" at \\[(?:Source: [^\\]]*|No location information)\\]| \\(through reference chain: .*", ""),
            new Rule("^Cannot (?:deserialize value|construct instance) of (?:type )?`.*", "unexpected JSON value"));

    private static final Pattern ALERT = Pattern.compile("^(?:Received fatal alert: |(?:SSLV3|TLSV1)_ALERT_)(\\w+)$");

    private LibraryWording() {}

    static String plain(String message) {
        String words = message;
        for (Rule rule : RULES) {
            words = rule.pattern().matcher(words).replaceAll(rule.replacement());
        }
        return ALERT.matcher(words)
                .replaceFirst(
                        alert -> "the peer sent the TLS alert " + alert.group(1).toLowerCase(Locale.ROOT));
    }
}
