/**
 * Zero-downtime restarts: a new process takes over the sockets of a running one, and no client notices.
 *
 * <p>The running process starts the new one and keeps serving. The new process ({@code HandoverClient}) connects over a
 * {@code HandoverLink} and receives every socket and the state that it needs to start. It serves as soon as it is
 * ready, and only then does the old process stop accepting. {@code HandoverStateMachine} defines this sequence and its
 * failure handling: if anything fails before the last step, the old process continues unchanged.
 *
 * <p>{@code InheritedSockets} holds the sockets on either side, and {@code SystemdNotifier} tells systemd which process
 * is the main one. Everything except {@code InheritedSockets.NONE} requires Linux.
 *
 * <h2>Design notes</h2>
 *
 * <p>Both processes share the same sockets for a while. Binding a second socket to the same address would lose the
 * connections that are queued on the first when it is closed.
 *
 * <p>Based on "Zero Downtime Release: Disruption-free Load Balancing of a Multi-Billion User Website" (Naseer et al.,
 * SIGCOMM 2020).
 */
@NullMarked
package io.headgate.handover;

import org.jspecify.annotations.NullMarked;
