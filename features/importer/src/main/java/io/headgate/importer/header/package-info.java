/** Edits of headers in the order in which another proxy makes them, and the key {@code headers} with their effect. */
@NullMarked
package io.headgate.importer.header;

import org.jspecify.annotations.NullMarked;
