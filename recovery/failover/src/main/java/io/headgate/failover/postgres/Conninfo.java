package io.headgate.failover.postgres;

import io.headgate.failover.PostgresLogin;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A libpq connection string. Immutable. It keeps every keyword in its order, so a changed copy differs only where it
 * must.
 */
public record Conninfo(SequencedMap<String, String> keywords) {
    static final Conninfo EMPTY = new Conninfo(new LinkedHashMap<>());

    private static final Pattern URI_FORM =
            Pattern.compile("postgres(?:ql)?://(?:([^:/?]*)(?::([^/?]*))?@)?([^/?@]*)(?:/([^?@]*))?(?:\\?(.*))?");
    private static final Pattern URI_HOST = Pattern.compile("(?:\\[([^]]+)]|([^:]*))(?::(\\d*))?");
    private static final Pattern PAIR =
            Pattern.compile("\\s*(\\w+)\\s*=\\s*(?:'((?:\\\\.|[^'\\\\])*+)'|((?!')(?:\\\\.|[^\\s\\\\])*+))\\s*");
    private static final Pattern PLAIN_VALUE = Pattern.compile("[^\\s'\\\\]+");

    public Conninfo {
        keywords = Collections.unmodifiableSequencedMap(new LinkedHashMap<>(keywords));
    }

    /**
     * Parses the keyword/value form or a URI.
     *
     * @throws IllegalArgumentException if it is neither; the message repeats no part of it, which may be a password
     */
    static Conninfo parse(String text) {
        return new Conninfo(text.matches("(?s)postgres(ql)?://.*") ? readUri(text) : readPairs(text));
    }

    /** Parses a server's {@code primary_conninfo}, which PostgreSQL does not validate. An invalid one is empty. */
    static Conninfo ofSetting(String text) {
        try {
            return parse(text);
        } catch (IllegalArgumentException _) {
            return EMPTY;
        }
    }

    private static SequencedMap<String, String> readUri(String text) {
        Matcher uri = URI_FORM.matcher(text);
        if (!uri.matches()) {
            throw invalid();
        }
        List<String> hosts = new ArrayList<>();
        List<String> ports = new ArrayList<>();
        for (String each : uri.group(3).split(",", -1)) {
            Matcher host = URI_HOST.matcher(each);
            if (!host.matches()) {
                throw invalid();
            }
            hosts.add(decode(host.group(1)) + decode(host.group(2)));
            ports.add(decode(host.group(3)));
        }
        SequencedMap<String, String> values = new LinkedHashMap<>();
        values.put("user", decode(uri.group(1)));
        values.put("password", decode(uri.group(2)));
        values.put("host", String.join(",", hosts));
        values.put("port", String.join(",", ports));
        values.put("dbname", decode(uri.group(4)));
        values.values().removeIf(String::isEmpty);
        if (uri.group(5) != null) {
            for (String parameter : uri.group(5).split("&", -1)) {
                String[] pair = parameter.split("=", 2);
                if (pair.length != 2) {
                    throw invalid();
                }
                values.put(decode(pair[0]), decode(pair[1]));
            }
        }
        return values;
    }

    private static String decode(@Nullable String text) {
        try {
            // Unlike in an HTML form, a plus sign is not a space.
            return text == null ? "" : URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException _) {
            throw invalid();
        }
    }

    private static SequencedMap<String, String> readPairs(String text) {
        SequencedMap<String, String> values = new LinkedHashMap<>();
        Matcher pair = PAIR.matcher(text);
        for (int at = 0; at < text.length(); at = pair.end()) {
            if (!pair.region(at, text.length()).lookingAt()) {
                throw invalid();
            }
            String value = pair.group(2) == null ? pair.group(3) : pair.group(2);
            values.put(pair.group(1), value.replaceAll("\\\\(.)", "$1"));
        }
        return values;
    }

    private static IllegalArgumentException invalid() {
        return new IllegalArgumentException("The connection string is invalid (expected:"
                + " postgresql://USER@HOST:PORT/DATABASE or 'host=HOST port=PORT user=USER dbname=DATABASE').");
    }

    /** The user, database and password of a login. The caller adds the CA, whose path depends on the machine. */
    static Conninfo of(String name, PostgresLogin login) {
        Conninfo conninfo = EMPTY.with("user", login.user()).with("dbname", login.database());
        String password = PostgresConnection.password(name, login);
        return password == null ? conninfo : conninfo.with("password", password);
    }

    boolean isEmpty() {
        return keywords.isEmpty();
    }

    /** Returns the value, or the empty string. */
    String get(String keyword) {
        return keywords.getOrDefault(keyword, "");
    }

    public Conninfo with(String keyword, String value) {
        var changed = new LinkedHashMap<>(keywords);
        changed.put(keyword, value);
        return new Conninfo(changed);
    }

    Conninfo without(String... unwanted) {
        var changed = new LinkedHashMap<>(keywords);
        List.of(unwanted).forEach(changed::remove);
        return new Conninfo(changed);
    }

    /** The same settings for another server. */
    Conninfo to(String host, int port) {
        return without("hostaddr").with("host", host).with("port", String.valueOf(port));
    }

    Conninfo verifiedBy(Path ca) {
        return with("sslmode", "verify-full").with("sslrootcert", ca.toString());
    }

    /** All keywords, secrets included: only for a file that other users cannot read. */
    String text() {
        return keywords.entrySet().stream()
                .map(pair -> pair.getKey() + "=" + quote(pair.getValue()))
                .collect(Collectors.joining(" "));
    }

    /** The form for a command line, which every user can read. {@link #environment} has the password. */
    public String argument() {
        return without("password", "sslpassword").text();
    }

    Map<String, String> environment() {
        return get("password").isEmpty() ? Map.of() : Map.of("PGPASSWORD", get("password"));
    }

    private static String quote(String value) {
        return PLAIN_VALUE.matcher(value).matches()
                ? value
                : "'" + value.replace("\\", "\\\\").replace("'", "\\'") + "'";
    }

    @Override
    public String toString() {
        return argument();
    }
}
