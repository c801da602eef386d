package clitest

import (
	"encoding/json"
	"reflect"
	"regexp"
	"strings"
	"time"

	"kstate/internal/testkit/wait"
	"kstate/internal/util/text"
)

// While the controller is paused, the dashboard describes the next step on a line "Next ═ ...". Its
// Writes panel announces what the step will do to ZooKeeper:
//
//	│ set /brokers/topics/orders/partitions/0/state
//	│   leader 1 → 2  leader_epoch 0 → 1
//	│ delete /admin/delete_topics/orders
var (
	nextStepLine    = regexp.MustCompile(`Next ═.*`)
	announcedSet    = regexp.MustCompile(`│ set (/\S+).*\n((?:.*[│┤]│   [a-z_]+ \S+ → .*\n)+)`)
	announcedFields = regexp.MustCompile(`[│┤]│   (?:[a-z_]+ \S+ → \S+ +)+`) // one row, without the panes beside it
	announcedField  = regexp.MustCompile(`(\w+) (\S+) → (\S+)`)
	announcedDelete = regexp.MustCompile(`│ delete (/\S+)`)
)

// AnnouncedSend matches a request that the next step will send. It captures the request and its brokers.
var AnnouncedSend = regexp.MustCompile(`│ (LeaderAndIsr|UpdateMetadata|StopReplica delete=\w+) to ([\d,]+)`)

// StepAsAnnounced waits for a step whose description starts with next, takes it, and checks that the
// znodes change as announced. It returns the screen from before the step. The terminal must be 200x50.
// readZnode must return "" for a znode that does not exist.
func (p *Pane) StepAsAnnounced(next string, readZnode func(path string) string) (screen string) {
	p.T.Helper()
	isAnnounced := ContainsAll("Next ═  "+next, "PAUSED", "─ Writes")
	p.Await(Timeout, next, func(shown string) bool {
		screen = shown
		return isAnnounced(shown) && !strings.Contains(shown, "still calculating")
	})
	wantZnodes := p.predictZnodes(screen, readZnode)

	if isLab := strings.Contains(screen, " LAB "); isLab {
		p.Keys("Right")
	} else {
		p.StepDeliberately()
	}
	oldStep := nextStepLine.FindString(screen)
	p.Await(Timeout, "the next stop", func(shown string) bool {
		return !strings.Contains(shown, "WAITING") && !strings.Contains(shown, oldStep)
	})

	for path, want := range wantZnodes {
		wait.For(p.T, path+" is as announced", func() bool { return sameJSON(readZnode(path), want) })
	}
	return screen
}

// predictZnodes returns the data that each znode in the Writes panel must have after the step, or "" if
// it will be deleted. It checks that the znodes' current data matches the panel.
func (p *Pane) predictZnodes(screen string, readZnode func(path string) string) map[string]string {
	p.T.Helper()
	predicted := map[string]string{}
	for _, set := range announcedSet.FindAllStringSubmatch(screen, -1) {
		path := set[1]
		changes := strings.Join(announcedFields.FindAllString(set[2], -1), "")
		data := readZnode(path)
		for _, change := range announcedField.FindAllStringSubmatch(changes, -1) {
			key := `"` + change[1] + `":`
			before := key + change[2]
			after := key + change[3]
			if !strings.Contains(data, before) {
				p.T.Fatalf("%s = %s, want it to contain %s as on the screen:\n%s", path, readZnode(path), before, screen)
			}
			data = strings.Replace(data, before, after, 1)
		}
		predicted[path] = data
	}

	for _, deletion := range announcedDelete.FindAllStringSubmatch(screen, -1) {
		path := deletion[1]
		if readZnode(path) == "" {
			p.T.Fatalf("the screen announces the deletion of %s, which does not exist:\n%s", path, screen)
		}
		predicted[path] = ""
	}

	// If the panel's title has a count, it shows whether the patterns have missed a write.
	const titleWithCount = "─ Writes ─ "
	wantTitle := titleWithCount + text.Plural(len(predicted), "znode")
	if strings.Contains(screen, titleWithCount) && !strings.Contains(screen, wantTitle) {
		p.T.Fatalf("found %d znodes in the Writes panel, but its title has another count:\n%s", len(predicted), screen)
	}
	return predicted
}

// sameJSON reports whether a and b are equal, or are JSON values that differ only in form.
func sameJSON(a, b string) bool {
	if a == b {
		return true
	}
	var valueA, valueB any
	errA := json.Unmarshal([]byte(a), &valueA)
	errB := json.Unmarshal([]byte(b), &valueB)
	return errA == nil && errB == nil && reflect.DeepEqual(valueA, valueB)
}

// StepDeliberately takes a step. If that erases data, it reads the question for a second and confirms it. It also
// waits a second first, because control mode ignores a hurried key at an outdated step.
func (p *Pane) StepDeliberately() {
	p.T.Helper()
	time.Sleep(time.Second)
	p.Keys("Right")
	p.awaitKeysHandled()

	time.Sleep(time.Second)
	if screen, _ := p.Capture(); strings.Contains(screen, "ctrl+y will") {
		time.Sleep(time.Second)
		p.Keys("C-y")
		p.awaitKeysHandled()
	}
}

var withoutForecast = regexp.MustCompile(`still calculating|requests unknown|; (the )?rest `)

// AwaitsForecast reports whether the screen still lacks the forecast of what follows the next step. Such
// a screen will change without a key being pressed.
func AwaitsForecast(screen string) bool { return withoutForecast.MatchString(screen) }

// ConfirmPlan confirms a plan with the same key that opened it, and waits for the wanted texts. It
// pauses first, so that the dashboard doesn't take the key for one that is being held down.
func (p *Pane) ConfirmPlan(key string, want ...string) {
	p.T.Helper()
	time.Sleep(time.Second)
	p.press(key, want...)
}
