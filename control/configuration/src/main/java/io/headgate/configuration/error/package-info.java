/**
 * Turns failures into reasons that an operator can read, so that a node keeps serving. {@code ConfigRejectedException}
 * carries the reasons for rejecting a change.
 */
@NullMarked
package io.headgate.configuration.error;

import org.jspecify.annotations.NullMarked;
