/**
 * Values of the character types, bytea, bit strings and uuid, as in a UTF8 database with locale C or C.UTF-8.
 *
 * <p>Text is a {@link String} without NUL or unpaired surrogates. Bytes from outside become text through {@link
 * io.headgate.sql.value.text.Utf8Text}, which enforces that. Lengths, positions and order are those of code points, not
 * of UTF-16 units: see {@link io.headgate.sql.value.text.CodePoints}.
 */
@NullMarked
package io.headgate.sql.value.text;

import org.jspecify.annotations.NullMarked;
