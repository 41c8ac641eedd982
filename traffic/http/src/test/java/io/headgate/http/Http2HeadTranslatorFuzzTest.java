package io.headgate.http;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import java.util.ArrayList;
import java.util.List;

/**
 * Passes arbitrary headers as a request, a response and a trailer section, and checks that {@link Http2HeadTranslator}
 * never throws and that the HTTP/1 parser either reads its accepted output as the same headers or rejects it. Headers
 * are separated by 0x1e, and name and value by the first colon that is followed by a space.
 */
class Http2HeadTranslatorFuzzTest {
    @FuzzTest(maxDuration = "5m")
    void noFieldsAreReadAsOthers(byte[] input) {
        List<String> fields = new ArrayList<>();
        for (String field : Descriptions.text(input, 0, input.length).split("\u001e", -1)) {
            if (field.contains(": ")) {
                fields.add(field);
            }
        }
        Http2HeadModel.check(fields, /* end= */ fields.size() % 2 == 0);
        response(fields);
        trailers(fields);
    }

    private static void response(List<String> fields) {
        Http2HeadTranslator ours = new Http2HeadTranslator();
        ours.startResponse(64 << 10);
        Http2HeadModel.feed(ours, fields);
        if (ours.finishResponse(/* end= */ false, /* headRequest= */ false) == Http2HeadTranslator.Outcome.GOOD) {
            ResponseHead head = new ResponseHead(HeadLimits.DEFAULT);
            int past = head.parse(ours.bytes(), 0, ours.length(), RequestMethod.GET);
            if (past != ResponseHead.INVALID) {
                boolean chunked = head.framing() == BodyFraming.CHUNKED;
                assertThat(past).isEqualTo(ours.length());
                assertThat(head.headerCount()).isEqualTo(fields.size() - 1 + (chunked ? 1 : 0));
            }
        }
    }

    private static void trailers(List<String> fields) {
        Http2HeadTranslator ours = new Http2HeadTranslator();
        ours.startTrailers(64 << 10);
        Http2HeadModel.feed(ours, fields);
        if (ours.finishTrailers() == Http2HeadTranslator.Outcome.GOOD) {
            Trailers trailers = new Trailers();
            if (trailers.parse(ours.bytes(), ours.length())) {
                assertThat(trailers.headerCount()).isEqualTo(fields.size());
            }
        }
    }
}
