@NullMarked
package io.headgate.cli.limit;

import org.jspecify.annotations.NullMarked;
