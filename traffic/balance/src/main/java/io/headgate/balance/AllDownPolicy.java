package io.headgate.balance;

/**
 * The behaviour of a pool when no endpoint that takes new work is available, or when all available ones have already
 * failed the request.
 */
public enum AllDownPolicy {
    /** Try them all the same, the better ones first: more often the check is wrong than every endpoint dead. */
    USE_ALL,
    /** Use none that is not available. With nobody available {@link Balancer#pick} answers {@link Balancer#NONE}. */
    REFUSE
}
