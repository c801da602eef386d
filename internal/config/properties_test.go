package config

import (
	"io"
	"maps"
	"strings"
	"testing"
	"testing/iotest"
)

func TestLinesEndAsInJava(t *testing.T) {
	const text = "# comment\na=1\n\nb=2\\\n  3\nc=4\\\n\nd=5\n"
	want := map[string]string{"a": "1", "b": "23", "c": "4", "d": "5"}
	for _, end := range []string{"\n", "\r", "\r\n"} {
		file := strings.ReplaceAll(text, "\n", end)
		for _, r := range []io.Reader{strings.NewReader(file), iotest.OneByteReader(strings.NewReader(file))} {
			if got, err := ReadProperties(r); err != nil || !maps.Equal(got, want) {
				t.Errorf("%q: %q, %v", end, got, err)
			}
		}
		if _, err := ReadProperties(strings.NewReader(file + `e=\u1`)); err == nil || !strings.HasPrefix(err.Error(), "line 9:") {
			t.Errorf("%q: %v", end, err)
		}
	}
}

func TestABackslashSwallowsASetting(t *testing.T) {
	p, err := ParseProperties(strings.NewReader("sasl.jaas.config=Module required \\\n  username=\"a\";\nlog.dirs=C:\\logs\\\nmin.insync.replicas=2\n"))
	if _, set := p.Values[MinISR]; err != nil || set || len(p.Swallowed) != 1 || p.Swallowed[0] != (Swallowed{4, MinISR}) {
		t.Errorf("%+v, %v", p, err)
	}
}
