package io.headgate.etcd.auth;

import io.grpc.ServerCall;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the events of a call until its handler has started. They are few, because only the handler requests messages.
 * Confined to the call's event loop.
 */
public final class DeferredCallListener<Q> extends ServerCall.Listener<Q> {
    private final Queue<Consumer<ServerCall.Listener<Q>>> held = new ArrayDeque<>();
    private ServerCall.@Nullable Listener<Q> handler;

    /** Delivers the held events, and all later ones, to the handler. */
    public void start(ServerCall.Listener<Q> started) {
        for (var event = held.poll(); event != null; event = held.poll()) {
            event.accept(started);
        }
        handler = started;
    }

    private void deliver(Consumer<ServerCall.Listener<Q>> event) {
        if (handler == null) {
            held.add(event);
        } else {
            event.accept(handler);
        }
    }

    @Override
    public void onMessage(Q message) {
        deliver(listener -> listener.onMessage(message));
    }

    @Override
    public void onHalfClose() {
        deliver(ServerCall.Listener::onHalfClose);
    }

    @Override
    public void onCancel() {
        deliver(ServerCall.Listener::onCancel);
    }

    @Override
    public void onComplete() {
        deliver(ServerCall.Listener::onComplete);
    }

    @Override
    public void onReady() {
        deliver(ServerCall.Listener::onReady);
    }
}
