package io.headgate.proxy.testing;

import static java.nio.charset.StandardCharsets.UTF_8;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.apache.catalina.Context;
import org.apache.catalina.LifecycleException;
import org.apache.catalina.Wrapper;
import org.apache.catalina.connector.Connector;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;

/** An embedded Tomcat with one servlet for each restricted path pattern and one for all other paths. */
final class ServletContainer implements RealEndpoint.Started {
    /** Held, since a logger that nobody holds forgets its level. */
    private static final Logger LOGGER = Logger.getLogger("org.apache");

    private final Tomcat tomcat = new Tomcat();
    private final Connector connector = new Connector();

    /** @param slashes what becomes of those that are encoded, backslashes among them */
    ServletContainer(Path folder, EncodedSolidusHandling slashes, List<String> keptBack, List<String> trailers) {
        // At each end it warns that it cannot look for leaks.
        LOGGER.setLevel(Level.SEVERE);
        tomcat.setBaseDir(folder.toString());
        connector.setPort(0);
        connector.setProperty("address", InetAddress.getLoopbackAddress().getHostAddress());
        connector.setProperty("allowedTrailerHeaders", String.join(",", trailers));
        connector.setEncodedSolidusHandling(slashes.getValue());
        connector.setEncodedReverseSolidusHandling(slashes.getValue());
        connector.setAllowBackslash(true);
        tomcat.setConnector(connector);
        Context context = tomcat.addContext("", folder.toString());
        Wrapper kept = Tomcat.addServlet(context, "kept", new Telling(RealEndpoint.KEPT_BACK));
        keptBack.forEach(kept::addMapping);
        Tomcat.addServlet(context, "open", new Telling(RealEndpoint.FOR_ALL)).addMapping("/");
        try {
            tomcat.start();
        } catch (LifecycleException e) {
            throw new AssertionError(e);
        }
    }

    /** Tells where a request has arrived, and with what. */
    private static final class Telling extends HttpServlet {
        private static final long serialVersionUID = 1;

        private final String what;

        Telling(String what) {
            this.what = what;
        }

        @Override
        protected void service(HttpServletRequest request, HttpServletResponse response) throws IOException {
            request.getInputStream().readAllBytes();
            var said = new StringBuilder(what);
            said.append(' ').append(request.getServletPath()).append(' ').append(request.getPathInfo());
            if (RealEndpoint.FIELDS.equals(request.getServletPath())) {
                for (String name : Collections.list(request.getHeaderNames())) {
                    said.append('\n').append(name).append('=').append(Collections.list(request.getHeaders(name)));
                }
                said.append('\n').append(request.getTrailerFields());
            }
            response.getOutputStream().write(said.toString().getBytes(UTF_8));
        }
    }

    @Override
    public InetSocketAddress address() {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), connector.getLocalPort());
    }

    @Override
    public void close() {
        try {
            tomcat.stop();
            tomcat.destroy();
        } catch (LifecycleException e) {
            throw new AssertionError(e);
        }
    }
}
