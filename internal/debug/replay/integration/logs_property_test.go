package integration_test

import (
	"archive/tar"
	"archive/zip"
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

// Logs reach kstate in many forms: out of order, with a prefix on each line, in another encoding, or packed
// into archives. This test puts a real log into a random form, and expects the same replay as from the original.
func TestFormOfLogDoesNotChangeReplay(t *testing.T) {
	const archiveLayers = 2
	groups := linesByMillisecond(
		"../testdata/kafka-3.9.2/broker-1/controller.log.gz",
		"../testdata/kafka-3.9.2/broker-1/state-change.log.gz",
	)
	want := listLines(t, readLogs(strings.Join(slices.Concat(groups...), "")))
	if len(want) < 50 {
		t.Fatalf("the original log gives %d records, want at least 50", len(want))
	}

	for seed := range rounds.Of(18, 1000) {
		r := rand.New(rand.NewPCG(uint64(seed), 0))
		reorder := wrongOrders[seed%len(wrongOrders)]
		log := strings.Join(reorder(r, groups), "")
		log = pickOne(r, unchanged, fromKubectl, fromSyslog, fromDockerCompose, asJSONLines, asCSV)(log)
		log = pickOne(r, unchanged, withBOMAndCRLF, withCR, inUTF16)(log)
		for range archiveLayers {
			log = pickOne(r, unchanged, inGzip, inZip, inTar)(log)
		}

		got := listLines(t, readLogs(log))

		if len(got) != len(want) {
			t.Errorf("seed %d: got %d records, want %d", seed, len(got), len(want))
		}
		for i := range min(len(got), len(want)) {
			if !reflect.DeepEqual(got[i], want[i]) {
				t.Errorf("seed %d, record %d: got %v, want %v", seed, i, got[i], want[i])
				break
			}
		}
	}
}

// linesByMillisecond returns the lines of the given logs, sorted by time. Consecutive lines with the same
// timestamp form a group, because their order couldn't be restored if they were shuffled.
func linesByMillisecond(paths ...string) (groups [][]string) {
	timestamp := func(line string) string { return line[:len("[2026-12-17 14:24:16,440]")] }
	for _, path := range paths {
		for line := range strings.Lines(must(userfile.Read(userfile.Path(path), limit.Tree))) {
			if !isWorthReplaying(line) {
				continue
			}
			if last := len(groups) - 1; last >= 0 && timestamp(groups[last][0]) == timestamp(line) {
				groups[last] = append(groups[last], line)
			} else {
				groups = append(groups, []string{line})
			}
		}
	}

	slices.SortStableFunc(groups, func(a, b []string) int { return strings.Compare(timestamp(a[0]), timestamp(b[0])) })
	return groups
}

// isWorthReplaying keeps the log short, for speed.
func isWorthReplaying(line string) bool {
	hasTimestamp := strings.HasPrefix(line, "[20")
	isResponse := strings.Contains(line, "response") || strings.Contains(line, "Response")
	isFromBroker := strings.Contains(line, "[Broker id=")
	return hasTimestamp && !isResponse && !isFromBroker
}

var wrongOrders = []func(r *rand.Rand, groups [][]string) (lines []string){shuffled, newestFirst, overlappingExports}

func shuffled(r *rand.Rand, groups [][]string) []string {
	groups = slices.Clone(groups)
	r.Shuffle(len(groups), func(i, j int) { groups[i], groups[j] = groups[j], groups[i] })
	return slices.Concat(groups...)
}

func newestFirst(_ *rand.Rand, groups [][]string) []string {
	lines := slices.Concat(groups...)
	slices.Reverse(lines)
	return lines
}

// overlappingExports returns the end of the log, and then all of it.
func overlappingExports(r *rand.Rand, groups [][]string) []string {
	end := groups[r.IntN(len(groups)):]
	return append(slices.Concat(end...), slices.Concat(groups...)...)
}

func unchanged(log string) string { return log }

// These functions wrap each line as a log collector does.

func fromKubectl(log string) string { return prefixLines(log, "[pod/kafka-1/kafka] ") }

func fromSyslog(log string) string {
	return prefixLines(log, "Dec 17 14:24:16 kafka1 kafka-server-start.sh[812]: ")
}

func fromDockerCompose(log string) string { return prefixLines(log, "\x1b[36mkafka-1  | \x1b[0m") }

func asJSONLines(log string) string {
	return mapLines(log, func(line string) string {
		return string(must(json.Marshal(map[string]string{"log": line + "\n"})))
	})
}

func asCSV(log string) string {
	return mapLines(log, func(line string) string { return `1,"` + strings.ReplaceAll(line, `"`, `""`) + `"` })
}

func prefixLines(log, prefix string) string {
	return mapLines(log, func(line string) string { return prefix + line })
}

func mapLines(log string, change func(line string) string) string {
	var changed strings.Builder
	for line := range strings.Lines(log) {
		changed.WriteString(change(strings.TrimSuffix(line, "\n")) + "\n")
	}
	return changed.String()
}

// These functions change the encoding or the line endings.

func withBOMAndCRLF(log string) string { return "\ufeff" + strings.ReplaceAll(log, "\n", "\r\n") }

func withCR(log string) string { return strings.ReplaceAll(log, "\n", "\r") }

func inUTF16(log string) string {
	return must(unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(log))
}

// These functions compress or archive the log.

func inGzip(log string) string {
	var packed strings.Builder
	w := must(gzip.NewWriterLevel(&packed, gzip.BestSpeed))
	must(io.WriteString(w, log))
	mustSucceed(w.Close())
	return packed.String()
}

func inZip(log string) string {
	var packed strings.Builder
	w := zip.NewWriter(&packed)
	must(io.WriteString(must(w.Create("a/b")), log))
	mustSucceed(w.Close())
	return packed.String()
}

func inTar(log string) string {
	var packed strings.Builder
	w := tar.NewWriter(&packed)
	mustSucceed(w.WriteHeader(&tar.Header{Name: "c", Size: int64(len(log))}))
	must(io.WriteString(w, log))
	mustSucceed(w.Close())
	return packed.String()
}
