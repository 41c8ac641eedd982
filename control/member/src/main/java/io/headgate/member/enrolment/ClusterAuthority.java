package io.headgate.member.enrolment;

import io.headgate.base.ErrorText;
import io.headgate.configuration.yaml.DurationBounds;
import io.headgate.member.enrolment.EnrolmentCall.Grant;
import io.headgate.member.enrolment.EnrolmentCall.SealingNeed;
import io.headgate.pki.CertificateText;
import io.headgate.pki.CertificateValidity;
import io.headgate.pki.SealedBox;
import io.headgate.replica.RunningMember;
import io.headgate.store.Member;
import io.headgate.store.auth.AuthState;
import java.io.IOException;
import java.nio.file.Files;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Carries out the changes of a cluster's enrolment on one member, for callers that are authorized. Thread-safe. */
public final class ClusterAuthority {
    public static final DurationBounds LIFETIMES = new DurationBounds(Duration.ofMinutes(1), Duration.ofDays(365));
    public static final DurationBounds TOKEN_TTLS = new DurationBounds(Duration.ofSeconds(1), Duration.ofDays(30));
    public static final int MAX_TOKEN_USES = 10_000;

    static final String REMOVED = "this machine was removed from the cluster";
    static final String NO_SEALING_KEYS = "no member has the sealing keys";

    private final SecureRandom random = new SecureRandom();
    private final Member member;
    private final EnrolmentRepository repository;
    private final MachineAccounts accounts;
    private final MachineCredentials credentials;
    private final OldCaConnections oldConnections;
    private final String self;
    private final PrivateKey key;

    ClusterAuthority(
            Member member,
            EnrolmentRepository repository,
            MachineCredentials credentials,
            String self,
            PrivateKey key) {
        this.member = member;
        this.repository = repository;
        this.credentials = credentials;
        this.self = self;
        this.key = key;
        accounts = new MachineAccounts(member);
        oldConnections = new OldCaConnections(self, credentials);
    }

    OldCaConnections oldConnections() {
        return oldConnections;
    }

    /**
     * Creates the CA and enables authentication, with this member as the first machine. In a store that was restored
     * from a backup, it first forgets the former machines, tokens and CAs. Idempotent.
     */
    public Grant found(EnrolledMachine founder, Duration lifetime) throws GeneralSecurityException {
        EnrolmentState before = repository.newest();
        if (!before.has(founder)) {
            before.machines().keySet().forEach(accounts::removeUser);
            repository.update(_ -> EnrolmentState.EMPTY);
        }
        requireUnusedName(repository.newest(), founder);
        accounts.enableAuthentication(random);
        repository.update(state -> state.trust().authorities().isEmpty()
                ? state.withTrust(new EnrolmentState.Trust(
                        lifetime.toSeconds(),
                        List.of(ClusterCa.generate(ClusterCa.newId(random), List.of(founder), null, now()))))
                : state);
        return enrol(founder);
    }

    /** Enrols a machine without a token, for a command that has this member's data directory. Idempotent. */
    public Grant enrol(EnrolledMachine machine) throws GeneralSecurityException {
        requireUnusedName(repository.newest(), machine);
        EnrolmentState after = repository.update(state -> state.add(machine, ""));
        accounts.add(machine);
        return grant(after, issue(after, machine), /* sealingKeys= */ null);
    }

    /**
     * Throws unless a machine could join, and returns the current state.
     *
     * @param presented the caller's certificate; a hand-made one proves that an existing name is the caller's
     */
    EnrolmentState check(JoinToken token, EnrolledMachine machine, @Nullable X509Certificate presented) {
        EnrolmentState state = repository.newest();
        var _ = state.join(token, machine, now());
        boolean isHandMade = presented != null && state.isHandMade(presented);
        String name = machine.name();
        if (presented == null
                || !isHandMade
                || name.equals(AuthState.ROOT)
                || !new CertificateText(presented).commonName().equals(name)) {
            requireUnusedName(state, machine);
        }
        if (!state.machines().containsKey(name)
                && !(isHandMade && machine.role().votes())
                && member.members().stream().anyMatch(each -> each.name().equals(name))) {
            throw new EnrolmentRejected(
                    name + " is a member of the store. Pass its node file with --file, or choose another --name.");
        }
        if (accounts.lacksMember(machine) && !RunningMember.canAddMember(member.members())) {
            throw new EnrolmentRejected(MachineAccounts.TOO_MANY);
        }
        return state;
    }

