package config

import (
	"io"
	"slices"
	"strings"
	"testing"
	"testing/iotest"

	"kstate/internal/testkit/cost"
)

func checkReadProperties(t *testing.T, r io.Reader, want map[string]string) {
	t.Helper()
	got, err := ReadProperties(r)
	if err != nil {
		t.Fatal(err)
	}
	checkEqual(t, "properties", got, want)
}

func TestReadPropertiesFollowsJavaSyntax(t *testing.T) {
	const text = "# comment\n! another\n\n a = b \n" + `c:d\
   e
f g=h
i\=j\ k=l\tm\\
n
o=\u00e4\uD83D\uDE00
p=1
p=2
q=end\`

	checkReadProperties(t, strings.NewReader(text), map[string]string{
		"a":     "b ",     // trailing spaces are kept
		"c":     "de",     // a colon separates too, and a backslash continues the line
		"f":     "g=h",    // a space separates too
		"i=j k": "l\tm\\", // escapes
		"n":     "",
		"o":     "ä😀",
		"p":     "2",   // the last value wins
		"q":     "end", // a backslash at the end of the file is dropped
	})
}

// The value may be a password, so the error must not quote it.
func TestReadPropertiesRejectsBadEscapeWithoutQuotingIt(t *testing.T) {
	for _, text := range []string{"a=1\nssl.key.password=\\u12x4\n", "a=1\nssl.key.password=\\u12"} {
		_, err := ReadProperties(strings.NewReader(text))

		checkErrorContains(t, err, "line 2")
		if err != nil && strings.Contains(err.Error(), "12") {
			t.Errorf("got error %q, want it not to contain the value", err)
		}
	}
}

func TestReadPropertiesAcceptsAllLineEndings(t *testing.T) {
	const eightLines = "# comment\na=1\n\nb=2\\\n  3\nc=4\\\n\nd=5\n"
	want := map[string]string{"a": "1", "b": "23", "c": "4", "d": "5"}

	endings := map[string]string{"LF": "\n", "CR": "\r", "CRLF": "\r\n"}
	for name, ending := range endings {
		t.Run(name, func(t *testing.T) {
			text := strings.ReplaceAll(eightLines, "\n", ending)
			checkReadProperties(t, strings.NewReader(text), want)
			checkReadProperties(t, iotest.OneByteReader(strings.NewReader(text)), want)

			// An error shows whether the lines were counted correctly.
			_, err := ReadProperties(strings.NewReader(text + `e=\u1`))
			checkErrorStartsWith(t, err, "line 9:")
		})
	}
}

// A Windows path that ends in a backslash makes the next setting a part of its value. That must be
// reported, unlike the deliberate continuation of the JAAS config.
func TestParsePropertiesReportsSettingLostToBackslash(t *testing.T) {
	file := mustParseProperties(t, `sasl.jaas.config=Module required \
  username="a";
log.dirs=C:\logs\
min.insync.replicas=2
`)

	_, isSet := file.Values[MinISR]
	checkEqual(t, MinISR+" is set", isSet, false)
	checkEqual(t, "ContinuedLines", file.ContinuedLines, []ContinuedLine{{Line: 4, Name: MinISR}})
}

// kstate reads these files as their author meant them, but must report what Kafka would misread.
func TestParsePropertiesReportsEncodingProblems(t *testing.T) {
	tests := []struct {
		name string
		text string // always sets a=1
		want []EncodingProblem
	}{
		{
			name: "UTF-8",
			text: "a=1\r\nb=voilà\n",
		},
		{
			name: "odd characters outside the settings",
			text: "\ufeff# a comment\na=1\n\u00a0\n",
		},
		{
			name: "byte order mark before a setting",
			text: "\ufeffa=1\n",
			want: []EncodingProblem{{Line: 1, What: "a byte order mark"}},
		},
		{
			name: "no-break spaces in UTF-8 and Latin-1",
			text: "a=1\r\n\u00a0b=2\r\nc=3\xa0\r\n",
			want: []EncodingProblem{{Line: 2, What: "a no-break space"}, {Line: 3, What: "a no-break space"}},
		},
		{
			name: "UTF-16",
			text: "\xff\xfea\x00=\x001\x00",
			want: []EncodingProblem{{Line: 0, What: "UTF-16"}},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			file := mustParseProperties(t, tt.text)

			checkEqual(t, "value of a", file.Values["a"], "1")
			if !slices.Equal(file.EncodingProblems, tt.want) {
				t.Errorf("got problems %v, want %v", file.EncodingProblems, tt.want)
			}
		})
	}
}

// A password must come out as Kafka reads it, but what comes with a paste must stay recognizable.
func TestParsePropertiesDecodesAsKafkaDoes(t *testing.T) {
	tests := []struct{ name, text, want string }{
		{"ISO 8859-1", "a=p\xe4ss", "päss"},
		{"UTF-8", "a=päss", "pÃ¤ss"},
		{"UTF-8 with a byte order mark", "\ufeffa=päss", "päss"},
		{"concatenated files", "b=2\n\ufeffa=1", "1"},
		{"pasted spaces and quotes", "\u00a0a\u202f=“x”", "“x”"},
	}
	for _, tt := range tests {
		checkEqual(t, tt.name, mustParseProperties(t, tt.text).Values["a"], tt.want)
	}
}

// As ISO 8859-1, the dash would include a control character, which YAML forbids.
// The image writes the value in UTF-8, and the broker reads it as ISO 8859-1.
func TestProcessesReadsManifestAsBrokerDoes(t *testing.T) {
	const compose = "services:\n  kafka: # the broker — only one\n    environment:\n      KAFKA_BROKER_RACK: zürich\n"

	processes, err := mustParseProperties(t, compose).Processes()

	if err != nil || len(processes) != 1 {
		t.Fatalf("got %v, %v; want one process", processes, err)
	}
	checkEqual(t, "rack", processes[0].Values["broker.rack"], "zÃ¼rich")
}

// These texts parse as properties, but give wrong values. The error must name the tool that printed them.
func TestProcessesRejectsLookalikesOfProperties(t *testing.T) {
	tests := []struct{ tool, text string }{
		{
			tool: "kafka-configs",
			text: "All configs for broker 1 are:\n  broker.id=1 sensitive=false synonyms={STATIC_BROKER_CONFIG:broker.id=1}\n",
		},
		{
			tool: "kubectl get configmap",
			text: "apiVersion: v1\ndata:\n  server.properties: \"broker.id=1\\nlog.dirs=/a\\n\"\n",
		},
	}
	for _, tt := range tests {
		t.Run(tt.tool, func(t *testing.T) {
			_, err := mustParseProperties(t, tt.text).Processes()
			checkErrorContains(t, err, tt.tool)
		})
	}
}

// Copying the value so far for each of its lines would take quadratic time.
func TestContinuedLinesCostInProportionToTheirSize(t *testing.T) {
	const lines = 20_000
	text := "key=" + strings.Repeat("0123456789\\\n", lines)

	var values map[string]string
	_, allocated := cost.Allocations(func() { values, _ = ReadProperties(strings.NewReader(text)) })

	if got, want := len(values["key"]), 10*lines; got != want {
		t.Errorf("the value has %d bytes, want %d", got, want)
	}
	if most := 100 * len(text); int(allocated) > most {
		t.Errorf("allocated %d bytes, want at most %d", int(allocated), most)
	}
}
