@NullMarked
package io.headgate.node.sql;

import org.jspecify.annotations.NullMarked;
