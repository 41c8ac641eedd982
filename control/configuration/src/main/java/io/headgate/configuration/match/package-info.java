/** Compiles the conditions of routes and of header rules for the proxy. */
@NullMarked
package io.headgate.configuration.match;

import org.jspecify.annotations.NullMarked;
