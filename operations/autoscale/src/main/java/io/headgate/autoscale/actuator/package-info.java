@NullMarked
package io.headgate.autoscale.actuator;

import org.jspecify.annotations.NullMarked;
