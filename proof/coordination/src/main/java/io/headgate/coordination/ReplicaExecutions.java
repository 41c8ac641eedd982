package io.headgate.coordination;

import io.headgate.coordination.ReplicaScenario.Merged;
import io.headgate.coordination.ReplicaScenario.Step;
import io.headgate.coordination.ReplicaScenario.Violation;
import io.headgate.coordination.ReplicatedObject.EvaluationFailure;
import io.headgate.coordination.ReplicatedObject.MergeOrder;
import io.headgate.coordination.ReplicatedObject.Request;
import io.headgate.coordination.ReplicatedObject.Update;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs one history of requests on the replicas of an object, in every way that its merge order allows. Used once.
 *
 * <p>A history fixes which updates each origin had applied, but not their order. An execution adds that order, and so
 * determines guards, results and updates. A history has no execution if a guard is false in every order.
 *
 * <p>The caller must have found every shorter history of the same start free of violations. This class therefore
 * examines only the states after all events, and knows that the commutative updates of any proper part converge.
 */
final class ReplicaExecutions<S> {
    private final ReplicatedObject<S> object;
    private final StartState<S> start;
    private final CausalHistory<Request<S>> history;
    private final int[] serials;

    /** The current execution, by event. */
    private final List<@Nullable Step<S>> steps;

    /** The order of the history, or the timestamp order of the current execution. */
    private int[] order;

    private @Nullable Violation<S> violation;

    ReplicaExecutions(ReplicatedObject<S> object, StartState<S> start, CausalHistory<Request<S>> history) {
        this.object = object;
        this.start = start;
        this.history = history;
        steps = new ArrayList<>(Collections.nCopies(history.size(), null));
        serials = new int[history.size()];
        order = new int[history.size()];
        for (int i = 0; i < history.size(); i++) {
            order[i] = i;
            serials[i] = request(i).takesSerial() ? nextSerial(history.event(i).process(), i) : 0;
        }
    }

    /** Returns the serial number that a process takes after the first {@code events} events. */
    int nextSerial(int process, int events) {
        int serial = start.lastSerial(process) + 1;
        for (int i = 0; i < events; i++) {
            serial += history.event(i).process() == process && request(i).takesSerial() ? 1 : 0;
        }
        return serial;
    }

    /** Returns the states that a replica can have after all events. */
    Set<S> mergedStates() {
        var states = new LinkedHashSet<S>();
        anyExecution(() -> {
            for (int[] merge : object.merge() == MergeOrder.ARRIVAL ? mergeOrders() : List.of(order)) {
                states.add(replay(start.state(), merge, history.all()));
            }
            return false;
        });
        return states;
    }

    /** Returns an execution that fails. */
    Optional<ReplicaScenario<S>> failure(ConsistencyModel promise) {
        try {
            anyExecution(() -> {
                violation = violation(promise);
                return violation != null;
            });
        } catch (EvaluationFailure e) {
            violation = new Violation.Undefined<>(e.problem());
        }
        if (violation == null) {
            return Optional.empty();
        }
        List<Step<S>> ran = Arrays.stream(listedOrder()).mapToObj(this::step).toList();
        return Optional.of(new ReplicaScenario<>(start, history, ran, violation));
    }

    /** Makes each execution the current one, until the test returns true. */
    private boolean anyExecution(BooleanSupplier test) {
        return switch (object.merge()) {
            case COMMUTATIVE -> issueInOrder() && test.getAsBoolean();
            case ARRIVAL -> anyArrivalFrom(0, test);
            case TIMESTAMP -> {
                for (int[] timestamps : causalOrders(history.all())) {
                    order = timestamps;
                    if (issueInOrder() && test.getAsBoolean()) {
                        yield true;
                    }
                }
                yield false;
            }
        };
    }

    private boolean issueInOrder() {
        for (int event : order) {
            if (!issue(event, replay(start.state(), order, history.event(event).known()))) {
                return false;
            }
        }
        return true;
    }

