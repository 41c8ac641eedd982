/**
 * The statements that define schema objects. {@link io.headgate.sql.ddl.DdlExecutor} is the entry point.
 *
 * <p>A statement changes the transaction's catalog step by step through {@code SchemaEdit}, so later steps bind against
 * the results of earlier ones. If it fails, the session returns to its mark, which undoes all steps.
 *
 * <p>Dependencies are found by binding the stored text of views and expressions ({@code StoredTexts}). Text that cannot
 * be bound, which only an older release can have stored, depends on nothing.
 */
@NullMarked
package io.headgate.sql.ddl;

import org.jspecify.annotations.NullMarked;
