package io.headgate.configuration.tls;

import io.headgate.configuration.model.HostPattern;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.model.ListenerConfig.TcpTls;
import io.headgate.configuration.model.ListenerConfig.TlsNames;
import io.headgate.configuration.model.ListenerConfig.TlsVersion;
import io.headgate.configuration.model.ListenerConfig.Transport;
import io.headgate.configuration.model.TlsAlgorithms;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the {@code tls} key of an https or tcp listener. Used for one read of a configuration. */
public final class ListenerTlsReader {
    private static final TextRule ALPN =
            new TextRule(Pattern.compile("[!-~]+"), 255, "an ALPN protocol name, such as postgresql or mqtt");

    private final DeclaredNames issuers;
    private final ClientAuthReader clientAuth;

    public ListenerTlsReader(DeclaredNames issuers, ClientAuthReader clientAuth) {
        this.issuers = issuers;
        this.clientAuth = clientAuth;
    }

    /** Reads the settings of an https listener. */
    public Transport.Tls read(YamlSection section, List<Certificate> certificates) {
        Transport.Tls settings = settings(section, certificates);
        for (String key : List.of("issuer", "names")) {
            section.conflict(key, "requires protocol tcp. For https, set tls on the hosts.");
        }
        section.conflict("alpn", "requires protocol tcp. For https, http2 selects the protocols.");
        return settings;
    }

    public TcpTls readForTcp(YamlSection section, List<Certificate> certificates) {
        Transport.Tls settings = settings(section, certificates);
        String issuer = section.read("issuer", issuers::refer);
        List<HostPattern> names = section.read("names", List.of(), ListenerTlsReader::certifiedNames);
        if (!section.has("names")) {
            section.conflict("issuer", "requires names. List the names that get certificates there.");
        }
        if (!section.has("issuer")) {
            section.conflict("names", "requires issuer, such as letsencrypt or local");
        }
        List<String> alpn = section.read("alpn", List.of(), value -> names(value, name -> name.text(ALPN)));
        return new TcpTls(settings, alpn, issuer, names);
    }

    private static @Nullable List<HostPattern> certifiedNames(YamlValue value) {
        if (value.isEmptyList()) {
            return value.wrong("at least one name");
        }
        List<HostPattern> names = value.list(item -> {
            String text = item.text(TextRule.ANY);
            HostPattern name = text == null ? null : HostPattern.parse(text);
            return text != null && (name == null || name instanceof HostPattern.Any)
                    ? item.wrong("a name such as db.example.com or *.example.com")
                    : name;
        });
        return names == null ? null : names.stream().distinct().toList();
    }

    private Transport.Tls settings(YamlSection section, List<Certificate> certificates) {
        var minVersion = section.word("min-version", TlsVersion.TLS_1_2, TlsVersion.values());
        List<String> ciphers = section.read("ciphers", List.of(), value -> names(value, ListenerTlsReader::cipher));
        List<String> groups = section.read("groups", List.of(), value -> names(value, ListenerTlsReader::group));
        if (minVersion == TlsVersion.TLS_1_3) {
            section.warn("ciphers", "has no effect with min-version 1.3, whose cipher suites are fixed");
        }
        return new Transport.Tls(
                certificates,
                minVersion,
                ciphers,
                groups,
                section.read("client-auth", clientAuth::read),
                TlsNames.NONE,
                section.read("default-sni", ListenerTlsReader::serverName),
                /* redirect= */ null);
    }

    private static @Nullable String serverName(YamlValue value) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        return HostPattern.parse(text) instanceof HostPattern.Exact(var name)
                ? name
                : value.wrong("a name such as shop.example.com");
    }

    private static @Nullable List<String> names(YamlValue value, YamlValue.Reader<YamlValue, String> reader) {
        if (value.isEmptyList()) {
            return value.error(Kind.VALUE, "the list is empty. Remove the key to use the defaults.");
        }
        List<String> names = value.list(reader);
        return names == null ? null : names.stream().distinct().toList();
    }

    private static @Nullable String cipher(YamlValue value) {
        if (value.shown().matches("TLS_(AES|CHACHA20)_.*")) {
            return value.error(
                    Kind.VALUE,
                    value.shown() + " is a TLS 1.3 suite, and those are fixed. List only suites of TLS 1.2.");
        }
        return name(value, TlsAlgorithms::cipher, TlsAlgorithms.ciphers());
    }

    private static @Nullable String group(YamlValue value) {
        return name(value, TlsAlgorithms::group, TlsAlgorithms.groups());
    }

    private static @Nullable String name(
            YamlValue value, Function<String, Optional<String>> lookup, List<String> supported) {
        String text = value.text(TextRule.ANY);
        if (text == null) {
            return null;
        }
        Optional<String> name = lookup.apply(text);
        return name.isPresent() ? name.get() : value.wrong(supported, "one of " + String.join(", ", supported));
    }
}
