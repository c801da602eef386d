package order

import (
	"encoding/binary"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"kstate/internal/cluster/state"
	"kstate/internal/util/userfile"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
)

// readSample returns an order file of four lines: a header, clicks-0, views-4, and the closing brackets.
func readSample(t *testing.T) string {
	t.Helper()
	data, err := os.ReadFile("testdata/format-1.json")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func parse(text string) (*File, error) { return Read(userfile.Stream("f", strings.NewReader(text))) }

const byteOrderMark = "\ufeff"

func encodeUTF16(text string, byteOrder binary.AppendByteOrder) string {
	var encoded []byte
	for _, r := range byteOrderMark + text {
		encoded = byteOrder.AppendUint16(encoded, uint16(r))
	}
	return string(encoded)
}

// An operator may edit the file, and the editor may save it in another encoding.
func TestReadAcceptsCommonEncodings(t *testing.T) {
	sample := readSample(t)
	encodings := map[string]string{
		"UTF-8":          sample,
		"UTF-8 with BOM": byteOrderMark + sample,
		"CRLF":           strings.ReplaceAll(sample, "\n", "\r\n"),
		"UTF-16LE":       encodeUTF16(sample, binary.LittleEndian),
		"UTF-16BE":       encodeUTF16(sample, binary.BigEndian),
	}
	for name, text := range encodings {
		t.Run(name, func(t *testing.T) {
			file, err := parse(text)
			if err != nil {
				t.Fatal(err)
			}

			got, err := file.encode()
			if err != nil {
				t.Fatal(err)
			}
			if string(got) != sample {
				t.Errorf("got\n%s\nwant\n%s", got, sample)
			}
		})
	}
}

func TestReadExplainsInvalidFile(t *testing.T) {
	sample := readSample(t)
	edited := func(old, replacement string) string { return strings.Replace(sample, old, replacement, 1) }
	tests := []struct{ name, text, wantErr string }{
		{"blank", " \n", "it is empty"},
		{"truncated", sample[:200], "line 2 is not valid JSON"},
		{"trailing text", sample + "x", "line 5 is not valid JSON"},
		{
			"reassignment file",
			`{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1]}]}`,
			"not a file that kstate elect",
		},
		{"newer format", edited(`"format":1`, `"format":2`), "a newer kstate"},
		{"no partition list", edited(`"partitions"`, `"p"`), `"partitions" is missing`},
		{"wrong type", edited(`"partition":4`, `"partition":"4"`), "line 3: partitions.1.partition"},
		{"undecoded topic", edited(`"views"`, `"vi\ufffdws"`), "another encoding"},
		{"no partition number", edited(`"partition":0,`, ""), "entry 1 has no topic or no part"},
		{"duplicate partition", edited(`"views","partition":4`, `"clicks","partition":0`), "clicks-0 is in it twice"},
		{"repeated key", edited(`"partition":4`, `"partition":3,"partition":4`), `line 3: "partition" appears twice`},
		{"null replica", edited("[1,2,3]", "[1,null,3]"), `line 2: "partitions.0.replicas.1" cannot be null`},
		{"duplicate replica", edited("[1,2,3]", "[1,1,3]"), "the same broker twice"},
		{"orders of different replicas", edited("[1,2,3]", "[1,2]"), "must list other orders"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			_, err := parse(tt.text)
			if err == nil || !strings.Contains(err.Error(), tt.wantErr) {
				t.Errorf("got error %v, want it to contain %q", err, tt.wantErr)
			}
		})
	}
}

// Deleting the last partition's line leaves a trailing comma, which JSON doesn't allow.
func TestReadAcceptsFileWithLastPartitionRemoved(t *testing.T) {
	lines := strings.SplitAfter(readSample(t), "\n")
	lines = slices.Delete(lines, 2, 3)

	file, err := parse(strings.Join(lines, ""))
	if err != nil {
		t.Fatal(err)
	}

	if got := file.Order.Partitions; len(got) != 1 {
		t.Errorf("got the partitions %+v, want one", got)
	}
}

// viewWithReplicas returns a cluster in which t-0 has the given replicas, such as "1,2".
func viewWithReplicas(replicas string) *model.View {
	cluster := state.NewCluster(state.Config{})
	data := `{"version":1,"partitions":{"0":[` + replicas + `]}}`
	cluster.Apply(model.Znode{Path: znode.TopicPath("t"), Data: []byte(data)})
	return cluster.View()
}

func mustFor(t *testing.T, path, clusterID, what string, view *model.View) *File {
	t.Helper()
	file, err := For(path, clusterID, what, view)
	if err != nil {
		t.Fatalf("For(%q, %q, %q): %v", path, clusterID, what, err)
	}
	return file
}

