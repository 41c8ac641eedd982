package io.headgate.coordination;

/** The consistency models of a shared object, strictest first. */
public enum ConsistencyModel {
    /** One order explains all answers, and what had ended before an operation began comes before it. */
    LINEARIZABLE("linearizable"),
    /** One order explains all answers, and has the operations of each process in their order. */
    SEQUENTIAL("sequential"),
    /** Each answer has an order of its own, of all that its process knew and in an order that all know who know it. */
    CAUSAL("causal"),
    /** Each answer has an order of its own, of some of what its process knew and of all that it did itself. */
    SESSION("session"),
    /** Each answer has an order of its own, of some of what its process knew. */
    EVENTUAL("eventual");

    private final String word;

    ConsistencyModel(String word) {
        this.word = word;
    }

    String word() {
        return word;
    }

    /** An object that keeps to this. */
    public <S, O> Specification<O, TrivialOutcome> of(SequentialObject<S, O> object) {
        return new ConsistencySpecification<>(this, object);
    }
}
