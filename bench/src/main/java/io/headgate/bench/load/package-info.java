/**
 * The benchmarks' own load generators: {@code RequestLoad} for HTTP/1.1, {@code Http3Load} for HTTP/3 and {@code
 * DatagramLoad} for UDP. Each is a {@code SlicedLoad}, which runs in short time slices on one thread and yields a
 * {@code LoadResult}. {@code LoadPacing} selects a closed loop or a fixed rate.
 */
@NullMarked
package io.headgate.bench.load;

import org.jspecify.annotations.NullMarked;
