package io.headgate.configuration.read;

import io.headgate.configuration.limits.LimitKeyReader;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.model.ListenerConfig.Descriptor;
import io.headgate.configuration.model.ListenerConfig.RateLimitTls;
import io.headgate.configuration.model.ListenerConfig.TlsVersion;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.QuotaConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.read.ListenerReader.Protocol;
import io.headgate.configuration.yaml.ConfigProblem.Kind;
import io.headgate.configuration.yaml.DeclaredNames;
import io.headgate.configuration.yaml.SourcePosition;
import io.headgate.configuration.yaml.TextRule;
import io.headgate.configuration.yaml.YamlSection;
import io.headgate.configuration.yaml.YamlValue;
import io.headgate.configuration.yaml.YamlValue.Named;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Reads the configuration of a listener that serves Envoy's rate limit service. Used for one read of a configuration.
 */
final class RateLimitListenerReader {
    private static final String UNPROTECTED = " is not a loopback address, so access must be restricted."
            + " Add trusted-proxies or client-ca, or bind an address such as 127.0.0.1:8081.";

    private static final TextRule ENTRY = new TextRule(
            LimitKeyReader.VALUE.pattern(), 1_024, "NAME or NAME=VALUE, such as remote_address or generic_key=login");

    /** Each descriptor that is asked about is compared with those of its domain, one after the other. */
    private static final int MOST_DESCRIPTORS = 1_000;

    private final DeclaredNames limits;
    private final Map<String, NamedLimit> configs;
    private final ReferencedFiles files;

    RateLimitListenerReader(DeclaredNames limits, List<NamedLimit> configs, ReferencedFiles files) {
        this.limits = limits;
        this.configs = configs.stream().collect(Collectors.toMap(NamedLimit::name, Function.identity()));
        this.files = files;
    }

    ListenerConfig.@Nullable RateLimit read(YamlSection section, Named entry, @Nullable InetSocketAddress bind) {
        var protocol = Protocol.RATE_LIMIT;
        ListenerReader.onlyWith(section, protocol, "tcp or udp", "pool", "data-plane", "access");
        ListenerReader.onlyWith(section, protocol, "tcp", "sni");
        ListenerReader.rejectHttpKeys(section, protocol);
        ListenerReader.onlyWith(section, protocol, "http, https or tcp", "proxy-protocol", "timeouts");
        boolean hasTls = section.has("certificates");
        RateLimitTls tls = tls(section);
        var trustedProxies = section.list("trusted-proxies", AddressReader::cidr);
        var connections = section.object("limits", limit -> ListenerReader.layer4Limits(limit, protocol));
        var descriptors = section.require("domains", this::domains);
        boolean isOpen = trustedProxies.isEmpty() && !section.has("client-ca");
        if (bind != null && isOpen && !bind.getAddress().isLoopbackAddress()) {
            return section.read("bind", value -> value.error(Kind.VALUE, value.shown() + UNPROTECTED));
        }
        if (bind == null || (hasTls && tls == null) || connections == null || descriptors == null) {
            return null;
        }
        return new ListenerConfig.RateLimit(
                entry.keyAt(),
                entry.name(),
                bind,
                ListenerReader.isIpv4Only(section),
                tls,
                trustedProxies,
                connections,
                descriptors);
    }

    private @Nullable RateLimitTls tls(YamlSection section) {
        if (!section.has("certificates")) {
            for (String key : List.of("tls", "client-ca")) {
                section.conflict(key, "requires certificates. Add the listener's server certificate.");
            }
            return null;
        }
        Certificate certificate = section.read("certificates", value -> {
            List<Certificate> all = value.list(item -> item.object(its -> ListenerReader.certificate(its, files)));
            if (all == null || all.isEmpty()) {
                return value.isEmptyList() ? value.wrong("one certificate") : null;
            }
            return all.size() == 1 ? all.getFirst() : value.wrong("exactly one certificate on a rate-limit listener");
        });
        Path authority = section.read("client-ca", files::authorities);
        var minVersion = section.object("tls", tls -> {
            ListenerReader.onlyWith(
                    tls,
                    ListenerReader.Protocol.RATE_LIMIT,
                    "https or tcp",
                    "ciphers",
                    "groups",
                    "client-auth",
                    "default-sni");
            ListenerReader.onlyWith(tls, ListenerReader.Protocol.RATE_LIMIT, "tcp", "issuer", "names", "alpn");
            return tls.word("min-version", TlsVersion.TLS_1_2, TlsVersion.values());
        });
        return certificate == null || minVersion == null || (section.has("client-ca") && authority == null)
                ? null
                : new RateLimitTls(certificate, minVersion, authority);
    }

