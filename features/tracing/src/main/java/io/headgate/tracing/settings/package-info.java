/** The effective settings of tracing on one node, from its configuration and its environment. */
@NullMarked
package io.headgate.tracing.settings;

import org.jspecify.annotations.NullMarked;
