package io.headgate.process;

import java.time.Duration;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * The queue of commands for a running process, from signals, the store or a successor. Any thread may add one. The main
 * thread does nothing but take them in order, so that it is always available for a stop.
 */
public final class ControlQueue {
    public enum Order {
        RELOAD,
        /** The configuration that nodes share has changed. */
        FOLLOW,
        /** Pools have other endpoints. */
        REFILL,
        /** The member of the store that this node is cannot go on. */
        CLOSE_MEMBER,
        /** The warm-up that readiness waits for has ended. */
        READY,
        /** Another process serves. */
        LEAVE,
        STOP
    }

    private final BlockingQueue<Order> waiting = new LinkedBlockingQueue<>();

    /** Does not wait. */
    public void give(Order order) {
        waiting.add(order);
    }

    /** From now on SIGTERM and SIGINT stop the process, and SIGHUP has it read its files again. */
    public void takeSignals() {
        Signals.on("TERM", () -> give(Order.STOP));
        Signals.on("INT", () -> give(Order.STOP));
        Signals.on("HUP", () -> give(Order.RELOAD));
    }

    public Order take() throws InterruptedException {
        return waiting.take();
    }

    /** Waits at most {@code patience} for {@link Order#STOP}, and passes all other commands to {@code others}. */
    public void awaitStop(Duration patience, Consumer<Order> others) throws InterruptedException {
        long endNanos = System.nanoTime() + patience.toNanos();
        while (true) {
            Order next = waiting.poll(endNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
            if (next == null || next == Order.STOP) {
                return;
            }
            others.accept(next);
        }
    }
}
