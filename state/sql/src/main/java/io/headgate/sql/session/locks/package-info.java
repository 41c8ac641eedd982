/**
 * Advisory locks. {@link io.headgate.sql.session.locks.AdvisoryLocks} counts a session's acquisitions, and publishes
 * one {@link io.headgate.sql.session.locks.LockClaim} per lock in a {@link
 * io.headgate.sql.session.locks.LockDirectory}.
 *
 * <p>With a store, a claim is a key under {@code /headgate/sql/l/} that is attached to the session's lease, so locks
 * hold across nodes and end when their node dies. Waiters poll, and are not served in order.
 */
@NullMarked
package io.headgate.sql.session.locks;

import org.jspecify.annotations.NullMarked;
