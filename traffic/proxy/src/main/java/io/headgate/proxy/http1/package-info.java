@NullMarked
package io.headgate.proxy.http1;

import org.jspecify.annotations.NullMarked;
