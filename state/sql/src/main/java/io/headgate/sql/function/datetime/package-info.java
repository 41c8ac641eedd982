/**
 * Functions, operators and casts on dates, times and intervals.
 *
 * <p>A function on timestamps is written once, with a time zone as its argument. {@code TimestampKind} supplies the
 * session's zone for {@code timestamptz}, and UTC for {@code timestamp}.
 *
 * <p>{@code to_char}, {@code to_date} and {@code to_timestamp} share {@code DateTimeTemplate}.
 */
@NullMarked
package io.headgate.sql.function.datetime;

import org.jspecify.annotations.NullMarked;
