/** The top-level key {@code rollout}: the policy by which changes are staged and judged. */
@NullMarked
package io.headgate.configuration.rollout;

import org.jspecify.annotations.NullMarked;
