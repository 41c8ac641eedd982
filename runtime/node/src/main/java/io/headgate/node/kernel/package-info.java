@NullMarked
package io.headgate.node.kernel;

import org.jspecify.annotations.NullMarked;
