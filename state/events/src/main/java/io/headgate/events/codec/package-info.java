/**
 * The binary format of the event store's requests, results and stored rows.
 *
 * <p>{@code EventStoreCodec} encodes what goes into the replicated log and over gRPC. {@code DerivedCodec} derives the
 * format of a record from its components, and defines the encoding of each type.
 *
 * <h2>Design notes</h2>
 *
 * <p>The interface has about sixty records. Deriving their format keeps an encoder and its decoder from disagreeing,
 * but makes <b>the order and the types of a record's components part of the format</b>. {@code EventFormatTest} fails
 * when they change. To extend a released format, add a new command or query with a new tag.
 */
@NullMarked
package io.headgate.events.codec;

import org.jspecify.annotations.NullMarked;
