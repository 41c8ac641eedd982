@NullMarked
package io.headgate.configuration.read;

import org.jspecify.annotations.NullMarked;
