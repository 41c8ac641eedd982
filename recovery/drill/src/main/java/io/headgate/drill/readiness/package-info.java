@NullMarked
package io.headgate.drill.readiness;

import org.jspecify.annotations.NullMarked;
