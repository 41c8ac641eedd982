@NullMarked
package io.headgate.cli.store;

import org.jspecify.annotations.NullMarked;
