@NullMarked
package io.headgate.fleet.config;

import org.jspecify.annotations.NullMarked;
