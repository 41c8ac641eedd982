@NullMarked
package io.headgate.proxy.http2;

import org.jspecify.annotations.NullMarked;
