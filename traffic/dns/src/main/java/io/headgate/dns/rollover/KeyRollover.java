package io.headgate.dns.rollover;

import io.headgate.dns.dnssec.DnsKey;
import io.headgate.dns.dnssec.SigningKey;
import io.headgate.dns.wire.DnsName;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves a zone's keys through the phases of {@link KeyPhase}. Stateless.
 *
 * <p>A rollover combines the double-signature method for the DNSKEY records with the pre-publication method for the
 * zone (RFC 7583, sections 3.3.1 and 3.2.1). The parent changes its DS records once, and answers keep a single
 * signature. A change of algorithm signs the zone twice, and follows the liberal approach of RFC 6781, section 4.1.4,
 * which RFC 6840, section 5.11, requires validators to accept.
 *
 * <pre>
 * phase       DNSKEY   signed by   zone signed by   CDS   then waits for
 * ACTIVE      A        A           A                A     the key's lifetime, or a request
 * PUBLISHING  A B      A B         A                      the TTL of DNSKEY
 * SWITCHING   A B      A B         B                B     DS B alone at the parent; the TTLs of DS and of the zone
 * ACTIVE      B        B           B                B
 * </pre>
 */
public final class KeyRollover {
    private static final int NO_WAIT = -1;

    /** A key that seems to be from further in the future was dated by a wrong clock, and would be replaced late. */
    private static final long MAX_SKEW_SECONDS = 86_400;

    private static final long MIN_CHECK_MILLIS = 500;
    private static final long MAX_BUSY_CHECK_MILLIS = 300_000;
    private static final long MAX_IDLE_CHECK_MILLIS = 3_600_000;

    private KeyRollover() {}

    /** Generates a combined P-256 key with the JDK's random source: the generator for production. */
    public static SigningKey generateKey() {
        return SigningKey.generate(DnsKey.SECURE_ENTRY_POINT);
    }

    /** Returns the first ring of a zone that has never had one. */
    public static KeyRing start(
            DnsName apex, RolloverSettings settings, long nowEpochSecond, Supplier<SigningKey> generator) {
        var draft = new KeyDraft(apex, settings);
        draft.sign(nowEpochSecond, generator);
        return draft.ring();
    }

    /**
     * Advances by at most one phase. A zone that was unsigned on request is signed again only when {@code configured}
     * changes from null to a value.
     *
     * @param view collected after {@code ring} was read, like {@code nodes}
     * @param configured null if the configuration does not enable signing, which does not stop signing or rollovers
     * @param time read after the observations
     */
    public static RolloverStep step(
            KeyRing ring,
            List<NodeKeyReport> nodes,
            DelegationView view,
            @Nullable RolloverSettings configured,
            RolloverTime time,
            Supplier<SigningKey> generator) {
        long now = time.epochSecond();
        var draft = new KeyDraft(ring);
        configure(draft, configured, now, generator);
        var evidence = new KeyEvidence(draft.state(), nodes, view);
        PhaseWait wait = waitOf(evidence, time);
        if (wait.isOver()) {
            draft.waiting = wait.finished();
            advance(draft, now, generator);
            evidence = new KeyEvidence(draft.state(), nodes, view);
            wait = waitOf(evidence, time);
        }
        draft.waiting = wait.continued();
        boolean changed = draft.differsFrom(ring.state()) || wait.needsCheckpoint();
        RolloverStatus status = new RolloverReport(evidence, wait, now).status();
        return new RolloverStep(changed ? draft.ring() : ring, changed, status, nextCheck(evidence, wait));
    }

    private static void configure(
            KeyDraft draft, @Nullable RolloverSettings configured, long now, Supplier<SigningKey> generator) {
        draft.waiting = draft.waiting.including(new CacheTtls(draft.settings.keyTtlSeconds(), 0, 0, 0));
        if (configured != null) {
            draft.settings = configured;
            if (!draft.enabled && draft.phase() == KeyPhase.UNSIGNED) {
                draft.sign(now, generator);
            }
        } else if (draft.settings.equals(RolloverSettings.UNSERVED)) {
            draft.settings = RolloverSettings.DEFAULT;
        }
        draft.enabled = configured != null;
        draft.keys.replaceAll(key -> key.createdEpochSecond() > now + MAX_SKEW_SECONDS ? key.createdAt(now) : key);
    }

    private static PhaseWait waitOf(KeyEvidence evidence, RolloverTime time) {
        KeyState state = evidence.state;
        boolean pending = state.unsigning()
                || switch (state.phase()) {
                    case UNSIGNED -> false;
                    case ACTIVE -> state.rollRequested() || isDue(evidence, time.epochSecond());
                    case SIGNING, PUBLISHING, SWITCHING, SHARING_KEYS, SHARING_DS, MOVING -> true;
                };
        return new PhaseWait(evidence, time, pending, ttls -> waitSeconds(state, ttls));
    }

