package io.headgate.cli.coordination.expression;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class CelExpressionTest {
    private static String evaluate(String text) {
        Map<Object, Object> map = CelValues.newMap();
        map.putAll(Map.of("b", 2L, "a", 1L));
        Map<String, Object> variables = Map.of(
                "m",
                map,
                "l",
                List.of(3L, 1L, 3L),
                "many",
                LongStream.range(0, 200).boxed().toList());
        var scope = new ExpressionScope().with("m", "map").with("l", "list").with("many", "list");
        return CelValues.text(scope.compile(text).evaluate(variables::get, (_, _, _) -> {}));
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            [m.get('a', 0), m.get('z', 0)]             ; [1, 0]
            m.put('a', 5).put(7, [true])               ; {7: [true], 'a': 5, 'b': 2}
            [m.remove('a'), m.remove('z'), m]          ; [{'b': 2}, {'a': 1, 'b': 2}, {'a': 1, 'b': 2}]
            m.keys() + m.values()                      ; ['a', 'b', 1, 2]
            m.map(k, k)                                ; ['a', 'b']
            l.union([2])                               ; [1, 2, 3]
            l.except([3])                              ; [1]
            l.sort() + l.drop(2) + l.drop(9)           ; [1, 3, 3, 3]
            [l.sum(), [].sum(), min(1, 2), max(1, 2)]  ; [7, 0, 1, 2]
            max([1, 'q'], [2, 'p'])                    ; [2, 'p']
            [[1], {'a': [2]}] + [[m]]                  ; [[1], {'a': [2]}, [{'a': 1, 'b': 2}]]
            {'r': {'s': l}}.r.s[1]                     ; 1
            [m.a == '1', '1' in l, l == [3, 1, 3]]     ; [false, false, true]
            [1 < 2, 2 < 2, 2 <= 2, 3 <= 2, 1 != 2]     ; [true, false, true, false, true]
            [3 > 2, 2 > 2, 2 >= 2, 1 >= 2, 'a' < 'b']  ; [true, false, true, false, true]
            [has(m.a), has(m.z), 'a' in m]             ; [true, false, true]
            'größe' + '😀'                             ; 'größe😀'
            m.z > 0 || true                            ; true
            l.exists_one(x, x == 1) && l.all(x, x > 0) ; true
            l.filter(x, x > 1).map(x, string(-x))      ; ['-3', '-3']
            """)
    void evaluates(String text, String expected) {
        assertThat(evaluate(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = ';', quoteCharacter = '"', textBlock = """
            m['z'] + 1                  ; no such key
            m.z > 0 ? 1 : 2             ; no such key
            l.all(x, m[string(x)] > 0)  ; no such key
            l[7]                        ; 7
            l[-1]                       ; -1
            1 / (m.a - 1)               ; divide by zero
            9223372036854775807 + m.a   ; overflow
            [9223372036854775807, 1].sum() ; overflow
            m.keys().sum()              ; sum: 'a' (expected: int)
            m.put(l, 1)                 ; a key of type
            max(1, 'a')                 ; (expected: int)
            l.drop(-1)                  ; 0 or more
            m.a < 'b'                   ; cannot compare 1 with 'b'
            dyn(l).keys()               ; (expected: map)
            double(1)                   ; a value of type double
            1.5 > 1.0                   ; unsupported literal
            m.a == null                 ; unsupported literal
            'a'.matches('a')            ; matches is not supported
            1 +                         ; unexpected end of the expression
            m.                          ; unexpected end of the expression
            m.a = 1                     ; Use == to compare
            true and false              ; Use &&
            'open                       ; Close the string
            1 ≥ 2                       ; unexpected ≥
            has(1)                      ; has
            l.all(1, true)              ; argument
            Foo{a: 1}                   ; Foo
            99999999999999999999        ; invalid int
            1 + 'a'                     ; + cannot be applied to int and string
            !'no'                       ; write true or false
            l.drop('a')                 ; drop cannot be applied to list and string
            mm                          ; unknown variable mm (expected: one of m, l, many)
            l.total()                   ; unknown function total
            """)
    void reportsAnError(String text, String expected) {
        assertThatExceptionOfType(ExpressionException.class)
                .isThrownBy(() -> evaluate(text))
                .withMessageContaining(expected)
                .withMessageNotContaining("Exception")
                .matches(e -> !e.isLimit());
    }

    @Test
    void limitsTimeAndMemoryEvenIfTheErrorWouldBeDiscarded() {
        for (String text : List.of(
                "many.all(a, many.all(b, many.all(c, many.all(d, true)))) || true",
                "size([l]" + ".map(x, [x, x])".repeat(40) + ") > 0 || true",
                "size(['abc']" + ".map(x, x + x)".repeat(40) + ") > 0 || true",
                "1" + " + 1".repeat(300))) {
            assertThatExceptionOfType(ExpressionException.class)
                    .isThrownBy(() -> evaluate(text))
                    .matches(ExpressionException::isLimit, text);
        }
    }

    @Test
    void theDeepestExpressionsDoNotOverflowTheStack() {
        assertThat(evaluate("1" + "+1".repeat(199))).isEqualTo("200");
        assertThatExceptionOfType(ExpressionException.class)
                .isThrownBy(() -> evaluate("(".repeat(499) + "1" + ")".repeat(499)));
    }

    @Test
    void theManualListsEveryAddedFunction() throws IOException {
        String manual = Files.readString(Path.of("../../docs/reference/coordination.md"));
        for (DesignFunction function : DesignFunction.values()) {
            assertThat(manual).containsPattern("[`.]" + function.word() + "\\(");
        }
    }
}
