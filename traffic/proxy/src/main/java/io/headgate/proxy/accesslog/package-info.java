@NullMarked
package io.headgate.proxy.accesslog;

import org.jspecify.annotations.NullMarked;
