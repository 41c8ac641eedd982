@NullMarked
package io.headgate.cli.drill;

import org.jspecify.annotations.NullMarked;
