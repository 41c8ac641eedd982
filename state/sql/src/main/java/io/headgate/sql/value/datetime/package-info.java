/** Values of the date and time types. */
@NullMarked
package io.headgate.sql.value.datetime;

import org.jspecify.annotations.NullMarked;
