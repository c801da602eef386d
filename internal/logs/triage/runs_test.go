package triage_test

import (
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/util/userfile"
)

const (
	noSpace   = "ERROR Error while appending records to a-1 in dir /d\njava.io.IOException: No space left on device"
	allFailed = "ERROR Shutdown broker because all log dirs in /d have failed"
	recovers  = "INFO Recovering 2 logs from /d since no clean shutdown file was found"
	expired   = "INFO [ZooKeeperClient Kafka server] Session expired."
	registers = "INFO Registered broker 3 at path /brokers/ids/3 with addresses: PLAINTEXT://k3:9092"
)

// start takes five seconds.
func start(second int, lines ...string) string {
	log := once(second, "INFO starting")
	for _, line := range lines {
		log += once(second+1, line)
	}
	return log + once(second+4, registers) + once(second+5, hasStarted)
}

func stop(second int) string { return once(second, shuttingDown) + once(second+1, hasShutDown) }

func diskFills(second int) string { return once(second, noSpace) + once(second, allFailed) }

func TestWhatIsOfThePresent(t *testing.T) {
	const (
		act, clear = "1 problem to act on", "nothing to act on"
		lost       = "WARN " + fetcher + "Truncating a-1 to offset 5 below high watermark 9"
		damaged    = "ERROR Error while reading checkpoint file /d/x\njava.io.IOException: Malformed line in checkpoint file (/d/x)"
		unmarked   = "INFO Attempting recovery for all logs in /d since no clean shutdown file was found"
		noHeap     = "ERROR [KafkaApi-3] Unexpected error\njava.lang.OutOfMemoryError: Java heap space"
		failsEarly = "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup.\njava.io.IOException: No space left on device"
	)
	failedStarts := once(100, "INFO starting") + once(101, failsEarly) + once(110, "INFO starting") + once(111, failsEarly)
	twice := diskFills(1000) + start(1100) + diskFills(2000) + start(2100)
	for name, c := range map[string]struct {
		log  string
		want []string
	}{
		"a start ends the broker's own problem": {diskFills(10) + start(100, recovers), []string{clear, "Earlier:", "disk space (1 time, at 14:00:10): the broker started at 14:01:45", "!Cause", "!unclean"}},
		"the first start counts":                {diskFills(10) + start(100) + stop(200) + start(300), []string{"disk space", "started at 14:01:45"}},
		"no start has finished":                 {diskFills(10) + once(100, "INFO starting"), []string{act, "is starting", "disk space"}},
		"starts that fail alike":                {diskFills(10) + failedStarts, []string{act, "disk space (3 times", "!Earlier"}},
		"a start after those":                   {diskFills(10) + failedStarts + start(200), []string{clear}},
		"run after run":                         {twice, []string{act, "disk space (2 times", "run after run"}},
		"a much longer run after those":         {twice + once(9000, idleLine), []string{clear}},
		"kills with nothing to recover":         {start(600, unmarked) + start(1200, unmarked) + start(1800, unmarked), []string{act, "unclean shutdown (3 times"}},
		"a lack of heap before each stop":       {once(600, noHeap) + stop(601) + start(610) + once(1200, noHeap) + stop(1201) + start(1210), []string{act, "heap (2 times", "run after run"}},
		"a filtered log goes on":                {diskFills(10) + during(30, 35, noConnection), []string{"!has not started since", "disk space", "Not known to be over", "could not fetch"}},
		"and goes on for long":                  {diskFills(10) + once(30, idleLine) + once(900, idleLine), []string{clear, "was running again by 14:00:30"}},
		"a warning before the start":            {diskFills(10) + once(99, "WARN supplied but isn't a known config") + start(100, recovers), []string{clear, "!unclean"}},
		"two kills":                             {start(1000, recovers) + start(2000, recovers), []string{clear}},
		"kill after kill":                       {start(1000, recovers) + start(2000, recovers) + start(3000, recovers), []string{act, "unclean shutdown (3 times", "dmesg"}},
		"lost records stay":                     {once(10, lost) + stop(20) + start(100) + once(9000, idleLine), []string{act, "DATA LOSS"}},
		"but come after a new problem":          {once(10, lost) + during(9000, 9005, noACL), []string{"2 problems", "ClusterAction", "DATA LOSS"}},
		"what may come soon after a start":      {once(10, damaged) + start(100), []string{act, "has not logged it since"}},
		"it has not":                            {once(10, damaged) + start(100) + once(140, idleLine), []string{clear}},
		"another broker's outage and a restart": {during(10, 200, noConnection) + stop(201) + start(210), []string{act, "could not fetch from broker 2"}},
		"the same problem a day ago":            {during(10, 15, noACL) + during(90_000, 90_001, noACL), []string{act, "(2 times", "Earlier:", "(6 times"}},
		"a session that has just expired":       {once(10, expired) + once(12, registers), []string{act, "registered again at 14:00:12"}},
		"one that expired long ago":             {once(10, expired) + once(12, registers) + stop(9000) + start(9100), []string{clear, "registered again at 14:00:12"}},
		"an unknown line of an earlier run":     {once(10, "WARN something new") + stop(20) + start(100), []string{"cannot explain 1 line before the last start", "Earlier:", "something new"}},
		"a kill beside an unknown line":         {once(10, "WARN something new"), []string{"without a shutdown", "it was killed", "Not explained"}},
		"a recovery outlives the exit":          {once(100, "INFO starting") + once(101, failsEarly) + once(102, "INFO Recovering unflushed segment 0") + once(102, shuttingDown), []string{"stopped by an error", "!wait"}},
		"a start is missing":                    {stop(10) + once(9000, idleLine), []string{"broker 3's log ends at 16:30:00", "!has not started since"}},
	} {
		says(t, name, summaryOf(start(0)+c.log), c.want...)
	}
}

