package io.headgate.importer.nginx.catalog;

import io.headgate.importer.nginx.syntax.NginxDirective;
import io.headgate.importer.source.Ledger;
import io.headgate.importer.source.SourceFiles;
import io.headgate.importer.source.Verdict;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The directives that the importer knows, and its verdict on those that the translation does not read. A directive is
 * unnecessary only if no client or application can tell that it is missing; see {@link FixedSettings}. Stateless.
 */
public final class DirectiveCatalog {
    /** Names may start or end with {@code *}. The first group that matches a name counts. */
    private record Group(Verdict verdict, String message, Pattern names) {
        Group(Verdict verdict, String message, String names) {
            this(verdict, message, pattern(names));
        }
    }

    public static final String PURGE_ADVICE = "Requests do not purge Headgate's cache. Use headgate cache purge.";

    private static final String UNUSED = "No route of the output depends on it.";

    private static final List<Group> GROUPS = List.of(
            // The steps of the translation read these.
            unnecessary(UNUSED, """
                    http stream server upstream location limit_except listen server_name ssl http2 ssl_certificate
                    ssl_certificate_key ssl_protocols ssl_reject_handshake ssl_verify_client ssl_preread
                    set_real_ip_from real_ip_header real_ip_recursive client_header_timeout client_body_timeout
                    send_timeout keepalive_timeout large_client_header_buffers if set map geo return rewrite break
                    internal absolute_redirect allow deny satisfy auth_basic auth_request auth_jwt root alias index
                    try_files types default_type charset error_page recursive_error_pages add_header expires
                    client_max_body_size gzip gzip_types gzip_min_length gzip_comp_level gzip_vary gzip_static brotli
                    brotli_types brotli_min_length brotli_comp_level brotli_static zstd zstd_types zstd_min_length
                    zstd_comp_level zstd_static mirror limit_req limit_req_zone limit_req_status limit_req_dry_run
                    limit_conn limit_conn_zone limit_conn_status proxy_pass grpc_pass fastcgi_pass uwsgi_pass
                    proxy_set_header grpc_set_header fastcgi_param uwsgi_param fastcgi_index fastcgi_split_path_info
                    *_hide_header *_pass_header *_ignore_headers *_intercept_errors *_connect_timeout *_read_timeout
                    *_next_upstream *_next_upstream_tries *_ssl_verify *_ssl_trusted_certificate *_ssl_name
                    proxy_redirect proxy_cookie_domain proxy_cookie_path proxy_cookie_flags proxy_timeout proxy_protocol
                    proxy_method proxy_set_body *_pass_request_headers *_pass_request_body ip_hash hash least_conn
                    least_time random more_set_headers more_clear_headers etag valid_referers ssl_ciphers ssl_ecdh_curve
                    ssl_client_certificate ssl_trusted_certificate ssl_crl ssl_verify_depth ssl_ocsp* *_ssl_certificate
                    *_ssl_certificate_key acme_issuer acme_certificate acme_shared_zone auth_basic_user_file
                    auth_request_set limit_conn_dry_run access_log log_format *_buffering autoindex autoindex_format
                    fancyindex stub_status underscores_in_headers ignore_invalid_headers max_headers sticky
                    http2_max_concurrent_streams proxy_ssl resolver ssl_alpn ssl_handshake_timeout
                    empty_gif health_check health_check_timeout match source_charset
                    fair check check_http_send check_http_expect_alive consistent_hash echo echo_flush
                    fancyindex_ignore more_set_input_headers more_clear_input_headers check_status
                    vhost_traffic_status_display vhost_traffic_status_display_format add_header_inherit
                    (proxy|fastcgi|uwsgi)_(no_cache|cache(_(path|key|valid|bypass|use_stale|background_update))?)
                    (proxy|fastcgi|uwsgi)_cache_(lock(_age|_timeout)?|revalidate|methods|min_uses|max_range_offset)
                    proxy_cache_convert_head
                    """),
            unnecessary("Headgate manages its own threads, and the service manager its process.", """
                    pid daemon master_process worker_* events use multi_accept accept_mutex* lock_file env
                    thread_pool timer_resolution pcre_jit working_directory load_module debug_* ssl_engine epoll_events
                    kqueue_* ssl_object_cache_inheritable google_perftools_profiles stall_threshold
                    """),
            unnecessary("The service manager sets the user. Give it the same access to files and sockets.", "user"),
            unnecessary("Headgate sizes its own buffers, and tunes its sockets.", """
                    sendfile* tcp_nopush tcp_nodelay aio aio_write directio* read_ahead output_buffers postpone_output
                    *_buffer_size *_buffers *_buffers_size *_temp_path *_temp_file_size *_temp_file_write_size
                    *_hash_max_size *_hash_bucket_size *_pool_size client_body_in_* lingering_* *send_lowat
                    reset_timedout_connection open_file_cache* *_socket_keepalive brotli_window gzip_window gzip_hash
                    zone preread_* proxy_protocol_timeout proxy_half_close gzip_no_buffer postpone_gzipping
                    *_socket_rcvbuf *_socket_sndbuf client_body_early_read ssl_dyn_rec_*
                    check_shm_size upstream_fair_shm_size
                    """),
            unnecessary("Current versions of nginx ignore it too, or it only sizes a buffer.", "http2_* spdy_*"),
            unnecessary("Headgate keeps connections open and reuses them by default.", """
                    keepalive keepalive_* fastcgi_keep_conn ntlm check_keepalive_requests
                    """),
            unnecessary("The timeouts for the response and the client cover it.", "*_send_timeout resolver_timeout"),
            unnecessary("Headgate keeps certificates and TLS sessions in memory by default.", """
                    ssl_session_cache ssl_session_tickets ssl_certificate_cache *_ssl_session_reuse
                    *_ssl_certificate_cache
                    """),
            unnecessary("It only adjusts ssl_stapling.", "ssl_stapling_*"),
            unnecessary("It only adjusts nginx's own logging.", """
                    log_not_found rewrite_log *_log_level uninitialized_variable_warn open_log_file_cache error_log_tag
                    """),
            unnecessary("It concerns only browsers that have no TLS 1.2.", """
                    msie_padding ancient_browser* modern_browser*
                    """),
            unsupported(PURGE_ADVICE, "*_cache_purge cache_purge_*"),
            unsupported("Headgate caches whole responses, and serves ranges from them.", "slice"),
            unsupported("Give the route a cache instead.", "*_store *_store_access srcache_*"),
            unsupported("Headgate does not limit bandwidth.", """
                    limit_rate limit_rate_after *_limit_rate proxy_upload_rate proxy_download_rate
                    """),
            unsupported("Headgate does not edit bodies. Do that in the application.", """
                    sub_filter* subs_filter* ssi ssi_* add_before_body add_after_body addition_types xslt_* gunzip
                    override_charset charset_map image_filter* mp4 mp4_* flv *_force_ranges
                    length_hiding* hls hls_* f4f xml_entities
                    """),
            unsupported("Headgate does not write files. Use a WebDAV server.", """
                    dav_* create_full_put_path min_delete_depth
                    """),
            unnecessary("It only adjusts nginx's own QUIC. Headgate needs only a listener's http3.", "http3* quic_*"),
            unnecessary("Headgate counts the requests of every host and route.", """
                    status_zone vhost_traffic_status(_(zone|filter*|histogram_buckets|dump|bypass_*|average_method))?
                    """),
            unsupported(
                    "Use the status and metrics of Headgate's admin listener.",
                    "vhost_traffic_status* api upstream_conf"),
            unsupported("Run the application in a server of its own, and forward to it.", "passenger_(?!enabled)*"),
            unsupported("Headgate does not add trailers. Use headers.response.", "add_trailer add_trailer_inherit"),
            unsupported("Write a jwt authenticator.", "auth_jwt_*"),
            unsupported("Headgate does not check endpoints against a CRL.", "*_ssl_crl"),
            unsupported("Decrypt the key, and protect it with file permissions.", "*ssl_password_file"),
            unsupported("Write routes with conditions, or use split.", """
                    split_clients geoip* perl_set js_set set_by_lua*
                    """),
            unsupported("Headgate runs no scripts. Move the logic into the application.", """
                    lua_* init_by_lua* init_worker_by_lua* log_by_lua* header_filter_by_lua* body_filter_by_lua*
                    content_by_lua* js_import js_path js_include js_content js_header_filter js_body_filter js_var
                    js_shared_dict_zone js_fetch_* perl_modules perl_require perl
                    """),
            unnecessary("No route of the output is traced with it.", """
                    otel_(exporter|service_name|resource_attr|trace|trace_context|span_name|span_attr) opentelemetry
                    opentelemetry_(config|service_name|otlp_traces_endpoint|traces_sampler(_ratio)?|span_processor)
                    opentelemetry_(bsp_*|operation_name|trust_incoming_spans|attribute|propagate|capture_headers)
                    opentelemetry_(ignore_paths|sensitive_header_(names|values))
                    """),
            unsupported("The importer does not know this setting of tracing.", "otel_* opentelemetry_*"),
            unsupported("Headgate has no equivalent.", """
                    mail scgi_* memcached_* userid* *_bind uwsgi_modifier* fastcgi_catch_stderr
                    mirror_request_body auth_delay secure_link_md5 opentracing* early_hints
                    *_pass_trailers upload_progress* track_uploads report_uploads pagespeed random_index
                    post_action uwsgi_string ssl_ech_file
                    rtmp rtmp_* echo_* ssl_ct ssl_ct_* *ssl_key_log session_log* zstd_dict_file state queue
                    fancyindex_hide_symlinks
                    """));

