/** Values of the character types, bytea and uuid. */
@NullMarked
package io.headgate.sql.value.text;

import org.jspecify.annotations.NullMarked;
