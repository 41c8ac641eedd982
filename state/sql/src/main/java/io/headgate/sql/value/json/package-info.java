/**
 * Values of the JSON types.
 *
 * <p>A {@code json} value is its text, which {@link io.headgate.sql.value.json.JsonText} takes apart on demand. A
 * {@code jsonb} value is a {@link io.headgate.sql.value.json.JsonbValue} tree. Both are {@link
 * io.headgate.sql.value.json.JsonItem}s, so that a function that only reads is written once.
 *
 * <p>A tree cannot be constructed beyond the limits on depth and size. Code that walks one may therefore recurse.
 */
@NullMarked
package io.headgate.sql.value.json;

import org.jspecify.annotations.NullMarked;
