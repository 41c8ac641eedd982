@NullMarked
package io.headgate.proxy.exchange;

import org.jspecify.annotations.NullMarked;
