/** The records of a rollout, and their keys in the store. The manual of {@code io.headgate.rollout} has the layout. */
@NullMarked
package io.headgate.rollout.state;

import org.jspecify.annotations.NullMarked;
