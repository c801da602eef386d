package triage_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
)

// This file builds random logs for histories_test.go. It joins the real logs of healthy runs and of
// incidents (histories_samples_test.go), and shifts their timestamps so that one follows the other.

// A history is one broker's log under construction.
type history struct {
	random  *rand.Rand
	samples *sampleLogs

	records       []record
	end           time.Time // of the last record
	pastIncidents []string  // for failure messages
}

// newRandomHistory returns a history of one to four healthy runs, most of them after an incident.
func newRandomHistory(random *rand.Rand, samples *sampleLogs) *history {
	midnight := logBegins.Truncate(24 * time.Hour)
	h := &history{random: random, samples: samples, end: midnight}
	runs := 1 + random.IntN(4)
	for range runs {
		h.addRandomRun()
	}

	beginsMidRun := random.IntN(2) == 1
	rolledAway := random.IntN(100)
	if beginsMidRun {
		h.records = h.records[rolledAway:]
	}
	return h
}

// addRandomRun appends a healthy run, which may follow an incident. The broker then stops or is killed.
func (h *history) addRandomRun() {
	followsIncident := !oneIn(h.random, 4)
	if followsIncident {
		incident := pickIncident(h.random)
		h.pastIncidents = append(h.pastIncidents, incident)
		h.add(h.samples.incidents[incident])
	}

	healthyRuns := h.samples.healthy
	h.add(healthyRuns[h.random.IntN(len(healthyRuns))])
	h.addLines(idleLine)

	stopsCleanly := oneIn(h.random, 2)
	if stopsCleanly {
		h.addLines(brokerStopping, brokerStopped)
	}
}

func oneIn(random *rand.Rand, n int) bool { return random.IntN(n) == 0 }

func pickIncident(random *rand.Rand) string {
	names := slices.Sorted(maps.Keys(incidentHeadlines))
	return names[random.IntN(len(names))]
}

// add appends records, and returns them with their new times. They follow a pause of ten minutes, which
// is too long to look like a restart loop.
func (h *history) add(records []record) []record {
	shift := h.end.Add(10 * time.Minute).Sub(records[0].at)
	first := len(h.records)
	for _, r := range records {
		h.records = append(h.records, record{at: r.at.Add(shift), text: r.text})
	}
	h.end = h.records[len(h.records)-1].at
	return h.records[first:]
}

// addLines appends each line after a pause.
func (h *history) addLines(lines ...string) {
	for _, line := range lines {
		h.add([]record{{at: logBegins, text: " " + line + " (kafka.server.KafkaServer)\n"}})
	}
}

// summary summarizes the history, mixed with ZooKeeper's lines and split into one to four files.
func (h *history) summary() string {
	records := mixWithZooKeeper(h.random, h.records)
	fileCount := 1 + h.random.IntN(4)
	return summaryOfRolledFiles(h.random, records, fileCount)
}

var zooKeeperLines = []string{
	" WARN maxCnxns is not configured, using default value 0. (org.apache.zookeeper.server.ServerCnxnFactory)\n",
	" WARN Unable to read additional data from client sessionid 0x1 (org.apache.zookeeper.server.NIOServerCnxn)\n",
	" INFO Expiring session 0x1, timeout of 18000ms exceeded (org.apache.zookeeper.server.ZooKeeperServer)\n",
	" ERROR Unexpected exception, exiting abnormally (org.apache.zookeeper.server.ZooKeeperServerMain)\njava.net.BindException: Address already in use\n",
}

// mixWithZooKeeper adds the lines of a ZooKeeper server that outlives the broker by an hour.
func mixWithZooKeeper(random *rand.Rand, records []record) []record {
	var mixed []record
	for _, r := range records {
		mixed = append(mixed, r)
		if oneIn(random, 50) {
			line := zooKeeperLines[random.IntN(len(zooKeeperLines))]
			mixed = append(mixed, record{at: r.at, text: line})
		}
	}
	end := mixed[len(mixed)-1].at
	return append(mixed, record{at: end.Add(time.Hour), text: zooKeeperLines[0]})
}

// summaryOfRolledFiles splits the records evenly into n files, and summarizes those in random order.
func summaryOfRolledFiles(random *rand.Rand, records []record, n int) string {
	var files []userfile.Source
	for i := range n {
		start := i * len(records) / n
		end := (i + 1) * len(records) / n
		var text strings.Builder
		for _, r := range records[start:end] {
			text.WriteString(r.at.Format(stampLayout) + r.text)
		}
		files = append(files, userfile.Stream(fmt.Sprint("server.log.", i), strings.NewReader(text.String())))
	}
	random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	return summaryOfSpan(replay.Span{}, readFiles(files...))
}
