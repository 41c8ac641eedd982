/** The route key {@code buffer}, which keeps slow clients from occupying endpoints. */
@NullMarked
package io.headgate.configuration.filter.buffer;

import org.jspecify.annotations.NullMarked;
