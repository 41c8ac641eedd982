package io.headgate.dns.migration;

import io.headgate.dns.transfer.TsigAlgorithm;
import io.headgate.dns.transfer.TsigKey;
import io.headgate.dns.wire.DnsName;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Parses a TSIG key as {@code dig -k} and {@code kdig -k} read it. No error quotes a secret. Stateless. */
public final class TsigKeyFile {
    /** A string, a comment, a delimiter or a word. A secret can contain {@code //}, so comments begin only here. */
    private static final Pattern TOKEN = Pattern.compile("\"[^\"]*\"|(?:#|//).*|(?s:/\\*.*?\\*/)|[{};]|[^\\s{};\"]+");

    private TsigKeyFile() {}

    /**
     * Parses one {@code key} statement of BIND, or {@code [ALGORITHM:]NAME:SECRET}.
     *
     * @throws IllegalArgumentException if the text is neither
     */
    public static TsigKey parse(String text) {
        List<String> tokens = TOKEN.matcher(text.replace("\uFEFF", ""))
                .results()
                .map(MatchResult::group)
                .filter(token -> !token.startsWith("#") && !token.startsWith("//") && !token.startsWith("/*"))
                .map(token -> token.replace("\"", ""))
                .toList();
        String statement = String.join(" ", tokens);
        if (statement.matches("key \\S+ \\{ algorithm \\S+ ; secret \\S+ ; } ;")) {
            return key(tokens.get(4), tokens.get(1), tokens.get(7));
        }
        if (statement.matches("key \\S+ \\{ secret \\S+ ; algorithm \\S+ ; } ;")) {
            return key(tokens.get(7), tokens.get(1), tokens.get(4));
        }
        String[] parts = statement.split(":", -1);
        if (tokens.size() == 1 && (parts.length == 2 || parts.length == 3)) {
            String algorithm = parts.length == 3 ? parts[0] : TsigAlgorithm.DEFAULT.text();
            return key(algorithm, parts[parts.length - 2], parts[parts.length - 1]);
        }
        throw new IllegalArgumentException("not one TSIG key (expected: ALGORITHM:NAME:SECRET, or"
                + " key \"NAME\" { algorithm ALGORITHM; secret \"SECRET\"; };)");
    }

    private static TsigKey key(String algorithm, String name, String secret) {
        // A field in the wrong place may be the secret.
        if (!algorithm.matches("(?i)hmac-[a-z0-9.-]+")) {
            throw new IllegalArgumentException("invalid algorithm (expected: a name such as hmac-sha256)");
        }
        if (name.endsWith("=") || name.isEmpty() || name.matches("[^.]{64,}")) {
            throw new IllegalArgumentException("invalid key name (expected: a DNS name, before the secret)");
        }
        return TsigKey.ofBase64(DnsName.parse(name), TsigAlgorithm.parse(algorithm), secret);
    }
}
