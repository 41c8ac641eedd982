package io.headgate.bench.proxy;

import io.headgate.bench.process.ExternalCommand;
import java.io.IOException;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** The build options of an nginx, as {@code nginx -V} prints them. */
public record NginxBuild(String options) {
    private static final Pattern PREFIX = Pattern.compile("--prefix=(\\S+)");
    private static final Pattern MODULES_PATH = Pattern.compile("--modules-path=(\\S+)");

    public static NginxBuild of(String program) throws IOException, InterruptedException {
        return new NginxBuild(ExternalCommand.output(program, "-V"));
    }

    public boolean hasHttp3() {
        return options.contains("--with-http_v3_module");
    }

    /** Returns the directive that loads the stream module; empty if this nginx has it built in. */
    public String loadStreamModule() {
        if (!options.contains("--with-stream=dynamic")) {
            return "";
        }
        Path modules = Path.of(option(PREFIX, "/usr/local/nginx")).resolve(option(MODULES_PATH, "modules"));
        return "load_module " + modules.resolve("ngx_stream_module.so") + ";";
    }

    private String option(Pattern option, String otherwise) {
        return option.matcher(options)
                .results()
                .map(match -> match.group(1))
                .findFirst()
                .orElse(otherwise);
    }
}
