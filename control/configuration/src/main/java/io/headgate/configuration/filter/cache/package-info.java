/** The route key {@code cache}, which stores a pool's responses. The node provides the filter. */
@NullMarked
package io.headgate.configuration.filter.cache;

import org.jspecify.annotations.NullMarked;
