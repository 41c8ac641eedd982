@NullMarked
package io.headgate.proxy.l4;

import org.jspecify.annotations.NullMarked;