    /** A replica continues from its previous operation, and applies what has arrived since in any causal order. */
    private boolean anyArrivalFrom(int event, BooleanSupplier test) {
        if (event == history.size()) {
            return test.getAsBoolean();
        }
        long arrived = history.event(event).known();
        long own = arrived & history.by(history.event(event).process());
        S state = start.state();
        if (own != 0) {
            int previous = Long.SIZE - 1 - Long.numberOfLeadingZeros(own);
            state = Objects.requireNonNull(step(previous).after());
            arrived &= ~(history.event(previous).known() | own);
        }
        var states = new LinkedHashSet<S>();
        for (int[] arrival : causalOrders(arrived)) {
            states.add(replay(state, arrival, arrived));
        }
        for (S before : states) {
            if (issue(event, before) && anyArrivalFrom(event + 1, test)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether the guard holds. Records the step even if its evaluation fails, for the scenario. */
    private boolean issue(int event, S before) {
        Update<S> update = null;
        S after = null;
        try {
            update = decide(event, before);
            after = update == null ? null : update.apply(before);
            return update != null;
        } finally {
            steps.set(event, new Step<>(before, update, after));
        }
    }

    private @Nullable Update<S> decide(int event, S state) {
        return request(event).issue(state, history.event(event).process(), serials[event]);
    }

    private @Nullable Violation<S> violation(ConsistencyModel promise) {
        List<int[]> orders = mergeOrders();
        var states = new ArrayList<S>(orders.size());
        for (int[] merge : orders) {
            S state = replay(start.state(), merge, history.all());
            Optional<String> broken = object.brokenInvariant(state, history);
            if (broken.isPresent()) {
                return new Violation.BrokenInvariant<>(merged(merge, state), broken.get());
            }
            states.add(state);
        }
        boolean isSerial = promise == ConsistencyModel.LINEARIZABLE || promise == ConsistencyModel.SEQUENTIAL;
        if (isSerial && !isExplained(promise, 0, start.state())) {
            return firstDifference(merged(orders.getFirst(), states.getFirst()));
        }
        for (int i = 1; i < states.size() && object.merge() == MergeOrder.COMMUTATIVE; i++) {
            if (!states.get(i).equals(states.getFirst())) {
                return new Violation.Divergence<>(
                        merged(orders.getFirst(), states.getFirst()), merged(orders.get(i), states.get(i)));
            }
        }
        return null;
    }

    /** Returns orders that lead to every state that a replica can have after the current execution. */
    private List<int[]> mergeOrders() {
        return switch (object.merge()) {
            case TIMESTAMP -> List.of(order);
            case ARRIVAL -> causalOrders(history.all());
            case COMMUTATIVE -> oneOrderForEachLastEvent();
        };
    }

    /** All other events converge, so only the choice of the last one can matter. */
    private List<int[]> oneOrderForEachLastEvent() {
        long followed = 0;
        for (CausalEvent<?> event : history.events()) {
            followed |= event.known();
        }
        var orders = new ArrayList<int[]>();
        orders.add(order);
        for (int last = history.size() - 2; last >= 0; last--) {
            if ((followed >> last & 1) == 0) {
                int[] moved = order.clone();
                System.arraycopy(order, last + 1, moved, last, moved.length - last - 1);
                moved[moved.length - 1] = last;
                orders.add(moved);
            }
        }
        return orders;
    }

    /** Returns whether a single copy can accept the remaining requests, one at a time, with the same results. */
    private boolean isExplained(ConsistencyModel promise, long done, S state) {
        for (long left = history.all() & ~done; left != 0; left &= left - 1) {
            int next = Long.numberOfTrailingZeros(left);
            CausalEvent<?> event = history.event(next);
            long earlier = promise == ConsistencyModel.LINEARIZABLE
                    ? event.ended()
                    : event.known() & history.by(event.process());
            Update<S> serial = (earlier & ~done) == 0 ? decide(next, state) : null;
            if (serial != null
                    && serial.result().equals(update(next).result())
                    && isExplained(promise, done | 1L << next, serial.apply(state))) {
                return true;
            }
        }
        return done == history.all();
    }

    /** Every promise allows the order of the history, so an unexplained history differs somewhere in that order. */
    private Violation<S> firstDifference(Merged<S> merged) {
        S state = start.state();
        for (int event = 0; ; event++) {
            Update<S> serial = decide(event, state);
            if (serial == null || !serial.result().equals(update(event).result())) {
                return new Violation.UnexplainedResult<>(merged, event, serial);
            }
            state = serial.apply(state);
        }
    }

    private S replay(S from, int[] inOrder, long events) {
        S state = from;
        for (int event : inOrder) {
            if ((events >> event & 1) != 0) {
                state = update(event).apply(state);
            }
        }
        return state;
    }

    private List<int[]> causalOrders(long events) {
        var orders = new ArrayList<int[]>();
        addCausalOrders(events, new int[Long.bitCount(events)], orders);
        return orders;
    }

    private void addCausalOrders(long remaining, int[] begun, List<int[]> orders) {
        if (remaining == 0) {
            orders.add(begun.clone());
        }
        for (long left = remaining; left != 0; left &= left - 1) {
            int next = Long.numberOfTrailingZeros(left);
            if ((history.event(next).known() & remaining) == 0) {
                begun[begun.length - Long.bitCount(remaining)] = next;
                addCausalOrders(remaining & ~(1L << next), begun, orders);
            }
        }
    }

    private int[] listedOrder() {
        return Arrays.stream(order).sorted().toArray();
    }

    private Merged<S> merged(int[] inOrder, S state) {
        return new Merged<>(Arrays.stream(inOrder).boxed().toList(), state);
    }

    private Request<S> request(int event) {
        return history.event(event).operation();
    }

    private Step<S> step(int event) {
        return Objects.requireNonNull(steps.get(event));
    }

    private Update<S> update(int event) {
        return Objects.requireNonNull(step(event).update());
    }
}
