package io.headgate.admin;

import static io.headgate.telemetry.ColumnOutput.gauge;
import static io.headgate.telemetry.StatusColumn.items;
import static io.headgate.telemetry.StatusColumn.optionalText;
import static io.headgate.telemetry.StatusColumn.part;
import static io.headgate.telemetry.StatusColumn.text;
import static io.headgate.telemetry.StatusColumn.time;

import io.headgate.configuration.model.ClientAuthConfig;
import io.headgate.configuration.model.Configuration;
import io.headgate.configuration.model.HostConfig;
import io.headgate.configuration.model.ListenerConfig;
import io.headgate.configuration.model.ListenerConfig.Certificate;
import io.headgate.configuration.model.PoolConfig;
import io.headgate.pki.CertificateChain;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.pki.TrustedCas;
import io.headgate.telemetry.Relation;
import java.io.IOException;
import java.nio.file.Path;
import java.security.cert.X509CRL;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BinaryOperator;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;

/**
 * The expiry time of a certificate that a node presents or trusts, or of a CRL.
 *
 * @param use the first component that uses it, such as {@code listener web}
 * @param due the time from which renewal is overdue
 * @param end for a chain, the earliest expiry in it
 * @param chain null for a CA or a CRL
 * @param machine null unless it is the certificate of an enrolled machine
 */