    private void requireUnusedName(EnrolmentState state, EnrolledMachine machine) {
        if (!state.machines().containsKey(machine.name()) && accounts.hasUser(machine.name())) {
            throw new EnrolmentRejected(machine.name() + " is a user of the store. Choose another --name.");
        }
    }

    Grant join(JoinToken token, EnrolledMachine machine, SealingNeed sealing, @Nullable X509Certificate presented)
            throws GeneralSecurityException {
        String sealingKeys = sealingKeysFor(machine, sealing, check(token, machine, presented));
        EnrolmentState after = repository.update(state -> {
            EnrolmentState joined = shareCa(state.join(token, machine, now()), machine);
            return presented != null && state.isHandMade(presented)
                    ? joined.keepingHosts(machine.name(), presented)
                    : joined;
        });
        accounts.add(machine);
        return grant(after, issue(after, machine), sealingKeys);
    }

    /** Returns null if the machine can do without them. A witness leaves the call to a member. */
    private @Nullable String sealingKeysFor(EnrolledMachine machine, SealingNeed need, EnrolmentState state)
            throws GeneralSecurityException {
        if (!machine.role().serves() || need == SealingNeed.NONE) {
            return null;
        }
        try {
            byte[] keys = Files.readAllBytes(credentials.sealingKeys());
            return SealedBox.seal(machine.key(), keys, MachineCredentials.SEALING_CONTEXT);
        } catch (IOException _) {
            List<String> holders = state.members().stream()
                    .filter(each -> each.role().serves() && !each.name().equals(machine.name()))
                    .map(EnrolledMachine::name)
                    .toList();
            if (holders.isEmpty() || holders.equals(List.of(self))) {
                if (need == SealingNeed.REQUIRED) {
                    throw new EnrolmentRejected(NO_SEALING_KEYS);
                }
                return null;
            }
            throw EnrolmentRejected.here(self + " does not have the sealing keys. Start or restart one of "
                    + String.join(", ", holders) + ", or remove those that are gone");
        }
    }

    private EnrolmentState shareCa(EnrolmentState state, EnrolledMachine machine) throws GeneralSecurityException {
        List<ClusterCa> shared = new ArrayList<>();
        for (ClusterCa ca : state.trust().authorities()) {
            shared.add(
                    machine.role().votes() && !ca.id().equals(ClusterCa.HAND_MADE)
                            ? ca.sharedWith(machine, ca.open(self, key))
                            : ca);
        }
        return state.withAuthorities(shared);
    }

    /** Returns the machine that has a certificate. It needs a quorum only if this member does not know it. */
    EnrolmentState.Entry identify(X509Certificate certificate) {
        EnrolmentState.Entry entry = repository.local().identify(certificate);
        return entry == null ? identifyNow(certificate) : entry;
    }

    /** Like {@link #identify}, after all acknowledged removals. */
    EnrolmentState.Entry identifyNow(X509Certificate certificate) {
        EnrolmentState state = repository.newest();
        EnrolmentState.Entry entry = state.identify(certificate);
        if (entry != null) {
            return entry;
        }
        throw state.removed().containsKey(EnrolledMachine.text(certificate.getPublicKey()))
                ? new EnrolmentRejected(REMOVED)
                : EnrolmentRejected.here("the cluster does not know this machine");
    }

