node: { name: east-1, site: east, gossip: "10.0.1.5:7946", files: shared, sealing-keys: sealing.keys }
member:
  client: "https://10.0.1.5:2379"
  peer: "https://10.0.1.5:2380"
  cluster: { east-1: "https://10.0.1.5:2380", west-1: "https://10.1.1.5:2380", witness: "https://10.2.1.5:2380" }
  ca: ca.pem
  cert: machine.pem
  key: machine.key
store: {} # use this node's own member
dns: { bind: ["10.0.1.5:53"] }
admin:
  bind: "10.0.1.5:9901"
  cert: machine.pem
  key: machine.key
  tokens: { ops: { role: admin, sha256: "TOKEN_HASH" } } # filled in by prepare
