/** Keeps the lock table at the leader, and forwards other members' calls to it. See docs/internals/locks.md. */
@NullMarked
package io.headgate.replica.lock;

import org.jspecify.annotations.NullMarked;