    private @Nullable List<Descriptor> domains(YamlValue value) {
        List<Descriptor> all = new ArrayList<>();
        List<Named> domains = value.named();
        for (Named domain : domains) {
            if (!LimitKeyReader.VALUE.accepts(domain.name())) {
                domain.refuseName(
                        Kind.VALUE,
                        YamlValue.shown(domain.name()) + " (expected: " + LimitKeyReader.VALUE.expected() + ")");
            }
            Map<List<Descriptor.Entry>, SourcePosition> seen = new HashMap<>();
            List<Descriptor> its =
                    domain.value().list(item -> item.object(section -> descriptor(section, domain, seen)));
            if (domain.value().isEmptyList()) {
                domain.value().wrong("at least one descriptor");
            } else if (its != null && its.size() > MOST_DESCRIPTORS) {
                domain.value()
                        .error(
                                Kind.VALUE,
                                its.size() + " descriptors (expected: at most " + MOST_DESCRIPTORS
                                        + "). Use a limit's overrides for individual keys.");
            } else if (its != null) {
                all.addAll(its);
            }
        }
        return value.isMapping() && domains.isEmpty() ? value.wrong("at least one domain") : all;
    }

    /** @param seen the entries of those before it in the domain */
    private @Nullable Descriptor descriptor(
            YamlSection section, Named domain, Map<List<Descriptor.Entry>, SourcePosition> seen) {
        List<Descriptor.Entry> entries = section.require("descriptor", value -> {
            List<Descriptor.Entry> list = value.list(RateLimitListenerReader::entry);
            if (list == null || list.isEmpty()) {
                return value.isEmptyList() ? value.wrong("at least one entry") : null;
            }
            SourcePosition earlier = seen.putIfAbsent(list, value.at());
            return earlier == null
                    ? list
                    : value.error(Kind.DUPLICATE, "this descriptor is already listed at line " + earlier.line());
        });
        String limit = section.require("limit", limits::refer);
        NamedLimit named = limit == null ? null : configs.get(limit);
        if (entries == null || limit == null || named == null) {
            return null;
        }
        if (named instanceof QuotaConfig) {
            section.conflict("limit", limit + " is a quota, which only hosts and routes can use. Use a rate limit.");
            return null;
        }
        if (!(named instanceof RateLimitConfig config)) {
            section.conflict(
                    "limit",
                    limit + " is a concurrency limit, but Envoy does not report when a request ends."
                            + " Use a rate limit.");
            return null;
        }
        long values = entries.stream().filter(entry -> entry.value() == null).count();
        if (values != config.keyValues()) {
            String key =
                    config.key().stream().map(RateLimitConfig.KeyPart::written).collect(Collectors.joining(" "));
            section.conflict(
                    "descriptor",
                    "has " + values + (values == 1 ? " entry" : " entries") + " without a value, but limit " + limit
                            + " needs " + config.keyValues() + " for its key: " + key);
        }
        if (!config.count().isEmpty()) {
            section.conflict(
                    "limit",
                    limit + " counts by response status, but Envoy does not report statuses."
                            + " Use a limit without count.");
        }
        if (config.plans() != null) {
            section.conflict(
                    "limit",
                    limit + " has plans, but a descriptor cannot select one."
                            + " Use a descriptor and a limit for each plan.");
        }
        return new Descriptor(domain.name(), entries, limit);
    }

    private static Descriptor.@Nullable Entry entry(YamlValue value) {
        String text = value.text(ENTRY);
        if (text == null) {
            return null;
        }
        int equals = text.indexOf('=');
        if (equals == 0) {
            return value.wrong(ENTRY.expected());
        }
        return equals < 0
                ? new Descriptor.Entry(text, null)
                : new Descriptor.Entry(text.substring(0, equals), text.substring(equals + 1));
    }
}
