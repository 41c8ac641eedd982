@NullMarked
package io.headgate.node.api;

import org.jspecify.annotations.NullMarked;
