package config

import (
	"io"
	"maps"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"kstate/internal/util/userfile"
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
	p, err := ParseProperties(userfile.Stream("", strings.NewReader("sasl.jaas.config=Module required \\\n  username=\"a\";\nlog.dirs=C:\\logs\\\nmin.insync.replicas=2\n")))
	if _, set := p.Values[MinISR]; err != nil || set || len(p.ContinuedLines) != 1 || p.ContinuedLines[0] != (ContinuedLine{4, MinISR}) {
		t.Errorf("%+v, %v", p, err)
	}
}

func TestWhatKafkaDoesNotForgive(t *testing.T) {
	for saved, want := range map[string][]EncodingProblem{
		"a=1\r\nb=voilà\n":                 nil,
		"\ufeff# a comment\na=1\n\u00a0\n": nil,
		"\ufeffa=1\n":                      {{1, "a byte order mark"}},
		"a=1\r\n\u00a0b=2\r\nc=3\xa0\r\n":  {{2, "a no-break space"}, {3, "a no-break space"}},
		"\xff\xfea\x00=\x001\x00":          {{0, "UTF-16"}},
	} {
		p, err := ParseProperties(userfile.Stream("", strings.NewReader(saved)))
		if err != nil || p.Values["a"] != "1" || !slices.Equal(p.EncodingProblems, want) {
			t.Errorf("%q: %+v, %v", saved, p, err)
		}
	}
}

func TestFormsThatLookLikePropertiesAreNamed(t *testing.T) {
	for text, want := range map[string]string{
		"All configs for broker 1 are:\n  broker.id=1 sensitive=false synonyms={STATIC_BROKER_CONFIG:broker.id=1}\n": "kafka-configs",
		"apiVersion: v1\ndata:\n  server.properties: \"broker.id=1\\nlog.dirs=/a\\n\"\n":                             "kubectl get configmap",
	} {
		p, err := ParseProperties(userfile.Stream("", strings.NewReader(text)))
		if err != nil {
			t.Fatal(err)
		}
		if _, err := p.Processes(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
}
