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

// A Moment records the state of a settled cluster according to ZooKeeper. kstate must be able to
// derive the same state from what the brokers had logged by then.
type Moment struct {
	After     string   `json:"after"`               // a description of the last action
	Stamp     string   `json:"stamp"`               // the time, formatted with StampLayout
	Deletions []string `json:"deletions,omitempty"` // topics that are being deleted
	Moves     []string `json:"moves,omitempty"`     // partitions that are being reassigned
	Offline   []string `json:"offline,omitempty"`   // leaderless partitions, except those being deleted
	Clean     bool     `json:"clean,omitempty"`     // whether kstate audit found no problem
}

// nameList matches a list such as "a-0, a-1 and 2 more". Its groups are the names and the count.
const nameList = `([\w.-]+(?:, [\w.-]+)*)(?: and (\d+) more)?`

// These patterns match parts of the text that summarize returns.
var (
	deletionHeadline = regexp.MustCompile(`(?m)^- the deletion of ` + nameList)
	moveHeadline     = regexp.MustCompile(`(?m)^- the reassignment of ` + nameList + ` (?:is waiting|has not)`)
	offlineHeadline  = regexp.MustCompile(`(?m)^- ` + nameList + ` went offline`)
	followerFailure  = regexp.MustCompile(`could not follow ` + nameList)
	toActOnSection   = regexp.MustCompile(`(?m)^To act on:\n(?:[- ].*\n)*`)
)

// Check verifies that kstate's summary of the brokers' logs up to the moment agrees with m. outputs
// holds each broker's complete output. Check tries each common log4j configuration, and uses random
// to decide when the log files roll.
func (m Moment) Check(t testing.TB, random *rand.Rand, outputs map[int32]string) {
	t.Helper()
	for _, config := range []logConfig{allTrace, controllerTrace, allInfo} {
		label := fmt.Sprintf("%s after %q, at %s", m.Stamp, m.After, config)

		var allFiles []userfile.Source
		for _, id := range slices.Sorted(maps.Keys(outputs)) {
			output := outputUntil(outputs[id], m.Stamp)
			allFiles = append(allFiles, splitIntoFiles(random, id, output, config)...)

			// In a healthy cluster, one broker's logs must raise no alarm either, now or later.
			if m.Clean {
				brokerLabel := fmt.Sprintf("%s, broker %d alone", label, id)
				checkNoAlarm(t, brokerLabel, summarize(t, splitIntoFiles(random, id, output, config)))

				laterOutput := output + m.idleLine(t, id)
				checkNoAlarm(t, brokerLabel+" and idle", summarize(t, splitIntoFiles(random, id, laterOutput, config)))
			}
		}
		summary := summarize(t, allFiles)

		// Since Kafka 2.6, brokers log their handling of LeaderAndIsr requests at INFO.
		before26 := !strings.Contains(outputs[1], "INFO [Broker id=1] Handling LeaderAndIsr")
		wantOffline := m.Offline
		if before26 && config != allTrace {
			wantOffline = m.offlineExceptUnlogged(summary)
		}

		checkNames(t, label, summary, deletionHeadline, "deletions", m.Deletions)
		checkNames(t, label, summary, moveHeadline, "reassignments", m.Moves)
		checkNames(t, label, summary, offlineHeadline, "offline partitions", wantOffline)
		if m.Clean {
			checkNoAlarm(t, label, summary)
		}
	}
}

// offlineExceptUnlogged returns m.Offline without the partitions that a reassignment took offline and
// that the summary mentions only as a follower's failure. Before Kafka 2.6, only the followers log
// such an outage unless TRACE is enabled.
func (m Moment) offlineExceptUnlogged(summary string) []string {
	offlineText := strings.Join(offlineHeadline.FindAllString(summary, -1), "")
	followerText := strings.Join(followerFailure.FindAllString(summary, -1), "")
	return slices.DeleteFunc(slices.Clone(m.Offline), func(tp string) bool {
		mayBeListedOffline := strings.Contains(offlineText, tp) || strings.Contains(offlineText, " more")
		return slices.Contains(m.Moves, tp) && strings.Contains(followerText, tp) && !mayBeListedOffline
	})
}

// idleLine returns a harmless log line dated ten minutes after the moment. It makes time pass, so that
// kstate treats any problem that it considers unresolved as needing action.
func (m Moment) idleLine(t testing.TB, id int32) string {
	at, err := time.Parse(StampLayout, m.Stamp)
	if err != nil {
		t.Fatal(err)
	}
	later := at.Add(10 * time.Minute).Format(StampLayout)
	return fmt.Sprintf("%s INFO [GroupMetadataManager brokerId=%d] Removed 0 expired offsets in 0 milliseconds.\n", later, id)
}

// summarize returns kstate's summary of the log files as text, without the section on earlier
// problems. Each problem begins with "- ", and its details are indented.
func summarize(t testing.TB, files []userfile.Source) string {
	t.Helper()
	source, err := replay.Logs(t.Context(), files, "", time.UTC, func(string) {})
	if err != nil {
		t.Fatal(err)
	}
	entries, err := source.Lines(replay.Span{}, func(*replay.Line) error { return nil })
	if err != nil || len(entries) == 0 {
		t.Fatalf("no summary: %v", err)
	}

	var text strings.Builder
	for _, entry := range entries {
		if entry.Text == "Earlier:" {
			break
		}
		if entry.Severity != "" {
			text.WriteString("- ")
		}
		text.WriteString(entry.Text + "\n")
		for _, detail := range entry.Details {
			text.WriteString("    " + detail + "\n")
		}
	}
	return text.String()
}

func checkNames(t testing.TB, label, summary string, headline *regexp.Regexp, subject string, want []string) {
	t.Helper()
	if !listsExactly(summary, headline, want) {
		t.Errorf("%s: want the %s %v, got the summary:\n%s", label, subject, want, summary)
	}
}

// listsExactly reports whether the matching headlines together list the wanted names and no others.
// A list that ends with "and 2 more" accounts for any two names.
func listsExactly(summary string, headline *regexp.Regexp, want []string) bool {
	remaining := slices.Clone(want)
	omitted := 0
	for _, match := range headline.FindAllStringSubmatch(summary, -1) {
		for name := range strings.SplitSeq(match[1], ", ") {
			i := slices.Index(remaining, name)
			if i < 0 {
				return false
			}
			remaining = slices.Delete(remaining, i, i+1)
		}
		more, _ := strconv.Atoi(match[2]) // zero if the list is complete
		omitted += more
	}
	return len(remaining) == omitted
}

// checkNoAlarm checks that a summary has nothing to act on, except for data loss, which can have
// happened even though the cluster is healthy now.
func checkNoAlarm(t testing.TB, label, summary string) {
	t.Helper()
	problems := toActOnSection.FindString(summary)
	if strings.Count(problems, "\n- ") > strings.Count(problems, "DATA LOSS") {
		t.Errorf("%s: the cluster is healthy, but the summary says:\n%s", label, problems)
	}
}
