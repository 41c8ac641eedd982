/**
 * The route key {@code error-pages}, which replaces error responses by a file or by the response of another route. A
 * file is read with the configuration, so that the page needs no disk while something else is failing. A listener
 * has a simpler form of the key, for requests that have no route or cannot be read.
 */
@NullMarked
package io.headgate.configuration.filter.errorpages;

import org.jspecify.annotations.NullMarked;
