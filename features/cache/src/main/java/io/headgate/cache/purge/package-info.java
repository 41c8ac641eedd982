/**
 * The record of purges.
 *
 * <p>A purge visits no entry. It advances the sequence of the {@link io.headgate.cache.purge.PurgeLog}, and every entry
 * carries the sequence from before its fetch was sent. The cache asks the log about an entry when it next uses it. So a
 * purge costs the same for any size of cache, and also covers fetches in flight and files on disk.
 *
 * <p>Purging too much costs a fetch, and purging too little serves a wrong response. Wherever this package cannot be
 * sure, it purges more.
 */
@NullMarked
package io.headgate.cache.purge;

import org.jspecify.annotations.NullMarked;