    /** Common directives by the number of arguments that they take at most. */
    private static final List<Pattern> MOST_ARGUMENTS = List.of(
            pattern("internal break"), pattern("""
                    allow deny satisfy auth_basic auth_request root alias default_type charset *_pass fastcgi_index
                    fastcgi_split_path_info client_max_body_size client_*_timeout *_read_timeout
                    *_send_timeout *_connect_timeout send_timeout *_buffering *_buffer_size *_http_version *_hide_header
                    *_intercept_errors gzip gzip_vary gzip_static gzip_comp_level gzip_min_length sendfile tcp_*
                    log_not_found server_tokens autoindex http[23] ssl_certificate ssl_certificate_key ssl_ciphers
                    ssl_verify_client set_real_ip_from real_ip_* auth_basic_user_file
                    (proxy|fastcgi|uwsgi)_cache(_key)?
                    otel_(trace*|*_name) opentelemetry(_(?!attribute)*)?
                    """), pattern("""
                    add_header *_set_header set return expires proxy_redirect keepalive_timeout *_buffers limit_conn
                    auth_request_set otel_*_attr opentelemetry_attribute
                    """), pattern("rewrite fastcgi_param uwsgi_param"));

    private DirectiveCatalog() {}

    static Pattern pattern(String names) {
        return Pattern.compile(names.strip().replace("*", ".*").replaceAll("\\s+", "|"));
    }

