@NullMarked
package io.headgate.proxy.io;

import org.jspecify.annotations.NullMarked;
