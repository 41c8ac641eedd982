# Built-in objects, rewritten. BuiltInEquivalenceTest appends the claims.
objects:
  my-register:
    merge: arrival
    state: { value: nothing }
    operations:
      write: { parameters: { v: [a, b] }, effect: { value: v } }
      read: { result: value }
  my-queue:
    merge: arrival
    state: { items: [] }
    operations:
      put: { parameters: { v: [a] }, effect: { items: "items + [v]" } }
      take:
        effect: { items: items.drop(1) }
        result: "size(items) == 0 ? 'nothing' : items[0]"
  my-log:
    state: { length: 0 }
    operations:
      append: { effect: { length: length + 1 }, result: length + 1 }
  my-consensus:
    merge: arrival
    state: { chosen: "" }
    operations:
      propose:
        parameters: { v: [a, b] }
        effect: { chosen: "chosen == '' ? v : chosen" }
        result: "chosen == '' ? v : chosen"
  my-seats:
    state: { taken: 0 }
    operations:
      take: { effect: { taken: "min(taken + 1, 1)" }, result: taken < 1 }
  my-limit:
    state: { admitted: 0 }
    operations:
      take: { guard: admitted < 1, effect: { admitted: admitted + 1 } }
    invariants: { limit: admitted <= 1 }
  my-shares:
    state: { used: { p: 0, q: 0, r: 0 } }
    operations:
      take:
        let: { granted: "used[process] < 2" }
        effect: { used: "granted ? used.put(process, used[process] + 1) : used" }
        result: granted
    invariants: { limit: used.values().sum() <= 6 }
  my-lease:
    merge: arrival
    state: { held: false }
    operations:
      take: { effect: { held: true }, result: "!held" }
      give back: { guard: held, effect: { held: false } }
  my-chosen-names:
    state: { names: [] }
    operations:
      take:
        parameters: { name: [a] }
        effect: { names: "names.union([name])" }
        result: "!(name in names)"
  my-ids:
    state: { issued: [] }
    operations:
      new id: { effect: { issued: "(issued + [id]).sort()" } }
    invariants: { unique: "size(issued) == size(issued.union([]))" }
  my-snapshot:
    state: { values: [] }
    operations:
      put: { parameters: { v: [a, b] }, effect: { values: "values.union([v])" } }
      read all: { result: values }
  my-counter:
    state: { sum: 0 }
    operations:
      add: { effect: { sum: sum + 1 } }
      read: { result: sum }
  my-account:
    state: { balance: 1 }
    operations:
      pay in: { effect: { balance: balance + 1 } }
      withdraw: { guard: balance >= 1, effect: { balance: balance - 1 } }
    invariants: { covered: balance >= 0 }
  my-references:
    merge: timestamp
    state: { target: true, reference: false }
    operations:
      add reference: { guard: target, effect: { reference: true } }
      remove reference: { effect: { reference: false } }
      delete target: { guard: "!reference", effect: { target: false } }
    invariants: { no-dangling: "!reference || target" }
  my-on-call:
    state: { present: [a, b] }
    operations:
      sign off:
        parameters: { who: [a, b] }
        guard: size(present.except([who])) > 0
        effect: { present: "present.except([who])" }
    invariants: { staffed: size(present) > 0 }
