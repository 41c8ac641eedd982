package io.headgate.member.enrolment;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.pki.CertificateText;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.SanType;
import java.security.MessageDigest;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The machines, tokens and CAs of a cluster, and the rules for changing them. Immutable and sans-I/O. A change that is
 * not allowed throws {@link EnrolmentRejected}.
 *
 * @param machines by name
 * @param tokens by id
 * @param removed the names of removed machines, by public key
 */
record EnrolmentState(
        Trust trust,
        SortedMap<String, Entry> machines,
        SortedMap<String, Token> tokens,
        SortedMap<String, String> removed) {
    static final EnrolmentState EMPTY =
            new EnrolmentState(new Trust(0, List.of()), new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    /** An expired token stays for this long, so that its holder learns why it is rejected. */
    private static final Duration KEPT_AFTER_EXPIRY = Duration.ofDays(1);

    /** A token that is dated further ahead shows a wrong clock, by which it could outlive its lifetime. */
    private static final Duration MAX_SKEW = Duration.ofMinutes(5);

    /** @param authorities oldest first; two during a rotation */
    record Trust(long lifetimeSeconds, List<ClusterCa> authorities) {}

    /**
     * A machine and the certificate that it has last presented.
     *
     * @param token the id of the token with which it joined
     * @param ca the id of the certificate's CA; empty before the first
     * @param hosts the names and addresses in an adopted member's hand-made certificate; null for other machines
     */
    record Entry(
            EnrolledMachine machine,
            String token,
            String ca,
            long expiresSeconds,
            @Nullable List<String> hosts) {
        List<String> otherHosts() {
            return hosts == null ? List.of() : hosts;
        }
    }

    /**
     * @param ca the id of the CA that it pins; null if that is not known
     * @param storedSeconds when it was stored; null before that, or if an earlier release has stored it
     */
    record Token(
            MachineRole role,
            String secretHash,
            long expiresSeconds,
            int usesLeft,
            String creator,
            @Nullable String ca,
            @Nullable Long storedSeconds) {
        Token(
                MachineRole role,
                String secretHash,
                long expiresSeconds,
                int usesLeft,
                String creator,
                @Nullable String ca) {
            this(role, secretHash, expiresSeconds, usesLeft, creator, ca, /* storedSeconds= */ null);
        }

        private Token storedAt(Instant now) {
            return new Token(role, secretHash, expiresSeconds, usesLeft, creator, ca, now.getEpochSecond());
        }
    }

    EnrolmentState {
        machines = Collections.unmodifiableSortedMap(new TreeMap<>(machines));
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
        removed = Collections.unmodifiableSortedMap(new TreeMap<>(removed));
    }

    ClusterCa newestCa() {
        if (trust.authorities().isEmpty()) {
            throw EnrolmentRejected.here("the member has not received the cluster's data yet");
        }
        return trust.authorities().getLast();
    }

    boolean isRotating() {
        return trust.authorities().size() > 1;
    }

    /** Returns whether the certificates from before {@code cluster init --adopt} are still accepted. */
    boolean isAdopting() {
        return isRotating() && trust.authorities().getFirst().id().equals(ClusterCa.HAND_MADE);
    }

    /** Returns whether a trusted certificate is such a one. */
    boolean isHandMade(X509Certificate certificate) {
        return isAdopting() && MachineRole.of(certificate) == null;
    }

    boolean has(EnrolledMachine machine) {
        Entry entry = machines.get(machine.name());
        return entry != null && entry.machine().publicKey().equals(machine.publicKey());
    }

    List<EnrolledMachine> members() {
        return machines.values().stream()
                .map(Entry::machine)
                .filter(each -> each.role().votes())
                .toList();
    }

    /** Returns the machine that has a certificate's name and key, or null. */
    @Nullable
    Entry identify(X509Certificate certificate) {
        Entry entry = machines.get(new CertificateText(certificate).commonName());
        return entry != null && entry.machine().publicKey().equals(EnrolledMachine.text(certificate.getPublicKey()))
                ? entry
                : null;
    }

    /** A peer need not be known, because a member that is behind may have to learn of it from that very peer. */
    boolean admitsPeer(X509Certificate certificate) {
        MachineRole role = MachineRole.of(certificate);
        if (role == null) {
            // Until a member has read its state, only its CA file decides.
            return isAdopting() || trust.authorities().isEmpty();
        }
        return role.votes() && !removed.containsKey(EnrolledMachine.text(certificate.getPublicKey()));
    }

    private static Token verify(JoinToken presented, @Nullable Token stored) {
        if (stored == null
                || !MessageDigest.isEqual(
                        stored.secretHash().getBytes(UTF_8),
                        presented.secretHash().getBytes(UTF_8))) {
            throw unusable(presented, "was revoked, or is unknown");
        }
        return stored;
    }

    private static EnrolmentRejected unusable(JoinToken token, String reason) {
        return new EnrolmentRejected(token + " " + reason + ". Create another with headgate cluster token create.");
    }

    /** Admits a machine. A repetition with the same token changes nothing, and another token lets it rejoin. */
    EnrolmentState join(JoinToken presented, EnrolledMachine machine, Instant now) {
        Token token = verify(presented, tokens.get(presented.id()));
        if (now.getEpochSecond() >= token.expiresSeconds()) {
            throw unusable(presented, "expired at " + Instant.ofEpochSecond(token.expiresSeconds()));
        }
        if (token.storedSeconds() != null
                && token.storedSeconds() > now.plus(MAX_SKEW).getEpochSecond()) {
            throw EnrolmentRejected.here(presented + " is dated " + Instant.ofEpochSecond(token.storedSeconds())
                    + ", in the future. Correct the members' clocks, and create another token");
        }
        if (token.role() != machine.role()) {
            throw unusable(presented, "is for the role " + token.role() + ", not " + machine.role());
        }
        Entry known = machines.get(machine.name());
        if (known != null && known.machine().equals(machine) && known.token().equals(presented.id())) {
            return this;
        }
        if (token.usesLeft() == 0) {
            throw unusable(presented, "is used up");
        }
        var used = new Token(
                token.role(),
                token.secretHash(),
                token.expiresSeconds(),
                token.usesLeft() - 1,
                token.creator(),
                token.ca());
        return add(machine, presented.id()).withToken(presented.id(), used, now);
    }

    /** Admits a machine without checking a token. */
    EnrolmentState add(EnrolledMachine machine, String token) {
        if (removed.containsKey(machine.publicKey())) {
            throw new EnrolmentRejected("this machine was removed from the cluster. To join as a new one, move its"
                    + " node file and data directory, or a client's credentials, aside.");
        }
        for (Entry entry : machines.values()) {
            EnrolledMachine other = entry.machine();
            String shared = isSame(machine, other) ? null : sharedBy(machine, other);
            if (shared != null) {
                throw new EnrolmentRejected("the cluster already has the " + other.role() + " " + other.name()
                        + " with this " + shared + ". Repeat the options with which it joined, or to replace it, run"
                        + " headgate cluster remove " + other.name() + " first.");
            }
        }
        Entry known = machines.get(machine.name());
        return with(new Entry(machine, token, "", 0, known == null ? null : known.hosts()));
    }

    /** A machine that rejoins may have moved, unless the store's members know it by its address. */
    private static boolean isSame(EnrolledMachine one, EnrolledMachine other) {
        return one.name().equals(other.name())
                && one.publicKey().equals(other.publicKey())
                && one.role() == other.role()
                && (!one.role().votes()
                        || (one.peerUrl().equals(other.peerUrl())
                                && one.endpoint().equals(other.endpoint())));
    }

    /** Keeps the names by which the others already reach an adopted member. */
    EnrolmentState keepingHosts(String name, X509Certificate handMade) {
        Entry entry = required(name);
        return entry.machine().role().votes()
                ? with(new Entry(entry.machine(), entry.token(), entry.ca(), entry.expiresSeconds(), hostsOf(handMade)))
                : this;
    }

    private static List<String> hostsOf(X509Certificate certificate) {
        return Objects.requireNonNullElse(new CertificateText(certificate).sans(), List.<String>of()).stream()
                .filter(name -> name.startsWith(SanType.DNS.prefix()) || name.startsWith(SanType.IP.prefix()))
                .map(name -> name.substring(name.indexOf(':') + 1))
                .toList();
    }

    private static @Nullable String sharedBy(EnrolledMachine one, EnrolledMachine other) {
        if (one.name().equals(other.name())) {
            return "name";
        }
        if (one.publicKey().equals(other.publicKey())) {
            return "key";
        }
        return one.role().votes()
                        && other.role().votes()
                        && (one.peerUrl().equals(other.peerUrl())
                                || one.endpoint().equals(other.endpoint()))
                ? "address"
                : null;
    }

    private EnrolmentState with(Entry entry) {
        var next = new TreeMap<>(machines);
        next.put(entry.machine().name(), entry);
        return new EnrolmentState(trust, next, tokens, removed);
    }

    EnrolmentState withTrust(Trust next) {
        return new EnrolmentState(next, machines, tokens, removed);
    }

    EnrolmentState withAuthorities(List<ClusterCa> next) {
        return withTrust(new Trust(trust.lifetimeSeconds(), List.copyOf(next)));
    }

    EnrolmentState withToken(String id, Token token, Instant now) {
        var next = new TreeMap<>(tokens);
        next.values()
                .removeIf(old ->
                        old.expiresSeconds() < now.minus(KEPT_AFTER_EXPIRY).getEpochSecond());
        next.put(id, token.storedAt(now));
        return new EnrolmentState(trust, machines, next, removed);
    }

    EnrolmentState revoke(String id) {
        var next = new TreeMap<>(tokens);
        if (next.remove(id) == null) {
            throw new EnrolmentRejected("there is no such token. headgate cluster list shows their ids.");
        }
        return new EnrolmentState(trust, machines, next, removed);
    }

    Entry required(String name) {
        Entry entry = machines.get(name);
        if (entry == null) {
            throw new EnrolmentRejected("there is no machine " + name + ". headgate cluster list shows the names.");
        }
        return entry;
    }

    /** Removes a machine, and revokes the tokens that it knows: the one that it used, and those that it created. */
    EnrolmentState remove(String name) {
        Entry entry = required(name);
        var nextMachines = new TreeMap<>(machines);
        nextMachines.remove(name);
        var nextTokens = new TreeMap<>(tokens);
        nextTokens.remove(entry.token());
        nextTokens.values().removeIf(token -> token.creator().equals(name));
        var nextRemoved = new TreeMap<>(removed);
        nextRemoved.put(entry.machine().publicKey(), name);
        return new EnrolmentState(trust, nextMachines, nextTokens, nextRemoved)
                .withAuthorities(trust.authorities().stream()
                        .map(ca -> ca.withheldFrom(name))
                        .toList())
                .retiringIfUnused();
    }

    /** Records the certificate that a machine uses. The last one to leave the old CA completes a rotation. */
    EnrolmentState confirm(String name, String ca, Instant expiry) {
        Entry entry = required(name);
        return with(new Entry(entry.machine(), entry.token(), ca, expiry.getEpochSecond(), entry.hosts()))
                .retiringIfUnused();
    }

    private EnrolmentState retiringIfUnused() {
        return isRotating() && !isAdopting() && machines.values().stream().noneMatch(this::isBehind) ? retire() : this;
    }

    private boolean isBehind(Entry entry) {
        return !entry.ca().equals(newestCa().id());
    }

    /**
     * Stops trusting the old CA, and revokes the tokens that pin it. Machines that still use it must rejoin, which the
     * store's members must not need.
     */
    EnrolmentState retire() {
        for (Entry entry : machines.values()) {
            if (isRotating() && entry.machine().role().votes() && isBehind(entry)) {
                throw new EnrolmentRejected("the member " + entry.machine().name()
                        + " does not use the new CA yet. Wait for it, start it, or remove it.");
            }
        }
        ClusterCa ca = newestCa();
        var usable = new TreeMap<>(tokens);
        usable.values().removeIf(token -> isRotating() && !ca.id().equals(token.ca()));
        return new EnrolmentState(trust, machines, usable, removed).withAuthorities(List.of(ca));
    }

    /**
     * A certificate is renewed with three fifths of its time left, so that a machine may be off for that long. One that
     * is not valid yet was issued while a clock was ahead.
     */
    boolean needsRenewal(X509Certificate certificate, Instant now) {
        CertificateValidity validity = CertificateValidity.of(certificate);
        long totalMillis = Duration.between(validity.from(), validity.until()).toMillis();
        return !newestCa().hasIssued(certificate)
                || now.isBefore(validity.from())
                || Duration.between(now, validity.until()).toMillis() < totalMillis / 5 * 3;
    }
}