    /**
     * Renews a certificate if that is due, also without a quorum. Its name, role and key are the stored ones.
     *
     * @param isRequested whether an operator has asked for it, without which a pipeline keeps its certificate
     */
    Grant renew(X509Certificate current, boolean isRequested) throws GeneralSecurityException {
        EnrolmentState.Entry entry = identify(current);
        EnrolmentState state = repository.local();
        ClusterCa ca = state.trust().authorities().stream()
                .filter(each -> each.hasIssued(current))
                .findAny()
                .orElseThrow(() -> EnrolmentRejected.here(self + " does not know the certificate's CA"));
        boolean mayRenew = isRequested || entry.machine().role() != MachineRole.PIPELINE;
        Optional<Instant> agreed = MachineAccounts.await(member.time());
        Instant now = agreed.orElseGet(Instant::now);
        if (mayRenew && state.needsRenewal(current, now)) {
            // Only a member that cannot connect with its certificate trusts its own clock.
            if (agreed.isEmpty()
                    && (!entry.machine().name().equals(self)
                            || CertificateValidity.of(current).contains(now))) {
                throw EnrolmentRejected.here(self + " has not compared its clock with another member's yet");
            }
            return grant(state, issue(state, entry.machine()), /* sealingKeys= */ null);
        }
        Instant expiry = current.getNotAfter().toInstant();
        if (member.leader() != 0
                && (!entry.ca().equals(ca.id()) || entry.expiresSeconds() != expiry.getEpochSecond())
                && ConfirmationPolicy.isKept(state, entry, CertificateValidity.of(current), isRequested, now)
                && !awaitsRestart(state, entry)) {
            state = repository.update(before -> before.confirm(entry.machine().name(), ca.id(), expiry));
        }
        return grant(state, /* chain= */ null, /* sealingKeys= */ null);
    }

    /** Returns the time of most members, so that one wrong clock dates nothing that other machines use. */
    private Instant now() {
        return MachineAccounts.await(member.time()).orElseGet(Instant::now);
    }

    /** kube-apiserver reads its CA file only when it starts, so new files alone do not change it over. */
    private boolean awaitsRestart(EnrolmentState state, EnrolmentState.Entry entry) {
        return entry.machine().role() == MachineRole.KUBERNETES
                && state.isRotating()
                && !state.isAdopting()
                && oldConnections.anywhere(state).contains(entry.machine().name());
    }

    String carryKey() throws GeneralSecurityException {
        return ClusterCa.carryKey(repository.local().newestCa().open(self, key));
    }

    private String issue(EnrolmentState state, EnrolledMachine machine) throws GeneralSecurityException {
        ClusterCa ca = state.newestCa();
        return ca.issue(
                ca.open(self, key),
                state.required(machine.name()),
                now(),
                Duration.ofSeconds(state.trust().lifetimeSeconds()));
    }

    static Grant grant(EnrolmentState state, @Nullable String chain, @Nullable String sealingKeys) {
        return new Grant(
                state.trust().authorities().stream().map(ClusterCa::certificate).collect(Collectors.joining()),
                chain,
                state.members().stream().map(EnrolledMachine::endpoint).toList(),
                sealingKeys);
    }

    public JoinToken createToken(EnrolmentCall.CreateToken call, String creator) {
        if (!TOKEN_TTLS.contains(Duration.ofSeconds(call.ttlSeconds()))
                || call.uses() < 1
                || call.uses() > MAX_TOKEN_USES) {
            throw new EnrolmentRejected(
                    "a token needs a --ttl of " + TOKEN_TTLS + ", and --uses of 1.." + MAX_TOKEN_USES);
        }
        if (call.role().isUnattended()) {
            requireUpgradedMembers(call.role());
        }
        ClusterCa ca = repository.newest().newestCa();
        var token = JoinToken.generate(call.role(), ClusterCa.pin(ca.certificate()), random);
        Instant now = now();
        var stored = new EnrolmentState.Token(
                call.role(),
                token.secretHash(),
                now.getEpochSecond() + call.ttlSeconds(),
                call.uses(),
                creator,
                ca.id());
        repository.update(state -> state.withToken(token.id(), stored, now));
        return token;
    }

