package io.headgate.bench.proxy;

import io.headgate.bench.load.LoadResult;
import io.headgate.bench.load.SlicedLoad;
import io.headgate.bench.process.BenchFailure;
import io.headgate.bench.process.ExternalCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.util.concurrent.TimeUnit;

/** One run of a {@link LoadTool}, for a whole number of seconds. */
final class LoadToolRun implements SlicedLoad {
    private final LoadTool tool;
    private final String url;
    private final ProxyTestbed bench;
    private LoadResult result = new LoadResult(0, 0, 0, Double.NaN, Double.NaN);

    LoadToolRun(LoadTool tool, String url, ProxyTestbed bench) {
        this.tool = tool;
        this.url = url;
        this.bench = bench;
    }

    @Override
    public void go(long durationNanos) throws IOException, InterruptedException {
        int seconds = (int) TimeUnit.NANOSECONDS.toSeconds(durationNanos);
        var log = bench.folder().resolve("requests.log");
        Files.deleteIfExists(log);
        try {
            var output = ExternalCommand.output(tool.command(url, seconds, log), bench.loadEnvironment(), seconds + 30);
            result = tool.parse(output, log);
        } catch (BenchFailure failure) {
            throw new IOException(failure.getMessage(), failure);
        }
    }

    @Override
    public boolean hasErrors() {
        return result.errors() > 0;
    }

    @Override
    public LoadResult result() {
        return result;
    }

    @Override
    public void close() {}
}
