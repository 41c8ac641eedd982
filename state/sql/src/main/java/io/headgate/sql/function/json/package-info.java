/** Functions, operators and casts on JSON. */
@NullMarked
package io.headgate.sql.function.json;

import org.jspecify.annotations.NullMarked;