    private static Group unnecessary(String reason, String names) {
        return new Group(Verdict.UNNECESSARY, reason, names);
    }

    private static Group unsupported(String advice, String names) {
        return new Group(Verdict.UNSUPPORTED, advice, names);
    }

    private static Optional<Group> group(String name) {
        return GROUPS.stream()
                .filter(group -> group.names().matcher(name).matches())
                .findFirst();
    }

    /** Whether the importer knows that a directive does not restrict access, or translates the restriction. */
    public static boolean knows(NginxDirective directive) {
        return directive.isInert()
                || group(directive.name()).isPresent()
                || FixedSettings.of(directive.name()).isPresent();
    }

    /**
     * Rejects a directive that has too many arguments. A missing semicolon would otherwise hide the next directive,
     * which may be a restriction.
     */
    public static void checkArguments(NginxDirective block) {
        for (NginxDirective directive : block.children()) {
            List<String> args = directive.args();
            for (int most = 0; most < MOST_ARGUMENTS.size(); most++) {
                boolean hasFlag = directive.name().equals("add_header")
                        && args.size() == 3
                        && args.get(2).equals("always");
                if (args.size() > most
                        && !hasFlag
                        && MOST_ARGUMENTS.get(most).matcher(directive.name()).matches()) {
                    throw directive.invalid("too many arguments. Is a semicolon missing?");
                }
            }
            if (directive.name().matches("http|stream|server|location|if|limit_except")) {
                checkArguments(directive);
            }
        }
    }

