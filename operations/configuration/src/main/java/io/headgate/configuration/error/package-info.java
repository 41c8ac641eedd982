@NullMarked
package io.headgate.configuration.error;

import org.jspecify.annotations.NullMarked;
