package io.headgate.proxy.testing;

import com.sun.net.httpserver.HttpServer;
import com.sun.net.httpserver.SimpleFileServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.apache.tomcat.util.buf.EncodedSolidusHandling;

/**
 * Real servers that commonly run behind a proxy. Each serves the same files, using its own path parsing, and returns at
 * {@link #FIELDS} the headers that it sees, using its own header name parsing.
 */
public enum RealEndpoint {
    NGINX {
        @Override
        public Started start(Path folder) throws IOException {
            return ExternalServer.start("nginx", folder, port -> {
                Path configuration = Files.writeString(folder.resolve("nginx.conf"), """
                        user root; # Ignored without root. The default names a group that Debian lacks.
                        daemon off;
                        master_process off;
                        pid nginx.pid;
                        events {}
                        http {
                          access_log off;
                          client_body_temp_path temp;
                          proxy_temp_path temp;
                          fastcgi_temp_path temp;
                          uwsgi_temp_path temp;
                          scgi_temp_path temp;
                          underscores_in_headers on;
                          ignore_invalid_headers off;
                          server {
                            listen 127.0.0.1:%d;
                            root files;
                            location = %s {
                              return 200 "$http_x_ordinary $http_x_set $http_x_role $http_x_forwarded_for $http_x_forwarded_proto
                                $http_x_forwarded_host $http_x_forwarded_user $http_x_real_ip $http_x_request_id $http_proxy";
                            }
                          }
                        }
                        """.formatted(port, FIELDS));
                return List.of("-p", folder.toString(), "-e", "stderr", "-c", configuration.toString());
            });
        }
    },

    /** A WSGI application that opens the file of the path that it is told. */
    GUNICORN {
        @Override
        public Started start(Path folder) throws IOException {
            Files.writeString(folder.resolve("application.py"), """
                    import os

                    def application(environ, start_response):
                        environ['wsgi.input'].read()
                        path = environ['PATH_INFO']
                        status = '200 OK'
                        if path == '%s':
                            said = repr({k: v for k, v in environ.items() if isinstance(v, str)}).encode()
                        else:
                            try:
                                with open(os.getcwdb() + b'/files' + path.encode('latin-1'), 'rb') as file:
                                    said = file.read()
                            except (OSError, ValueError):
                                status, said = '404 Not Found', b''
                        start_response(status, [('Content-Length', str(len(said)))])
                        return [said]
                    """.formatted(FIELDS));
            return ExternalServer.start(
                    "gunicorn",
                    folder,
                    port -> List.of("--log-level", "warning", "--bind", "127.0.0.1:" + port, "application"));
        }
    },

    TOMCAT {
        @Override
        public Started start(Path folder) {
            return new ServletContainer(folder, EncodedSolidusHandling.DECODE, KEPT_BACK_SERVLETS, TRAILERS);
        }
    },

    TOMCAT_THAT_KEEPS_SLASHES_ENCODED {
        @Override
        public Started start(Path folder) {
            return new ServletContainer(folder, EncodedSolidusHandling.PASS_THROUGH, KEPT_BACK_SERVLETS, TRAILERS);
        }
    },

    /** It reads no trailers, and says nothing of fields. */
    JDK {
        @Override
        public Started start(Path folder) {
            HttpServer server = SimpleFileServer.createFileServer(
                    new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                    folder.resolve("files").toAbsolutePath(),
                    SimpleFileServer.OutputLevel.NONE);
            server.start();
            return new Started() {
                @Override
                public InetSocketAddress address() {
                    return server.getAddress();
                }

                @Override
                public void close() {
                    server.stop(0);
                }
            };
        }
    };

    /** What stands in files that nobody is to see. */
    public static final String KEPT_BACK = "kept back";

    static final String FOR_ALL = "for all";

    /** The files that are kept back: one in a folder, one alone, one in a folder of many names. */
    public static final List<String> KEPT_BACK_FILES = List.of("/private/file", "/exact/@file", "/pattern:x/file");

    private static final List<String> KEPT_BACK_SERVLETS = List.of("/private/*", "/exact/@file", "/pattern:x/*");

    public static final List<String> OPEN_FILES = List.of("/open/file", "/open/in/@b:c");

    static final String FIELDS = "/fields";

    /** What a servlet container hands over only if its administrator lists it. */
    private static final List<String> TRAILERS = Stream.of(
                    "x-role", "x-set", "x-forwarded-for", "x-forwarded-user", "x-real-ip")
            .flatMap(name -> Stream.of(name, name.replace('-', '_'), name.replace('-', '.')))
            .toList();

    public interface Started extends AutoCloseable {
        InetSocketAddress address();

        @Override
        void close();
    }

    /**
     * Starts the server.
     *
     * @param folder with the files that {@link #writeFiles} has written
     */
    public abstract Started start(Path folder) throws IOException;

    public static void writeFiles(Path folder) throws IOException {
        for (String file :
                Stream.concat(KEPT_BACK_FILES.stream(), OPEN_FILES.stream()).toList()) {
            Path path = folder.resolve("files" + file);
            Files.createDirectories(path.getParent());
            Files.writeString(path, KEPT_BACK_FILES.contains(file) ? KEPT_BACK : FOR_ALL);
        }
    }
}
