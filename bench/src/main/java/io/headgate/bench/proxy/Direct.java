package io.headgate.bench.proxy;

import io.headgate.bench.process.Launch;

/** Nobody between clients and backend: what load and backend cost by themselves. */
record Direct() implements Subject {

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
    public boolean serves(Row row) {
        return row.transport() != Row.Transport.DATAGRAMS;
    }

    @Override
    public Site place(Site site) {
        return new Site(
                site.folder(),
                site.backendPort(),
                site.tlsPort(),
                site.backendPort(),
                site.backendHttp2Port(),
                site.certificate(),
                site.connections());
    }

    /** Something has to run. */
    @Override
    public Launch configure(Site site) {
        return Launch.of("sleep", "infinity");
    }
}
