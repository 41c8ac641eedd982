package io.headgate.cache.store;

import io.headgate.cache.memory.CachedBody;
import java.util.ArrayList;
import java.util.List;

/** Lets readers wait for more of a body that is arriving. Guarded by {@code this}. */
public final class BodyProgress {
    public enum State {
        ARRIVING,
        COMPLETE,
        FAILED
    }

    private final CachedBody body;
    private List<Runnable> readers = new ArrayList<>();
    private volatile State state = State.ARRIVING;

    public BodyProgress(CachedBody body) {
        this.body = body;
    }

    public State state() {
        return state;
    }

    /**
     * Has {@code wake} called once, on the writer's thread, when more data or the end has arrived. Returns false
     * instead if the body is already longer than {@code position}, or has ended.
     */
    public synchronized boolean await(long position, Runnable wake) {
        if (state != State.ARRIVING || body.length() > position) {
            return false;
        }
        readers.add(wake);
        return true;
    }

    /** Wakes the readers. */
    public void advanced() {
        List<Runnable> woken;
        synchronized (this) {
            if (readers.isEmpty()) {
                return;
            }
            woken = readers;
            readers = new ArrayList<>();
        }
        woken.forEach(Runnable::run);
    }

    public void end(State last) {
        state = last;
        advanced();
    }
}
