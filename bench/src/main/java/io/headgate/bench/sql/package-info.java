@NullMarked
package io.headgate.bench.sql;

import org.jspecify.annotations.NullMarked;
