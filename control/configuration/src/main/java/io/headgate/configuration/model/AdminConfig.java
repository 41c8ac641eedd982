package io.headgate.configuration.model;

import io.headgate.base.Sha256;
import io.headgate.configuration.yaml.SourcePosition;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of the admin API listener: its address, certificate and tokens.
 *
 * @param bind a loopback address, unless a certificate and tokens are configured
 * @param certificate null for plaintext
 * @param tokens the accepted tokens and their roles; if empty, every client that can connect has read-only access
 * @param console the settings of the web console
 */
public record AdminConfig(
        SourcePosition source,
        InetSocketAddress bind,
        ListenerConfig.@Nullable Certificate certificate,
        List<Token> tokens,
        Console console) {

    /**
     * A named admin API token and its role.
     *
     * @param sha256 the token's hash in hexadecimal, so that the configuration does not reveal the token
     */
    public record Token(String name, AdminRole role, String sha256) {
        /** As it stands in the configuration. */
        public static String hash(String token) {
            return HexFormat.of().formatHex(Sha256.of(token));
        }
    }

    /**
     * The settings of the web console.
     *
     * @param url where browsers reach it through a proxy, with a trailing slash; null if they connect directly
     * @param oidc null if users sign in only with tokens
     */
    public record Console(@Nullable URI url, @Nullable SingleSignOn oidc) {
        public static final Console DEFAULT = new Console(/* url= */ null, /* oidc= */ null);
    }

    /** An OpenID Connect provider, and the rules that give its users roles. */
    public record SingleSignOn(AuthenticatorConfig provider, List<RoleRule> rules) {
        public SingleSignOn {
            rules = List.copyOf(rules);
        }
    }

    /** Gives a role to the users whose claim has one of the values. */
    public record RoleRule(AdminRole role, String claim, List<String> values) {
        public RoleRule {
            values = List.copyOf(values);
        }
    }

    // Not compact, because the class file would then lack the parameter's @Nullable, which NullAway reads.
    public AdminConfig(
            SourcePosition source,
            InetSocketAddress bind,
            ListenerConfig.@Nullable Certificate certificate,
            List<Token> tokens,
            Console console) {
        this.console = console;
        this.source = source;
        this.bind = bind;
        this.certificate = certificate;
        this.tokens = List.copyOf(tokens);
        if (!bind.getAddress().isLoopbackAddress() && (certificate == null || tokens.isEmpty())) {
            throw new IllegalArgumentException(
                    "bind: " + bind + " (expected: a loopback address, or a certificate and tokens)");
        }
    }

    /** Returns a configuration without TLS or tokens, which gives every local process read-only access. */
    public static AdminConfig onLoopback(SourcePosition source, InetSocketAddress bind) {
        return new AdminConfig(source, bind, null, List.of(), Console.DEFAULT);
    }

    /** Whose token this is. */
    public Optional<Token> owner(String token) {
        return owner(tokens, token);
    }

    /** Whose of these a token is. Hashes are compared in a time that does not depend on them. */
    public static Optional<Token> owner(List<Token> tokens, String token) {
        byte[] hash = Token.hash(token).getBytes(StandardCharsets.US_ASCII);
        return tokens.stream()
                .filter(each -> MessageDigest.isEqual(hash, each.sha256().getBytes(StandardCharsets.US_ASCII)))
                .findFirst();
    }
}
