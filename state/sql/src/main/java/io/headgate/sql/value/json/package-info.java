/** Values of the JSON types. */
@NullMarked
package io.headgate.sql.value.json;

import org.jspecify.annotations.NullMarked;
