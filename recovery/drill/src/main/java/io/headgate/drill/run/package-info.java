@NullMarked
package io.headgate.drill.run;

import org.jspecify.annotations.NullMarked;
