@NullMarked
package io.headgate.drill.report;

import org.jspecify.annotations.NullMarked;
