package integration_test

import (
	"archive/tar"
	"archive/zip"
	"bytes"
	"compress/gzip"
	"encoding/json"
	"io"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"kstate/internal/testkit/rounds"
	"kstate/internal/util/limit"
	"kstate/internal/util/userfile"
)

// milliseconds are the lines of real logs, in groups with the same time.
func milliseconds(names ...string) (groups [][]string) {
	const timeLength = len("[2026-12-17 14:24:16,440]")
	for _, name := range names {
		for line := range strings.Lines(must(userfile.Read(userfile.Path(name), limit.Tree))) {
			switch last := len(groups) - 1; {
			case !strings.HasPrefix(line, "[20"), strings.Contains(line, "esponse"), strings.Contains(line, "[Broker id="): // for speed
			case last >= 0 && groups[last][0][:timeLength] == line[:timeLength]:
				groups[last] = append(groups[last], line)
			default:
				groups = append(groups, []string{line})
			}
		}
	}
	return groups
}

func eachLine(change func(string) string) func(string) string {
	return func(text string) string {
		var b strings.Builder
		for line := range strings.Lines(text) {
			b.WriteString(change(strings.TrimSuffix(line, "\n")) + "\n")
		}
		return b.String()
	}
}

func packed(pack func(io.Writer, string) (io.Writer, io.Closer)) func(string) string {
	return func(text string) string {
		var b bytes.Buffer
		w, end := pack(&b, text)
		must(io.WriteString(w, text))
		must(0, end.Close())
		return b.String()
	}
}

func unchanged(text string) string { return text }

var (
	prefixings = []func(string) string{unchanged,
		eachLine(func(l string) string { return "[pod/kafka-1/kafka] " + l }),
		eachLine(func(l string) string { return "Dec 17 14:24:16 kafka1 kafka-server-start.sh[812]: " + l }),
		eachLine(func(l string) string { return "\x1b[36mkafka-1  | \x1b[0m" + l }),
		eachLine(func(l string) string { return string(must(json.Marshal(map[string]string{"log": l + "\n"}))) }),
		eachLine(func(l string) string { return `1,"` + strings.ReplaceAll(l, `"`, `""`) + `"` }),
	}
	encodings = []func(string) string{unchanged,
		func(text string) string { return "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n") },
		func(text string) string { return strings.ReplaceAll(text, "\n", "\r") },
		func(text string) string {
			return must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(text))
		},
	}
	packings = []func(string) string{unchanged,
		packed(func(w io.Writer, _ string) (io.Writer, io.Closer) {
			z := must(gzip.NewWriterLevel(w, gzip.BestSpeed))
			return z, z
		}),
		packed(func(w io.Writer, _ string) (io.Writer, io.Closer) {
			z := zip.NewWriter(w)
			return must(z.Create("a/b")), z
		}),
		packed(func(w io.Writer, text string) (io.Writer, io.Closer) {
			z := tar.NewWriter(w)
			return z, must(z, z.WriteHeader(&tar.Header{Name: "c", Size: int64(len(text))}))
		}),
	}
)

func TestTheFormOfALogDoesNotChangeItsHistory(t *testing.T) {
	groups := milliseconds("../testdata/kafka-3.9.2/broker-1/controller.log.gz", "../testdata/kafka-3.9.2/broker-1/state-change.log.gz")
	slices.SortStableFunc(groups, func(a, b []string) int { return strings.Compare(a[0][:25], b[0][:25]) })
	want := lines(t, logsOf(strings.Join(slices.Concat(groups...), "")))
	if len(want) < 50 {
		t.Fatalf("only %d records", len(want))
	}
	for seed := range rounds.Of(18, 1000) {
		random, mixed := rand.New(rand.NewPCG(uint64(seed), 0)), slices.Clone(groups)
		all := slices.Concat(mixed...)
		switch seed % 3 {
		case 0:
			random.Shuffle(len(mixed), func(i, j int) { mixed[i], mixed[j] = mixed[j], mixed[i] })
			all = slices.Concat(mixed...)
		case 1:
			slices.Reverse(all)
		case 2: // two exports that overlap
			all = slices.Concat(slices.Concat(mixed[random.IntN(len(mixed)):]...), all)
		}
		text := strings.Join(all, "")
		for _, changes := range [][]func(string) string{prefixings, encodings, packings, packings} {
			text = changes[random.IntN(len(changes))](text)
		}
		if got := lines(t, logsOf(text)); !reflect.DeepEqual(got, want) {
			i := 0
			for i < min(len(got), len(want))-1 && reflect.DeepEqual(got[i], want[i]) {
				i++
			}
			t.Errorf("seed %d: %d records for %d; %v, want %v", seed, len(got), len(want), got[i], want[i])
		}
	}
}
