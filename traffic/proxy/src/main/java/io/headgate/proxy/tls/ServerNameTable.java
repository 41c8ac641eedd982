package io.headgate.proxy.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.headgate.http.HostTable;
import io.headgate.pki.CertifiedKey;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Maps SNI names to the certificates that a listener serves for them, whichever names those contain, or to passthrough.
 * The most exact pattern decides. Immutable.
 */
public final class ServerNameTable {
    public static final ServerNameTable EMPTY = new ServerNameTable(
            HostTable.of(Map.of()), new IdentityHashMap<>(), /* restrictsHosts= */ false, /* isolated= */ false);

    private final HostTable<Entry> entries;
    private final IdentityHashMap<CertifiedKey, Candidate> byKey;
    private final boolean restrictsHosts;
    private final boolean isolated;

    private record Candidate(ServerCertificate certificate, CertificateKeyType type) {}

    /** The settings of one pattern. */
    static final class Entry {
        private final List<Candidate> candidates;
        private final boolean isPassedThrough;

        private Entry(List<Candidate> candidates, boolean isPassedThrough) {
            this.candidates = candidates;
            this.isPassedThrough = isPassedThrough;
        }

        /** Returns the first certificate that the client can verify, else the first, or null if there is none. */
        @Nullable
        ServerCertificate choose(ClientHelloOffer offer) {
            for (Candidate candidate : candidates) {
                if (offer.verifies(candidate.type)) {
                    return candidate.certificate;
                }
            }
            return candidates.isEmpty() ? null : candidates.getFirst().certificate;
        }
    }

    private ServerNameTable(
            HostTable<Entry> entries,
            IdentityHashMap<CertifiedKey, Candidate> byKey,
            boolean restrictsHosts,
            boolean isolated) {
        this.entries = entries;
        this.byKey = byKey;
        this.restrictsHosts = restrictsHosts;
        this.isolated = isolated;
    }

    /**
     * Returns the table that replaces this one. Keys that stay keep their TLS contexts and sessions; the others get a
     * context at their first handshake.
     *
     * @param keys by pattern, as in {@link HostTable#of}, each list in order of preference
     * @param passthrough the patterns that are passed through, even if they have keys
     * @param isolated whether a connection serves only the hosts that select the same pattern as its SNI name, or none
     */
    public ServerNameTable next(Map<String, List<CertifiedKey>> keys, Set<String> passthrough, boolean isolated) {
        var used = new IdentityHashMap<CertifiedKey, Candidate>(keys.size());
        Map<String, Entry> byPattern = HashMap.newHashMap(keys.size() + passthrough.size());
        keys.forEach((pattern, ofPattern) -> {
            List<Candidate> candidates = new ArrayList<>(ofPattern.size());
            for (CertifiedKey key : ofPattern) {
                candidates.add(used.computeIfAbsent(key, this::candidate));
            }
            byPattern.put(pattern, new Entry(candidates, /* isPassedThrough= */ false));
        });
        passthrough.forEach(pattern -> byPattern.put(pattern, new Entry(List.of(), /* isPassedThrough= */ true)));
        return new ServerNameTable(HostTable.of(byPattern), used, isolated || !passthrough.isEmpty(), isolated);
    }

    private Candidate candidate(CertifiedKey key) {
        Candidate known = byKey.get(key);
        return known != null
                ? known
                : new Candidate(
                        new ServerCertificate(() -> key),
                        CertificateKeyType.of(key.leaf().getPublicKey()));
    }

    boolean isEmpty() {
        return entries.all().isEmpty();
    }

    /** Returns whether connections for that name, which is empty without SNI, are relayed undecrypted. */
    public boolean passesThrough(String serverName) {
        Entry entry = find(serverName.getBytes(US_ASCII));
        return entry != null && entry.isPassedThrough;
    }

    @Nullable
    Entry find(byte[] serverName) {
        return entries.find(serverName, 0, serverName.length);
    }

    /** Returns whether a connection for {@code serverName} may be used for {@code host[from..to)}. */
    @SuppressWarnings("ReferenceEquality") // there is one entry for each pattern
    boolean allows(byte[] serverName, byte[] host, int from, int to) {
        Entry ofHost = restrictsHosts ? entries.find(host, from, to) : null;
        return ofHost == null || (!ofHost.isPassedThrough && (!isolated || ofHost == find(serverName)));
    }
}
