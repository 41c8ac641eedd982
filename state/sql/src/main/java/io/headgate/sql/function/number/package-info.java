/** Functions, operators and casts on numbers and booleans. */
@NullMarked
package io.headgate.sql.function.number;

import org.jspecify.annotations.NullMarked;
