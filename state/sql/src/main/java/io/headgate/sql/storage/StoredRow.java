package io.headgate.sql.storage;

import io.headgate.store.Bytes;
import org.jspecify.annotations.Nullable;

/** A row with its key and all its columns. */
@SuppressWarnings("ArrayRecordComponent") // Rows are arrays throughout the engine, and these are never compared.
public record StoredRow(Bytes id, @Nullable Object[] values, boolean isChangedByThisCommand) {}
