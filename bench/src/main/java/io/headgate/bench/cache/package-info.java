/** Compares the response cache with those of nginx and Varnish: CPU, memory, hit ratio and concurrent misses. */
@NullMarked
package io.headgate.bench.cache;

import org.jspecify.annotations.NullMarked;
