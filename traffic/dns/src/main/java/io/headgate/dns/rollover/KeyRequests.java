package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.rollover.KeyEntry.Origin;
import io.headgate.dns.rollover.WaitState.Participant;
import io.headgate.dns.wire.DnsName;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An operator's commands. Each returns the ring to store in place of the given one. A request can arrive while servers
 * still lag, so none withdraws a key that the parent may know or that signs cached data. Stateless.
 */
public final class KeyRequests {
    /** Bounds the DNSKEY response. A provider in the middle of two rollovers has four keys. */
    private static final int MAX_KEYS = 8;

    private KeyRequests() {}

    /** Requests a rollover, which starts once every node and name server serves the present key. */
    public static KeyRing roll(KeyRing ring) throws KeyRequestException {
        KeyState state = ring.state();
        requireSigned(state);
        if (state.phase() != KeyPhase.ACTIVE && state.phase() != KeyPhase.SIGNING) {
            throw new KeyRequestException(state.zone() + " is already changing to key "
                    + state.newest().key().tag() + ". Request another rollover when that one has finished.");
        }
        var draft = new KeyDraft(ring);
        draft.rollRequested = true;
        return draft.ring();
    }

    private static void requireSigned(KeyState state) throws KeyRequestException {
        if (state.phase() == KeyPhase.UNSIGNED) {
            throw new KeyRequestException(state.zone() + " is not signed.");
        }
        if (state.unsigning()) {
            throw new KeyRequestException(
                    state.zone() + " is being unsigned. To cancel that, run `headgate dnssec sign`.");
        }
    }

    /** Requests the removal of the DS records. The zone stays signed until they have expired. Idempotent. */
    public static KeyRing unsign(KeyRing ring) {
        var draft = new KeyDraft(ring);
        if (!draft.unsigning && draft.phase() != KeyPhase.UNSIGNED) {
            draft.unsigning = true;
            draft.nextGeneration();
        }
        return draft.ring();
    }

    /** Cancels unsigning, or signs an unsigned zone with a new key. Idempotent. */
    public static KeyRing sign(KeyRing ring, long nowEpochSecond, Supplier<SigningKey> generator) {
        var draft = new KeyDraft(ring);
        if (draft.phase() == KeyPhase.UNSIGNED) {
            draft.sign(nowEpochSecond, generator);
        } else if (draft.unsigning) {
            draft.unsigning = false;
            draft.nextGeneration();
        }
        return draft.ring();
    }

    /** Records that validators trust the newest key. That replaces its DS record only while the parent has none. */
    public static KeyRing confirmTrustAnchors(KeyRing ring) throws KeyRequestException {
        KeyState state = ring.state();
        requireSigned(state);
        if (state.phase() != KeyPhase.SWITCHING && state.phase() != KeyPhase.SHARING_DS) {
            throw new KeyRequestException(state.zone() + " is not waiting for a change of its trust anchors.");
        }
        var draft = new KeyDraft(ring);
        draft.anchorsConfirmed = true;
        return draft.ring();
    }

    /** Stops waiting for a node that has left and will not return with its local copy. */
    public static KeyRing forgetNode(KeyRing ring, String node) throws KeyRequestException {
        return withoutNodes(ring, known -> known.name().equals(node) && known.leftMillis() != WaitState.NEVER)
                .orElseThrow(() -> new KeyRequestException("node " + node + " is not among the nodes of "
                        + ring.state().zone() + " that have left."));
    }

    /**
     * Forgets a name under which no node will report again, whether or not a step has noticed its absence. Returns
     * empty if the ring does not have the name.
     */
    public static Optional<KeyRing> forgetFormerName(KeyRing ring, String name) {
        return withoutNodes(ring, known -> known.name().equals(name));
    }

    private static Optional<KeyRing> withoutNodes(KeyRing ring, Predicate<Participant> which) {
        var draft = new KeyDraft(ring);
        List<Participant> participants = new ArrayList<>(draft.waiting.participants());
        if (!participants.removeIf(known -> known.node() && which.test(known))) {
            return Optional.empty();
        }
        draft.waiting = draft.waiting.withParticipants(participants);
        return Optional.of(draft.ring());
    }

