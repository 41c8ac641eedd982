/** Measures the CPU of an autoscaling backtest. */
@NullMarked
package io.headgate.bench.backtest;

import org.jspecify.annotations.NullMarked;
