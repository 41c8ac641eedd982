package io.headgate.delivery.manage;

import io.headgate.events.EventCommand;
import io.headgate.events.EventStore;
import io.headgate.events.SubscriptionEntry;
import io.headgate.events.SubscriptionProgress;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Reads and writes the secrets of the API's subscriptions, in an event store that no node uses yet. */
public final class SubscriptionTransfer {
    private SubscriptionTransfer() {}

    /** Seals the secrets that a standalone node has stored in plain text. */
    public static void seal(EventStore events, SecretSealer sealer) {
        var store = new BlockingEventStore(events);
        for (SubscriptionEntry entry : subscriptions(store)) {
            StoredSettings.of(entry)
                    .filter(stored -> stored.secrets().keyId().isEmpty())
                    .ifPresent(stored -> {
                        StoredSettings sealed = StoredSettings.seal(
                                entry.name(),
                                stored.settings(),
                                stored.unseal(entry.name(), SecretSealer.NONE),
                                sealer);
                        SubscriptionEntry _ = store.submit(new EventCommand.UpdateSubscription(
                                entry.id(), entry.version(), sealed.encode(), entry.pause()));
                    });
        }
    }

    /** Returns the ids of the sealing keys in use. */
    public static Set<String> keyIds(EventStore events) {
        return subscriptions(new BlockingEventStore(events)).stream()
                .flatMap(entry -> StoredSettings.of(entry).stream())
                .map(stored -> stored.secrets().keyId())
                .filter(id -> !id.isEmpty())
                .collect(Collectors.toSet());
    }

    private static List<SubscriptionEntry> subscriptions(BlockingEventStore store) {
        return store.progressFrom(0).map(SubscriptionProgress::subscription).toList();
    }
}
