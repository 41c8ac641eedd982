@NullMarked
package io.headgate.cli.config;

import org.jspecify.annotations.NullMarked;
