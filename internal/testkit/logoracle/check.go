package logoracle

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
)

// Moment is a cluster that has settled.
type Moment struct {
	After     string   `json:"after"` // the last action
	Stamp     string   `json:"stamp"` // see StampLayout
	Deletions []string `json:"deletions,omitempty"`
	Moves     []string `json:"moves,omitempty"`
	Offline   []string `json:"offline,omitempty"` // without the partitions of Deletions, which need no leader
	Clean     bool     `json:"clean,omitempty"`   // kstate audit has found no problem
}

const listOfNames = `([\w.-]+(?:, [\w.-]+)*)(?: and (\d+) more)?`

var (
	namedDeletions  = regexp.MustCompile(`(?m)^- the deletion of ` + listOfNames)
	namedMoves      = regexp.MustCompile(`(?m)^- the reassignment of ` + listOfNames + ` (?:is waiting|has not)`)
	namedOffline    = regexp.MustCompile(`(?m)^- ` + listOfNames + ` went offline`)
	namedUnfollowed = regexp.MustCompile(`could not follow ` + listOfNames)
	toActOn         = regexp.MustCompile(`(?m)^To act on:\n(?:[- ].*\n)*`)
)

// Check reads the output of each broker up to the moment, at each usual level of logging.
func (m Moment) Check(t testing.TB, random *rand.Rand, outputs map[int32]string) {
	t.Helper()
	for _, l := range []levels{allTrace, controllerTrace, allInfo} {
		where := fmt.Sprintf("%s after %q, at %s", m.Stamp, m.After, l)
		var all []userfile.Source
		for _, id := range slices.Sorted(maps.Keys(outputs)) {
			output := until(outputs[id], m.Stamp)
			all = append(all, rolledFiles(random, id, output, l)...)
			if m.Clean {
				alone := fmt.Sprintf("%s, broker %d alone", where, id)
				checkNoAlarm(t, alone, present(t, rolledFiles(random, id, output, l)))
				checkNoAlarm(t, alone+" and idle", present(t, rolledFiles(random, id, output+m.idleLine(t, id), l)))
			}
		}
		now := present(t, all)
		offline := m.Offline
		if l != allTrace && !strings.Contains(outputs[1], "INFO [Broker id=1] Handling LeaderAndIsr") {
			offline = m.withoutUnlogged(now)
		}
		if !namesExactly(now, namedDeletions, m.Deletions) || !namesExactly(now, namedMoves, m.Moves) || !namesExactly(now, namedOffline, offline) {
			t.Errorf("%s: ZooKeeper has the deletions %v, the moves %v, and offline %v:\n%s", where, m.Deletions, m.Moves, m.Offline, now)
		}
		if m.Clean {
			checkNoAlarm(t, where, now)
		}
	}
}

// withoutUnlogged is for releases before 2.6 below their default level. If a reassignment takes a partition offline
// there, only its followers log that.
func (m Moment) withoutUnlogged(summary string) []string {
	offline := strings.Join(namedOffline.FindAllString(summary, -1), "")
	unfollowed := strings.Join(namedUnfollowed.FindAllString(summary, -1), "")
	return slices.DeleteFunc(slices.Clone(m.Offline), func(tp string) bool {
		mayBeNamed := strings.Contains(offline, tp) || strings.Contains(offline, " more")
		return slices.Contains(m.Moves, tp) && strings.Contains(unfollowed, tp) && !mayBeNamed
	})
}

// idleLine lets time pass, after which a problem without an end needs action.
func (m Moment) idleLine(t testing.TB, id int32) string {
	at, err := time.Parse(StampLayout, m.Stamp)
	if err != nil {
		t.Fatal(err)
	}
	later := at.Add(10 * time.Minute).Format(StampLayout)
	return fmt.Sprintf("%s INFO [GroupMetadataManager brokerId=%d] Removed 0 expired offsets in 0 milliseconds.\n", later, id)
}

// present returns a summary without its earlier problems.
func present(t testing.TB, files []userfile.Source) (text string) {
	t.Helper()
	source, err := replay.Logs(t.Context(), files, "", time.UTC, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	entries, err := source.LinesAndSummary(replay.Span{}, func(*replay.Line) error { return nil })
	if err != nil || len(entries) == 0 {
		t.Fatalf("no summary: %v", err)
	}
	for _, e := range entries {
		if e.Text == "Earlier:" {
			break
		}
		if e.Severity != "" {
			text += "- "
		}
		text += strings.Join(append([]string{e.Text}, e.Details...), "\n    ") + "\n"
	}
	return text
}

// namesExactly allows for a list that ends with "and 2 more".
func namesExactly(summary string, headline *regexp.Regexp, want []string) bool {
	missing := slices.Clone(want)
	unnamed := 0
	for _, m := range headline.FindAllStringSubmatch(summary, -1) {
		for name := range strings.SplitSeq(m[1], ", ") {
			i := slices.Index(missing, name)
			if i < 0 {
				return false
			}
			missing = slices.Delete(missing, i, i+1)
		}
		more, _ := strconv.Atoi(m[2])
		unnamed += more
	}
	return len(missing) == unnamed
}

func checkNoAlarm(t testing.TB, where, summary string) {
	t.Helper()
	problems := toActOn.FindString(summary)
	if strings.Count(problems, "\n- ") > strings.Count(problems, "DATA LOSS") {
		t.Errorf("%s: the cluster is healthy.\n%s", where, problems)
	}
}