    /**
     * Starts moving a signed zone in. With private keys, Headgate signs as the previous provider does. With only public
     * keys, both providers publish each other's keys (RFC 6781, section 4.3.5). Public keys replace those of an earlier
     * import, whereas private keys are kept until the move has finished.
     *
     * @param ring null if the zone has none
     * @param settings apply only if it has none
     */
    public static KeyRing importKeys(
            @Nullable KeyRing ring,
            DnsName apex,
            RolloverSettings settings,
            List<ImportedKey> keys,
            long nowEpochSecond,
            Supplier<SigningKey> generator)
            throws KeyRequestException {
        if (ring != null && ring.state().unsigning()) {
            requireSigned(ring.state());
        }
        KeyDraft draft = ring == null ? new KeyDraft(apex, settings) : new KeyDraft(ring);
        KeyPhase phase = draft.phase();
        add(draft, keys, nowEpochSecond);
        boolean hasPrivateKeys = draft.keys.stream().anyMatch(key -> key.origin() == Origin.IMPORTED);
        assignUses(draft);
        if (phase == KeyPhase.UNSIGNED) {
            draft.generate(nowEpochSecond, generator);
        }
        if (phase == KeyPhase.UNSIGNED || phase == KeyPhase.SIGNING) {
            // The DS record of this key has not been offered, so nothing depends on it.
            draft.changeNewest(key -> key.publishing(!hasPrivateKeys).signingZone(!hasPrivateKeys));
        }
        if (draft.keys.size() > MAX_KEYS) {
            throw new KeyRequestException(apex + " would have " + draft.keys.size() + " keys (expected: at most "
                    + MAX_KEYS + "). Import only the keys that the previous provider publishes.");
        }
        draft.rollRequested = false;
        if (hasPrivateKeys || phase == KeyPhase.MOVING) {
            draft.enter(KeyPhase.MOVING, nowEpochSecond);
        } else {
            draft.enter(phase == KeyPhase.SHARING_DS ? phase : KeyPhase.SHARING_KEYS, nowEpochSecond);
        }
        return draft.ring();
    }

    private static void add(KeyDraft draft, List<ImportedKey> keys, long nowEpochSecond) throws KeyRequestException {
        List<DnsKey> own = draft.keys.stream()
                .filter(entry -> entry.origin() != Origin.FOREIGN)
                .map(KeyEntry::key)
                .toList();
        if (keys.stream().allMatch(imported -> own.contains(imported.key()))
                && draft.keys.stream().noneMatch(entry -> entry.origin() == Origin.IMPORTED)) {
            throw new KeyRequestException("there is no key of another provider to import.");
        }
        draft.keys.removeIf(entry -> entry.origin() == Origin.FOREIGN);
        for (ImportedKey imported : keys) {
            DnsKey key = imported.key();
            if (draft.keys.stream().anyMatch(entry -> entry.key().equals(key))) {
                continue;
            }
            if (draft.keys.stream()
                    .anyMatch(entry ->
                            entry.origin() == Origin.GENERATED && entry.key().tag() == key.tag())) {
                throw new KeyRequestException("key " + key.tag() + " has the same tag as Headgate's own key."
                        + " Run `headgate dnssec roll` or `headgate dnssec unsign`, and import it when that is done.");
            }
            SigningKey privateKey = imported.privateKey();
            if (privateKey != null) {
                draft.keep(privateKey);
            }
            draft.keys.addFirst(
                    KeyEntry.of(key, privateKey == null ? Origin.FOREIGN : Origin.IMPORTED, nowEpochSecond));
        }
    }

    /** Within each algorithm, a key-signing key signs the zone if there is no zone-signing key, and the reverse. */
    private static void assignUses(KeyDraft draft) throws KeyRequestException {
        List<KeyEntry> all = List.copyOf(draft.keys);
        for (int i = 0; i < all.size(); i++) {
            KeyEntry key = all.get(i);
            if (key.origin() != Origin.IMPORTED) {
                continue;
            }
            boolean entryPoint = key.flags() == DnsKey.SECURE_ENTRY_POINT;
            List<KeyEntry> partners = all.stream()
                    .filter(other -> other.origin() != Origin.GENERATED)
                    .filter(other -> other.algorithm() == key.algorithm() && other.flags() != key.flags())
                    .toList();
            boolean alone = partners.stream().noneMatch(other -> other.origin() == Origin.IMPORTED);
            if (alone && !entryPoint && !partners.isEmpty()) {
                throw new KeyRequestException("key " + partners.getFirst().key().tag()
                        + " signs the DNSKEY records, but its private key is missing."
                        + " Import that too, or import only public keys.");
            }
            draft.keys.set(
                    i,
                    key.signingKeys(key.signsKeys() || entryPoint || alone)
                            .signingZone(key.signsZone() || !entryPoint || alone));
        }
    }
}
