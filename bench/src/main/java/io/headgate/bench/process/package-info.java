@NullMarked
package io.headgate.bench.process;

import org.jspecify.annotations.NullMarked;
