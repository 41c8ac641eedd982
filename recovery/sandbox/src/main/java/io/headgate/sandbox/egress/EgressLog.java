package io.headgate.sandbox.egress;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;

/**
 * A snapshot of the outbound calls and DNS queries that the egress stub has recorded.
 *
 * @param silent the bubble's own addresses at which somebody has called and nothing listens
 * @param unlisted how many more there were than the sink keeps
 */
public record EgressLog(
        List<EgressCall> calls, List<ObservedDnsQuery> questions, List<InetSocketAddress> silent, long unlisted) {
    void write(DataOutput out) throws IOException {
        EgressControlCodec.writeList(out, calls, call -> {
            out.writeLong(call.at().toEpochMilli());
            EgressControlCodec.writeText(out, call.application());
            EgressControlCodec.writeText(out, call.kind().name());
            EgressControlCodec.writeText(out, call.host());
            EgressControlCodec.writeEndpoint(out, call.address());
            out.writeInt(call.proxiedPort());
            EgressControlCodec.writeText(out, call.what());
            EgressControlCodec.writeText(out, call.content());
            out.writeLong(call.times());
        });
        EgressControlCodec.writeList(out, questions, question -> {
            EgressControlCodec.writeText(out, question.application());
            EgressControlCodec.writeText(out, question.name());
            EgressControlCodec.writeText(out, question.resolver());
            out.writeBoolean(question.known());
        });
        EgressControlCodec.writeList(out, silent, address -> EgressControlCodec.writeEndpoint(out, address));
        out.writeLong(unlisted);
    }

    static EgressLog read(DataInput in) throws IOException {
        List<EgressCall> calls = EgressControlCodec.readList(
                in,
                () -> new EgressCall(
                        Instant.ofEpochMilli(in.readLong()),
                        EgressControlCodec.readText(in),
                        EgressCall.Kind.valueOf(EgressControlCodec.readText(in)),
                        EgressControlCodec.readText(in),
                        EgressControlCodec.readEndpoint(in),
                        in.readInt(),
                        EgressControlCodec.readText(in),
                        EgressControlCodec.readText(in),
                        in.readLong()));
        List<ObservedDnsQuery> questions = EgressControlCodec.readList(
                in,
                () -> new ObservedDnsQuery(
                        EgressControlCodec.readText(in),
                        EgressControlCodec.readText(in),
                        EgressControlCodec.readText(in),
                        in.readBoolean()));
        List<InetSocketAddress> silent = EgressControlCodec.readList(in, () -> EgressControlCodec.readEndpoint(in));
        return new EgressLog(calls, questions, silent, in.readLong());
    }
}
