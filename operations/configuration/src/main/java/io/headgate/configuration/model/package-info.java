@NullMarked
package io.headgate.configuration.model;

import org.jspecify.annotations.NullMarked;
