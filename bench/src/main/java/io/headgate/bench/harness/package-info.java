@NullMarked
package io.headgate.bench.harness;

import org.jspecify.annotations.NullMarked;
