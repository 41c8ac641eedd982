@NullMarked
package io.headgate.autoscale.recommend;

import org.jspecify.annotations.NullMarked;
