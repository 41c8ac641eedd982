/**
 * The text, CSV and binary formats of {@code COPY}. {@link io.headgate.sql.session.copy.CopyOptions} validates the
 * options, a {@link io.headgate.sql.session.copy.CopyDecoder} turns bytes into rows, and a {@link
 * io.headgate.sql.session.copy.CopyEncoder} rows into bytes. This package knows nothing about tables or transactions.
 */
@NullMarked
package io.headgate.sql.session.copy;

import org.jspecify.annotations.NullMarked;
