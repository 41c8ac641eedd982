package io.headgate.admin;

import static io.headgate.telemetry.EventLog.fields;
import static java.util.Map.entry;

import io.headgate.configuration.model.AdminConfig;
import io.headgate.configuration.read.TakenAddresses;
import io.headgate.handover.BoundSockets;
import io.headgate.telemetry.Event;
import io.headgate.telemetry.EventLog;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Where a process answers its operators, which may be another place from one configuration to the next. Confined to one
 * thread at a time.
 *
 * <p>The order of a change: {@link #prepare}, then whatever else may fail, then {@link Move#commit}.
 */
public final class AdminPlace implements AutoCloseable, AdminEndpoint {
    private final Supplier<List<AdminRoute>> routes;
    private final String first;
    private final EventLog events;

    /** Used before an address is bound. */
    private BoundSockets handedOver = BoundSockets.NONE;

    /** Null while it answers nowhere. */
    private @Nullable AdminServer server;

    /**
     * @param routes called whenever an address is bound
     * @param first the path to log with the address
     */
    public AdminPlace(Supplier<List<AdminRoute>> routes, String first, EventLog events) {
        this.routes = routes;
        this.first = first;
        this.events = events;
    }

    /** Goes on where another process has answered, whose sockets these are. */
    public void succeed(BoundSockets sockets) {
        handedOver = sockets;
    }

    /** What answers; null for nothing. */
    public @Nullable AdminServer server() {
        return server;
    }

    /**
     * Takes the address that is wanted, without answering there and without leaving the one before.
     *
     * @param wanted null: none
     * @throws IOException if the address cannot be had, or a file not be read; nothing has changed
     */
    public Move prepare(@Nullable AdminConfig wanted) throws IOException {
        AdminServer current = server;
        if (wanted == null) {
            return new Move(null, AdminPlace::stay);
        }
        if (current != null && current.fits(wanted)) {
            return new Move(current, () -> current.configure(wanted));
        }
        return new Move(
                AdminServer.bind(wanted, handedOver, AdminIndex.before(routes.get()), events), AdminPlace::stay);
    }

    /** There is nothing to configure. */
    private static void stay() {}

    /** A change on its way. Closing it without {@link #commit} gives a new address back. */
    public final class Move implements AutoCloseable {
        private final @Nullable AdminServer next;
        private final Runnable configure;
        private boolean committed;

        private Move(@Nullable AdminServer next, Runnable configure) {
            this.next = next;
            this.configure = configure;
        }

        /** Answers there, and no longer where it did before. */
        public void commit() {
            committed = true;
            configure.run();
            moveTo(next);
        }

        @Override
        public void close() {
            if (!committed && next != null && next != server) {
                next.close();
            }
        }
    }

    @Override
    public void become(@Nullable AdminConfig wanted) throws IOException {
        try (Move move = prepare(wanted)) {
            move.commit();
        }
    }

    private void moveTo(@Nullable AdminServer next) {
        AdminServer before = server;
        if (next == before) {
            return;
        }
        server = next;
        if (next == null) {
            events.publish(Event.Kind.ADMIN, "off");
        } else {
            next.start();
            events.publish(
                    Event.Kind.ADMIN,
                    next.url() + first,
                    fields(entry("address", TakenAddresses.shown(next.address()))));
        }
        if (before != null) {
            if (next != null) {
                next.tellTokens(before.config());
            }
            before.close();
        }
    }

    /** Leaves the address to another process. */
    public void leave() {
        AdminServer current = server;
        server = null;
        if (current != null) {
            current.leave();
        }
    }

    @Override
    public void close() {
        AdminServer current = server;
        server = null;
        if (current != null) {
            current.close();
        }
    }
}
