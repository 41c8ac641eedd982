package io.headgate.fleet.tickets;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.headgate.fleet.config.HistoryCompactor;
import io.headgate.fleet.secrets.SealingKeys;
import io.headgate.fleet.secrets.Secret;
import io.headgate.fleet.store.RangeMirror;
import io.headgate.pki.SealedBox;
import io.headgate.store.Bytes;
import io.headgate.store.IsolationLevel;
import io.headgate.store.KeyRange;
import io.headgate.store.KeyValue;
import io.headgate.store.RefusedException;
import io.headgate.store.Store;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.MessageDigest;
import java.security.PublicKey;
import java.security.spec.X509EncodedKeySpec;
import java.time.Instant;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * One process's part in sharing ticket keys, for as long as it holds one lease. It either leads and answers the
 * requests of the others, or keeps a request of its own in the store. Blocks; confined to one thread.
 */
final class TicketKeyExchange implements AutoCloseable {
    private static final String ROOT = "/headgate/tickets/";
    private static final String REQUEST = ROOT + "request/";
    private static final String GRANT = ROOT + "grant/";

    static final Bytes LEADER = Bytes.of(ROOT + "leader");
    static final KeyRange REQUESTS = KeyRange.prefix(Bytes.of(REQUEST));

    /** A request is sealed once for each of the node's newest sealing keys, because the leader may lack some. */
    private static final int MAX_SEALING_KEYS = 4;

    private static final String NOTHING_RECEIVED = "-";

    private final Store store;
    private final String node;
    private final long lease;
    private final TicketKeySchedule schedule;
    private final HistoryCompactor compactor;
    private final RangeMirror<KeyValue> requests;

    /** Null while this process leads. */
    private @Nullable OwnRequest own;

    /** The digest of the last keys that a leader has granted. */
    private String received = NOTHING_RECEIVED;

    /** The start of the period in which they arrived. */
    private Instant receivedIn = Instant.MIN;

    /** The answered requests, each with the digest of the keys that it got. */
    private Map<KeyValue, String> answered = Map.of();

    /** The sealing keys with which this process has failed as the leader. */
    private List<String> resignedWith = List.of();

    private boolean isLeader;

    private record OwnRequest(KeyPair pair, List<String> sealingKeys, Bytes stored) {}

    private record Opened(String sealingKey, String text) {}

    TicketKeyExchange(Store store, String node, long lease, TicketKeySchedule schedule, HistoryCompactor compactor) {
        this.store = store;
        this.node = node;
        this.lease = lease;
        this.schedule = schedule;
        this.compactor = compactor;
        requests = new RangeMirror<>(store, REQUESTS, Function.identity());
    }

    /** Returns the store key at which the leader answers this process. */
    Bytes grantKey() {
        return keyOf(GRANT, lease);
    }

    private static Bytes keyOf(String prefix, long lease) {
        return Bytes.of(prefix + Long.toHexString(lease));
    }

    boolean isLeader() {
        return isLeader;
    }

    /** Makes the next {@link #sync} read the requests again, because one of them has changed. */
    void requestsChanged() {
        requests.invalidate();
    }

    /** Does whatever is due. */
    void sync(SealingKeys sealing) {
        try {
            receive(sealing);
            isLeader = elect(sealing) && lead(sealing);
            if (!isLeader) {
                requests.invalidate();
                request(sealing);
            }
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("every JDK has X25519 and SHA-256", e);
        }
    }

    private boolean elect(SealingKeys sealing) {
        Optional<KeyValue> leader = store.get(LEADER);
        if (leader.isPresent() || resignedWith.equals(sealing.ids())) {
            return leader.isPresent() && leader.get().lease() == lease;
        }
        return store.run(IsolationLevel.STRICT, transaction -> {
            Optional<KeyValue> faster = transaction.get(LEADER);
            if (faster.isEmpty()) {
                transaction.put(LEADER, Bytes.of(node), lease);
            }
            return faster.isEmpty() || faster.get().lease() == lease;
        });
    }

    private void receive(SealingKeys sealing) throws GeneralSecurityException {
        OwnRequest asked = own;
        if (asked == null) {
            return;
        }
        String context = grantContext(encode(asked.pair().getPublic()));
        Opened box = store.get(grantKey())
                .map(grant -> unseal(sealing, grant.value(), context))
                .orElse(null);
        if (box != null) {
            // From here on, nothing can open this grant, nor its copies in backups.
            own = null;
            String keys = new String(SealedBox.open(asked.pair().getPrivate(), box.text(), context), UTF_8);
            receivedIn = schedule.rotatedAt();
            schedule.adopt(keys);
            received = digest(keys);
        }
    }

