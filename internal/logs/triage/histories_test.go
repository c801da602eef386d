package triage_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/userfile"
)

// Incidents that are over must not change what a summary says about the present. This test joins real
// logs from testdata into a random past for one broker, in which a healthy run follows each incident.
// It then adds one of three endings: nothing, lost records, or a new incident.
//
// To make it harder, the log is mixed with a ZooKeeper server's lines and split into shuffled files.
func TestPastIncidentsDoNotChangePresent(t *testing.T) {
	samples := loadSampleLogs()
	for seed := range rounds.Of(40, 1000) {
		h := newRandomHistory(rand.New(rand.NewPCG(79, uint64(seed))), samples)
		newIncident := h.pickIncident()

		switch h.random.IntN(4) {
		case 0:
			checkInOrder(t, h.summary(), "nothing to act on")
		case 1:
			checkDataLossOutlastsRestart(t, h)
		default:
			checkIncidentLooksAsAlone(t, h, newIncident)
		}
		if t.Failed() {
			t.Fatalf("failed with seed %d, after the incidents %q", seed, h.pastIncidents)
		}
	}
}

func checkDataLossOutlastsRestart(t *testing.T, h *history) {
	t.Helper()
	h.add(h.samples.healthy[0])
	h.addLines("WARN "+fetcherPrefix+"Truncating a-1 to offset 5 below high watermark 9", brokerStopping, brokerStopped)
	h.add(h.samples.healthy[1])
	h.addLines(idleLine)

	checkInOrder(t, h.summary(), "1 problem to act on", "DATA LOSS")
}

// checkIncidentLooksAsAlone adds an incident, and checks that it is described as it would be without a past.
func checkIncidentLooksAsAlone(t *testing.T, h *history, incident string) {
	t.Helper()
	added := h.add(h.samples.incidents[incident])
	want := nowSection(summaryOfRolledFiles(h.random, added, 1))
	checkInOrder(t, want, "To act on:", incidentHeadlines[incident])

	if got := nowSection(h.summary()); got != want {
		t.Errorf("%s: got this present:\n%s\nwant the same as without a past:\n%s", incident, got, want)
	}
}

// incidentHeadlines maps the name of each incident's log to a phrase that its summary must have.
var incidentHeadlines = map[string]string{
	"full-disk":           "ran out of disk space",
	"pause":               "session of broker 3 expired",
	"missing-acl":         "ClusterAction ACL",
	"changed-password":    "refused the login",
	"expired-certificate": "expired certificate",
	"changed-topic-id":    "another topic id",
}

// A record is a log line together with its stack trace.
type record struct {
	at   time.Time
	text string // everything after the timestamp
}

// sampleLogs holds the real logs from which histories are built.
type sampleLogs struct {
	healthy   [][]record
	incidents map[string][]record
}

func loadSampleLogs() *sampleLogs {
	samples := &sampleLogs{incidents: map[string][]record{}}
	healthyNames := []string{"recovery", "rolling-restart-0.11.0.3-3", "rolling-restart-2.4.1-3", "rolling-restart-3.9.2-3"}
	for _, name := range healthyNames {
		samples.healthy = append(samples.healthy, loadAsBroker3(name))
	}
	for name := range incidentHeadlines {
		samples.incidents[name] = loadAsBroker3(name)
	}
	return samples
}

// ownID matches the places at which a broker logs its own ID. The group is the text before the ID.
var ownID = regexp.MustCompile(`(\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator) (?:id=)?|\[KafkaApi-|on broker |` +
	`(?:replicaId|controllerId|Manager brokerId|SocketServer brokerId|nodeId| broker)=|Registered broker )\d+`)

// loadAsBroker3 returns the records of a real log, as if broker 3 had written it.
func loadAsBroker3(name string) []record {
	log := ownID.ReplaceAllString(realLogs(name)[0], "${1}3")

	var records []record
	for line := range strings.Lines(log) {
		stamp := line[:min(len(line), len(stampLayout))]
		if at, err := time.Parse(stampLayout, stamp); err == nil {
			records = append(records, record{at, line[len(stamp):]})
		} else if len(records) > 0 {
			records[len(records)-1].text += line
		}
	}
	return records
}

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
	for range 1 + random.IntN(4) {
		if random.IntN(4) > 0 {
			incident := h.pickIncident()
			h.pastIncidents = append(h.pastIncidents, incident)
			h.add(samples.incidents[incident])
		}
		h.add(samples.healthy[random.IntN(len(samples.healthy))])
		h.addLines(idleLine)
		if random.IntN(2) == 0 { // otherwise the broker is killed
			h.addLines(brokerStopping, brokerStopped)
		}
	}

	// Half of the logs begin in the middle of a run.
	skipped := random.IntN(2) * random.IntN(100)
	h.records = h.records[skipped:]
	return h
}

func (h *history) pickIncident() string {
	names := slices.Sorted(maps.Keys(incidentHeadlines))
	return names[h.random.IntN(len(names))]
}

// add appends records, and returns them with their new times. They follow a pause of ten minutes, which
// is too long to look like a restart loop.
func (h *history) add(records []record) []record {
	shift := h.end.Add(10 * time.Minute).Sub(records[0].at)
	first := len(h.records)
	for _, r := range records {
		h.records = append(h.records, record{r.at.Add(shift), r.text})
	}
	h.end = h.records[len(h.records)-1].at
	return h.records[first:]
}

// addLines appends each line after a pause.
func (h *history) addLines(lines ...string) {
	for _, line := range lines {
		h.add([]record{{logBegins, " " + line + " (kafka.server.KafkaServer)\n"}})
	}
}

// summary summarizes the history, mixed with ZooKeeper's lines and split into one to four files.
func (h *history) summary() string {
	records := mixWithZooKeeper(h.random, h.records)
	return summaryOfRolledFiles(h.random, records, 1+h.random.IntN(4))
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
		if random.IntN(50) == 0 {
			mixed = append(mixed, record{r.at, zooKeeperLines[random.IntN(len(zooKeeperLines))]})
		}
	}
	end := mixed[len(mixed)-1].at
	return append(mixed, record{end.Add(time.Hour), zooKeeperLines[0]})
}

// summaryOfRolledFiles splits the records evenly into n files, and summarizes those in random order.
func summaryOfRolledFiles(random *rand.Rand, records []record, n int) string {
	var files []userfile.Source
	for i := range n {
		var text strings.Builder
		for _, r := range records[i*len(records)/n : (i+1)*len(records)/n] {
			text.WriteString(r.at.Format(stampLayout) + r.text)
		}
		files = append(files, userfile.Stream(fmt.Sprint("server.log.", i), strings.NewReader(text.String())))
	}
	random.Shuffle(len(files), func(i, j int) { files[i], files[j] = files[j], files[i] })
	return summaryOfSpan(replay.Span{}, readFiles(files...))
}
