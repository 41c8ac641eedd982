@NullMarked
package io.headgate.failover.stores;

import org.jspecify.annotations.NullMarked;
