@NullMarked
package io.headgate.autoscale.control;

import org.jspecify.annotations.NullMarked;
