@NullMarked
package io.headgate.failover.patroni;

import org.jspecify.annotations.NullMarked;
