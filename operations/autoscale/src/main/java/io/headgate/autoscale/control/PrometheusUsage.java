package io.headgate.autoscale.control;

import io.headgate.autoscale.metrics.Login;
import io.headgate.autoscale.metrics.PrometheusExpression;
import io.headgate.autoscale.metrics.PrometheusSource;
import io.headgate.autoscale.metrics.Reading;
import io.headgate.autoscale.metrics.RemoteApi;
import io.headgate.autoscale.metrics.RemoteTls;
import io.headgate.autoscale.metrics.UsageSource;
import io.headgate.autoscale.recommend.Input.Usage;
import io.headgate.autoscale.recommend.Resource;
import io.headgate.configuration.model.ScalingConfig.Metrics;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What replicas use, as the Prometheus of a configuration knows it. Confined to one thread at a time. */
public final class PrometheusUsage implements UsageSource, AutoCloseable {
    private final Metrics metrics;
    private final Path folder;

    /** Null before the first reading, and while a file is not there that it needs. */
    private volatile @Nullable RemoteApi api;

    /** @param folder of the configuration, where its files are */
    public PrometheusUsage(Metrics metrics, Path folder) {
        this.metrics = metrics;
        this.folder = folder;
    }

    @Override
    public Reading read(Instant since, Instant until) throws InterruptedException {
        RemoteApi from;
        try {
            from = api();
        } catch (IOException | IllegalArgumentException e) {
            return new Reading(List.of(), List.of(String.valueOf(e.getMessage())));
        }
        List<Usage> samples = new ArrayList<>();
        List<String> problems = new ArrayList<>();
        read(from, Resource.CPU, metrics.cores(), since, until, samples, problems);
        read(from, Resource.MEMORY, metrics.bytes(), since, until, samples, problems);
        return new Reading(samples, problems);
    }

    private RemoteApi api() throws IOException {
        RemoteApi known = api;
        if (known == null) {
            String authority = metrics.authority();
            boolean isOfMachine = authority == null || authority.equals("system");
            known = RemoteApi.of(
                    metrics.address(),
                    login(),
                    isOfMachine
                            ? RemoteTls.ofMachine()
                            : RemoteTls.ofFiles(folder.resolve(authority), /* certificate= */ null, /* key= */ null));
            api = known;
        }
        return known;
    }

    private Login login() {
        String user = metrics.user();
        String password = metrics.passwordFile();
        String token = metrics.tokenFile();
        return user != null && password != null
                ? new Login.Basic(user, folder.resolve(password))
                : token != null ? new Login.TokenFile(folder.resolve(token)) : new Login.Nobody();
    }

    private void read(
            RemoteApi from,
            Resource resource,
            @Nullable String expression,
            Instant since,
            Instant until,
            List<Usage> samples,
            List<String> problems)
            throws InterruptedException {
        if (expression == null) {
            return;
        }
        var asked = new PrometheusExpression(expression, metrics.label(), metrics.interval());
        Reading reading = new PrometheusSource(from, asked, resource, InstantSource.system()).read(since, until);
        samples.addAll(reading.samples());
        problems.addAll(reading.problems());
    }

    @Override
    public void close() {
        RemoteApi known = api;
        if (known != null) {
            known.close();
        }
    }
}