public record CertificateExpiry(
        String file,
        String use,
        Instant due,
        Instant end,
        @Nullable CertificateChain chain,
        @Nullable MachineCertificate machine) {
    public static final Relation<CertificateExpiry> RELATION = Relation.<CertificateExpiry>of("certificate")
            .labelled("file", CertificateExpiry::file)
            .with(
                    text("file", "Path of the certificate file.", CertificateExpiry::file),
                    text("use", "Component that uses the certificate, such as listener web.", CertificateExpiry::use),
                    time(
                            "due",
                            "Time from which renewal is overdue.",
                            CertificateExpiry::due,
                            gauge("headgate_certificate_due_timestamp_seconds")
                                    .saying("Time from which a certificate or CRL should have been replaced, in"
                                            + " seconds since 1970.")),
                    time(
                            "end",
                            "Expiry time; for a chain, the earliest in it.",
                            CertificateExpiry::end,
                            gauge("headgate_certificate_end_timestamp_seconds")
                                    .saying("Earliest expiry time in a chain that the node presents, or of a CA or"
                                            + " a CRL, in seconds since 1970.")),
                    optionalText(
                            "problem",
                            "Expired, missing or unrelated certificates in the chain, and what to do.",
                            row -> row.problem(Instant.now())),
                    items(
                            "names",
                            "Host names and addresses that it is for; empty for a CA or a CRL.",
                            String.class,
                            row -> row.chain == null ? List.of() : row.chain.names()),
                    optionalText(
                            "limitingCa",
                            "Subject of the CA certificate in the chain that expires first; null if the leaf does.",
                            CertificateExpiry::limitingCa),
                    part(
                            "machine",
                            "Enrolment; null unless the certificate is from headgate cluster.",
                            MachineCertificate.RELATION,
                            CertificateExpiry::machine));

    private static final BinaryOperator<CertificateValidity> LATER =
            BinaryOperator.maxBy(Comparator.comparing(CertificateValidity::until));

    public CertificateExpiry(String file, String use, Instant due, Instant end) {
        this(file, use, due, end, /* chain= */ null, /* machine= */ null);
    }

    private static CertificateExpiry of(String file, String use, CertificateChain chain) {
        return new CertificateExpiry(file, use, chain.due(), chain.end(), chain, /* machine= */ null);
    }

    private static CertificateExpiry of(Path file, String use, X509Certificate certificate) {
        CertificateValidity validity = CertificateValidity.of(certificate);
        return new CertificateExpiry(file.toString(), use, validity.due(), validity.until());
    }

    /** Returns those of an active configuration. Only the CA files of pools are read again. */
    public static List<CertificateExpiry> of(Configuration configuration) {
        List<CertificateExpiry> ends = new ArrayList<>();
        for (ListenerConfig listener : configuration.listeners()) {
            ListenerConfig.Transport.Tls tls = listener.termination();
            if (tls != null) {
                tls.certificates().forEach(certificate -> ends.add(of(certificate, "listener " + listener.name())));
                ends.addAll(ofNames(listener.name(), tls.names()));
            } else if (listener instanceof ListenerConfig.RateLimit inquiries && inquiries.tls() != null) {
                ends.add(of(inquiries.tls().certificate(), "listener " + inquiries.name()));
            }
        }
        ends.addAll(ofClientAuth(configuration));
        Set<Path> endpointCas = new HashSet<>();
        for (PoolConfig pool : configuration.pools()) {
            if (pool.tls() != null
                    && pool.tls().usesCaFile()
                    && endpointCas.add(pool.tls().ca())) {
                ends.addAll(read(/* shown= */ null, /* key= */ null, pool.tls().ca(), "pool " + pool.name()));
            }
            pool.clientCertificates().forEach(certificate -> ends.add(of(certificate, "pool " + pool.name())));
        }
        if (configuration.admin() != null && configuration.admin().certificate() != null) {
            ends.add(of(configuration.admin().certificate(), "admin"));
        }
        if (configuration.sql() != null && configuration.sql().certificate() != null) {
            ends.add(of(configuration.sql().certificate(), "sql"));
        }
        return distinct(ends);
    }

    /**
     * These have no files, so a row is called {@code LISTENER/PATTERN} after the first name that uses its keys. It has
     * the times of the chain that expires first.
     */
    private static List<CertificateExpiry> ofNames(String listener, ListenerConfig.TlsNames names) {
        List<CertificateExpiry> ends = new ArrayList<>();
        Set<List<CertifiedKey>> seen = new HashSet<>();
        for (ListenerConfig.NamedCertificate named : names.certificates()) {
            if (seen.add(named.keys())) {
                List<CertificateChain> chains =
                        named.keys().stream().map(CertifiedKey::inspectChain).toList();
                Optional<CertificateChain> unsound =
                        chains.stream().filter(chain -> !chain.isSound()).findFirst();
                chains.stream()
                        .min(Comparator.comparing(CertificateChain::end))
                        .ifPresent(first -> ends.add(new CertificateExpiry(
                                listener + "/" + named.pattern(),
                                "listener " + listener,
                                first.due(),
                                first.end(),
                                unsound.orElse(first),
                                /* machine= */ null)));
            }
        }
        return ends;
    }

    private static List<CertificateExpiry> ofClientAuth(Configuration configuration) {
        Map<ClientAuthConfig, String> uses = new LinkedHashMap<>();
        for (ListenerConfig listener : configuration.listeners()) {
            if (listener.clientAuth() != null) {
                uses.putIfAbsent(listener.clientAuth(), "listener " + listener.name());
            }
        }
        for (HostConfig host : configuration.hosts()) {
            ClientAuthConfig policy = host.clientAuth(/* ofListener= */ null);
            if (policy != null) {
                uses.putIfAbsent(policy, "host " + host.pattern());
            }
        }
        List<CertificateExpiry> ends = new ArrayList<>();
        uses.forEach((policy, use) -> {
            Map<X500Principal, CertificateValidity> authorities = new HashMap<>();
            policy.authorities()
                    .forEach(ca -> authorities.merge(ca.getSubjectX500Principal(), CertificateValidity.of(ca), LATER));
            first(policy.ca(), use, authorities).ifPresent(ends::add);
            Path crl = policy.crl();
            if (crl != null) {
                first(crl, use, currentLists(policy.crls())).ifPresent(ends::add);
            }
        });
        return ends;
    }

    private static Map<X500Principal, CertificateValidity> currentLists(List<X509CRL> lists) {
        Map<X500Principal, CertificateValidity> byIssuer = new HashMap<>();
        for (X509CRL list : lists) {
            if (list.getNextUpdate() != null) {
                var validity = new CertificateValidity(
                        list.getThisUpdate().toInstant(), list.getNextUpdate().toInstant());
                byIssuer.merge(list.getIssuerX500Principal(), validity, LATER);
            }
        }
        return byIssuer;
    }

    /** Returns the time at which the clients of one of a file's CAs begin to be rejected. */
    private static Optional<CertificateExpiry> first(
            Path file, String use, Map<X500Principal, CertificateValidity> byCa) {
        return byCa.values().stream()
                .min(Comparator.comparing(CertificateValidity::until))
                .map(validity -> new CertificateExpiry(file.toString(), use, validity.due(), validity.until()));
    }

    private static CertificateExpiry of(Certificate certificate, String use) {
        return of(certificate.cert().toString(), use, certificate.served().inspectChain());
    }

    /**
     * Reads the expiry of a certificate and of a CA from their files. Omits a file that is null or unreadable: the code
     * that uses the file reports that.
     */
    public static List<CertificateExpiry> read(
            @Nullable Path shown, @Nullable Path key, @Nullable Path authority, String use) {
        List<CertificateExpiry> ends = new ArrayList<>();
        if (shown != null) {
            chain(shown, key).ifPresent(chain -> ends.add(of(shown.toString(), use, chain)));
        }
        if (authority != null && !TrustedCas.SYSTEM.equals(authority)) {
            // While an authority is renewed both are there: it is the last one that counts.
            certificates(authority).stream()
                    .max(Comparator.comparing(X509Certificate::getNotAfter))
                    .ifPresent(certificate -> ends.add(of(authority, use, certificate)));
        }
        return distinct(ends);
    }

    private static Optional<CertificateChain> chain(Path file, @Nullable Path key) {
        try {
            return Optional.of(CertifiedKey.read(file, key).inspectChain());
        } catch (IOException _) {
            // The key may not match during a renewal.
            return Optional.of(certificates(file)).filter(all -> !all.isEmpty()).map(CertificateChain::of);
        }
    }

    private static List<X509Certificate> certificates(Path file) {
        try {
            return PemFile.read(file).certificates();
        } catch (IOException _) {
            return List.of();
        }
    }

    /** One for each file, that which ends first in front. */
    public static List<CertificateExpiry> distinct(List<CertificateExpiry> all) {
        Map<String, CertificateExpiry> byFile = new LinkedHashMap<>();
        all.forEach(each -> byFile.putIfAbsent(each.file, each));
        return byFile.values().stream()
                .sorted(Comparator.comparing(CertificateExpiry::end))
                .toList();
    }

    /** Returns this as the certificate of an enrolled machine, which is renewed earlier than others. */
    public CertificateExpiry ofMachine(String role, Path contactFile) {
        Instant early =
                chain == null ? due : Collections.min(List.of(due, chain.leaf().halfway()));
        return new CertificateExpiry(file, use, early, end, chain, new MachineCertificate(role, early, contactFile));
    }

    private @Nullable String limitingCa() {
        CertificateChain.Authority earliest = chain == null ? null : chain.earliestAuthority();
        return earliest == null ? null : earliest.name();
    }

    /** Returns what is wrong with the chain at that time, or null. */
    public @Nullable String problem(Instant now) {
        return chain == null ? null : chain.problem(now);
    }

    /** Describes a {@link #problem} of this file. */
    public String describe(String problem) {
        return file + " of " + use + " may be rejected, because " + problem;
    }

    /** Whether it should have been renewed. */
    public boolean isDue(Instant now) {
        return !now.isBefore(due);
    }

    /** {@code certs/web.pem of listener web ends at 2027-01-02T03:04:05Z}. */
    public String words(Instant now) {
        return file + " of " + use + (now.isAfter(end) ? " expired at " : " expires at ") + end;
    }
}
