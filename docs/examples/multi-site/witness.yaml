# A member without `store` only votes in the store, and serves no traffic.
node: { name: witness }
member:
  client: "https://10.2.1.5:2379"
  peer: "https://10.2.1.5:2380"
  cluster: { east-1: "https://10.0.1.5:2380", west-1: "https://10.1.1.5:2380", witness: "https://10.2.1.5:2380" }
  ca: ca.pem
  cert: machine.pem
  key: machine.key
