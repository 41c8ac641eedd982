@NullMarked
package io.headgate.fleet.secrets;

import org.jspecify.annotations.NullMarked;
