@NullMarked
package io.headgate.node.tables;

import org.jspecify.annotations.NullMarked;
