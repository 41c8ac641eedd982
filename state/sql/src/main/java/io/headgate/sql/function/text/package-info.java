/** Functions, operators and casts on text, bytea, bit strings and uuid. */
@NullMarked
package io.headgate.sql.function.text;

import org.jspecify.annotations.NullMarked;
