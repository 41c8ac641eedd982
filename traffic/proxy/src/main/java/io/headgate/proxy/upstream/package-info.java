@NullMarked
package io.headgate.proxy.upstream;

import org.jspecify.annotations.NullMarked;
