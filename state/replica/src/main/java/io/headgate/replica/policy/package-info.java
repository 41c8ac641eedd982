/**
 * A member's rules that need none of its replicated state: the route to each peer, whether enough disks have room, the
 * limits that follow from the heap, the pace of the scrub, the generations of the disks, the time of most members, and
 * how often a warning repeats. Nothing here does I/O.
 */
@NullMarked
package io.headgate.replica.policy;

import org.jspecify.annotations.NullMarked;
