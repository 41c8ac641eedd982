@NullMarked
package io.headgate.fleet.simulation;

import org.jspecify.annotations.NullMarked;
