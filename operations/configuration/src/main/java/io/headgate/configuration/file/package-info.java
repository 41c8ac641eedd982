@NullMarked
package io.headgate.configuration.file;

import org.jspecify.annotations.NullMarked;
