@NullMarked
package io.headgate.configuration.compile;

import org.jspecify.annotations.NullMarked;
