/** Functions, operators and casts on dates, times and intervals. */
@NullMarked
package io.headgate.sql.function.datetime;

import org.jspecify.annotations.NullMarked;
