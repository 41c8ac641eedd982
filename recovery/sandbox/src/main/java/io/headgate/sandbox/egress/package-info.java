@NullMarked
package io.headgate.sandbox.egress;

import org.jspecify.annotations.NullMarked;
