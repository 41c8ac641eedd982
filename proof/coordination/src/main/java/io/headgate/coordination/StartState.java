package io.headgate.coordination;

import io.headgate.coordination.ReplicatedObject.Request;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A state that all replicas share after a serial run from the initial state. Immutable. */
public final class StartState<S> {
    /** One operation of the serial run. */
    public record Call<S>(int process, Request<S> request) {}

    private final S state;
    private final @Nullable StartState<S> previous;
    private final @Nullable Call<S> last;

    /** The last serial number of each process. */
    private final int[] serials;

    private StartState(S state, @Nullable StartState<S> previous, @Nullable Call<S> last, int[] serials) {
        this.state = state;
        this.previous = previous;
        this.last = last;
        this.serials = serials;
    }

    static <S> StartState<S> initial(S state) {
        return new StartState<>(state, null, null, new int[SearchBounds.MOST_PROCESSES]);
    }

    StartState<S> then(int process, Request<S> request, S next) {
        int[] counted = serials.clone();
        counted[process] += request.takesSerial() ? 1 : 0;
        return new StartState<>(next, this, new Call<>(process, request), counted);
    }

    /** Returns the serial number for the next request of a process. */
    int serialFor(int process, Request<S> request) {
        return request.takesSerial() ? serials[process] + 1 : 0;
    }

    boolean wasReachedBy(int process, Request<S> request) {
        return last != null && last.process() == process && last.request().equals(request);
    }

    /** Returns this state and those before it, latest first. */
    List<StartState<S>> latest(int most) {
        var states = new ArrayList<StartState<S>>();
        for (StartState<S> at = this; at != null && states.size() < most; at = at.previous) {
            states.add(at);
        }
        return states;
    }

    int lastSerial(int process) {
        return serials[process];
    }

    public S state() {
        return state;
    }

    /** Returns the run that leads here; empty for the initial state. */
    public List<Call<S>> calls() {
        var calls = new ArrayList<Call<S>>();
        for (StartState<S> at = this; at != null && at.last != null; at = at.previous) {
            calls.add(at.last);
        }
        Collections.reverse(calls);
        return calls;
    }
}
