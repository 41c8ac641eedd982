package io.headgate.handover;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The old process's state machine for a zero-downtime handover to a new process. Sans-I/O; one instance per attempt,
 * confined to one thread. Times are monotonic nanoseconds.
 *
 * <pre>
 *                                                         no member
 *                                                     ┌───────────────────┐
 *  STARTING ──Greeted──► PREPARING ──Serves──► PARTING ──HasAll──► LENDING ──HasMember──► OVER
 *      │                     │                    │                   │
 *      └─ Failed, Stopped, late or out of turn ───┴───────────────────┴──► FAILED: all is as before
 * </pre>
 *
 * <p>Up to OVER the old process serves whatever happens, since both have the sockets. While PREPARING its configuration
 * stays as it is, as the new process has its sockets by it. While PARTING, which takes milliseconds, it leaves
 * datagrams of UDP listeners unread: a client's session is in one process only. A member of the store changes hands
 * last, while LENDING, as one process at a time can have its folder.
 */
public final class HandoverStateMachine {
    /** A launcher may have to build the program first. */
    static final Duration START_PATIENCE = Duration.ofMinutes(10);

    /** A million names of DNS take a quarter of a minute to read. */
    static final Duration PREPARE_PATIENCE = Duration.ofMinutes(2);

    static final Duration PART_PATIENCE = Duration.ofSeconds(10);

    /** For a log of gigabytes. */
    static final Duration LEND_PATIENCE = Duration.ofMinutes(5);

    /** How far it has come. */
    public enum State {
        STARTING,
        PREPARING,
        PARTING,
        LENDING,
        OVER,
        FAILED
    }

    /** What happens. */
    public sealed interface Input {
        /** The new process is there, and speaks this format. */
        record Greeted(int format, long process) implements Input {}

        /** It accepts clients. */
        record Serves() implements Input {}

        /** It has the clients of UDP listeners. */
        record HasAll() implements Input {}

        /** It has opened the member of the store. */
        record HasMember() implements Input {}

        /** It has ended, or says why it does, or something could not be done. */
        record Failed(String why) implements Input {}

        /** This process is told to stop. */
        record Stopped() implements Input {}

        /** Time has passed. */
        record Tick() implements Input {}
    }

    /**
     * What is to be done, in this order. When one cannot be done the rest is left out, and {@link Input.Failed}
     * follows.
     */
    public sealed interface Effect {
        /** Start the new process. */
        record Start() implements Effect {}

        /** Let no other configuration come into force. */
        record HoldConfiguration() implements Effect {}

        /** Give the new process the sockets and what else it needs to begin with. */
        record GiveSockets() implements Effect {}

        /** Read no more datagrams of UDP listeners, and give the new process their clients. */
        record GiveSessions() implements Effect {}

        /** Give up leading the store, close the member, and tell the new process to open it. */
        record GiveMember() implements Effect {}

        /** The new process serves alone: leave every address, tell it so, and end. */
        record Leave(long process) implements Effect {}

        /** Read datagrams again. */
        record TakeSessionsBack() implements Effect {}

        /** Open the member again; the new process has ended. */
        record TakeMemberBack() implements Effect {}

        /** Configurations may come into force again. */
        record FreeConfiguration() implements Effect {}

        /** End the new process, if it has not ended. */
        record EndNewProcess() implements Effect {}

        /** It came to nothing. The last effect of all. */
        record GiveUp(String why) implements Effect {}
    }

    private final boolean hasMember;
    private State state = State.STARTING;
    /** The new process; 0 until it has greeted. */
    private long process;
    /** Until when the new process has to take the next step; has a meaning until the end. */
    private long deadlineNanos;

    /** @param hasMember whether the old process keeps a member of the store */
    public HandoverStateMachine(boolean hasMember) {
        this.hasMember = hasMember;
    }

    /** What begins a handover, at the first of all times. */
    public List<Effect> begin(long nowNanos) {
        deadlineNanos = nowNanos + START_PATIENCE.toNanos();
        return List.of(new Effect.Start());
    }

    /** Takes one input. After the end there is nothing to do. */
    public List<Effect> step(Input input, long nowNanos) {
        if (isOver()) {
            return List.of();
        }
        return switch (input) {
            case Input.Greeted(var format, var its) -> greeted(format, its, nowNanos);
            case Input.Serves() ->
                advance(State.PREPARING, State.PARTING, PART_PATIENCE, nowNanos, new Effect.GiveSessions());
            case Input.HasAll() ->
                hasMember
                        ? advance(State.PARTING, State.LENDING, LEND_PATIENCE, nowNanos, new Effect.GiveMember())
                        : advance(State.PARTING, State.OVER, Duration.ZERO, nowNanos, new Effect.Leave(process));
            case Input.HasMember() ->
                advance(State.LENDING, State.OVER, Duration.ZERO, nowNanos, new Effect.Leave(process));
            case Input.Failed(var why) -> fail(why);
            case Input.Stopped() -> fail("the old process received a stop signal");
            case Input.Tick() ->
                deadlineNanos - nowNanos > 0 ? List.of() : fail("the new process timed out while " + doing());
        };
    }

    private List<Effect> greeted(int format, long its, long nowNanos) {
        if (format != HandoverLink.FORMAT) {
            return fail("the new process uses handover format " + format + ", but this one uses format "
                    + HandoverLink.FORMAT + ". Stop this process and start the new one instead.");
        }
        process = its;
        return advance(
                State.STARTING,
                State.PREPARING,
                PREPARE_PATIENCE,
                nowNanos,
                new Effect.HoldConfiguration(),
                new Effect.GiveSockets());
    }

    private List<Effect> advance(State from, State to, Duration patience, long nowNanos, Effect... effects) {
        if (state != from) {
            return fail("the new process sent an unexpected message while " + doing());
        }
        state = to;
        deadlineNanos = nowNanos + patience.toNanos();
        return List.of(effects);
    }

    /** Undoes what was done. */
    private List<Effect> fail(String why) {
        List<Effect> effects = new ArrayList<>();
        if (state == State.PARTING || state == State.LENDING) {
            effects.add(new Effect.TakeSessionsBack());
        }
        effects.add(new Effect.EndNewProcess());
        if (state == State.LENDING) {
            effects.add(new Effect.TakeMemberBack());
        }
        if (state != State.STARTING) {
            effects.add(new Effect.FreeConfiguration());
        }
        effects.add(new Effect.GiveUp(why));
        state = State.FAILED;
        return List.copyOf(effects);
    }

    private String doing() {
        return switch (state) {
            case STARTING -> "starting";
            case PREPARING -> "preparing to serve";
            case PARTING -> "taking over the clients of UDP listeners";
            case LENDING -> "opening the store member";
            case OVER, FAILED -> "no handover was in progress";
        };
    }

    /** Whether it has ended, in whichever way. */
    public boolean isOver() {
        return state == State.OVER || state == State.FAILED;
    }

    /** How far it has come. */
    public State state() {
        return state;
    }
}
