/** Sizes a service from a forecast of its load. Sans-I/O. */
@NullMarked
package io.headgate.autoscale.forecast;

import org.jspecify.annotations.NullMarked;
