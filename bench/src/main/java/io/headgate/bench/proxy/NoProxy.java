package io.headgate.bench.proxy;

import io.headgate.bench.process.ServerLaunch;

/**
 * The baseline without a proxy: clients connect straight to the backend, which shows the cost of load generator and
 * backend alone.
 */
record NoProxy() implements ProxySubject {

    @Override
    public String name() {
        return "direct";
    }

    @Override
    public String version() {
        return "nothing between load and backend";
    }

    @Override
    public int warmUpSeconds() {
        return 3;
    }

    @Override
    public boolean isPeer() {
        return false;
    }

    @Override
    public boolean readsRequests() {
        return false;
    }

    @Override
    public boolean endsConnections() {
        return false;
    }

    @Override
    public boolean serves(ProxyScenario row) {
        return row.transport() == ProxyScenario.Transport.PLAIN;
    }

    @Override
    public ProxyEnvironment place(ProxyEnvironment site) {
        return new ProxyEnvironment(
                site.folder(),
                site.backendPort(),
                site.tlsPort(),
                site.http3Port(),
                site.backendPort(),
                site.backendHttp2Port(),
                site.certificate(),
                site.connections());
    }

    /** Something has to run. */
    @Override
    public ServerLaunch configure(ProxyEnvironment site) {
        return ServerLaunch.of("sleep", "infinity");
    }
}
