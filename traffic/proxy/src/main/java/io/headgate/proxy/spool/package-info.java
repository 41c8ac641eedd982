/**
 * Storage for buffered request and response bodies: in memory, then in temporary files. {@code BodySpool} holds one
 * body, {@code SpoolFile} does its file I/O off the event loop, and {@code SpoolStorage} has the node's budgets.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Bytes leave memory only after they have been written.</b> So a full or failing disk loses nothing: the spool
 *       just stops accepting more.
 *   <li><b>Requests and responses have separate budgets.</b> Otherwise slow downloads, which can continue without
 *       space, would take the space without which uploads are rejected.
 *   <li><b>A response's file is a ring.</b> If space were reused only once the file is empty, an endpoint would wait
 *       for a slow client to read a whole file, and would time out.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.spool;

import org.jspecify.annotations.NullMarked;
