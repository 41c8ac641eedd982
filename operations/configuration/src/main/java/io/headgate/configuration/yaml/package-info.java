@NullMarked
package io.headgate.configuration.yaml;

import org.jspecify.annotations.NullMarked;
