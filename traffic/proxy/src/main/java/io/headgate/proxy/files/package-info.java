/**
 * Static file serving, as an HTTP filter that never waits for a disk on an event loop.
 *
 * <p>{@link io.headgate.proxy.files.StaticFileFilter} turns a request into a {@code SiteLookup}: the paths to try, and
 * the encodings that the client accepts. The loop's {@code FileCache} either has a recent result, or suspends the
 * request while one of the {@code DiskThreads} runs the lookup. {@code FileResponses} then applies conditions and
 * ranges. A small file is sent from memory, and a large one by a {@code FileTransfer}. {@code
 * DirectoryListings} responds for a directory without an index file.
 *
 * <p>File names are bytes, whatever the JVM's locale is. This package keeps them in strings with one char per byte.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>The cache holds whole lookups, for one second.</b> Caching each {@code stat} would share more, but a request
 *       would wait once per {@code try} entry, and on a slow disk its first results would expire before the last came.
 *   <li><b>Absence is confirmed for each request.</b> An application may create a file and redirect to it at once.
 *       {@code openat2} with {@code RESOLVE_CACHED} confirms a negative entry of the kernel's cache without blocking,
 *       so that a route with a fallback does not wait for a disk thread each time. {@code inotify} would report too
 *       late, and nothing on NFS.
 *   <li><b>Links are checked after they are followed.</b> {@code openat2} with {@code RESOLVE_BENEATH} rejects absolute
 *       links and knows one root only. See {@code LinuxFileOpener}.
 *   <li><b>A disk thread reads ahead of {@code sendfile}.</b> {@code cachestat} and {@code mincore} would save that
 *       step for cached files, but Linux allows them only for files that the process owns or may write.
 * </ul>
 */
@NullMarked
package io.headgate.proxy.files;

import org.jspecify.annotations.NullMarked;
