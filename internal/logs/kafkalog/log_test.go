package kafkalog

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"kstate/internal/util/userfile"
	"kstate/model"
)

func play(t *testing.T, zone string, texts ...string) (lines []Line, doubts string) {
	t.Helper()
	var sources []userfile.Source
	for i, text := range texts {
		sources = append(sources, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(text)))
	}
	location, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	log, err := Read(t.Context(), sources, Options{Zone: location, Memory: 300, Matters: func(model.Level, string) bool { return true }})
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()
	if _, err := log.Play(t.Context(), func(l *Line) error { lines = append(lines, *l); return nil }, func(d Doubt) { doubts += d.Text + "\n" }); err != nil {
		t.Fatal(err)
	}
	return lines, doubts
}

func TestATextLongerThanTheSortersBuffer(t *testing.T) {
	path := "/hs_err" + strings.Repeat("x", 2*maxTextBytes)
	lines, _ := play(t, "UTC", "[2026-12-17 14:24:16,440] INFO started (kafka.server.KafkaServer)\n# "+jvmCrash+"\n# "+path+"\n")
	if len(lines) != 2 || !strings.HasSuffix(lines[1].Exception, path) {
		t.Errorf("%d lines, and the last does not name the report of the crash", len(lines))
	}
}

// logOf has a line for each "TIME TEXT" of a day.
func logOf(day string, lines ...string) (log string) {
	for _, line := range lines {
		at, text, _ := strings.Cut(line, " ")
		log += fmt.Sprintf("[%s %s] INFO [Controller id=1 epoch=1] %s (state.change.logger)\n", day, at, text)
	}
	return log
}

