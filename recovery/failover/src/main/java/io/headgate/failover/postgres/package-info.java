@NullMarked
package io.headgate.failover.postgres;

import org.jspecify.annotations.NullMarked;
