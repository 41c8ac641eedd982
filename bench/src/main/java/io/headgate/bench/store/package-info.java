@NullMarked
package io.headgate.bench.store;

import org.jspecify.annotations.NullMarked;
