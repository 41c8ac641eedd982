@NullMarked
package io.headgate.failover.pgbouncer;

import org.jspecify.annotations.NullMarked;
