/** Values of boolean, the numeric types and object identifiers. */
@NullMarked
package io.headgate.sql.value.number;

import org.jspecify.annotations.NullMarked;
