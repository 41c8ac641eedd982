@NullMarked
package io.headgate.proxy.resolve;

import org.jspecify.annotations.NullMarked;
