@NullMarked
package io.headgate.cli.coordination;

import org.jspecify.annotations.NullMarked;
