@NullMarked
package io.headgate.configuration.objects;

import org.jspecify.annotations.NullMarked;
