@NullMarked
package io.headgate.sandbox.model;

import org.jspecify.annotations.NullMarked;
