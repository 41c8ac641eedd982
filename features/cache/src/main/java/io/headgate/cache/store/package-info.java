/**
 * The entries of a node's cache, and the fetches in flight that are going to become entries.
 *
 * <h2>Design notes</h2>
 *
 * <ul>
 *   <li><b>Entries are invalidated, not searched for.</b> Each has the {@code Provenance} that was current before its
 *       request was sent, and every use checks that. So a purge reaches an entry wherever it is: in flight, in memory,
 *       in the queue of the disk tier, or in the hands of a waiting request.
 *   <li><b>Variants are separate entries.</b> A {@code VaryMarker} under the URL's key names the headers that extend
 *       the key. A lookup then costs the same for any number of variants, and each is evicted on its own.
 *   <li><b>Caffeine's maintenance runs on the calling thread.</b> It is amortised over many calls, whereas another
 *       thread would have to be woken, and would let the cache exceed its budget meanwhile.
 * </ul>
 */
@NullMarked
package io.headgate.cache.store;

import org.jspecify.annotations.NullMarked;
