package io.headgate.events;

import java.util.List;

/**
 * The deliveries that are due.
 *
 * @param nextDueMillis the due time of the first delivery after these; {@link Long#MAX_VALUE} if there is none
 */
public record DuePage(List<WaitingDelivery> deliveries, long nextDueMillis) {}