    private void request(SealingKeys sealing) throws GeneralSecurityException {
        if (!received.equals(NOTHING_RECEIVED)
                && !schedule.isShared()
                && !schedule.rotatedAt().equals(receivedIn)) {
            // The schedule has discarded the keys because the clock was wrong, and that may be corrected now.
            received = NOTHING_RECEIVED;
            own = null;
        }
        Bytes key = keyOf(REQUEST, lease);
        OwnRequest asked = own;
        // A restored store may have lost the request.
        if (asked != null
                && asked.sealingKeys().equals(sealing.ids())
                && store.get(key).map(KeyValue::value).equals(Optional.of(asked.stored()))) {
            return;
        }
        KeyPair pair = KeyPairGenerator.getInstance("X25519").generateKeyPair();
        Bytes value = seal(
                sealing,
                sealing.ids().reversed().stream().limit(MAX_SEALING_KEYS).toList(),
                encode(pair.getPublic()) + " " + received,
                key.text());
        own = new OwnRequest(pair, sealing.ids(), value);
        store.put(key, value, lease);
    }

    /** Answers the requests that lack the current keys. Returns false if this process has resigned. */
    private boolean lead(SealingKeys sealing) throws GeneralSecurityException {
        if (!isLeader) {
            own = null;
            store.delete(KeyRange.of(keyOf(REQUEST, lease)));
            requests.invalidate();
        }
        String keys = schedule.share();
        String digest = digest(keys);
        Map<KeyValue, String> answers = new HashMap<>();
        List<KeyValue> all = requests.poll();
        for (KeyValue request : all) {
            Opened opened = unseal(sealing, request.value(), request.key().text());
            String[] words = opened == null ? new String[0] : opened.text().split(" ", -1);
            if (opened != null && words.length >= 2) {
                if (!words[1].equals(digest) && !digest.equals(answered.get(request))) {
                    grant(sealing, opened.sealingKey(), request, words[0], keys);
                }
                answers.put(request, digest);
            }
        }
        answered = answers;
        // One node with a wrong file of sealing keys must not keep all others from sharing.
        if (all.size() - answers.size() > answers.size() + 1) {
            resignedWith = sealing.ids();
            schedule.unshare();
            store.delete(KeyRange.of(LEADER));
            return false;
        }
        return true;
    }

    private void grant(SealingKeys sealing, String sealingKey, KeyValue request, String publicKey, String keys)
            throws GeneralSecurityException {
        PublicKey recipient = KeyFactory.getInstance("X25519")
                .generatePublic(new X509EncodedKeySpec(Base64.getDecoder().decode(publicKey)));
        String context = grantContext(publicKey);
        Bytes value =
                seal(sealing, List.of(sealingKey), SealedBox.seal(recipient, keys.getBytes(UTF_8), context), context);
        try {
            store.put(keyOf(GRANT, request.lease()), value, request.lease());
            compactor.written((long) value.size() + request.value().size());
        } catch (RefusedException refused) {
            // The lease ends with the process that has asked.
            if (store.get(request.key()).isPresent()) {
                throw refused;
            }
        }
    }

    /** Names the public key, so that an earlier grant cannot be replayed. */
    private static String grantContext(String publicKey) {
        return GRANT + publicKey;
    }

    private static Bytes seal(SealingKeys sealing, List<String> ids, String text, String context) {
        return Bytes.of(ids.stream()
                .map(id ->
                        id + " " + sealing.seal(id, new Secret(text), context).data())
                .collect(Collectors.joining("\n")));
    }

    /** Opens the first line whose sealing key is here. Returns null if there is none, or if the value is forged. */
    private static @Nullable Opened unseal(SealingKeys sealing, Bytes value, String context) {
        for (String line : value.text().split("\n", -1)) {
            String[] words = line.split(" ", 2);
            Optional<Secret> text = words.length < 2
                    ? Optional.empty()
                    : sealing.unseal(new SealingKeys.Sealed(words[0], words[1]), context);
            if (text.isPresent()) {
                return new Opened(words[0], text.get().pem());
            }
        }
        return null;
    }

    private static String encode(PublicKey key) {
        return Base64.getEncoder().encodeToString(key.getEncoded());
    }

    private static String digest(String keys) throws GeneralSecurityException {
        return Base64.getEncoder()
                .encodeToString(MessageDigest.getInstance("SHA-256").digest(keys.getBytes(UTF_8)));
    }

    @Override
    public void close() {
        requests.close();
    }
}
