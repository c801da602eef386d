package kafkalog

import (
	"strings"
	"testing"
	"time"

	"golang.org/x/text/encoding/unicode"

	"kstate/internal/util/userfile"
	"kstate/model"
)

// Unlike a line that is still being written, these lines must not be skipped in silence.
func TestLinesAppendedToUTF16AreReported(t *testing.T) {
	const line = "[2026-12-17 03:12:00,123] INFO [Controller id=1] Resigned (kafka.controller.KafkaController)\n"
	start, _ := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String(line)
	file := userfile.Stream("a.log", strings.NewReader(start+line))
	options := Options{Zone: time.UTC, Matters: func(model.Level, string) bool { return true }}

	log, err := Read(t.Context(), []userfile.Source{file}, options)
	if err != nil {
		t.Fatal(err)
	}
	defer log.Close()

	if len(log.doubts) == 0 || !strings.Contains(log.doubts[0].Text, "from line 2 on") {
		t.Errorf("got the doubts %v, want one about line 2", log.doubts)
	}
}
