@NullMarked
package io.headgate.fleet.leader;

import org.jspecify.annotations.NullMarked;
