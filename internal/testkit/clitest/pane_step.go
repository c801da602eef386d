package clitest

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/model"
)

var (
	// A znode that is set has its changed fields in the next row.
	announcedSet    = regexp.MustCompile(`│ set (/\S+).*\n.*││   ((?:\w+ \S+ → \S+ +)+)`)
	announcedField  = regexp.MustCompile(`(\w+) (\S+) → (\S+)`)
	announcedDelete = regexp.MustCompile(`│ delete (/\S+)`)
	AnnouncedSend   = regexp.MustCompile(`│ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)
)

// StepAsAnnounced takes a step on a screen of 200x50, and holds the znodes against the pane Writes. It returns the screen
// as it was before. read returns "" for a znode that does not exist.
func (p *Pane) StepAsAnnounced(next string, read func(path string) string) (screen string) {
	p.T.Helper()
	p.Await(Timeout, next, func(text string) bool {
		screen = text
		return Holding("Next ═  "+next, "PAUSED", "─ Writes")(text) && !strings.Contains(text, "still calculating")
	})
	after := map[string]string{}
	for _, m := range announcedSet.FindAllStringSubmatch(screen, -1) {
		data := read(m[1])
		for _, field := range announcedField.FindAllStringSubmatch(m[2], -1) {
			key := `"` + field[1] + `":`
			if !strings.Contains(data, key+field[2]) {
				p.T.Fatalf("%s has %s:\n%s", m[1], read(m[1]), screen)
			}
			data = strings.Replace(data, key+field[2], key+field[3], 1)
		}
		after[m[1]] = data
	}
	for _, m := range announcedDelete.FindAllStringSubmatch(screen, -1) {
		after[m[1]] = ""
		if read(m[1]) == "" {
			p.T.Fatalf("%s does not exist:\n%s", m[1], screen)
		}
	}
	if strings.Contains(screen, "─ Writes ─ ") && !strings.Contains(screen, "─ Writes ─ "+model.Plural(len(after), "znode")) {
		p.T.Fatalf("%d znodes were read from the pane:\n%s", len(after), screen)
	}
	sentence := regexp.MustCompile(`Next ═.*`).FindString(screen)
	if strings.Contains(screen, " LAB ") {
		p.Keys("Right")
	} else {
		p.StepDeliberately()
	}
	p.Await(Timeout, "the next stop", func(text string) bool { return !strings.Contains(text, "WAITING") && !strings.Contains(text, sentence) })
	for path, want := range after {
		wait.For(p.T, path+" as announced", func() bool { return sameJSON(read(path), want) })
	}
	return screen
}

// sameJSON ignores the order of fields. Two missing znodes are the same.
func sameJSON(a, b string) bool {
	var x, y any
	return a == b || (json.Unmarshal([]byte(a), &x) == nil && json.Unmarshal([]byte(b), &y) == nil && reflect.DeepEqual(x, y))
}

// StepDeliberately leaves the time to read a warning that control mode requires before it erases something.
func (p *Pane) StepDeliberately() {
	time.Sleep(time.Second)
	p.Keys("Right")
}

var withoutForecast = regexp.MustCompile(`still calculating|requests unknown|; (the )?rest `)

// AwaitsForecast reports whether a screen describes the held step alone. Its sentences will then change without a key.
func AwaitsForecast(text string) bool { return withoutForecast.MatchString(text) }

// ConfirmPlan answers a plan that the same key has opened. It first waits until the key can't be taken for a held one.
func (p *Pane) ConfirmPlan(key string, result ...string) {
	time.Sleep(time.Second)
	p.Follow([][]string{append([]string{key}, result...)})
}
