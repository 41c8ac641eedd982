@NullMarked
package io.headgate.fleet.quota;

import org.jspecify.annotations.NullMarked;
