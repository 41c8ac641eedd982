@NullMarked
package io.headgate.bench.dns;

import org.jspecify.annotations.NullMarked;
