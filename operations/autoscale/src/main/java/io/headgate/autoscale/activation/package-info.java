@NullMarked
package io.headgate.autoscale.activation;

import org.jspecify.annotations.NullMarked;
