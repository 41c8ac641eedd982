@NullMarked
package io.headgate.node.dns;

import org.jspecify.annotations.NullMarked;
