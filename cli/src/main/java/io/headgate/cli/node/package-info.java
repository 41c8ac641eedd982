@NullMarked
package io.headgate.cli.node;

import org.jspecify.annotations.NullMarked;
