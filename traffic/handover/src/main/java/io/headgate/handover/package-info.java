/**
 * How a process takes the sockets of another over, so that no client notices.
 *
 * <p>Both have the same sockets for a while, not two that are bound to one address: what waits in the queue of a socket
 * that is closed would be lost. The running process starts the new one and goes on serving. The new one greets it over
 * a {@link HandoverLink} and gets every socket, and what else it needs to begin with. It serves when it is ready, and
 * only then the old one stops to accept. {@link HandoverStateMachine} is the order of that, and what happens when
 * something fails: before the last step the old process goes on as if nothing had been.
 *
 * <p>{@link InheritedSockets} are the sockets on either side, {@link SystemdNotifier} tells systemd which process
 * counts. All of it needs Linux, but for {@link InheritedSockets#NONE}.
 *
 * <p>After "Zero Downtime Release: Disruption-free Load Balancing of a Multi-Billion User Website" (Naseer et al.,
 * SIGCOMM 2020).
 */
@NullMarked
package io.headgate.handover;

import org.jspecify.annotations.NullMarked;
