@NullMarked
package io.headgate.drill.rehearsal;

import org.jspecify.annotations.NullMarked;
