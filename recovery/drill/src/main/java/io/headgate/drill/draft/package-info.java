@NullMarked
package io.headgate.drill.draft;

import org.jspecify.annotations.NullMarked;
