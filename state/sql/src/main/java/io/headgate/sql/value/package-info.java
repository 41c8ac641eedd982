/**
 * The contract between a data type and its Java values. The subpackages implement it for PostgreSQL's types, and know
 * nothing about statements or storage.
 *
 * <p>SQL's null is Java's {@code null}, and never reaches a {@link io.headgate.sql.value.ValueCodec}. Values are
 * immutable. {@link io.headgate.sql.type.Types} names the Java class of each type.
 */
@NullMarked
package io.headgate.sql.value;

import org.jspecify.annotations.NullMarked;