func TestOrderAndDoubts(t *testing.T) {
	const day, ab, bc, aa = "2026-12-17", "Changed x from a to b", "Changed x from b to c", "Changed x from a to a"
	autumn := logOf("2026-10-25", "01:59:00,000 1", "02:30:00,000 2", "02:50:00,000 3", "02:10:00,000 4", "03:00:00,000 5", "03:01:00,000 6")
	var upAndDown string
	for i := range 30 {
		upAndDown += logOf(day, fmt.Sprintf("10:00:%02d,000 %d", min(2*i, 59-2*i), i))
	}
	whole := logOf(day, "10:00:00,001 1", "10:00:00,002 ISR 1,2")
	older, newer := logOf(day, "10:00:00,001 1", "10:01:00,000 2"), logOf(day, "10:01:00,000 3", "10:02:00,000 4")
	bare := strings.ReplaceAll(whole, " (state.change.logger)", "")
	bytes, _ := json.Marshal([]rune(whole[:strings.Index(whole, "\n")]))
	inTurn := []string{"1", "2", "3", "4"}
	for name, c := range map[string]struct {
		zone  string
		logs  []string
		want  []string
		doubt string
	}{
		"newest first":              {"UTC", []string{logOf(day, "10:00:00,002 3", "10:00:00,001 2", "10:00:00,001 1")}, []string{"1", "2", "3"}, ""},
		"but not in each ms":        {"UTC", []string{logOf(day, "10:00:00,002 3", "10:00:00,001 "+ab, "10:00:00,001 "+bc)}, []string{ab, bc, "3"}, ""},
		"overlapping exports":       {"UTC", []string{logOf(day, "10:00:00,001 2"), logOf(day, "10:00:00,001 1", "10:00:00,001 2")}, []string{"1", "2"}, ""},
		"a transition twice":        {"UTC", []string{logOf(day, "10:00:00,001 "+aa, "10:00:00,001 "+aa)}, []string{aa, aa}, ""},
		"each line twice":           {"UTC", []string{logOf(day, "10:00:00,001 "+aa, "10:00:00,001 "+aa, "10:00:00,002 "+ab, "10:00:00,002 "+ab)}, []string{aa, ab}, ""},
		"an hour twice":             {"Europe/Berlin", []string{autumn}, []string{"1", "2", "3", "4", "5", "6"}, "the hour from 02:00 on 2026-10-25 comes twice"},
		"in another zone":           {"UTC", []string{autumn}, nil, "the hour from 02:00 on 2026-10-25 seems to come twice"},
		"an hour that is none":      {"Europe/Berlin", []string{logOf("2026-03-29", "02:30:00,000 1")}, nil, "does not exist in this time zone"},
		"zones disagree":            {"Europe/Berlin", []string{"2026-12-17T10:00:00.001Z " + logOf(day, "10:00:00,001 1"), whole}, nil, "set TZ"},
		"from a browser":            {"UTC", []string{strings.ReplaceAll(whole, " ", "\u00a0")}, []string{"1", "ISR 1,2"}, ""},
		"cut off":                   {"UTC", []string{whole[:strings.LastIndex(whole, ",2")]}, []string{"1"}, "cut off"},
		"another date":              {"UTC", []string{whole + logOf("17/12/26", "10:00:00,003 3")}, []string{"1", "ISR 1,2"}, "line 3"},
		"no line ends":              {"UTC", []string{strings.ReplaceAll(whole, "\n", " ")}, nil, "line 1"},
		"up and down":               {"UTC", []string{upAndDown}, nil, "a part is not"},
		"the wrong field":           {"UTC", []string{whole + `{"time":"2026-12-17T10:00:01.000Z","level":"INFO","log":"a","event":"[Controller id=1] b"}`}, nil, "line 3"},
		"whole seconds":             {"UTC", []string{logOf(day, "10:00:00 1"), whole}, nil, "whole seconds"},
		"rotated":                   {"UTC", []string{newer, older}, inTurn, ""},
		"rotated and joined":        {"UTC", []string{newer + older}, inTurn, ""},
		"rotated at once":           {"UTC", []string{newer, logOf(day, "10:01:00,000 2")}, inTurn[1:], ""},
		"threads overtake":          {"UTC", []string{logOf(day, "10:00:00,003 4", "10:00:00,002 2", "10:00:00,001 1", "10:00:00,002 3", "10:00:00,004 5")}, append(inTurn, "5"), ""},
		"an unclear zone":           {"UTC", []string{logOf(day, "10:00:00,001\u00a0IST 1")}, nil, "which zone IST is"},
		"your own zone":             {"Asia/Kolkata", []string{logOf(day, "10:00:00,001\u00a0IST 1")}, []string{"1"}, ""},
		"with and without a zone":   {"UTC", []string{logOf(day, "10:00:00,001\u00a0CET 1"), whole}, nil, "set TZ"},
		"journald's bytes":          {"UTC", []string{`{"MESSAGE":` + string(bytes) + "}"}, []string{"1"}, ""},
		"Filebeat's module":         {"UTC", []string{`{"@timestamp":"2026-12-17T10:00:00.001Z","log":{"level":"INFO"},"kafka":{"log":{"component":"Controller id=1 epoch=1"}},"message":"1"}`}, []string{"1"}, ""},
		"no logger":                 {"UTC", []string{bare}, []string{"1", "ISR 1,2"}, ""},
		"one line is cut":           {"UTC", []string{whole[:strings.LastIndex(whole, ",2")] + "\n"}, []string{"1"}, "line 2 is cut off"},
		"only its logger is":        {"UTC", []string{whole[:len(whole)-5] + "\n"}, []string{"1", "ISR 1,2"}, ""},
		"by a pager":                {"UTC", []string{strings.Replace(bare, ",2", ">", 1)}, []string{"1"}, "line 2 is cut off"},
		"all are cut":               {"UTC", []string{strings.ReplaceAll(logOf(day, "10:00:00,001 a bcd", "10:00:00,002 ab cd", "10:00:00,003 abc d", "10:00:00,004 abcde"), " (state.change.logger)", "")}, nil, "same column"},
		"wrapped":                   {"UTC", []string{strings.ReplaceAll(whole, " (", "\n(")}, nil, "line 1 and 1 more are cut off or wrapped"},
		"wrapped, without a logger": {"UTC", []string{bare + "for partition a-0\n"}, nil, "line 2 is cut off or wrapped"},
		"a warning of two lines":    {"UTC", []string{whole + strings.Replace(logOf(day, "10:00:00,003 3\nfor partition a-0"), "INFO", "WARN", 1)}, []string{"1", "ISR 1,2", "3"}, ""},
		"a piece without an end":    {"UTC", []string{whole + "2026-12-17T10:00:00.003Z stdout P " + logOf(day, "10:00:00,003 3")}, []string{"1", "ISR 1,2"}, "line 3 is cut off"},
		"no order": {"UTC", []string{logOf(day, "10:00:00,005 a", "10:00:00,001 b", "10:00:00,004 c", "10:00:00,002 d", "10:00:00,005 e", "10:00:00,003 f", "10:00:00,006 g")},
			nil, "are unsorted"},
	} {
		lines, doubts := play(t, c.zone, c.logs...)
		var got []string
		for _, l := range lines {
			got = append(got, strings.TrimPrefix(l.Text, "[Controller id=1 epoch=1] "))
		}
		if c.want != nil && !slices.Equal(got, c.want) || !strings.Contains(doubts, c.doubt) || c.doubt == "" && doubts != "" {
			t.Errorf("%s: %q\n%s", name, got, doubts)
		}
	}
}

// Signs of life in one millisecond have equal sort keys. Their order therefore depends on the order
// in which all records reach the sorter, including the warnings that are pending when a file ends.
func TestSignsOfLifeHaveTheSameOrderEachTime(t *testing.T) {
	const pods = 20
	var text string
	for id := range pods {
		text += fmt.Sprintf("[pod/k%d] [2026-12-17 10:00:01,000] INFO [KafkaServer id=%[1]d] alive\n", id)
	}
	for id := range pods {
		text += fmt.Sprintf("[pod/k%d] [2026-12-17 10:00:%02[1]d,500] WARN [KafkaServer id=%[1]d] slow\n", id)
	}
	opt := Options{Zone: time.UTC, Matters: func(level model.Level, _ string) bool { return level >= model.Warn }}

	playTexts := func() (texts []string) {
		log, err := Read(t.Context(), []userfile.Source{userfile.Stream("log", strings.NewReader(text))}, opt)
		if err != nil {
			t.Fatal(err)
		}
		defer log.Close()
		if _, err := log.Play(t.Context(), func(l *Line) error { texts = append(texts, l.Text); return nil }, func(Doubt) {}); err != nil {
			t.Fatal(err)
		}
		return texts
	}

	first := playTexts()
	if len(first) != 2*pods {
		t.Fatalf("want a sign of life and a warning from each pod, got %q", first)
	}
	for range 20 {
		if again := playTexts(); !slices.Equal(again, first) {
			t.Fatalf("the order changed from\n%q\nto\n%q", first, again)
		}
	}
}
