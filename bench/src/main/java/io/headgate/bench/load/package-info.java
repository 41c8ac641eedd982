@NullMarked
package io.headgate.bench.load;

import org.jspecify.annotations.NullMarked;
