package io.headgate.importer.nginx.syntax;

import java.util.Optional;

/**
 * Stand-ins for the files that nginx, Debian and certbot install, for a configuration that is imported without them.
 * Each has only the directives that make a difference in Headgate. Stateless.
 */
final class StockFiles {
    private static final String CGI_PARAMS = """
            fastcgi_param SCRIPT_NAME $fastcgi_script_name;
            fastcgi_param DOCUMENT_ROOT $document_root;
            fastcgi_param SERVER_NAME $server_name;
            """;
    private static final String SCRIPT_PARAMS =
            CGI_PARAMS + "fastcgi_param SCRIPT_FILENAME $document_root$fastcgi_script_name;";

    private StockFiles() {}

    /** Whether a pattern names the files with which Debian, Red Hat or Alpine load the installed modules. */
    static boolean loadsModules(String pattern) {
        return pattern.matches("(.*/)?modules-enabled/[^/]+|/(etc|usr/share)/nginx/modules/[^/]+");
    }

    static Optional<String> text(String path) {
        return Optional.ofNullable(
                switch (path.substring(path.lastIndexOf('/') + 1).replaceFirst("\\.default$", "")) {
                    case "scgi_params", "koi-utf", "koi-win", "win-utf", "le_http_01_cert_challenge.conf" -> "";
                    case "mime.types" -> "types { application/javascript js; image/x-icon ico; }";
                    case "fastcgi_params" -> CGI_PARAMS;
                    case "fastcgi.conf" -> SCRIPT_PARAMS;
                    case "uwsgi_params" -> "uwsgi_param SERVER_NAME $server_name;";
                    case "proxy_params" -> """
                        proxy_set_header Host $http_host;
                        proxy_set_header X-Real-IP $remote_addr;
                        """;
                    case "fastcgi-php.conf" -> SCRIPT_PARAMS + """
                        fastcgi_split_path_info ^(.+?\\.php)(/.*)$;
                        fastcgi_param PATH_INFO $fastcgi_path_info;
                        fastcgi_index index.php;
                        try_files $fastcgi_script_name =404;
                        """;
                    case "snakeoil.conf" -> """
                        ssl_certificate /etc/ssl/certs/ssl-cert-snakeoil.pem;
                        ssl_certificate_key /etc/ssl/private/ssl-cert-snakeoil.key;
                        """;
                    case "options-ssl-nginx.conf" -> """
                        ssl_protocols TLSv1.2 TLSv1.3;
                        ssl_ciphers ECDHE+AESGCM:ECDHE+CHACHA20;
                        """;
                    default -> null;
                });
    }
}
