/**
 * The keys of the response cache, and its bodies outside the Java heap.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>A large body has a memory file of its own.</b> {@code sendfile} then sends it without a copy. Sockets refer
 *       to its pages until the client has acknowledged them, so pages must never be reused for another body. That rules
 *       out one file with an allocator inside.
 *   <li><b>A small body comes from {@code malloc}.</b> Netty's pools and the JDK's direct buffers count towards the
 *       limit that connections need, and closing a shared {@code Arena} stops every thread.
 *   <li><b>Readers copy.</b> No buffer that points into a body is handed to a connection, so a body's lifetime depends
 *       only on its own reference count.
 * </ul>
 */
@NullMarked
package io.headgate.cache.memory;

import org.jspecify.annotations.NullMarked;