func TestRequestsThatTimeOutAreOneSpell(t *testing.T) {
	const unanswered = "WARN " + fetcher + "Error in response for fetch request" + noAnswer
	var log string
	for i := range 20 {
		log += once(61*i, unanswered)
	}
	says(t, "the summary", summaryOf(log), "it has lasted for 19 min")
}

func TestAPauseIsOneProblem(t *testing.T) {
	log := once(10, "WARN "+fetcher+"Error in response for fetch request"+noAnswer) +
		once(10, "INFO [Partition a-1 broker=3] Shrinking ISR from 3,1,2 to 3") +
		once(10, "WARN Client session timed out, have not heard from server in 38949ms") + once(11, expired) + once(11, registers) +
		once(12, "INFO [Partition a-2 broker=3] Cached zkVersion 13 not equal to that in zookeeper, skip updating ISR")
	says(t, "the summary", summaryOf(log), "1 problem to act on", "expired", "Effects", "!Not known to be over", "!server.log of broker 2", "!controller move")
	later := once(40, "INFO [Partition b-1 broker=3] Shrinking ISR from 3,4 to 3") + once(600, idleLine)
	says(t, "a follower drops out later", summaryOf(log+later), "1 problem to act on", "broker 4 dropped out")
}

func TestAControllerTellsWhatBecameOfABroker(t *testing.T) {
	live := func(second int, ids string) string {
		return once(second, "INFO [Controller id=1] Newly added brokers: , deleted brokers: , all live brokers: "+ids)
	}
	says(t, "back", summaryOf(start(0)+diskFills(10), live(5, "1,3")+live(30, "1")+live(100, "1,3")), "nothing to act on", "saw it come back at 14:01:40")
	says(t, "back soon", summaryOf(start(0)+diskFills(10), live(15, "1")+live(20, "1,3")), "nothing to act on")
	says(t, "not back", summaryOf(start(0)+diskFills(10), live(5, "1,3")+live(15, "1,2,3")), "1 problem to act on", "has not started since")
	says(t, "only listed late", summaryOf(start(0)+diskFills(10), live(15, "1,2,3")), "1 problem to act on", "has not started since")
	says(t, "killed", summaryOf(start(0), live(5, "1,3")+live(30, "1")), "has lost a broker", "the controller lost it at 14:00:30", "it was killed")
	says(t, "without its log", summaryOf(live(5, "1,3")+live(30, "1")), "has lost a broker", "lost broker 3 at 14:00:30")
	stops := once(20, "INFO [Controller id=1] Shutting down broker 3")
	says(t, "a controlled shutdown", summaryOf(live(5, "1,3")+stops+live(30, "1")), "nothing to act on")
	says(t, "it cannot know", summaryOf(live(5, "1,3")+live(30, "1")+once(40, "INFO [Controller id=1] Resigned")), "nothing to act on")
}

