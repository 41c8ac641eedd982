package io.headgate.component;

import io.headgate.base.Attempt;
import io.headgate.base.task.TaskSupervisor;
import io.headgate.component.NodeComponent.Change;
import io.headgate.telemetry.EventLog;
import io.headgate.telemetry.NodeEvent;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/**
 * The ordered list of a node's components, and the transaction that applies a configuration to all of them or to none.
 * One thread at a time changes it; any thread may iterate over it.
 */
public final class NodeComponents implements Iterable<NodeComponent>, AutoCloseable {
    private final List<NodeComponent> components = new CopyOnWriteArrayList<>();
    private final EventLog events;
    private final CountDownLatch started = new CountDownLatch(1);

    /** Prepares one component's part of a change. */
    @FunctionalInterface
    public interface Preparation {
        Change prepare(NodeComponent component) throws IOException;
    }

    /** The proxy's part of a change. */
    public interface ProxySwap {
        /** Rejects the change, after all components have prepared it, if the node no longer accepts changes. */
        void check() throws IOException;

        /** Serves the new configuration, or throws and changes nothing. */
        void swap() throws IOException;

        /** Serves the previous configuration again. */
        void restore() throws IOException;
    }

    /** @param events receives failures of a rollback */
    public NodeComponents(EventLog events) {
        this.events = events;
    }

    /** Appends a component, which {@link #close} will close, and returns it. */
    public <C extends NodeComponent> C add(C component) {
        components.add(component);
        return component;
    }

    @Override
    public Iterator<NodeComponent> iterator() {
        return List.copyOf(components).iterator();
    }

    /**
     * Runs the steps of {@link Change} on all components. Any failure until the first commit has returned rolls
     * everything back. A later one is a bug in a component, and aborts only the changes that are not yet committed.
     *
     * @throws IOException if a component or the proxy rejects the change; the previous configuration stays active
     */
    public void change(Preparation preparation, ProxySwap proxy) throws IOException {
        Deque<Change> pending = new ArrayDeque<>();
        boolean mustRestore = false;
        try {
            for (NodeComponent component : components) {
                pending.add(preparation.prepare(component));
            }
            proxy.check();
            for (Change change : pending) {
                change.beforeSwap();
            }
            mustRestore = true;
            proxy.swap();
            pending.forEach(Change::afterSwap);
            while (!pending.isEmpty()) {
                pending.getFirst().commit();
                pending.removeFirst();
                mustRestore = false;
            }
            started.countDown();
        } catch (RuntimeException | Error bug) {
            if (mustRestore) {
                undo(proxy::restore);
            }
            throw bug;
        } finally {
            pending.reversed().forEach(change -> undo(change::abort));
        }
    }

    /** Waits until all components have committed a first change, and returns whether they have. Any thread. */
    public boolean awaitStart(Duration timeout) throws InterruptedException {
        return started.await(timeout.toNanos(), TimeUnit.NANOSECONDS);
    }

    /** A step of a rollback that fails must not prevent the other steps, or hide the original failure. */
    private void undo(TaskSupervisor.Work step) {
        Attempt<Boolean> attempt = Attempt.at(() -> {
            step.run();
            return true;
        });
        if (attempt instanceof Attempt.Failed<Boolean>(var why)) {
            events.publish(NodeEvent.Kind.PROBLEM, "could not fully roll back a failed configuration change: " + why);
        }
    }

    /** Closes all components in reverse order, even if one of them throws. */
    @Override
    public void close() {
        closeFrom(0);
    }

    private void closeFrom(int index) {
        if (index < components.size()) {
            try (var _ = components.get(index)) {
                closeFrom(index + 1);
            }
        }
    }
}