// reuses reports whether For, with the other arguments, returns the saved file and its order.
func reuses(saved *File, path, clusterID, what string, view *model.View) bool {
	file, err := For(path, clusterID, what, view)
	return err == nil && file.Path == saved.Path && file.Order != nil
}

// For reuses a file only for the same change to the same cluster, and only while that change is
// unfinished and still in effect.
func TestForReusesOnlyFileOfUnfinishedRun(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const clusterID, drain = "a", "drain broker 1"
	original := viewWithReplicas("1,2")
	drained := viewWithReplicas("2,1")
	partition := command.SavedPartition{
		TopicPartition: model.TP("t", 0),
		Replicas:       []int32{1, 2},
		Reordered:      [][]int32{{2, 1}},
	}
	order := command.SavedOrder{What: drain, Partitions: []command.SavedPartition{partition}}

	tests := []struct{ name, path string }{
		{"default path", ""},
		{"given path", filepath.Join(t.TempDir(), "order.json")},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			first := mustFor(t, tt.path, clusterID, drain, original)
			rival := mustFor(t, first.Path, clusterID, drain, original)

			// Of two runs that have picked the same new file, only one may save.
			if err := first.Save(order); err != nil {
				t.Fatal(err)
			}
			if err := rival.Save(order); err == nil {
				t.Error("Save overwrote a file that had appeared since For")
			}

			// Only the same drain may reuse the file, and only while it is in effect.
			if !reuses(first, tt.path, clusterID, drain, drained) {
				t.Error("the same drain doesn't reuse its unfinished file")
			}
			if reuses(first, tt.path, "b", drain, drained) {
				t.Error("a drain of another cluster reuses the file")
			}
			if reuses(first, tt.path, clusterID, "drain broker 10", drained) {
				t.Error("a drain of another broker reuses the file")
			}
			if file := mustFor(t, tt.path, clusterID, drain, original); file.Order != nil {
				t.Error("the file is reused although the original order has been restored")
			}

			if err := first.Finish(); err != nil {
				t.Fatal(err)
			}
			if reuses(first, tt.path, clusterID, drain, drained) {
				t.Error("the file is reused although it is finished")
			}
		})
	}
}

func TestNewestReturnsClustersOrdersNewestFirst(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const clusterID = "a"
	for _, what := range []string{"drain broker 2", "balance", "drain broker 1"} {
		file := mustFor(t, "", clusterID, what, viewWithReplicas("1"))
		if err := file.Save(command.SavedOrder{What: what}); err != nil {
			t.Fatal(err)
		}

		if got := Newest(clusterID); got == nil || got.What != what {
			t.Fatalf("Newest = %+v, want the order of %q", got, what)
		}
		if got := Newest("b"); got != nil {
			t.Errorf("Newest of another cluster = %+v, want nil", got)
		}
	}

	// Each order links to the one before it.
	second := Newest(clusterID).Earlier
	if second == nil || second.What != "balance" {
		t.Fatalf("got %+v before the newest order, want that of balance", second)
	}
	if second.Earlier == nil {
		t.Error("got no order before that of balance, want one")
	}
}

func TestRunsPlannedAtOnceGetDifferentFiles(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())

	first, err := newDefaultFile("cluster", "drain broker 1")
	if err != nil {
		t.Fatal(err)
	}
	second, err := newDefaultFile("cluster", "drain broker 1")
	if err != nil {
		t.Fatal(err)
	}

	second.Path = first.Path // in case the clock has just ticked

	for _, f := range []*File{first, second} {
		if err := f.Save(command.SavedOrder{What: "drain broker 1"}); err != nil {
			t.Fatal(err)
		}
	}

	if first.Path == second.Path {
		t.Errorf("got %s twice, want two paths", first.Path)
	}
}

func TestNewestShowsThatTheChangeHasFinished(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const clusterID, drain = "a", "drain broker 1"
	file := mustFor(t, "", clusterID, drain, viewWithReplicas("1"))
	if err := file.Save(command.SavedOrder{What: drain}); err != nil {
		t.Fatal(err)
	}
	running := NewestVersion(clusterID)
	if Newest(clusterID).Finished {
		t.Error("the order is finished before its change")
	}

	if err := file.Finish(); err != nil {
		t.Fatal(err)
	}

	if NewestVersion(clusterID) == running {
		t.Error("the version is unchanged, so a dashboard would not reload the order")
	}
	if !Newest(clusterID).Finished {
		t.Error("the order is not finished")
	}
}
