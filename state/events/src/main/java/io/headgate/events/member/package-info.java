/**
 * The event store on a store member. {@link io.headgate.events.member.MemberEventStore} is the client in the member's
 * process, and {@link io.headgate.events.member.EventCall} carries its requests from other processes.
 *
 * <h2>Design notes</h2>
 *
 * Events share the member's log and page file, rather than having a Paxos group of their own. Membership changes,
 * checkpoints, state transfers and the repair of damage then cover them without further code, and one sync serves both.
 * The price is one queue for both, which is why a member admits only a few megabytes of appends at a time.
 *
 * <p>The log's time is logical, so the member that takes a command adds its wall clock to it.
 */
@NullMarked
package io.headgate.events.member;

import org.jspecify.annotations.NullMarked;