    /** A member of release 0.4.0 would not admit such a machine, and would end a rotation without it. */
    private void requireUpgradedMembers(MachineRole role) {
        for (EnrolledMachine other : repository.local().members()) {
            try {
                if (!other.name().equals(self)) {
                    var _ = EnrolmentClient.of(credentials)
                            .call(List.of(other.endpoint()), new EnrolmentCall.ListOldCaClients());
                }
            } catch (IOException e) {
                if (ErrorText.of(e).contains(EnrolmentCall.UNSUPPORTED)) {
                    throw new EnrolmentRejected(
                            "the member " + other.name() + " does not know the role " + role + ". Upgrade it first.");
                }
            }
        }
    }

    ClusterInventory administer(EnrolmentCall.Administer call) {
        EnrolmentState after = switch (call) {
            case EnrolmentCall.Inspect _ -> repository.local();
            case EnrolmentCall.RevokeToken(var id) -> repository.update(state -> state.revoke(id));
            case EnrolmentCall.Remove(var name) -> remove(name);
            case EnrolmentCall.RotateCa _ -> repository.update(this::rotate);
            case EnrolmentCall.RetireCa _ -> retire();
        };
        return ClusterInventory.of(after, now());
    }

    private EnrolmentState retire() {
        EnrolmentState state = repository.local();
        if (state.isAdopting()) {
            ClusterAdoption.requireComplete(state, member.members(), credentials);
            addMissingAccounts();
            accounts.enableAuthentication(random);
        } else if (state.isRotating()) {
            requireNoneConnected(state);
        }
        return repository.update(EnrolmentState::retire);
    }

    /** Members are left to {@link EnrolmentState#retire}, which never ends a rotation without them. */
    private void requireNoneConnected(EnrolmentState state) {
        List<String> waiting = oldConnections.anywhere(state).stream()
                .flatMap(name -> Stream.ofNullable(state.machines().get(name)))
                .filter(entry -> !entry.ca().equals(state.newestCa().id()))
                .map(EnrolmentState.Entry::machine)
                .filter(machine -> !machine.role().votes())
                .map(EnrolledMachine::name)
                .toList();
        if (!waiting.isEmpty()) {
            throw new EnrolmentRejected("certificates from the old CA are still in use by " + String.join(", ", waiting)
                    + ", which would fail at their next connection. A node or a fencing agent renews within a minute;"
                    + " for the others, run headgate cluster renew there. Otherwise stop or remove them.");
        }
    }

    /** Adds the roles and users that {@link ClusterAdoption#begin} could not, because it ran outside the member. */
    void addMissingAccounts() {
        accounts.addRoles();
        repository.local().machines().values().stream()
                .map(EnrolmentState.Entry::machine)
                .filter(machine -> !accounts.hasUser(machine.name()))
                .forEach(accounts::add);
    }

    /** The record goes last, so that a removal that was interrupted can be repeated. */
    private EnrolmentState remove(String name) {
        EnrolmentState state = repository.local();
        EnrolledMachine machine = state.required(name).machine();
        if (name.equals(self)) {
            throw EnrolmentRejected.here("a member cannot remove itself; another one must be running");
        }
        accounts.remove(machine);
        return repository.update(before -> before.remove(name));
    }

    private EnrolmentState rotate(EnrolmentState state) throws GeneralSecurityException {
        if (state.isAdopting()) {
            throw new EnrolmentRejected("the cluster is being adopted. When all machines have"
                    + " joined, end that with headgate cluster rotate-ca --finish.");
        }
        ClusterCa old = state.newestCa();
        return state.isRotating()
                ? state
                : state.withAuthorities(List.of(
                        old,
                        ClusterCa.generate(ClusterCa.newId(random), state.members(), old.open(self, key), now())
                                .after(old)));
    }
}
