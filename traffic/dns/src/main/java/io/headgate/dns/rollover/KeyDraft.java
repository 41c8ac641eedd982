package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.rollover.WaitState.Participant;
import io.headgate.dns.wire.DnsName;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The next revision of a {@link KeyRing}, while a step or a request changes it. Confined to that call. */
final class KeyDraft {
    /** Stands for the servers that were in the NS records before the first check. It is never found, so it leaves. */
    static final String FORMER_SERVERS = "former name servers";

    /** A working generator fails this often with a probability far below 2^-500. */
    private static final int MAX_TAG_COLLISIONS = 64;

    private final String zone;
    private final long revision;
    private final Map<DnsKey, SigningKey> privateKeys = new HashMap<>();
    private long generation;
    private KeyPhase phase;
    private long phaseEpochSecond;

    final List<KeyEntry> keys;
    boolean unsigning;
    boolean rollRequested;
    boolean anchorsConfirmed;
    boolean enabled;
    RolloverSettings settings;
    WaitState waiting;

    KeyDraft(KeyRing ring) {
        KeyState state = ring.state();
        zone = state.zone();
        revision = state.revision() + 1;
        generation = state.generation();
        phase = state.phase();
        phaseEpochSecond = state.phaseEpochSecond();
        keys = new ArrayList<>(state.keys());
        unsigning = state.unsigning();
        rollRequested = state.rollRequested();
        anchorsConfirmed = state.anchorsConfirmed();
        enabled = state.enabled();
        settings = state.settings();
        waiting = state.waiting();
        ring.privateKeys().forEach(this::keep);
    }

    /** Starts from a zone that has never had keys. */
    KeyDraft(DnsName apex, RolloverSettings settings) {
        zone = apex.toString();
        revision = 1;
        phase = KeyPhase.UNSIGNED;
        keys = new ArrayList<>();
        enabled = true;
        this.settings = settings;
        waiting = WaitState.INITIAL;
    }

    KeyPhase phase() {
        return phase;
    }

    void keep(SigningKey key) {
        privateKeys.put(key.key(), key);
    }

    /** Makes the next step wait until every node and name server serves this draft. */
    void nextGeneration() {
        generation++;
        waiting = waiting.restarted();
    }

    void enter(KeyPhase next, long nowEpochSecond) {
        if (phase == KeyPhase.UNSIGNED) {
            // Zones are often signed right after a change of provider, while resolvers still use the old NS records.
            List<Participant> participants = new ArrayList<>(waiting.participants());
            participants.removeIf(known -> !known.node() && known.name().equals(FORMER_SERVERS));
            participants.add(new Participant(FORMER_SERVERS, /* node= */ false, /* current= */ false, WaitState.NEVER));
            waiting = waiting.withParticipants(participants);
        }
        phase = next;
        phaseEpochSecond = nowEpochSecond;
        anchorsConfirmed = false;
        nextGeneration();
    }

    /** Gives an unsigned zone its first key. */
    void sign(long nowEpochSecond, Supplier<SigningKey> generator) {
        generate(nowEpochSecond, generator);
        changeNewest(key -> key.signingZone(true));
        enter(KeyPhase.SIGNING, nowEpochSecond);
    }

    /** Adds a new key, which is published and signs the DNSKEY records. Its tag differs from all others. */
    void generate(long nowEpochSecond, Supplier<SigningKey> generator) {
        for (int attempt = 0; attempt < MAX_TAG_COLLISIONS; attempt++) {
            SigningKey key = generator.get();
            if (keys.stream().noneMatch(entry -> entry.key().tag() == key.tag())) {
                keep(key);
                keys.add(KeyEntry.of(key.key(), KeyEntry.Origin.GENERATED, nowEpochSecond)
                        .signingKeys(true));
                return;
            }
        }
        throw new IllegalStateException("the key generator returns only tags that " + zone + " already has");
    }

    void changeNewest(UnaryOperator<KeyEntry> change) {
        keys.add(change.apply(keys.removeLast()));
    }

    KeyState state() {
        return state(revision, waiting);
    }

    private KeyState state(long asRevision, WaitState asWaiting) {
        return new KeyState(
                KeyState.FORMAT,
                zone,
                asRevision,
                generation,
                phase,
                phaseEpochSecond,
                unsigning,
                rollRequested,
                anchorsConfirmed,
                enabled,
                settings,
                keys,
                asWaiting);
    }

    /** Returns whether more than the revision and the clock has changed. */
    boolean differsFrom(KeyState old) {
        WaitState then = old.waiting();
        return !old.equals(
                state(old.revision(), waiting.withClock(then.clockId(), then.monotonicMillis(), then.zoneMillis())));
    }

    KeyRing ring() {
        KeyState state = state();
        return new KeyRing(
                state,
                KeyRing.ownKeys(state).stream()
                        .map(key -> Objects.requireNonNull(privateKeys.get(key)))
                        .toList());
    }
}
