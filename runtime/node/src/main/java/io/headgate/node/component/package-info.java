@NullMarked
package io.headgate.node.component;

import org.jspecify.annotations.NullMarked;
