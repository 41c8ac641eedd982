sql:
  bind: "127.0.0.1:5433"
  default-isolation: read committed
  read-committed: snapshot
  locale: en_US.UTF-8
listeners: { web: { bind: ":8080" } }
hosts: { "*": { routes: [{ respond: { status: 204 } }] } }
#> 3:22 sql.default-isolation: read committed, did you mean read-committed? (expected: one of serializable, repeatable-read, read-committed)
#> 4:19 sql.read-committed: snapshot (expected: one of statement-snapshots, repeatable-read)
#> 5:11 sql.locale: en_US.UTF-8 (expected: one of C, C.UTF-8)
