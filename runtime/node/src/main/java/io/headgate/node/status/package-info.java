@NullMarked
package io.headgate.node.status;

import org.jspecify.annotations.NullMarked;
