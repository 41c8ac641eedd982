/** Functions, operators and casts on arrays, rows and enums. */
@NullMarked
package io.headgate.sql.function.array;

import org.jspecify.annotations.NullMarked;
