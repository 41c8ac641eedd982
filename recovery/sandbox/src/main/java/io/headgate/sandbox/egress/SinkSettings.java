package io.headgate.sandbox.egress;

import io.headgate.sandbox.model.BubbleSettings;
import io.headgate.sandbox.model.Network;
import io.headgate.sandbox.model.SinkAnswer;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * What the sink has to know of {@link BubbleSettings}.
 *
 * @param names with their addresses in the bubble
 * @param gone who is called there hears nothing
 * @param answers the first that fits
 */
public record SinkSettings(Map<String, List<InetAddress>> names, List<Network> gone, List<SinkAnswer> answers) {
    public static SinkSettings of(BubbleSettings settings) {
        List<Network> gone =
                settings.otherSites().values().stream().flatMap(List::stream).toList();
        return new SinkSettings(settings.names(), gone, settings.answers());
    }

    boolean isGone(InetAddress address) {
        return gone.stream().anyMatch(network -> network.contains(address));
    }

    SinkAnswer answer(String host, String path) {
        return answers.stream()
                .filter(answer -> answer.fits(host, path))
                .findFirst()
                .orElse(SinkAnswer.EMPTY);
    }

    public void write(DataOutput out) throws IOException {
        Wire.writeList(out, names.entrySet(), entry -> {
            Wire.writeText(out, entry.getKey());
            Wire.writeList(out, entry.getValue(), address -> Wire.writeAddress(out, address));
        });
        Wire.writeList(out, gone, network -> Wire.writeText(out, network.toString()));
        Wire.writeList(out, answers, answer -> {
            Wire.writeText(out, answer.host());
            Wire.writeText(out, answer.path());
            out.writeInt(answer.status());
            Wire.writeText(out, answer.contentType());
            Wire.writeText(out, answer.body());
        });
    }

    static SinkSettings read(DataInput in) throws IOException {
        Map<String, List<InetAddress>> names = new TreeMap<>();
        Wire.readList(in, () -> names.put(Wire.readText(in), Wire.readList(in, () -> Wire.readAddress(in))));
        List<Network> gone = Wire.readList(in, () -> Network.parse(Wire.readText(in)));
        List<SinkAnswer> answers = Wire.readList(
                in,
                () -> new SinkAnswer(
                        Wire.readText(in), Wire.readText(in), in.readInt(), Wire.readText(in), Wire.readText(in)));
        return new SinkSettings(names, gone, answers);
    }
}
