/**
 * The formats of keys, rows, the catalog and schema jobs in the store. Nothing here reads or writes the store.
 *
 * <h2>Keys, below {@code /headgate/sql/}</h2>
 *
 * <p>A storage id has four bytes, and none is used twice.
 *
 * <ul>
 *   <li>{@code catalog}: all schema objects ({@code CatalogCodec}).
 *   <li>{@code t}, a table's storage id, and the primary key ({@code KeyEncoder}) or a hidden row number of eight
 *       bytes: a row ({@code RowCodec}).
 *   <li>{@code i}, an index's storage id, and its keys: an index entry ({@code IndexLayout}).
 *   <li>{@code s}, a sequence's storage id: the first value that no node has reserved, in decimal digits.
 *   <li>{@code e}, a sequence's storage id: the number of calls of {@code setval}, in decimal digits.
 *   <li>{@code w}, a storage id: a {@code SchemaJob}.
 *   <li>{@code b}, a storage id: the claim of a running bulk load, which is the letter {@code t} or {@code i}.
 *   <li>{@code f}: empty; written by a transaction that has locked more rows than it can write back.
 *   <li>{@code m}: the primary keys that the last transaction to change any has changed ({@code RowMoves}).
 *   <li>{@code x}, a table's storage id: empty; written by a transaction that has locked the table exclusively.
 *   <li>{@code n}: the next storage id for a bulk load, in decimal digits.
 * </ul>
 *
 * <h2>Versions</h2>
 *
 * <p>Format 1 of the catalog is written while older nodes run, and cannot express every definition. Format 2 is written
 * afterwards, and older nodes reject it, so they never meet the keys and values that only it refers to. Each index
 * keeps the key format with which it was built. The keys {@code m} and {@code x}, and the {@code Overlay} of a large
 * transaction, need format 3.
 */
@NullMarked
package io.headgate.sql.storage.format;

import org.jspecify.annotations.NullMarked;