    /** Without a DS record, validators may have the key as a trust anchor, so only a request replaces it. */
    private static boolean isDue(KeyEvidence evidence, long now) {
        KeyState state = evidence.state;
        return state.settings().lifetimeSeconds() > 0
                && now - state.newest().createdEpochSecond() >= state.settings().lifetimeSeconds()
                && evidence.view.parents().stream().anyMatch(evidence::hasNewest)
                && evidence.view.parents().stream().allMatch(evidence::hasNewest);
    }

    private static int waitSeconds(KeyState state, CacheTtls ttls) {
        int key = ttls.keySeconds();
        int zone = ttls.zoneSeconds();
        // A DS record may have existed between two checks. Parents rarely give it a longer TTL than the NS records.
        int ds = ttls.dsSeconds() > 0 ? ttls.dsSeconds() : ttls.delegationSeconds();
        if (state.unsigning()) {
            // The parent may read the earlier CDS records from a cache, and restore the DS record.
            return Math.max(ds, key);
        }
        return switch (state.phase()) {
            case SIGNING -> Math.max(zone, key); // unsigned answers, the denial of DNSKEY, and keys from before
            case PUBLISHING -> changesAlgorithm(state) ? Math.max(key, zone) : key;
            case SWITCHING -> Math.max(ds, zone);
            case SHARING_KEYS -> key;
            case SHARING_DS -> ds;
            case MOVING -> zone; // the zone may have been unsigned before the import
            case ACTIVE, UNSIGNED -> NO_WAIT;
        };
    }

    private static boolean changesAlgorithm(KeyState state) {
        return state.keys().stream()
                .anyMatch(key -> key.algorithm() != state.newest().algorithm());
    }

    private static void advance(KeyDraft draft, long now, Supplier<SigningKey> generator) {
        KeyPhase next = draft.unsigning
                ? removeAllKeys(draft)
                : switch (draft.phase()) {
                    case SIGNING -> KeyPhase.ACTIVE;
                    case ACTIVE -> addKey(draft, now, generator);
                    case PUBLISHING -> switchSigner(draft);
                    case SWITCHING -> removeOldKeys(draft);
                    case SHARING_KEYS -> KeyPhase.SHARING_DS;
                    case SHARING_DS -> KeyPhase.MOVING;
                    case MOVING -> publishNewest(draft);
                    case UNSIGNED -> throw new IllegalStateException("an unsigned zone has no next phase");
                };
        draft.enter(next, now);
    }

    private static KeyPhase addKey(KeyDraft draft, long now, Supplier<SigningKey> generator) {
        draft.rollRequested = false;
        draft.generate(now, generator);
        return publishNewest(draft);
    }

    /** Every algorithm in the DNSKEY records has to sign the zone (RFC 4035, section 2.2). */
    private static KeyPhase publishNewest(KeyDraft draft) {
        int algorithm = draft.keys.getLast().algorithm();
        boolean isNew = draft.keys.stream().noneMatch(key -> key.signsZone() && key.algorithm() == algorithm);
        draft.changeNewest(key -> key.publishing(true).signingZone(key.signsZone() || isNew));
        return KeyPhase.PUBLISHING;
    }

    private static KeyPhase switchSigner(KeyDraft draft) {
        int algorithm = draft.keys.getLast().algorithm();
        draft.keys.replaceAll(key -> key.signingZone(key.signsZone() && key.algorithm() != algorithm));
        draft.changeNewest(key -> key.signingZone(true));
        return KeyPhase.SWITCHING;
    }

    private static KeyPhase removeOldKeys(KeyDraft draft) {
        draft.keys.subList(0, draft.keys.size() - 1).clear();
        return KeyPhase.ACTIVE;
    }

    private static KeyPhase removeAllKeys(KeyDraft draft) {
        draft.keys.clear();
        draft.unsigning = false;
        draft.rollRequested = false;
        return KeyPhase.UNSIGNED;
    }

    private static Duration nextCheck(KeyEvidence evidence, PhaseWait wait) {
        long ttlMillis = evidence.state.settings().keyTtlSeconds() * 1_000L;
        boolean awaitsFirstDs = evidence.state.phase() == KeyPhase.ACTIVE
                && evidence.state.settings().hasParent()
                && !evidence.isSecure();
        long millis = wait.isPending() || awaitsFirstDs
                ? Math.min(ttlMillis / 12, MAX_BUSY_CHECK_MILLIS)
                : Math.min(ttlMillis, MAX_IDLE_CHECK_MILLIS);
        if (wait.nextEventMillis() > 0) {
            millis = Math.min(millis, wait.nextEventMillis());
        }
        return Duration.ofMillis(Math.max(millis, MIN_CHECK_MILLIS));
    }
}
