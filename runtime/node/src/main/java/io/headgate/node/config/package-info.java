@NullMarked
package io.headgate.node.config;

import org.jspecify.annotations.NullMarked;
