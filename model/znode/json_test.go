package znode

// Kafka parses znodes with Jackson, which differs from encoding/json on unusual input. These tests
// check that parseJSON behaves like Jackson.

import (
	"fmt"
	"strings"
	"testing"
)

// Each expectation was observed in a run of Jackson 2.16, the version in Kafka 3.9.1.
func TestParseJSONMatchesJackson(t *testing.T) {
	nestedArrays := func(depth int) string { return strings.Repeat("[", depth) + strings.Repeat("]", depth) }
	nines := func(n int) string { return strings.Repeat("9", n) }

	const rejected = "an error"
	tests := []struct {
		name  string
		texts []string
		want  string // the kind of value, or rejected
	}{
		{"blank", []string{``, " \t\r\n"}, "nothing"},
		{"null", []string{`null`, `null,`}, "null"},
		{"boolean", []string{`true`}, "a boolean"},
		{"malformed keyword", []string{`nullx`, `true1`, `nul`}, rejected},

		{"int", []string{`1`, `-0`, `2147483647`, `-2147483648`}, "an int"},
		{"long", []string{`2147483648`, `-2147483649`, `9223372036854775807`}, "a number beyond 32 bits"},
		{"big integer", []string{`9223372036854775808`, nines(1000)}, "a number beyond 64 bits"},
		{"float", []string{`1.0`, `1E400`, `1e-2`, "1." + nines(999)}, "a number with fraction or exponent"},
		{"malformed number", []string{`01`, `+1`, `-`, `.5`, `1.`, `1e`, `0x1`, `1_0`}, rejected},
		{"non-finite number", []string{`NaN`, `Infinity`, `-Infinity`}, rejected},
		{"more than 1000 digits", []string{nines(1001), "1." + nines(1000)}, rejected},

		{"text after a number and a space", []string{`1 x`}, "an int"},
		{"text directly after a number", []string{`1x`, `1,`, "1\v"}, rejected},
		{"text after an object", []string{`{} junk`}, "an object"},
		{"text after an array", []string{`[]]`}, "an array"},
		{"text before a value", []string{`/*c*/1`, `#c`, "\u00a01"}, rejected},

		{"malformed object", []string{`{"a":1,}`, `{a:1}`, `{'a':1}`, `{"a" 1}`, `{"a":1`, `{"a"`}, rejected},
		{"malformed array", []string{`]`, `[1,]`, `[,1]`, `[1`}, rejected},
		{"deepest nesting", []string{nestedArrays(1000)}, "an array"},
		{"nested too deeply", []string{nestedArrays(1001)}, rejected},

		{"string", []string{`"é\u00e9\/\n"`, "\"\x7f\""}, "a string"},
		{"overlong UTF-8", []string{"\"\xc0\x80\""}, "a string"},
		{"lone surrogate", []string{"\"\xed\xa0\x80\"", `"\ud83d"`}, "a string"},
		{"malformed string", []string{`"\x"`, `"\u00g0"`, "\"\x01\"", `"a`, `"\`}, rejected},
		{"invalid UTF-8", []string{"\"\xff\"", "\"\xe9\"", "\"\xe9"}, rejected},

		// Jackson detects the encoding from the first four bytes.
		{"UTF-8 with a BOM", []string{"\ufeff{}"}, "an object"},
		{"UTF-16 with a BOM", []string{"\xfe\xff\x00{\x00}", "\xff\xfe{\x00}\x00"}, "an object"},
		{"UTF-16", []string{"\x00{\x00}", "{\x00}\x00"}, "an object"},
		{"UTF-32BE with a BOM", []string{"\x00\x00\xfe\xff\x00\x00\x00[\x00\x00\x00]"}, "an array"},
		{"UTF-32LE with a BOM", []string{"\xff\xfe\x00\x00[\x00\x00\x00]\x00\x00\x00"}, "an array"},
		{"UTF-32", []string{"\x00\x00\x00[\x00\x00\x00]", "[\x00\x00\x00]\x00\x00\x00"}, "an array"},
		{"malformed UTF-32", []string{"[\x00\x00\x00]\x00", "[\x00\x00\x00]\x00\xff\x00"}, rejected},
		{"unsupported byte order", []string{"\x00\x00\xff\xfe", "\x00\x00[\x00"}, rejected},
		{"leading zero bytes", []string{"\x00\x00lost"}, rejected},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, text := range tt.texts {
				node, err := parseJSON([]byte(text))
				got := rejected
				if err == nil {
					got = node.kind.String()
				}
				if got != tt.want {
					t.Errorf("parseJSON(%.40q): got %s (error: %v), want %s", text, got, err, tt.want)
				}
			}
		})
	}
}

func TestParseJSONStringsAndKeys(t *testing.T) {
	tests := []struct {
		name string
		text string
		want string // the value of the field "a"
	}{
		{"escapes", `{"a":"x\"\\\/\b\f\n\r\tA"}`, "x\"\\/\b\f\n\r\tA"},
		{"escaped surrogate pair", `{"a":"\ud83d\ude00"}`, "😀"},
		{"surrogate pair in UTF-8", "{\"a\":\"\xed\xa0\xbd\xed\xb8\x80\"}", "😀"},
		{"surrogate pair in UTF-16", "\x00{\x00\"\x00a\x00\"\x00:\x00\"\xd8\x3d\xde\x00\x00\"\x00}", "😀"},
		{"lone high surrogate", `{"a":"\ud83dx"}`, "?x"},
		{"lone low surrogate", `{"a":"\ude00"}`, "?"},
		{"overlong UTF-8", "{\"a\":\"\xc1\x81\"}", "A"},
		{"keys are case-sensitive", `{"a":"1","A":"2"}`, "1"},
		{"escaped key", `{"\u0061":"1"}`, "1"},
		{"last duplicate wins", `{"a":"1","a":"2"}`, "2"},
		{"large object", "{" + manyDuplicateFields() + `"a":"x"}`, "x"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			object, err := parseJSON([]byte(tt.text))
			if err != nil {
				t.Fatalf("parseJSON(%q): %v", tt.text, err)
			}
			if got := object.get("a"); got == nil || got.text != tt.want {
				t.Errorf("parseJSON(%q): got field %+v, want %q", tt.text, got, tt.want)
			}
		})
	}
}

func TestParseJSONKeepsLastDuplicateInLargeObject(t *testing.T) {
	object, err := parseJSON([]byte("{" + manyDuplicateFields() + `"k0":7}`))
	if err != nil {
		t.Fatal(err)
	}

	checkEqual(t, "number of keys", len(object.keys), 40)
	checkEqual(t, "k0", object.get("k0").num, 7)
	checkEqual(t, "k39", object.get("k39").num, 139)
}

// manyDuplicateFields returns `"k0":0,"k0":100,` and so on up to k39. That is more keys than the
// parser searches linearly.
func manyDuplicateFields() string {
	var b strings.Builder
	for i := range 40 {
		fmt.Fprintf(&b, `"k%d":%d,"k%d":%d,`, i, i, i, i+100)
	}
	return b.String()
}
