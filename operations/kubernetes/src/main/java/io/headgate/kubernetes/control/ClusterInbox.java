package io.headgate.kubernetes.control;

import io.headgate.kubernetes.client.Informer;
import io.headgate.kubernetes.client.InformerStatus;
import io.headgate.kubernetes.client.ObjectName;
import io.headgate.kubernetes.cluster.ObjectId;
import io.headgate.kubernetes.cluster.ObjectKey;
import io.headgate.kubernetes.cluster.ResourceKind;
import io.headgate.kubernetes.control.ControllerStatus.WatchState;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.node.ObjectNode;

/**
 * Collects the informers' changes until the controller takes them. It keeps only the latest version of each object, and
 * holds back the pages of a list until the list is complete. Thread-safe.
 */
final class ClusterInbox {
    private final EventLog events;
    private final Runnable onChange;
    private final Map<ResourceKind, KindListener> listeners = new EnumMap<>(ResourceKind.class);
    private final CountDownLatch unsynced = new CountDownLatch(ResourceKind.values().length);

    /** An empty value is a deletion. Guarded by this. */
    private Map<ObjectId, Optional<WatchedObject>> ready = new HashMap<>();

    /** @param onChange called on an informer's thread when there is something to take; must not block */
    ClusterInbox(EventLog events, Runnable onChange) {
        this.events = events;
        this.onChange = onChange;
        for (ResourceKind kind : ResourceKind.values()) {
            listeners.put(kind, new KindListener(kind));
        }
    }

    Informer.Listener listener(ResourceKind kind) {
        return Objects.requireNonNull(listeners.get(kind));
    }

    /** Waits until every kind has been listed completely, or has been found to be absent. */
    void awaitSync() throws InterruptedException {
        unsynced.await();
    }

    boolean isSynced() {
        return unsynced.getCount() == 0;
    }

    /** Removes and returns all changes. An empty value is a deletion. */
    synchronized Map<ObjectId, Optional<WatchedObject>> take() {
        Map<ObjectId, Optional<WatchedObject>> taken = ready;
        ready = new HashMap<>();
        return taken;
    }

    private synchronized void add(Map<ObjectId, Optional<WatchedObject>> changes) {
        ready.putAll(changes);
    }

    List<ControllerStatus.Watch> watches(Map<ResourceKind, Integer> objects) {
        return listeners.values().stream()
                .map(each -> new ControllerStatus.Watch(
                        each.kind, each.state, objects.getOrDefault(each.kind, 0), each.error))
                .toList();
    }

    /** Logs an outage once instead of once per kind. Each forbidden kind needs its own fix, and gets its own line. */
    private synchronized void setError(KindListener listener, @Nullable String error) {
        String before = listener.error;
        boolean wasFailing = isFailing();
        boolean isForbidden = error != null && isForbidden(error);
        String explained = isForbidden
                ? error + " Grant Headgate's service account list and watch on " + resource(listener.kind) + "."
                : error;
        listener.error = explained;
        if (error != null && (!wasFailing || (isForbidden && (before == null || !isForbidden(before))))) {
            events.publish(
                    NodeEvent.Kind.PROBLEM,
                    "cannot watch " + resource(listener.kind) + " ("
                            + (isSynced() ? "the last known objects stay active" : "this replica is not ready yet")
                            + "): " + explained);
        } else if (wasFailing && !isFailing()) {
            events.publish(NodeEvent.Kind.KUBERNETES, "all watches work again");
        }
    }

    private boolean isFailing() {
        return listeners.values().stream().anyMatch(each -> each.error != null);
    }

    private static boolean isForbidden(String error) {
        return error.contains("is forbidden");
    }

    private static String resource(ResourceKind kind) {
        return kind.group().isEmpty() ? kind.plural() : kind.plural() + "." + kind.group();
    }

    /** Confined to its informer's thread, except for the volatile fields. */
    private final class KindListener implements Informer.Listener {
        private final ResourceKind kind;
        private Map<ObjectId, Optional<WatchedObject>> staged = new HashMap<>();
        private boolean isListing = true;
        private boolean isSynced;
        private boolean isAbsent;
        private volatile WatchState state = WatchState.LISTING;
        private volatile @Nullable String error;

        KindListener(ResourceKind kind) {
            this.kind = kind;
        }

        @Override
        public void changed(List<ObjectNode> updated, List<ObjectName> deleted) {
            for (ObjectName name : deleted) {
                staged.put(new ObjectId(kind, new ObjectKey(name.namespace(), name.name())), Optional.empty());
            }
            for (ObjectNode json : updated) {
                WatchedObject watched = WatchedObject.of(kind, json);
                staged.put(watched.object().id(), Optional.of(watched));
            }
            release();
        }

        @Override
        public void statusChanged(InformerStatus status) {
            isListing = status.isListing();
            release();
            state = stateOf(status);
            setError(this, status.error());
            if (isSynced && isAbsent != status.isAbsent()) {
                events.publish(
                        NodeEvent.Kind.KUBERNETES,
                        "the cluster " + (status.isAbsent() ? "no longer serves " : "now serves ") + resource(kind));
            }
            isAbsent = status.isAbsent();
            if (!isSynced && status.isSynced() && !isListing) {
                isSynced = true;
                unsynced.countDown();
            }
        }

        private static WatchState stateOf(InformerStatus status) {
            if (status.error() != null) {
                return WatchState.FAILING;
            }
            if (status.isAbsent()) {
                return WatchState.ABSENT;
            }
            return status.isListing() ? WatchState.LISTING : WatchState.WATCHING;
        }

        private void release() {
            if (!isListing && !staged.isEmpty()) {
                add(staged);
                staged = new HashMap<>();
                onChange.run();
            }
        }
    }
}
