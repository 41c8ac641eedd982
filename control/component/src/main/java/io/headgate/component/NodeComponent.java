package io.headgate.component;

import io.headgate.admin.AdminRoute;
import io.headgate.configuration.filter.spi.FilterProvider;
import io.headgate.configuration.model.Configuration;
import io.headgate.fleet.leader.SingletonController;
import io.headgate.handover.HandoverClient;
import io.headgate.proxy.route.ProxySnapshot;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A subsystem of a running node, such as DNS or the SQL listener. {@code ServingNode} lists all components and calls
 * these methods in list order, except {@link #close}, which runs in reverse. Every method does nothing by default.
 *
 * <p>One thread at a time calls the lifecycle methods. Any thread except an event loop may call {@link #report} and the
 * admin routes. A component that is not configured must not start a thread or open a port.
 */
public interface NodeComponent extends AutoCloseable {
    /**
     * One component's part of a configuration change. The change applies to all components or to none:
     *
     * <pre>
     * prepare all -> beforeSwap all -> the proxy swaps -> afterSwap all -> commit all
     *      |               |                 |                  |
     *      +---------------+---- failure ----+------------------+-> abort all, in reverse
     * </pre>
     *
     * Most components need only {@link #commit} and {@link #abort}.
     */
    @FunctionalInterface
    interface Change {
        /** The change of a component that has nothing to do. */
        Change NONE = () -> {};

        /** Makes a change that clients can see and that must precede the proxy's. {@link #abort} must undo it. */
        default void beforeSwap() throws IOException {}

        /** Runs when the proxy serves the new configuration, before a starting node waits for its health checks. */
        default void afterSwap() {}

        /** Activates the change. Whatever can fail belongs in an earlier step. */
        void commit();

        /** Frees what was prepared and restores the previous state. Not called after {@link #commit} has returned. */
        default void abort() throws IOException {}
    }

    /**
     * Acquires what a configuration needs, such as ports and files, while the active one keeps serving.
     *
     * @param snapshot the compiled form of {@code next}
     * @throws IOException to reject the configuration; this component must then be unchanged
     */
    default Change prepare(Configuration next, ProxySnapshot snapshot) throws IOException {
        return Change.NONE;
    }

    /**
     * Like {@link #prepare}, when only the objects from a Kubernetes cluster differ from the active configuration. That
     * may happen many times per second.
     */
    default Change prepareOverlay(Configuration next, ProxySnapshot snapshot) throws IOException {
        return prepare(next, snapshot);
    }

    /** Like {@link #prepare}, when only the endpoints of pools differ from the active configuration. */
    default Change prepareEndpoints(Configuration next, ProxySnapshot snapshot) throws IOException {
        return Change.NONE;
    }

    /** Returns the providers of this component's HTTP filters. Called before the first {@link #prepare}. */
    default List<FilterProvider> filterProviders() {
        return List.of();
    }

    /** Returns the control loops that one node at a time runs for the fleet. Called once, and only in a fleet. */
    default List<SingletonController<?>> controllers() {
        return List.of();
    }

    /** Does periodic work. Called about twice per second while the node serves. */
    default void maintain() {}

    /** Adds this component's rows to the node's status, from which JSON, metrics and system tables are derived. */
    default void report(StatusRows status) {}

    /** Returns why balancers should send this node no clients although it serves, or null. Any thread. */
    default @Nullable String unreadyReason() {
        return null;
    }

    /**
     * Returns this component's routes of the admin API. They exist whether or not the component is configured. Until
     * all components have committed the node's first configuration, the node responds to them with 503.
     */
    default List<AdminRoute> adminRoutes() {
        return List.of();
    }

    /** Returns whether the admin routes use only the store, and so also work before the first configuration. */
    default boolean hasStoreRoutesOnly() {
        return false;
    }

    /** Handover, new process: receives the old process's sockets, before the first {@link #prepare}. */
    default void inherit(HandoverClient predecessor) {}

    /** Handover, old process: saves the state that the new process starts from. The handover may still fail. */
    default void saveForHandover() {}

    /** Handover, old process: returns secrets for {@link HandoverClient#takeKey}, which never reach a disk this way. */
    default Map<String, String> keysForHandover() {
        return Map.of();
    }

    /** Handover, old process: continues alone, because the handover has failed. */
    default void cancelHandover() {}

    /** Handover, old process: leaves all addresses to the new process. Work in flight continues until the drain. */
    default void release() {}

    /** Handover, new process: assumes the duties that only one process may have, after the old one has released. */
    default void takeOver() {}

    /** Stops accepting new work, without waiting. Called on all components before the node waits for any. */
    default void beginDrain() throws InterruptedException {}

    /**
     * Waits for work in flight, after the proxy's requests have ended.
     *
     * @return whether all of it ended within {@code timeout}
     */
    default boolean drain(Duration timeout) throws InterruptedException {
        return true;
    }

    /** Frees all resources. Also called if the node never served. The proxy is still open. */
    @Override
    default void close() {}
}
