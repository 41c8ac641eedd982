/** Benchmarks of a proxy that has just started or taken over, while Java still compiles it. */
@NullMarked
package io.headgate.bench.cold;

import org.jspecify.annotations.NullMarked;
