@NullMarked
package io.headgate.proxy.message;

import org.jspecify.annotations.NullMarked;
