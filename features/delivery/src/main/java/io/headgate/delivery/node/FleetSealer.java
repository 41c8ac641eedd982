package io.headgate.delivery.node;

import io.headgate.component.NodeContext;
import io.headgate.component.config.NodeConfigWatcher;
import io.headgate.delivery.manage.SecretSealer;
import io.headgate.delivery.manage.SubscriptionAdmin;
import io.headgate.events.EventStoreRejection;
import io.headgate.fleet.SharedConfigSource;
import io.headgate.fleet.membership.NodeReport;
import io.headgate.fleet.secrets.SealingKeyChoice;
import io.headgate.fleet.secrets.SealingKeyRow;
import io.headgate.fleet.secrets.SealingKeyStatus;
import io.headgate.fleet.secrets.SealingKeys;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Seals signing secrets with the keys of {@code node.sealing-keys}, and moves them to a new key once every running node
 * has it. {@link SealingKeyChoice} selects the key, as it does for certificates. Thread-safe.
 */
final class FleetSealer implements SecretSealer {
    private final NodeConfigWatcher nodeFile;
    private final SharedConfigSource shared;

    /** As of the latest survey; null before the first. */
    private volatile @Nullable Map<String, Long> entriesByKey;

    /** Confined to the thread that calls {@link #haveKeysChanged}. */
    private @Nullable SealingKeys lastKeys;

    private FleetSealer(NodeConfigWatcher nodeFile, SharedConfigSource shared) {
        this.nodeFile = nodeFile;
        this.shared = shared;
        lastKeys = nodeFile.now().sealingKeys();
    }

    /** Returns null if the node's event store is private. */
    static @Nullable FleetSealer of(NodeContext context) {
        NodeConfigWatcher nodeFile = context.nodeFile();
        SharedConfigSource shared = context.shared();
        return nodeFile == null || shared == null || context.isRehearsal() ? null : new FleetSealer(nodeFile, shared);
    }

    @Override
    public Sealed seal(String secret, String context) {
        SealingKeys keys = keys();
        String keyId = choice(keys)
                .active()
                .orElseThrow(() -> unusable(keys.file()
                        + " has no sealing key that the other nodes have. Copy the file from another node."));
        return new KeySealer(keys, keyId).seal(secret, context);
    }

    @Override
    public String unseal(Sealed sealed, String context) {
        return new KeySealer(keys(), sealed.keyId()).unseal(sealed, context);
    }

    private SealingKeys keys() {
        SealingKeys keys = nodeFile.now().sealingKeys();
        if (keys == null) {
            throw unusable("the node file does not set node.sealing-keys, which encrypts signing secrets in the store."
                    + " Run headgate certs sealing-key FILE, copy the file to every node, and set node.sealing-keys:"
                    + " FILE.");
        }
        return keys;
    }

    private static EventStoreRejection unusable(String message) {
        return new EventStoreRejection(EventStoreRejection.Reason.UNSUPPORTED, message);
    }

    private SealingKeyChoice choice(@Nullable SealingKeys keys) {
        List<String> own = keys == null ? List.of() : keys.ids();
        Map<String, Set<String>> keysByNode = new HashMap<>();
        for (NodeReport node : shared.nodes()) {
            keysByNode.put(node.node(), Set.copyOf(Objects.requireNonNullElse(node.sealingKeys(), List.of())));
        }
        keysByNode.put(nodeFile.atStart().name(), Set.copyOf(own));
        return new SealingKeyChoice(own, Objects.requireNonNullElse(entriesByKey, Map.of()), keysByNode);
    }

    /** Returns whether the node has other keys than at the previous call. */
    boolean haveKeysChanged() {
        SealingKeys before = lastKeys;
        lastKeys = nodeFile.now().sealingKeys();
        return !Objects.equals(before, lastKeys);
    }

    /** Records which keys are in use. On the node that acts for the fleet, also reseals some secrets. Blocks. */
    void maintain(DeliverySurvey survey, SubscriptionAdmin subscriptions) {
        entriesByKey = survey.sealedByKey().entrySet().stream()
                .collect(Collectors.toMap(
                        Map.Entry::getKey, key -> key.getValue().count()));
        SealingKeyChoice choice = choice(nodeFile.now().sealingKeys());
        String active = choice.active().orElse(null);
        if (!survey.isByOldestSender() || active == null || !choice.missing().isEmpty()) {
            return;
        }
        survey.sealedByKey().forEach((keyId, secrets) -> {
            if (!keyId.equals(active)) {
                secrets.readable().forEach(subscriptions::reseal);
            }
        });
    }

    List<SealingKeyStatus> status() {
        // Before the first survey any key may be in use, so none may be shown as removable.
        boolean isKnown = entriesByKey != null;
        return choice(nodeFile.now().sealingKeys()).rows().stream()
                .map(key -> isKnown || key.state() != SealingKeyRow.State.REMOVABLE
                        ? key
                        : new SealingKeyRow(key.id(), SealingKeyRow.State.RETIRING, 0, key.missingOn()))
                .map(SealingKeyStatus::of)
                .toList();
    }
}
