package cli

import (
	"regexp"
	"strings"

	"kstate/model"
)

var (
	// A znode that is set has its changed fields in the next row, and then both documents.
	announcedSet    = regexp.MustCompile(`│ set (/\S+).*\n.*\n.*│ -(\{\S+\}).*\n.*│ \+(\{\S+\})`)
	announcedDelete = regexp.MustCompile(`│ delete (/\S+)`)
	announcedSend   = regexp.MustCompile(`│ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)
)

// stepAsAnnounced takes a step on a screen of 200x50, and holds the znodes against the pane Writes. It returns the screen
// as it was before. read returns "" for a znode that does not exist.
func (p *pane) stepAsAnnounced(next string, read func(path string) string) (screen string) {
	p.t.Helper()
	p.await(testTimeout, next, func(text string) bool {
		screen = text
		return holding("Next ═  "+next, "PAUSED", "─ Writes")(text) && !strings.Contains(text, "worked out")
	})
	after := map[string]string{}
	for _, m := range announcedSet.FindAllStringSubmatch(screen, -1) {
		after[m[1]] = m[3]
		if read(m[1]) != m[2] {
			p.t.Fatalf("%s has %s:\n%s", m[1], read(m[1]), screen)
		}
	}
	for _, m := range announcedDelete.FindAllStringSubmatch(screen, -1) {
		after[m[1]] = ""
		if read(m[1]) == "" {
			p.t.Fatalf("%s does not exist:\n%s", m[1], screen)
		}
	}
	if strings.Contains(screen, "─ Writes ─ ") && !strings.Contains(screen, "─ Writes ─ "+model.Plural(len(after), "znode")) {
		p.t.Fatalf("%d znodes were read from the pane:\n%s", len(after), screen)
	}
	sentence := regexp.MustCompile(`Next ═.*`).FindString(screen)
	if strings.Contains(screen, " LAB ") {
		p.keys("Right")
	} else {
		p.stepDeliberately()
	}
	p.await(testTimeout, "the next stop", func(text string) bool { return !strings.Contains(text, "WAITING") && !strings.Contains(text, sentence) })
	for path, want := range after {
		await(p.t, path+" as announced", func() bool { return read(path) == want })
	}
	return screen
}
