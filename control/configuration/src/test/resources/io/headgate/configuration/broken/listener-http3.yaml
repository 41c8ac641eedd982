listeners:
  plain: { bind: "127.0.0.1:8080", http3: true }
  stream: { bind: "127.0.0.1:8081", protocol: tcp, pool: api, http3: true }
  socket: { bind: "unix:/run/web.sock", protocol: https, tls: {}, http3: true }
  behind: { bind: "127.0.0.1:8082", protocol: https, proxy-protocol: { from: [10.0.0.0/8] }, http3: true }
  optional: { bind: "127.0.0.1:8083", protocol: https, proxy-protocol: { from: [], required: none }, http3: true }
  first: { bind: "127.0.0.1:8443", protocol: udp, pool: api }
  second: { bind: ":8443", protocol: https, http3: true }
  third: { bind: "127.0.0.1:9443", protocol: https, http3: true }
  fourth: { bind: ":9443", protocol: udp, pool: api }
hosts:
  shop.example.com: { tls: letsencrypt, routes: [{ pool: api }] }
pools:
  api: { endpoints: ["127.0.0.1:9000"] }
#> 2:36 listeners.plain.http3: requires protocol https, but this listener has protocol http
#> 3:63 listeners.stream.http3: requires protocol https, but this listener has protocol tcp
#> 4:67 listeners.socket.http3: requires an IP address and a port in bind, because HTTP/3 uses UDP
#> 5:94 listeners.behind.http3: cannot be combined with a required PROXY header: HTTP/3 uses UDP, which has none. Remove http3 or proxy-protocol.
#> 8:3 listeners.second.http3: needs 0.0.0.0:8443 for UDP, which is already used by listeners.first, 127.0.0.1:8443. Choose another address or port.
#> 10:3 listeners.fourth.bind: 0.0.0.0:9443 is already used by listeners.third.http3, 127.0.0.1:9443. Choose another address or port.
