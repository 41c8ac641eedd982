/** Translates HAProxy's {@code cache} sections. */
@NullMarked
package io.headgate.importer.haproxy.cache;

import org.jspecify.annotations.NullMarked;
