package io.headgate.rollout.analysis;

import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.Transport;
import io.headgate.pki.CertificateHostMatcher;
import io.headgate.pki.CertifiedKey;
import java.time.Instant;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Determines which host names lose their certificate in a change. Stateless. */
final class LostCertificates {
    private LostCertificates() {}

    /** Returns the names that {@code stable} certifies and {@code candidate} serves without a certificate. */
    static List<String> between(Configuration stable, Configuration candidate, Instant now) {
        Map<String, Boolean> before = of(stable, now);
        return of(candidate, now).entrySet().stream()
                .filter(name -> !name.getValue() && before.getOrDefault(name.getKey(), false))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns for each {@code NAME on listener LISTENER} whether it is certified. An issuer's names count as such. */
    private static Map<String, Boolean> of(Configuration configuration, Instant now) {
        Map<String, Set<String>> byListener = new HashMap<>();
        for (ListenerConfig listener : configuration.listeners()) {
            Transport.Tls tls = listener.termination();
            if (tls != null) {
                byListener.put(listener.name(), names(tls, now));
            }
        }
        Map<String, Boolean> all = new LinkedHashMap<>();
        for (HostConfig host : configuration.hosts()) {
            for (String listener : host.listeners()) {
                Set<String> names = byListener.get(listener);
                if (names != null) {
                    host.names()
                            .forEach(name -> all.put(
                                    name + " on listener " + listener,
                                    host.issuer() != null || covers(names, name.toString())));
                }
            }
        }
        return all;
    }

    private static Set<String> names(Transport.Tls tls, Instant now) {
        return Stream.concat(
                        tls.certificates().stream().flatMap(certificate -> Stream.ofNullable(certificate.certified())),
                        tls.names().certificates().stream().flatMap(named -> named.keys().stream()))
                .map(CertifiedKey::leaf)
                .filter(leaf -> !now.isBefore(leaf.getNotBefore().toInstant())
                        && now.isBefore(leaf.getNotAfter().toInstant()))
                .flatMap(leaf -> CertificateHostMatcher.hostNames(leaf).stream())
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
    }

    private static boolean covers(Set<String> certified, String name) {
        int dot = name.indexOf('.');
        return certified.contains(name) || (dot > 0 && certified.contains("*" + name.substring(dot)));
    }
}
