/** {@code headgate rollout}, and the options and output that staged rollouts add to {@code headgate apply}. */
@NullMarked
package io.headgate.cli.rollout;

import org.jspecify.annotations.NullMarked;
