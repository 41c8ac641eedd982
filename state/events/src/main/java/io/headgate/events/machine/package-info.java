/** The event store's state machine. */
@NullMarked
package io.headgate.events.machine;

import org.jspecify.annotations.NullMarked;
