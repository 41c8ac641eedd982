/** Measures what a staged rollout costs a node, and how soon it reverts a harmful change. */
@NullMarked
package io.headgate.bench.rollout;

import org.jspecify.annotations.NullMarked;
