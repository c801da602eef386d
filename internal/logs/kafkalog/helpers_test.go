package kafkalog

import (
	"fmt"
	"strings"
	"testing"
	"time"
	_ "time/tzdata"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// playLogs reads each text as a file, with times in the named zone, and plays them. It returns all
// lines, and the text of each Doubt on a line of its own.
func playLogs(t *testing.T, zone string, texts ...string) (lines []Line, doubts string) {
	t.Helper()
	location, err := time.LoadLocation(zone)
	if err != nil {
		t.Fatal(err)
	}
	options := Options{
		Zone:    location,
		Memory:  300, // so little that even short logs are sorted on disk
		Matters: func(model.Level, string) bool { return true },
	}
	return playLogsWith(t, options, texts...)
}

// playLogsWith is like playLogs, but with the given options.
func playLogsWith(t *testing.T, options Options, texts ...string) (lines []Line, doubts string) {
	t.Helper()
	var files []userfile.Source
	for i, text := range texts {
		files = append(files, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(text)))
	}
	log, err := Read(t.Context(), files, options)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	onLine := func(line *Line) error {
		lines = append(lines, *line)
		return nil
	}
	onDoubt := func(doubt Doubt) { doubts += doubt.Text + "\n" }
	if _, err := log.Play(t.Context(), onLine, onDoubt); err != nil {
		t.Fatal(err)
	}
	return lines, doubts
}

func requireLineCount(t *testing.T, lines []Line, want int) {
	t.Helper()
	if len(lines) != want {
		t.Fatalf("got %d lines, want %d: %+v", len(lines), want, lines)
	}
}

func checkNoDoubts(t *testing.T, doubts string) {
	t.Helper()
	if doubts != "" {
		t.Errorf("doubts = %q, want none", doubts)
	}
}
