package triage_test

import (
	"context"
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

// record is a line of a log with its stack trace.
type record struct {
	at   time.Time
	text string // behind the time
}

// ownID finds the places at which a broker names itself.
var ownID = regexp.MustCompile(`(\[(?:Controller|Broker|Kafka ?Server|GroupCoordinator) (?:id=)?|\[KafkaApi-|on broker |` +
	`(?:replicaId|controllerId|Manager brokerId|SocketServer brokerId|nodeId| broker)=|Registered broker )\d+`)

// realPiece is a real log, as if broker 3 had written it.
func realPiece(name string) (piece []record) {
	for line := range strings.Lines(ownID.ReplaceAllString(realLogs(name)[0], "${1}3")) {
		at, err := time.Parse(stampLayout, line[:min(len(line), len(stampLayout))])
		if err == nil {
			piece = append(piece, record{at, line[len(stampLayout):]})
		} else if piece != nil {
			piece[len(piece)-1].text += line
		}
	}
	return piece
}

// history is one broker's log, which begins at midnight.
type history struct {
	records []record
	ends    time.Time
}

// add appends a piece after a pause that is too long for a loop of starts, and returns it with its new times.
func (h *history) add(piece []record) []record {
	shift := h.ends.Add(10 * time.Minute).Sub(piece[0].at)
	first := len(h.records)
	for _, r := range piece {
		h.records = append(h.records, record{r.at.Add(shift), r.text})
	}
	h.ends = h.records[len(h.records)-1].at
	return h.records[first:]
}

func (h *history) addLines(lines ...string) {
	for _, line := range lines {
		h.add([]record{{logBegins, " " + line + " (kafka.server.KafkaServer)\n"}})
	}
}

var zooKeeperLines = []string{
	" WARN maxCnxns is not configured, using default value 0. (org.apache.zookeeper.server.ServerCnxnFactory)\n",
	" WARN Unable to read additional data from client sessionid 0x1 (org.apache.zookeeper.server.NIOServerCnxn)\n",
	" INFO Expiring session 0x1, timeout of 18000ms exceeded (org.apache.zookeeper.server.ZooKeeperServer)\n",
	" ERROR Unexpected exception, exiting abnormally (org.apache.zookeeper.server.ZooKeeperServerMain)\njava.net.BindException: Address already in use\n",
}

// withZooKeeper mixes in the lines of a server that outlives the broker.
func withZooKeeper(random *rand.Rand, records []record) (mixed []record) {
	for _, r := range records {
		mixed = append(mixed, r)
		if random.IntN(50) == 0 {
			mixed = append(mixed, record{r.at, zooKeeperLines[random.IntN(len(zooKeeperLines))]})
		}
	}
	return append(mixed, record{mixed[len(mixed)-1].at.Add(time.Hour), zooKeeperLines[0]})
}

// summaryOfFiles reads records that log4j has rolled at some places, in any order of the files.
func summaryOfFiles(random *rand.Rand, records []record, files int) string {
	var logs []userfile.Source
	for i := range files {
		var text strings.Builder
		for _, r := range records[i*len(records)/files : (i+1)*len(records)/files] {
			text.WriteString(r.at.Format(stampLayout) + r.text)
		}
		logs = append(logs, userfile.Stream(fmt.Sprint("server.log.", i), strings.NewReader(text.String())))
	}
	random.Shuffle(len(logs), func(i, j int) { logs[i], logs[j] = logs[j], logs[i] })
	return summaryIn(replay.Span{}, must(replay.Logs(context.Background(), logs, "", time.UTC, func(string) {})))
}

// presentOf is the part of a summary that is about now.
func presentOf(summary string) (present string) {
	_, rest, _ := strings.Cut(summary, "Now:\n")
	for line := range strings.Lines(rest) {
		if slices.ContainsFunc([]string{"Earlier:", "Harmless:", "Not in these"}, func(head string) bool { return strings.HasPrefix(line, head) }) {
			break
		}
		present += line
	}
	return present
}

// Real logs are joined into the history of one broker. What is over changes nothing of the present.
func TestThePastDoesNotChangeThePresent(t *testing.T) {
	var healthy [][]record
	for _, name := range []string{"recovery", "rolling-restart-0.11.0.3-3", "rolling-restart-2.4.1-3", "rolling-restart-3.9.2-3"} {
		healthy = append(healthy, realPiece(name))
	}
	headlines := map[string]string{
		"full-disk": "ran out of disk space", "pause": "session of broker 3 expired", "missing-acl": "ClusterAction ACL",
		"changed-password": "refused the login", "expired-certificate": "expired certificate", "changed-topic-id": "another topic id",
	}
	names := slices.Sorted(maps.Keys(headlines))
	incidents := map[string][]record{}
	for _, name := range names {
		incidents[name] = realPiece(name)
	}

	for seed := range rounds.Of(40, 1000) {
		random := rand.New(rand.NewPCG(79, uint64(seed)))
		h := &history{ends: logBegins.Truncate(24 * time.Hour)}
		var past []string
		for range 1 + random.IntN(4) {
			if random.IntN(4) > 0 {
				past = append(past, names[random.IntN(len(names))])
				h.add(incidents[past[len(past)-1]])
			}
			h.add(healthy[random.IntN(len(healthy))])
			h.addLines(idleLine)
			if random.IntN(2) == 0 { // or else it is killed
				h.addLines(shuttingDown, hasShutDown)
			}
		}
		h.records = h.records[random.IntN(2)*random.IntN(100):] // it may begin in the middle of a run

		switch name := names[random.IntN(len(names))]; random.IntN(4) {
		case 0:
			got := summaryOfFiles(random, withZooKeeper(random, h.records), 1+random.IntN(4))
			says(t, fmt.Sprint("seed ", seed, past), got, "nothing to act on")
		case 1:
			h.add(healthy[0])
			h.addLines("WARN "+fetcher+"Truncating a-1 to offset 5 below high watermark 9", shuttingDown, hasShutDown)
			h.add(healthy[1])
			h.addLines(idleLine)
			got := summaryOfFiles(random, withZooKeeper(random, h.records), 1+random.IntN(4))
			says(t, fmt.Sprint("seed ", seed, past), got, "1 problem to act on", "DATA LOSS")
		default:
			alone := summaryOfFiles(random, h.add(incidents[name]), 1)
			says(t, name, presentOf(alone), "To act on:", headlines[name])
			got := summaryOfFiles(random, withZooKeeper(random, h.records), 1+random.IntN(4))
			if presentOf(got) != presentOf(alone) {
				t.Errorf("seed %d, %s after %s:%s\nand alone:%s", seed, name, past, got, alone)
			}
		}
		if t.Failed() {
			return
		}
	}
}
