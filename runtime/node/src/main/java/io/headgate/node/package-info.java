@NullMarked
package io.headgate.node;

import org.jspecify.annotations.NullMarked;
