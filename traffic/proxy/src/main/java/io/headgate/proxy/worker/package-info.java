@NullMarked
package io.headgate.proxy.worker;

import org.jspecify.annotations.NullMarked;
