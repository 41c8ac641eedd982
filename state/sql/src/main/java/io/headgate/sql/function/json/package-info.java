/**
 * Functions, operators and casts on {@code json} and {@code jsonb}, and the evaluation of {@code jsonpath}.
 *
 * <p>Functions that read a value work on {@link io.headgate.sql.value.json.JsonItem} and serve both types. Functions
 * that build one exist twice, because {@code json} shows the white space that each of PostgreSQL's builders writes.
 */
@NullMarked
package io.headgate.sql.function.json;

import org.jspecify.annotations.NullMarked;
