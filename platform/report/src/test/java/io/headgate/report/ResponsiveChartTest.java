package io.headgate.report;

import static org.assertj.core.api.Assertions.assertThat;

import io.headgate.report.Chart.Axis;
import io.headgate.report.ResponsiveChart.Shape;
import java.io.StringReader;
import java.util.List;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.w3c.dom.Document;
import org.xml.sax.InputSource;

class ResponsiveChartTest {
    @Test
    void columnsFillTheWidthAndUnknownValuesLeaveAGap() {
        var chart = new ResponsiveChart("", 100, Axis.UNIT, Axis.upTo(10))
                .columns(List.of(5.0, 5.0, Double.NaN, 10.0), Chart.BLUE);

        assertThat(chart.html()).contains("d=\"M0 10000H0V5000H5000V10000H7500V0H10000V10000z\"");
    }

    @Test
    void positionsAreRelativeAndWhatIsOffTheAxesIsOmitted() {
        var chart = new ResponsiveChart("", 100, new Axis(1, 100, /* isLogarithmic= */ true), Axis.upTo(40))
                .line(List.of(1.0, 10.0), x -> x, x -> 2 * x, Chart.BLUE)
                .marker(10, 10, Shape.CIRCLE, Chart.BLUE, "inside")
                .marker(10, 41, Shape.CIRCLE, Chart.BLUE, "outside")
                .xTick(101, "outside")
                .yTick(-1, "outside")
                .rule(0, "outside");

        assertThat(chart.html())
                .contains("points=\"0,9500 5000,5000\"", "x=\"50.0%\" y=\"75.0%\"", "inside")
                .doesNotContain("outside");
    }

    @Test
    void textStaysText() throws Exception {
        String text = "\"><b>&";
        var chart = new ResponsiveChart(text, 100, Axis.UNIT, Axis.UNIT)
                .titles(text, text)
                .columns(List.of(1.0), text)
                .marker(0, 0, Shape.CROSS, text, text)
                .xTick(0, text)
                .yTick(0, text)
                .rule(0, text);

        Document html = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(new InputSource(new StringReader(chart.html())));

        assertThat(html.getDocumentElement().getTextContent().replace("\n", "")).isEqualTo(text.repeat(6));
    }

    @Test
    void anUnknownValueBreaksALineAndASinglePointStaysVisible() {
        List<Double> values = List.of(1.0, 2.0, Double.NaN, 4.0);
        var chart = new ResponsiveChart("", 100, Axis.upTo(4), Axis.upTo(4)).line(values, y -> y, y -> y, Chart.BLUE);

        assertThat(chart.html()).contains("points=\"2500,7500 5000,5000\"", "points=\"10000,0 10000,0\"");
    }
}
