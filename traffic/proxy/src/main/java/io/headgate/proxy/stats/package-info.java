@NullMarked
package io.headgate.proxy.stats;

import org.jspecify.annotations.NullMarked;
