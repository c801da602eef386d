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
)

func sample(t *testing.T) string {
	t.Helper()
	data, err := os.ReadFile("testdata/format-1.json")
	if err != nil {
		t.Fatal(err)
	}
	return string(data)
}

func TestAFileIsReadHoweverItWasSaved(t *testing.T) {
	text := sample(t)
	utf16 := func(order binary.AppendByteOrder) string {
		var out []byte
		for _, r := range "\ufeff" + text {
			out = order.AppendUint16(out, uint16(r))
		}
		return string(out)
	}
	for _, saved := range []string{text, "\ufeff" + text, strings.ReplaceAll(text, "\n", "\r\n"), utf16(binary.LittleEndian), utf16(binary.BigEndian)} {
		f, err := Read(userfile.Stream("f", strings.NewReader(saved)))
		if err != nil {
			t.Fatalf("%.20q: %v", saved, err)
		}
		if again, err := f.encode(); string(again) != text {
			t.Errorf("%.20q is read as %s, %v", saved, again, err)
		}
	}
}

func TestABadFileIsRefusedWithTheCause(t *testing.T) {
	text := sample(t)
	with := func(old, new string) string { return strings.Replace(text, old, new, 1) }
	for want, saved := range map[string]string{
		"it is empty":                     " \n",
		"line 2 is not valid JSON":        text[:200],
		"line 5 is not valid JSON":        text + "x",
		"not a file that kstate elect":    `{"version":1,"partitions":[{"topic":"t","partition":0,"replicas":[1]}]}`,
		"a newer kstate":                  with(`"format":1`, `"format":2`),
		`"partitions" is missing`:         with(`"partitions"`, `"p"`),
		"line 3: partitions.partition":    with(`"partition":4`, `"partition":"4"`),
		"entry 1 has no topic or no part": with(`"partition":0,`, ""),
		"clicks-0 is in it twice":         with(`"views","partition":4`, `"clicks","partition":0`),
		"the same broker twice":           with("[1,2,3]", "[1,1,3]"),
		"must list other orders":          with("[1,2,3]", "[1,2]"),
	} {
		if _, err := Read(userfile.Stream("f", strings.NewReader(saved))); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %s", err, want)
		}
	}
}

func TestTheLastPartitionMayBeRemoved(t *testing.T) {
	lines := strings.SplitAfter(sample(t), "\n")
	f, err := Read(userfile.Stream("f", strings.NewReader(strings.Join(slices.Delete(lines, 2, 3), ""))))
	if err != nil || len(f.Order.Partitions) != 1 {
		t.Errorf("%+v, %v", f, err)
	}
}

// viewWith has t-0 on these replicas.
func viewWith(replicas string) *model.View {
	s := state.NewCluster(state.Config{})
	s.Apply(model.Znode{Path: model.TopicPath("t"), Data: []byte(`{"version":1,"partitions":{"0":[` + replicas + `]}}`)})
	return s.View()
}

func TestOnlyTheFileOfAnUnfinishedRunIsWrittenAgain(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	const what = "drain broker 1"
	drained, restored := viewWith("2,1"), viewWith("1,2")
	order := model.SavedOrder{What: what, Partitions: []model.SavedPartition{{TopicPartition: model.TP("t", 0), Replicas: []int32{1, 2}, Reordered: [][]int32{{2, 1}}}}}
	for _, path := range []string{"", filepath.Join(t.TempDir(), "order.json")} {
		first, _ := For(path, "a", what, restored)
		rival, _ := For(first.Path, "a", what, restored)
		if err := first.Save(order); err != nil {
			t.Fatal(err)
		}
		if rival.Save(order) == nil {
			t.Error("a file that has appeared meanwhile is overwritten")
		}
		continues := func(cluster, what string) bool {
			f, err := For(path, cluster, what, drained)
			return err == nil && f.Path == first.Path && f.Order != nil
		}
		if !continues("a", what) || continues("b", what) || continues("a", "drain broker 10") {
			t.Errorf("%s: the wrong run goes on with the file", first.Path)
		}
		if f, err := For(path, "a", what, restored); err != nil || f.Order != nil {
			t.Errorf("%s is restored, and a run goes on with it: %v", first.Path, err)
		}
		if err := first.Finish(); err != nil || continues("a", what) {
			t.Errorf("%s is finished (%v), and would be written again", first.Path, err)
		}
	}
}

func TestTheNewestOrderOfAClusterIsFound(t *testing.T) {
	t.Setenv("XDG_STATE_HOME", t.TempDir())
	for _, what := range []string{"drain broker 2", "balance", "drain broker 1"} {
		f, _ := For("", "a", what, viewWith("1"))
		if err := f.Save(model.SavedOrder{What: what}); err != nil {
			t.Fatal(err)
		}
		if o := Newest("a"); o == nil || o.What != what || Newest("b") != nil {
			t.Errorf("after %s: %+v", what, o)
		}
	}
	if o := Newest("a").Earlier; o == nil || o.What != "balance" || o.Earlier == nil {
		t.Errorf("before the newest: %+v", o)
	}
}
