@NullMarked
package io.headgate.bench.sizes;

import org.jspecify.annotations.NullMarked;
