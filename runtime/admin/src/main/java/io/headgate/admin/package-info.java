@NullMarked
package io.headgate.admin;

import org.jspecify.annotations.NullMarked;
