package io.headgate.balance;

import java.time.Duration;

/** A load balancer event for the operator's event log: an ejection, a return, or the start or end of panic mode. */
public sealed interface BalanceEvent {

    /** The endpoint failed {@code consecutiveFailures} times in a row and is out of use for {@code duration}. */
    record Ejected(String id, int consecutiveFailures, Duration duration) implements BalanceEvent {}

    /**
     * The endpoint's ejection is over: its time was up, a check has passed since, or the pool shrank below what may be
     * ejected of it.
     */
    record Returned(String id) implements BalanceEvent {}

    /** Only {@code available} of {@code known} endpoints are left, so that others are used as well. */
    record PanicEntered(int available, int known) implements BalanceEvent {}

    /** Enough endpoints are available again. */
    record PanicLeft(int available, int known) implements BalanceEvent {}
}
