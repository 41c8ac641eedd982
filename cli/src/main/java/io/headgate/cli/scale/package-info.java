@NullMarked
package io.headgate.cli.scale;

import org.jspecify.annotations.NullMarked;
