@NullMarked
package io.headgate.cli.dns;

import org.jspecify.annotations.NullMarked;
