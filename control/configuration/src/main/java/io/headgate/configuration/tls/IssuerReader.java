package io.headgate.configuration.tls;

import io.headgate.configuration.model.ChallengeType;
import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.IssuerConfig;
import io.headgate.configuration.model.IssuerConfig.Acme;
import io.headgate.configuration.model.IssuerConfig.Dns;
import io.headgate.configuration.model.IssuerConfig.ExternalAccount;
import io.headgate.configuration.model.IssuerConfig.KeyType;
import io.headgate.configuration.model.IssuerConfig.Local;
import io.headgate.configuration.tls.CertificateFiles.Loaded;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlNode.Scalar;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.net.URI;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads one issuer from the configuration. */
public final class IssuerReader {
    private static final TextRule PROVIDER = new TextRule(
            Pattern.compile("[a-z][a-z0-9_]*"), 64, "the name of a provider in lexicon, such as cloudflare");

    private static final String DIRECTORY =
            "letsencrypt, letsencrypt-staging, or a URL such as https://ca.example.com/directory";
    private static final TextRule EMAIL = new TextRule(
            Pattern.compile("[A-Za-z0-9._+'=-]+@[A-Za-z0-9.-]+"), 254, "an address such as ops@example.com");
    private static final TextRule KEY_ID =
            new TextRule(Pattern.compile("[!-~]+"), 1_024, "the key identifier that the CA gave you");

    private final CertificateFiles files;

    public IssuerReader(CertificateFiles files) {
        this.files = files;
    }

    public @Nullable IssuerConfig read(Named entry) {
        return entry.value().object(section -> issuer(section, entry));
    }

    private @Nullable IssuerConfig issuer(YamlSection section, Named entry) {
        String name = entry.name();
        boolean hasAcme = section.has("acme");
        if (section.has("local") || (!hasAcme && name.equals(Local.BUILT_IN))) {
            return local(section, name);
        }
        URI directory = hasAcme ? section.read("acme", IssuerReader::directory) : Acme.builtInDirectory(name);
        if (!hasAcme && directory == null) {
            entry.refuseName(
                    Kind.VALUE, "this issuer names no CA. Add acme: letsencrypt, acme: DIRECTORY-URL, or local: {}.");
        }
        return acme(section, name, directory);
    }

    private static @Nullable Local local(YamlSection section, String name) {
        section.conflict("acme", "cannot be combined with local (expected: only one of acme, local)");
        for (String key : List.of("ca", "email", "external-account", "profile", "challenges", "dns")) {
            section.conflict(key, "applies only to an issuer with acme");
        }
        KeyType keyType = section.word("key-type", KeyType.DEFAULT, KeyType.values());
        Duration lifetime =
                section.object("local", local -> local.duration("lifetime", Local.DEFAULT_LIFETIME, Local.LIFETIME));
        return lifetime == null ? null : new Local(name, keyType, lifetime);
    }

    private @Nullable Acme acme(YamlSection section, String name, @Nullable URI directory) {
        var trusted = trusted(section.find("ca"));
        if (directory != null && !HttpUrls.isHttps(directory)) {
            section.warn("ca", "has no effect, because the directory URL does not use https");
        }
        String email = section.read("email", value -> value.text(EMAIL));
        var account = section.read("external-account", value -> value.object(this::externalAccount));
        String profile = section.read("profile", value -> value.text(TextRule.NAME));
        KeyType keyType = section.word("key-type", KeyType.DEFAULT, KeyType.values());
        var challenges = section.read("challenges", Acme.DEFAULT_CHALLENGES, IssuerReader::challenges);
        Dns dns = section.read("dns", value -> value.object(this::dns));
        if (!challenges.contains(ChallengeType.DNS_01)) {
            section.warn("dns", "has no effect, because challenges does not list dns-01");
        }
        if (directory == null || trusted == null) {
            return null;
        }
        return new Acme(
                name, directory, trusted.path(), trusted.content(), email, account, profile, keyType, challenges, dns);
    }

    private static @Nullable URI directory(YamlValue value) {
        URI builtIn = value.node() instanceof Scalar scalar ? Acme.builtInDirectory(scalar.text()) : null;
        URI url = builtIn == null ? HttpUrls.read(value, DIRECTORY) : builtIn;
        if (url == null || HttpUrls.isHttps(url) || HttpUrls.isOnLoopback(url)) {
            return url;
        }
        return value.error(
                Kind.VALUE, value.shown() + " is not encrypted. Use https; http is allowed only on loopback.");
    }

    private @Nullable Loaded<List<X509Certificate>> trusted(@Nullable YamlValue ca) {
        return ca == null || ca.isWord("system")
                ? new Loaded<>(files.systemAuthorities(), List.of())
                : files.authorities(ca);
    }

    private @Nullable ExternalAccount externalAccount(YamlSection section) {
        section.notHere("the key is a secret. Write it to a file, and name that in key-file", "key");
        String keyId = section.require("key-id", value -> value.text(KEY_ID));
        Loaded<String> key = section.require("key-file", this::macKey);
        return keyId == null || key == null ? null : new ExternalAccount(keyId, key.path(), key.content());
    }

    /** Also accepts padding and the standard alphabet, in which some CAs show their keys. */
    private @Nullable Loaded<String> macKey(YamlValue value) {
        Loaded<String> file = files.secret(value);
        if (file == null) {
            return null;
        }
        try {
            byte[] key = Base64.getUrlDecoder()
                    .decode(file.content().replace('+', '-').replace('/', '_'));
            return new Loaded<>(
                    file.path(), Base64.getUrlEncoder().withoutPadding().encodeToString(key));
        } catch (IllegalArgumentException _) {
            // The decoder's message would quote a part of the secret.
            return value.error(
                    Kind.FILE, file.path() + " contains no valid key (expected: the MAC key alone, in base64url)");
        }
    }

    private static @Nullable List<ChallengeType> challenges(YamlValue value) {
        if (value.isEmptyList()) {
            return value.wrong("at least one of http-01, tls-alpn-01, dns-01");
        }
        List<ChallengeType> kinds = value.list(item -> item.word(ChallengeType.values()));
        return kinds == null || kinds.isEmpty()
                ? null
                : kinds.stream().distinct().toList();
    }

    private @Nullable Dns dns(YamlSection section) {
        String key = section.exactlyOne("command", "delegated-to");
        if ("delegated-to".equals(key)) {
            section.conflict("provider", "applies only to command");
            section.conflict("propagation-delay", "applies only to command");
            section.conflict("timeout", "applies only to command");
            return section.read("delegated-to", IssuerReader::delegatedTo);
        }
        List<String> command = section.read("command", files::command);
        String provider = section.read("provider", value -> value.text(PROVIDER));
        Duration delay = section.duration(
                "propagation-delay", Dns.Command.DEFAULT_PROPAGATION_DELAY, Dns.Command.PROPAGATION_DELAY);
        Duration timeout = section.duration("timeout", Dns.Command.DEFAULT_TIMEOUT, Dns.Command.TIMEOUT);
        return command == null ? null : new Dns.Command(command, provider, files.directory(), delay, timeout);
    }

    private static @Nullable Dns delegatedTo(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        return HostPattern.parse(text) instanceof HostPattern.Exact(var domain)
                ? new Dns.DelegatedTo(domain)
                : value.wrong("a domain such as acme.example.net");
    }
}
