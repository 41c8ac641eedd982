/** Connects rollouts to a node's lifecycle and to what its operators see. */
@NullMarked
package io.headgate.rollout.node;

import org.jspecify.annotations.NullMarked;
