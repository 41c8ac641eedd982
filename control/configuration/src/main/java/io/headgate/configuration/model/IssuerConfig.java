package io.headgate.configuration.model;

import io.headgate.configuration.yaml.ConfigKeyword;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.pki.TrustedCas;
import java.net.URI;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The configuration of a source of certificates. Two instances are equal if their settings and the contents of their
 * files are, wherever they stand in the configuration.
 */
public sealed interface IssuerConfig {

    List<String> BUILT_IN_NAMES = List.of(Acme.PRODUCTION, Acme.STAGING, Local.BUILT_IN);

    /** Returns the issuers that exist without being declared. */
    static List<IssuerConfig> builtIn() {
        return List.of(
                Acme.withDefaults(Acme.PRODUCTION, Acme.LETS_ENCRYPT),
                Acme.withDefaults(Acme.STAGING, Acme.LETS_ENCRYPT_STAGING),
                new Local(Local.BUILT_IN, KeyType.DEFAULT, Local.DEFAULT_LIFETIME));
    }

    String name();

    /** Returns the type of the certificates' keys. */
    KeyType keyType();

    /**
     * A CA that speaks ACME (RFC 8555).
     *
     * @param directory https, or http on loopback
     * @param ca the file of the CAs that are trusted for {@code directory}, or {@link TrustedCas#SYSTEM}
     * @param trusted the certificates in {@code ca}; empty for the system's, or if the file is on the nodes only
     * @param challenges in order of preference; at least one
     * @param dns null: DNS-01 is possible only for names in the configuration's zones
     */
    record Acme(
            String name,
            URI directory,
            Path ca,
            List<X509Certificate> trusted,
            @Nullable String email,
            @Nullable ExternalAccount externalAccount,
            @Nullable String profile,
            KeyType keyType,
            List<ChallengeType> challenges,
            @Nullable Dns dns)
            implements IssuerConfig {
        private static final String PRODUCTION = "letsencrypt";
        private static final String STAGING = "letsencrypt-staging";

        public static final URI LETS_ENCRYPT = URI.create("https://acme-v02.api.letsencrypt.org/directory");
        public static final URI LETS_ENCRYPT_STAGING =
                URI.create("https://acme-staging-v02.api.letsencrypt.org/directory");
        public static final List<ChallengeType> DEFAULT_CHALLENGES = List.of(ChallengeType.values());

        public Acme {
            trusted = List.copyOf(trusted);
            challenges = List.copyOf(challenges);
            if (challenges.isEmpty()) {
                throw new IllegalArgumentException("challenges: none (expected: at least one)");
            }
        }

        /** Returns the issuer for a directory, with every other setting at its default. */
        public static Acme withDefaults(String name, URI directory) {
            return new Acme(
                    name,
                    directory,
                    TrustedCas.SYSTEM,
                    /* trusted= */ List.of(),
                    /* email= */ null,
                    /* externalAccount= */ null,
                    /* profile= */ null,
                    KeyType.DEFAULT,
                    DEFAULT_CHALLENGES,
                    /* dns= */ null);
        }

        /** Returns the directory of a built-in ACME issuer, or null for any other name. */
        public static @Nullable URI builtInDirectory(String name) {
            return switch (name) {
                case PRODUCTION -> LETS_ENCRYPT;
                case STAGING -> LETS_ENCRYPT_STAGING;
                default -> null;
            };
        }

        /** Returns whether this is Let's Encrypt, in production or staging. */
        public boolean isLetsEncrypt() {
            return directory.equals(LETS_ENCRYPT) || directory.equals(LETS_ENCRYPT_STAGING);
        }
    }

    /** Headgate's own CA, for development and internal names. */
    record Local(String name, KeyType keyType, Duration lifetime) implements IssuerConfig {
        public static final String BUILT_IN = "local";
        public static final DurationBounds LIFETIME = new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(365));
        public static final Duration DEFAULT_LIFETIME = Duration.ofDays(7);

        public Local {
            LIFETIME.check("lifetime", lifetime);
        }
    }

    /**
     * An external account binding (RFC 8555, section 7.3.4).
     *
     * @param key the MAC key in base64url without padding; empty if {@code keyFile} is on the nodes only
     */
    record ExternalAccount(String keyId, Path keyFile, String key) {
        /** Omits the key. */
        @Override
        public String toString() {
            return "ExternalAccount[" + keyId + ", " + keyFile + "]";
        }
    }

    /** A way to answer DNS-01 for names outside the configuration's zones. */
    sealed interface Dns {

        /**
         * A program that publishes the records of all the issuer's names at a DNS provider.
         *
         * @param command the program, as an absolute path or a name in {@code PATH}, and its first arguments
         * @param provider the name of a provider, if the program is lexicon
         * @param directory the working directory
         * @param propagationDelay the wait between publishing a record and asking the CA to validate it
         * @param timeout for one run of the program
         */
        record Command(
                List<String> command,
                @Nullable String provider,
                Path directory,
                Duration propagationDelay,
                Duration timeout)
                implements Dns {
            public static final DurationBounds PROPAGATION_DELAY =
                    new DurationBounds(Duration.ZERO, Duration.ofHours(1));
            public static final Duration DEFAULT_PROPAGATION_DELAY = Duration.ofSeconds(60);
            public static final DurationBounds TIMEOUT =
                    new DurationBounds(Duration.ofSeconds(1), Duration.ofMinutes(10));
            public static final Duration DEFAULT_TIMEOUT = Duration.ofMinutes(2);

            public Command {
                command = List.copyOf(command);
            }
        }

        /**
         * A domain in the configuration's zones, to which {@code _acme-challenge.NAME CNAME NAME.DOMAIN} points.
         *
         * @param domain in lower case, without a trailing dot
         */
        record DelegatedTo(String domain) implements Dns {}
    }

    /** The algorithm and size of a certificate's key. */
    enum KeyType implements ConfigKeyword {
        ECDSA_P256,
        ECDSA_P384,
        RSA_2048,
        RSA_3072,
        RSA_4096;

        public static final KeyType DEFAULT = ECDSA_P256;

        @Override
        public String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }
}
