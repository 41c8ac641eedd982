@NullMarked
package io.headgate.failover.fencing;

import org.jspecify.annotations.NullMarked;
