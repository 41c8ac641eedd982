@NullMarked
package io.headgate.drill.plan;

import org.jspecify.annotations.NullMarked;
