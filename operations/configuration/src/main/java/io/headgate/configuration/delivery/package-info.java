/** The configuration of event delivery: the {@code delivery} section, topics and subscriptions. */
@NullMarked
package io.headgate.configuration.delivery;

import org.jspecify.annotations.NullMarked;