func TestATopicThatIsGoneHasNoProblem(t *testing.T) {
	const offline = "ERROR [Controller id=3 epoch=6] Controller 3 epoch 6 failed to change state for partition a-1 from OfflinePartition to OnlinePartition"
	listed := func(topics string) string {
		return once(100, "INFO [Controller id=3] Current list of topics in the cluster: HashSet("+topics+")")
	}
	says(t, "listed", summaryOf(once(0, offline)+listed("b, a")), "1 problem to act on")
	says(t, "gone", summaryOf(once(0, offline)+listed("b, aa")), "nothing to act on")
}

func TestAFailedStartInALogOfTwoBrokers(t *testing.T) {
	of := func(id, log string) string {
		return strings.NewReplacer("id=3", "id="+id, "broker 3", "broker "+id).Replace(log)
	}
	failed := of("1", start(0)) + of("2", start(10)) + of("1", stop(100)) + of("2", stop(110)) +
		once(200, "INFO starting") + once(201, "ERROR Fatal error during KafkaServer startup.\njava.net.BindException: in use") + of("1", start(300))
	says(t, "one has started", summaryOf(failed), "1 problem to act on", "listener")
	says(t, "both have", summaryOf(failed+of("2", start(310))), "nothing to act on", "!again and again")
}

func TestALogWithoutAnIDBelongsToItsDirectory(t *testing.T) {
	dir := t.TempDir()
	for name, log := range map[string]string{
		"server.log.1":    start(0) + stop(100),
		"server.log":      start(200),
		"log-cleaner.log": once(50, "ERROR [kafka-log-cleaner-thread-0]: Error due to\njava.lang.IllegalStateException: no"),
	} {
		must(0, os.WriteFile(filepath.Join(dir, name), []byte(log), 0o600))
	}
	logs := must(replay.Logs(context.Background(), []userfile.Source{userfile.Path(dir)}, "", time.UTC, func(string) {}))
	says(t, "the summary", summaryIn(replay.Span{}, logs), "nothing to act on", "Earlier:", "broker 3 stopped compacting")
}

func TestOtherProgramsAreNotJudged(t *testing.T) {
	const taken = "ERROR Unexpected exception, exiting abnormally (org.apache.zookeeper.server.ZooKeeperServerMain)\njava.net.BindException: in use"
	const connect = "INFO Kafka Connect started (org.apache.kafka.connect.runtime.Connect:57)"
	says(t, "a port", summaryOf(start(0)+once(10, taken)), "nothing to act on", "!listener")
	says(t, "its heap", summaryOf(start(0)+once(10, taken)+"java.lang.OutOfMemoryError: Java heap space\n"), "nothing to act on")
	says(t, "its own layout", summaryOf(start(0)+"2025-03-04 14:00:10,000 [myid:1] - WARN  [main:Quorum@1] - no quorum\n"), "nothing to act on")
	says(t, "no sign of life", summaryOf(start(0)+during(10, 15, noACL)+once(900, taken)), "1 problem to act on", "its log ends at 14:00:15")
	compose := func(name, log string) string {
		return name + " | " + strings.ReplaceAll(strings.TrimSpace(log), "\n", "\n"+name+" | ") + "\n"
	}
	const dies = "Terminating due to java.lang.OutOfMemoryError: Java heap space"
	broker := compose("kafka-1", start(0))
	says(t, "another container", summaryOf(broker+compose("app-1", dies)), "nothing to act on")
	says(t, "one with a log", summaryOf(broker+compose("zk-1", once(10, taken)+dies)), "nothing to act on")
	says(t, "the broker's", summaryOf(broker+compose("zk-1", once(10, taken))+"kafka-1 exited with code 137\n"), "broker 3 was killed")
	says(t, "Connect", summaryOf(start(0), logOf(connect, "WARN [Producer clientId=x] something new (org.apache.kafka.clients.NetworkClient:7)")), "nothing to act on")
}
