@NullMarked
package io.headgate.bench.proxy;

import org.jspecify.annotations.NullMarked;
