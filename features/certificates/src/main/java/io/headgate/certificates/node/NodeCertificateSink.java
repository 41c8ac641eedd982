package io.headgate.certificates.node;

import io.headgate.base.ErrorText;
import io.headgate.certificates.acme.ChallengeResponses;
import io.headgate.certificates.model.Challenge;
import io.headgate.certificates.model.IssuedCertificate;
import io.headgate.certificates.order.CertificateSink;
import io.headgate.configuration.model.ChallengeType;
import io.headgate.dns.wire.DnsName;
import io.headgate.fleet.secrets.Secret;
import io.headgate.pki.CertifiedKey;
import io.headgate.pki.PemFile;
import io.headgate.proxy.tls.ManagedCertificates;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** Passes certificates and challenges to the proxy and the DNS server. Guarded by this object's lock. */
final class NodeCertificateSink implements CertificateSink {
    private final ManagedCertificates proxy;
    private final ChallengeServer dns;
    private final OnDemandGate onDemand;
    private final Function<String, List<DnsName>> dnsRecords;

    private final ManagedChains chains = new ManagedChains();
    private final Set<String> served = new HashSet<>();
    private final Set<Challenge> challenges = new LinkedHashSet<>();

    /** @param dnsRecords returns the owners of a name's TXT record in the node's zones */
    NodeCertificateSink(
            ManagedCertificates proxy,
            ChallengeServer dns,
            OnDemandGate onDemand,
            Function<String, List<DnsName>> dnsRecords) {
        this.proxy = proxy;
        this.dns = dns;
        this.onDemand = onDemand;
        this.dnsRecords = dnsRecords;
    }

    @Override
    public synchronized void serve(String name, IssuedCertificate certificate, Secret key) {
        served.add(name);
        chains.put(name, certificate.chainPem());
        // Parsing waits for the first handshake, so that a node with many names starts quickly.
        proxy.put(name, () -> parse(name, certificate, key));
        onDemand.served(name);
    }

    private static CertifiedKey parse(String name, IssuedCertificate certificate, Secret key) {
        try {
            // The pair was checked when it was issued.
            return CertifiedKey.ofMatching(
                    new PemFile(Path.of(name), key.pem()).privateKey(),
                    new PemFile(Path.of(name), certificate.chainPem()).certificates());
        } catch (IOException e) {
            throw new UncheckedIOException(
                    new IOException("the stored certificate of " + name + " is invalid: " + ErrorText.of(e), e));
        }
    }

    @Override
    public synchronized void withdraw(String name) {
        served.remove(name);
        chains.remove(name);
        proxy.remove(name);
    }

    @Override
    public synchronized void answer(Challenge challenge) {
        challenges.add(challenge);
        switch (challenge.type()) {
            case HTTP_01 -> proxy.putHttpChallenge(challenge.token(), challenge.keyAuthorization());
            case TLS_ALPN_01 -> proxy.putAlpnChallenge(challenge.name(), ChallengeResponses.alpnCertificate(challenge));
            case DNS_01 -> publishDnsChallenges();
        }
    }

    @Override
    public boolean awaitsSecondaries(Challenge challenge) {
        return challenge.type() == ChallengeType.DNS_01
                && !dns.secondariesWithout(ChallengeResponses.dnsValue(challenge))
                        .isEmpty();
    }

    @Override
    public synchronized void forget(Challenge challenge) {
        challenges.remove(challenge);
        switch (challenge.type()) {
            case HTTP_01 -> proxy.removeHttpChallenge(challenge.token());
            case TLS_ALPN_01 -> proxy.removeAlpnChallenge(challenge.name());
            case DNS_01 -> publishDnsChallenges();
        }
        // A newer challenge for the same name may have arrived first, and shared the entry that is now gone.
        List.copyOf(challenges).stream()
                .filter(other ->
                        other.type() == challenge.type() && other.name().equals(challenge.name()))
                .forEach(this::answer);
    }

    @Override
    public void failed(String name) {
        onDemand.failed(name);
    }

    /** Places the DNS-01 challenges in the zones. Call it again when the configuration has changed. */
    synchronized void publishDnsChallenges() {
        Map<DnsName, List<String>> values = new HashMap<>();
        for (Challenge challenge : challenges) {
            if (challenge.type() == ChallengeType.DNS_01) {
                dnsRecords
                        .apply(challenge.name())
                        .forEach(owner -> values.computeIfAbsent(owner, _ -> new ArrayList<>())
                                .add(ChallengeResponses.dnsValue(challenge)));
            }
        }
        dns.publishChallenges(values);
    }

    ManagedChains chains() {
        return chains;
    }

    synchronized boolean servesAny() {
        return !served.isEmpty();
    }

    /** Withdraws every certificate and challenge. */
    synchronized void clear() {
        List.copyOf(served).forEach(this::withdraw);
        List.copyOf(challenges).forEach(this::forget);
    }
}
