package io.headgate.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.report.Chart.Axis;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class ChartTest {
    @Test
    void seriesSpanTheWidthAndScaleToTheAxis() {
        var chart = new Chart(160, Axis.UNIT, Axis.upTo(10))
                .line(List.of(0, 5, 10), Chart.BLUE, "load")
                .area(List.of(10, 0));

        assertThat(Chart.svg(chart))
                .contains("\"60.0,130.0 450.0,80.0 840.0,30.0\"", "\"60.0,130.0 60.0,30.0 840.0,130.0 840.0,130.0\"");
    }

    @Test
    void logarithmicAxesPlaceTicksAndOmitThoseOutsideTheirRange() {
        var axis = new Axis(1, 100, /* isLogarithmic= */ true);
        var chart = new Chart(160, axis, axis)
                .xTick(10, "inside")
                .xTick(101, "outside")
                .yTick(0.5, "outside");

        assertThat(Chart.svg(chart))
                .contains("\"450.0,30.0 450.0,130.0\"", "inside")
                .doesNotContain("outside");
    }

    @Test
    void chartsAreStacked() {
        assertThat(Chart.svg(new Chart(100, Axis.UNIT, Axis.UNIT), new Chart(200, Axis.UNIT, Axis.UNIT)))
                .contains("viewBox=\"0 0 900 300\"", "translate(0 100)");
    }

    @Test
    void textStaysText() throws Exception {
        String text = "\"><b>&";
        var chart = new Chart(160, Axis.UNIT, Axis.UNIT)
                .line(List.of(1), text, text)
                .xTick(0, text)
                .yTick(0, text)
                .legend(text, text);

        Document svg = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(Chart.svg(chart))));

        assertThat(svg.getDocumentElement().getTextContent().replace("\n", "")).isEqualTo(text.repeat(4));
    }
}
