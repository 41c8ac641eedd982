@NullMarked
package io.headgate.demo;

import org.jspecify.annotations.NullMarked;
