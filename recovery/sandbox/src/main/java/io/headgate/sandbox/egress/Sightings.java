package io.headgate.sandbox.egress;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.List;

/**
 * What a sink has seen until now.
 *
 * @param silent the bubble's own addresses at which somebody has called and nothing listens
 * @param unlisted how many more there were than the sink keeps
 */
public record Sightings(
        List<OutsideCall> calls, List<NameQuestion> questions, List<InetSocketAddress> silent, long unlisted) {
    void write(DataOutput out) throws IOException {
        Wire.writeList(out, calls, call -> {
            out.writeLong(call.at().toEpochMilli());
            Wire.writeText(out, call.application());
            Wire.writeText(out, call.kind().name());
            Wire.writeText(out, call.host());
            Wire.writeEndpoint(out, call.address());
            out.writeInt(call.proxiedPort());
            Wire.writeText(out, call.what());
            Wire.writeText(out, call.content());
            out.writeLong(call.times());
        });
        Wire.writeList(out, questions, question -> {
            Wire.writeText(out, question.application());
            Wire.writeText(out, question.name());
            Wire.writeText(out, question.resolver());
            out.writeBoolean(question.known());
        });
        Wire.writeList(out, silent, address -> Wire.writeEndpoint(out, address));
        out.writeLong(unlisted);
    }

    static Sightings read(DataInput in) throws IOException {
        List<OutsideCall> calls = Wire.readList(
                in,
                () -> new OutsideCall(
                        Instant.ofEpochMilli(in.readLong()),
                        Wire.readText(in),
                        OutsideCall.Kind.valueOf(Wire.readText(in)),
                        Wire.readText(in),
                        Wire.readEndpoint(in),
                        in.readInt(),
                        Wire.readText(in),
                        Wire.readText(in),
                        in.readLong()));
        List<NameQuestion> questions = Wire.readList(
                in, () -> new NameQuestion(Wire.readText(in), Wire.readText(in), Wire.readText(in), in.readBoolean()));
        List<InetSocketAddress> silent = Wire.readList(in, () -> Wire.readEndpoint(in));
        return new Sightings(calls, questions, silent, in.readLong());
    }
}
