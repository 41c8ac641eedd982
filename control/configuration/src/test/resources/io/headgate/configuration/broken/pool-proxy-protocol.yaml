listeners: { web: { bind: "127.0.0.1:8080" } }
hosts: { "*": { routes: [{ split: { plain: 1, grpc: 1 } }, { match: { path: /php }, pool: php, cgi: { root: www } }] } }
pools:
  plain: { proxy-protocol: v1, endpoints: ["127.0.0.1:9000"] }
  grpc: { proxy-protocol: v2, protocol: http2, endpoints: ["127.0.0.1:9001"] }
  php: { proxy-protocol: v2, protocol: fastcgi, endpoints: ["127.0.0.1:9002"] }
#> 5:11 pools.grpc.proxy-protocol: route *[0] uses this pool with protocol http2, whose connections carry the requests of many clients. Use protocol: http1, or X-Forwarded-For.
#> 6:10 pools.php.proxy-protocol: route *[1] uses this pool with protocol fastcgi, which sends the client's address in REMOTE_ADDR. Remove proxy-protocol.
