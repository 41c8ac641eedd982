package io.headgate.node.warmup;

import io.headgate.configuration.filter.access.AccessPolicy;
import io.headgate.configuration.filter.compress.CompressionPolicy;
import io.headgate.configuration.filter.compress.ContentCoding;
import io.headgate.configuration.filter.cors.CorsPolicy;
import io.headgate.configuration.model.ActionConfig;
import io.headgate.configuration.model.BalancingPolicyConfig;
import io.headgate.configuration.model.ConcurrencyLimitConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.DnsConfig;
import io.headgate.configuration.model.HeadersConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.MatchConfig;
import io.headgate.configuration.model.NamedLimit;
import io.headgate.configuration.model.ObjectKind;
import io.headgate.configuration.model.PersistenceConfig;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.configuration.model.QuotaConfig;
import io.headgate.configuration.model.RateLimitConfig;
import io.headgate.configuration.model.RouteConfig;
import java.util.EnumSet;
import java.util.Locale;
import java.util.Set;

/** A code path of the data plane that a warm-up can exercise. */
public enum WarmUpFeature {
    HTTP,
    TLS,
    HTTP2,
    HTTP3,
    TCP,
    UDP,
    DNS,
    DNS_RATE_LIMIT,
    ACCESS_LOG,
    ROUND_ROBIN,
    LEAST_REQUEST,
    PEAK_EWMA,
    RANDOM,
    MAGLEV,
    STICKY_COOKIE,
    UPSTREAM_TLS,
    UPSTREAM_HTTP2,
    RATE_LIMIT,
    CONCURRENCY_LIMIT,
    REGEX,
    SPLIT,
    REWRITE,
    HEADERS,
    RESPOND,
    REDIRECT,
    ACCESS,
    CORS,
    GZIP,
    BROTLI,
    ZSTD;

    /** Returns the name in events and in the status, such as {@code access-log}. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    /** Returns the features that a configuration uses, or none if it serves nothing that can be warmed up. */
    public static Set<WarmUpFeature> of(Configuration configuration) {
        Set<WarmUpFeature> features = EnumSet.noneOf(WarmUpFeature.class);
        configuration.listeners().forEach(listener -> addListener(listener, features));
        if (!features.isEmpty()) {
            configuration.pools().forEach(pool -> features.add(policy(pool.policy())));
        }
        if (features.contains(HTTP) || features.contains(TLS)) {
            addHttp(configuration, features);
        }
        DnsConfig dns = configuration.dns();
        if (dns != null) {
            features.add(DNS);
            if (dns.responsesPerSecond() != DnsConfig.UNLIMITED) {
                features.add(DNS_RATE_LIMIT);
            }
        }
        return features;
    }

    private static void addListener(ListenerConfig listener, Set<WarmUpFeature> features) {
        switch (listener) {
            case ListenerConfig.Http http
            when http.transport() instanceof ListenerConfig.Transport.Tls -> {
                features.add(TLS);
                if (http.http2()) {
                    features.add(HTTP2);
                }
                if (http.http3()) {
                    features.add(HTTP3);
                }
            }
            case ListenerConfig.Http _ -> features.add(HTTP);
            case ListenerConfig.Tcp _ -> features.add(TCP);
            case ListenerConfig.Udp _ -> features.add(UDP);
            case ListenerConfig.Kernel _, ListenerConfig.RateLimit _ -> {}
        }
    }

    private static WarmUpFeature policy(BalancingPolicyConfig policy) {
        return switch (policy) {
            case BalancingPolicyConfig.RoundRobin _ -> ROUND_ROBIN;
            case BalancingPolicyConfig.LeastRequest _ -> LEAST_REQUEST;
            case BalancingPolicyConfig.PeakEwma _ -> PEAK_EWMA;
            case BalancingPolicyConfig.Random _ -> RANDOM;
            case BalancingPolicyConfig.Maglev _ -> MAGLEV;
        };
    }

    private static void addHttp(Configuration configuration, Set<WarmUpFeature> features) {
        if (configuration.accessLog() != null) {
            features.add(ACCESS_LOG);
        }
        for (NamedLimit limit : configuration.all(ObjectKind.LIMITS)) {
            switch (limit) {
                case RateLimitConfig _ -> features.add(RATE_LIMIT);
                case ConcurrencyLimitConfig _ -> features.add(CONCURRENCY_LIMIT);
                case QuotaConfig _ -> {}
            }
        }
        configuration.pools().forEach(pool -> addHttpPool(pool, features));
        configuration.hosts().forEach(host -> host.routes().forEach(route -> addRoute(route, features)));
    }

    private static void addHttpPool(PoolConfig pool, Set<WarmUpFeature> features) {
        if (pool.persistence() instanceof PersistenceConfig.Cookie) {
            features.add(STICKY_COOKIE);
        }
        if (pool.tls() != null) {
            features.add(UPSTREAM_TLS);
        }
        if (pool.protocol() == PoolConfig.Protocol.HTTP2) {
            features.add(UPSTREAM_HTTP2);
        }
    }

    private static void addRoute(RouteConfig route, Set<WarmUpFeature> features) {
        switch (route.action()) {
            case ActionConfig.Split _ -> features.add(SPLIT);
            case ActionConfig.Respond _ -> features.add(RESPOND);
            case ActionConfig.RedirectTo _ -> features.add(REDIRECT);
            case ActionConfig.ToPool _, ActionConfig.ByFilter _ -> {}
        }
        ActionConfig.Forwarding forwarding = route.action().forwarding();
        if (forwarding != null && forwarding.path() != null) {
            features.add(REWRITE);
        }
        if (route.match().paths().stream().anyMatch(MatchConfig.PathMatch.Regex.class::isInstance)) {
            features.add(REGEX);
        }
        if (!route.headers().equals(HeadersConfig.NONE)) {
            features.add(HEADERS);
        }
        for (Record filter : route.filters()) {
            switch (filter) {
                case AccessPolicy _ -> features.add(ACCESS);
                case CorsPolicy _ -> features.add(CORS);
                case CompressionPolicy policy ->
                    policy.encodings().forEach(encoding -> features.add(coding(encoding.coding())));
                default -> {}
            }
        }
    }

    private static WarmUpFeature coding(ContentCoding coding) {
        return switch (coding) {
            case GZIP -> GZIP;
            case BROTLI -> BROTLI;
            case ZSTD -> ZSTD;
        };
    }
}