    /** Returns the advice for a directive that the importer does not know. */
    public static String advice(NginxDirective unknown) {
        String name = unknown.name();
        if (name.equals("include") && SourceFiles.isGlob(unknown.arg(0))) {
            return "The directory does not exist on this machine. Copy it here, even if it is empty, and import again.";
        } else if (name.equals("include")) {
            return "The file does not exist on this machine. Copy it here and import again.";
        } else if (name.contains("_by_lua") || name.startsWith("js_")) {
            return "Headgate runs no scripts. Move the logic into the application.";
        } else if (name.startsWith("secure_link")) {
            return "Headgate does not verify signed links. Verify them in the application, and use accel-redirect.";
        }
        return "The importer does not know this directive. If it restricts nothing, remove it and import again.";
    }

    /** Gives a verdict to each directive in a block that the translation has left without one. */
    public static void settle(NginxDirective block) {
        Set<String> subrequests = block.descendants()
                .filter(it -> it.name().matches("mirror|post_action|auth_request|add_(before|after)_body"))
                .map(NginxDirective::lastArg)
                .collect(Collectors.toSet());
        List<NginxDirective> unreached = new ArrayList<>();
        settleChildren(block, subrequests, unreached);
        // This comes last, because a file that is included twice has one entry for both places.
        unreached.forEach(it -> it.markInert(UNUSED));
    }

    /** @param subrequests the paths that nginx requests itself, whose locations the translation may not have entered */
    private static void settleChildren(NginxDirective block, Set<String> subrequests, List<NginxDirective> unreached) {
        for (NginxDirective directive : block.children()) {
            boolean isUnreached = !directive.entry().hasVerdict()
                    && !block.entry().isUntranslated()
                    && directive.name().matches("upstream|location")
                    && !subrequests.contains(directive.lastArg())
                    && directive
                            .descendants()
                            .noneMatch(it ->
                                    it.name().equals("location") && it.entry().hasVerdict());
            if (isUnreached) {
                unreached.add(directive);
                continue;
            }
            if (!directive.entry().hasVerdict()) {
                settle(directive, block.entry().isUntranslated());
            }
            if (directive.name().matches("acme_issuer|match|otel_exporter|opentelemetry_config")) {
                // The names in this block mean nothing outside it.
                directive.children().stream()
                        .filter(setting -> !setting.entry().hasVerdict())
                        .forEach(setting -> setting.entry().unnecessary(UNUSED));
            }
            settleChildren(directive, subrequests, unreached);
        }
    }

    /** Returns the argument with which a directive that Headgate lacks changes nothing. */
    private static String neutralValue(String name) {
        return switch (name) {
            case "mirror_request_body" -> "on";
            case "auth_delay" -> "0s";
            default -> name.matches(".*_rate|uwsgi_modifier.") ? "0" : "off";
        };
    }

    private static void settle(NginxDirective directive, boolean isInUntranslatedBlock) {
        Ledger.Entry entry = directive.entry();
        Group group = group(directive.name()).orElse(null);
        Optional<FixedSettings.FixedSetting> fixed = FixedSettings.of(directive.name());
        if (isInUntranslatedBlock) {
            entry.unsupported("It is part of a block that was not translated.");
        } else if (fixed.isPresent()) {
            fixed.get().settle(directive);
        } else if (group == null) {
            entry.unsupported(advice(directive));
        } else if (group.verdict() == Verdict.UNNECESSARY) {
            entry.unnecessary(group.message());
        } else if (directive.args().equals(List.of(neutralValue(directive.name())))) {
            entry.unnecessary("That is what Headgate does.");
        } else {
            entry.unsupported(group.message());
        }
    }
}
