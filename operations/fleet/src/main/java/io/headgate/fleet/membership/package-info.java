@NullMarked
package io.headgate.fleet.membership;

import org.jspecify.annotations.NullMarked;
