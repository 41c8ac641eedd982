/** Measures what the web console costs a node. */
@NullMarked
package io.headgate.bench.console;

import org.jspecify.annotations.NullMarked;
