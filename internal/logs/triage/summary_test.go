package triage_test

import (
	"context"
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"
	"time"

	"kstate/internal/debug/replay"
	"kstate/internal/logs/triage"
	"kstate/internal/testkit/rounds"
	"kstate/internal/util/term"
	"kstate/internal/util/userfile"
)

// logsOf reads logs as kstate replay does.
func logsOf(texts ...string) *replay.Source {
	var logs []userfile.Source
	for i, text := range texts {
		logs = append(logs, userfile.Stream(fmt.Sprint("log", i), strings.NewReader(text)))
	}
	return must(replay.Logs(context.Background(), logs, "", time.UTC, func(string) {}))
}

func summaryIn(span replay.Span, s *replay.Source) string {
	var b strings.Builder
	p := term.NewPrinter(&b)
	triage.Print(p, must(s.LinesAndSummary(span, func(*replay.Line) error { return nil })))
	must(0, p.Flush())
	return b.String()
}

// says checks that a text has some words in their order, and none of those that begin with !.
func says(t *testing.T, name, text string, words ...string) {
	t.Helper()
	rest := text
	for _, word := range words {
		var found bool
		if never, ok := strings.CutPrefix(word, "!"); ok && strings.Contains(text, never) {
			t.Errorf("%s says %q:%s", name, never, text)
		} else if !ok {
			if _, rest, found = strings.Cut(rest, word); !found {
				t.Errorf("%s lacks %q at its place:%s", name, word, text)
				return
			}
		}
	}
}

// during logs a line each second, from one second of the log to another.
func during(from, to int, line string) string {
	var b strings.Builder
	for s := from; s <= to; s++ {
		fmt.Fprintf(&b, "[%s] %s\n", logBegins.Add(time.Duration(s)*time.Second).Format("2006-01-02 15:04:05,000"), line)
	}
	return b.String()
}

func once(second int, line string) string { return during(second, second, line) }

// The lines are written after the format strings in Kafka's source.
const (
	hasStarted   = "INFO [KafkaServer id=3] started"
	shuttingDown = "INFO [KafkaServer id=3] shutting down"
	hasShutDown  = "INFO [KafkaServer id=3] shut down completed"
	fetcher      = "[ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] "
	noConnection = "WARN " + fetcher + "Connection to node 2 (k2/10.0.0.2:9092) could not be established. Broker may not be available."
	noAnswer     = "\njava.io.IOException: Connection to 2 was disconnected before the response was read"
	noACL        = "ERROR " + fetcher + "Error for partition a-1 at offset 0\norg.apache.kafka.common.errors.TopicAuthorizationException: Topic authorization failed."
	otherTopicID = "WARN " + fetcher + "Received INCONSISTENT_TOPIC_ID from the leader for partition a-1. This error may be returned transiently"
)

func TestHowALogEnds(t *testing.T) {
	const fatal = "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup. Prepare to shutdown\njava.lang.IllegalArgumentException: no such thing"
	for name, c := range map[string]struct{ log, want []string }{
		"started":                    {[]string{"INFO starting", "INFO Loading logs.", "INFO Logs loading complete in 5 ms.", hasStarted, idleLine}, []string{"nothing to act on", "broker 3 started at"}},
		"stopped":                    {[]string{hasStarted, shuttingDown, hasShutDown, shuttingDown}, []string{"broker 3 shut down cleanly"}},
		"0.11":                       {[]string{"INFO [Kafka Server 3], shutting down", "INFO [Kafka Server 3], shut down completed"}, []string{"broker 3 shut down cleanly"}},
		"stopping":                   {[]string{hasStarted, shuttingDown}, []string{"ends while broker 3 is shutting down", "!cleanly"}},
		"forced":                     {[]string{shuttingDown, "WARN [KafkaServer id=3] Proceeding to do an unclean shutdown as all the controlled shutdown attempts failed", hasShutDown}, []string{"still led partitions", "!down cleanly"}},
		"failed":                     {[]string{"INFO starting", fatal, shuttingDown, hasShutDown}, []string{"1 problem to act on", "stopped by an error", "no such thing", "!cleanly"}},
		"failed after another error": {[]string{noACL, fatal}, []string{"2 problems to act on", "no such thing", "ClusterAction"}},
		"mended":                     {[]string{"INFO starting", fatal, hasShutDown, "INFO starting", hasStarted}, []string{"nothing to act on", "broker 3 started at", "Earlier:", "exited with an error"}},
		"recovering two directories": {[]string{"INFO KafkaConfig values:\n\tbroker.id = 7", "INFO Loading logs from log dirs ArrayBuffer(/a, /b)",
			"INFO Recovering 8 logs from /a since no clean shutdown file was found", "INFO Recovering 4 logs from /b since no clean shutdown file was found",
			"INFO Completed load of Log(dir=/a/x-1) with 1 segments in 9ms (2/8 completed in /a)", "INFO Completed load of Log(dir=/b/x-2) with 1 segments in 9ms (1/4 completed in /b)",
			"INFO [LogLoader partition=x-3, dir=/a] Recovering unflushed segment 5. 5/20 recovered for x-3."},
			[]string{"broker 7 is recovering", "3 of 12 logs", "5 of 20 segments of x-3", "wait"}},
		"recovering in 1.1": {[]string{"INFO Loading logs.", "INFO [Log partition=x-1, dir=/a] Recovering unflushed segment 0", "INFO [Log partition=x-1, dir=/a] Completed load of log with 1 segments"},
			[]string{"is recovering", "1 log done"}},
		"a first start of 2.8": {[]string{"INFO Attempting recovery for all logs in /a since no clean shutdown file was found", hasStarted}, []string{"nothing to act on"}},
		"recovering in 2.8": {[]string{"INFO Attempting recovery for all logs in /a since no clean shutdown file was found",
			"INFO Completed load of Log(dir=/a/x-1) with 1 segments in 9ms (2/8 loaded in /a)"}, []string{"is recovering", "2 of 8 logs"}},
		"recovered": {[]string{"INFO [Log partition=x-1, dir=/a] Recovering unflushed segment 0", hasStarted}, []string{"broker 3 started", "unclean shutdown", "dmesg", "the broker started at"}},
		"KRaft's own log": {[]string{"INFO starting", "INFO [LogLoader partition=__cluster_metadata-0, dir=/a] Recovering unflushed segment 0. 0/1 recovered for __cluster_metadata-0.", hasStarted},
			[]string{"nothing to act on", "!unclean"}},
		"in KRaft mode": {[]string{"INFO Loading logs.", "INFO [KafkaRaftServer nodeId=3] Kafka Server started"}, []string{"started at", "!loading"}},
		"a new replica": {[]string{hasStarted, "INFO [Log partition=x-1, dir=/a] Completed load of log with 1 segments"}, []string{"broker 3 started", "!loading"}},
		"two brokers":   {[]string{"INFO starting", "INFO [KafkaServer id=1] started", "INFO starting", hasStarted}, []string{"broker 1 started", "broker 3 started", "!starting"}},
		"quiet":         {[]string{idleLine}, []string{"nothing to act on", "Not in these logs: broker starts", "state-change.log"}},
	} {
		says(t, name, summaryOf(logOf(c.log...)), c.want...)
	}
}

func TestTheExceptionDecidesWhyADirectoryFails(t *testing.T) {
	for exception, want := range map[string]string{
		"java.nio.file.FileSystemException: /d/a-1/0.log: Too many open files":               "ulimit -n",
		"java.io.IOException: No space left on device":                                       "df -h",
		"java.io.IOException: Map failed\nCaused by: java.lang.OutOfMemoryError: Map failed": "vm.max_map_count",
		"java.lang.OutOfMemoryError: Java heap space":                                        "-Xmx",
		"java.io.IOException: Input/output error":                                            "dmesg",
		"java.nio.file.AccessDeniedException: /d/a-1/0.log":                                  "chown",
		`java.nio.file.AccessDeniedException: C:\d\a-1 -> C:\d\a-1.x-delete`:                 "Windows",
		"java.nio.file.NoSuchFileException: /d/a-1/0.log":                                    "/tmp",
		"java.io.IOException: something new":                                                 "something new",
	} {
		got := summaryOf(logOf(hasStarted, "ERROR Error while rolling log segment for a-1 in dir /d\n"+exception,
			"WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d", "ERROR Shutdown broker because all log dirs in /d have failed"))
		says(t, exception, got, "1 problem to act on", "stopped by an error", want)
		says(t, exception, got, "Effects: broker 3 took /d offline; broker 3 shut down")
	}
}

func TestWhetherAProblemIsOver(t *testing.T) {
	const (
		act, open, over = "1 problem to act on", "1 problem not known to be over", "nothing to act on"
		marked          = "WARN " + fetcher + "Partition a-1 marked as failed"
		shrinks         = "INFO [Partition a-1 broker=3] Shrinking ISR from 3,2 to 3"
		expands         = "INFO [Partition a-1 broker=3] Expanding ISR from 3 to 3,2"
		offline         = "ERROR [Controller id=3 epoch=6] Controller 3 epoch 6 failed to change state for partition a-1 from OfflinePartition to OnlinePartition"
		elected         = "INFO [Controller id=3 epoch=6] Changed partition a-1 from OfflinePartition to OnlinePartition with state LeaderAndIsr(leader=5, leaderEpoch=1, isr=List(5), zkVersion=1)"
		sendFails       = "WARN [RequestSendThread controllerId=3] Controller 3 epoch 6 fails to send request (type: UpdateMetadataRequest) to broker k2:9092 (id: 2 rack: null). Reconnecting to broker."
		connects        = "INFO [RequestSendThread controllerId=3] Controller 3 connected to k2:9092 (id: 2 rack: null) for sending state change requests"
	)
	var loop, bursts string
	for i := range 10 {
		loop += once(30*i, sendFails) + once(30*i+1, connects)
		bursts += once(127*i, noConnection) + once(127*i+100, idleLine)
	}
	for name, c := range map[string]struct{ log, want string }{
		"a leader restarts":        {during(0, 5, noConnection) + once(60, idleLine), over},
		"the log ends too early":   {during(0, 5, noConnection), open},
		"a leader stays away":      {during(0, 200, noConnection), act},
		"two short spells":         {during(0, 5, noConnection) + during(300, 305, noConnection), open},
		"no ACL":                   {during(0, 2, noACL), act},
		"the ACL is back":          {during(0, 2, noACL) + once(200, idleLine), over},
		"a stop proves nothing":    {during(0, 2, noACL) + once(3, shuttingDown) + once(200, hasShutDown), act},
		"a new topic":              {during(0, 1, otherTopicID) + once(30, idleLine), over},
		"a changed topic id":       {during(0, 15, otherTopicID), act},
		"a fetch overtakes":        {once(0, marked) + once(1, "INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-0, a-1)"), over},
		"a follower stays stopped": {once(0, marked) + once(1, "INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-10)") + once(600, idleLine), act},
		"a follower is back":       {once(0, shrinks) + once(9, expands), over},
		"a follower stays out":     {once(0, shrinks) + once(600, idleLine), act},
		"a follower flaps":         {logOf(shrinks, expands, shrinks, expands, shrinks, expands), act},
		"offline":                  {once(0, offline) + once(600, idleLine), act},
		"offline after a leader":   {logOf(elected, offline), act},
		"elected":                  {logOf(offline, elected), over},
		"the controller connects":  {once(0, sendFails) + once(1, connects), over},
		"it gets no answer":        {once(0, sendFails+noAnswer) + once(1, connects) + once(20, idleLine), open},
		"it gets one later":        {once(0, sendFails+noAnswer) + once(1, connects) + once(60, idleLine), over},
		"it connects in vain":      {loop, act},
		"a fault keeps returning":  {bursts, act},
		"it has stopped returning": {bursts + once(3000, idleLine), over},
		"a client in the broker":   {once(0, idleLine) + during(0, 200, "WARN [Producer clientId=x] Connection to node 2 could not be established."), "Not explained: 201 warnings"},
	} {
		says(t, name, summaryOf(c.log), c.want)
	}
}

func TestASummaryIsOfItsSpan(t *testing.T) {
	log := logsOf(once(0, hasStarted) + during(10, 20, noACL) + once(200, "ERROR something new") + once(300, shuttingDown))
	second := func(s int64) int64 { return logBegins.UnixMilli() + 1000*s }
	says(t, "to", summaryIn(replay.Span{To: second(15)}, log), "1 problem", "has logged no shutdown by 14:00:15", "6 times", "!something new")
	says(t, "from", summaryIn(replay.Span{From: second(100)}, log), "not serving", "shutting down", "1 error", "something new", "!ACL")
}

func TestLikeProblemsAreOneEntry(t *testing.T) {
	const halted = "INFO [Topic Deletion Manager 1] Halted deletion of topics a,b,c due to offline replicas"
	got := summaryOf(logOf(halted, "INFO [Topic Deletion Manager 1] Deletion of topic b successfully completed"))
	says(t, "deletions", got, "To act on", "deletion of a, c is waiting for a replica", "why topic a ", "Earlier:", "deletion of b was put off")
}

// A screen that has no room for the end of a log must not conclude from the rest.
func TestOnlyALogThatWasReadToItsEndHasASummary(t *testing.T) {
	log := logsOf(during(1, 3000, "WARN something new") + once(3001, noACL))
	atOnce := func(*replay.Entry) bool { return true }
	if l := must(log.Load(replay.Span{}, 1<<30, atOnce)); l.Frame.Summary == nil {
		t.Error("the whole log has no summary")
	}
	if l := must(log.Load(replay.Span{}, 50_000, atOnce)); l.Frame.Summary != nil {
		t.Errorf("a part has the summary %v", l.Frame.Summary)
	}
}

func TestASummaryHidesSecrets(t *testing.T) {
	says(t, "secrets", summaryOf(logOf("ERROR Exiting Kafka.\njava.lang.RuntimeException: bad password=hunter2", "WARN token=hunter2")), "masked", "masked", "!hunter2")
}

// However many problems there are, each is listed or counted.
func TestASummaryHasFortyLinesAtMost(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for range rounds.Of(30, 500) {
		log, errors, warnings, brokers := "", r.IntN(45), r.IntN(45), r.IntN(9)
		for i := range errors {
			log += once(i, fmt.Sprintf("ERROR [Controller id=1] Error processing event X\njava.lang.Kind%dException: no", i))
		}
		for i := range warnings {
			log += once(50+i, fmt.Sprintf("ERROR Exception while deleting x\njava.lang.Kind%dException: no", i))
		}
		for i := range brokers + 1 {
			log += once(100, fmt.Sprintf("INFO [KafkaServer id=%d] shutting down", i+2))
		}
		got, more := summaryOf(log+once(101, "WARN something new")), 0
		if _, rest, cut := strings.Cut(got, "\n... and "); cut {
			must(fmt.Sscan(rest, &more))
		}
		if listed := strings.Count(got, "(1 time, "); strings.Count(got, "\n") > 40 || listed+more != errors+warnings {
			t.Fatalf("%d problems:%s", errors+warnings, got)
		}
		says(t, "the end", got, "Not explained: 1 warning")
	}
}

// Neither the tallies nor what is read keep anything of a repeated line.
func TestRepeatedLinesTakeNoMemory(t *testing.T) {
	const seconds = 4000
	heap := func() int64 {
		var m runtime.MemStats
		runtime.GC()
		runtime.ReadMemStats(&m)
		return int64(m.HeapAlloc)
	}
	s := logsOf(during(1, seconds, noACL) + during(1, seconds, "WARN something new"))
	var early, late, seen int64
	must(0, s.Lines(replay.Span{}, func(*replay.Line) error {
		switch seen++; seen {
		case 100:
			early = heap()
		case 2 * seconds:
			late = heap()
		}
		return nil
	}))
	if late == 0 || late-early > 8*2*seconds {
		t.Errorf("%d bytes after 100 lines, and %d after %d", early, late, seen)
	}
}

func TestARollingRestartLeavesNothingToActOn(t *testing.T) {
	for _, release := range []string{"0.11.0.3", "2.4.1", "3.9.2"} {
		logs := realLogs("rolling-restart-" + release + "-?")
		if len(logs) != 3 {
			t.Fatalf("%s has %d logs", release, len(logs))
		}
		for _, log := range logs {
			says(t, release, summaryOf(log), "nothing to act on", " started at ", "!Not explained")
		}
	}
}

func TestARefusedFollowerNamesTheCause(t *testing.T) {
	for name, want := range map[string][]string{
		"missing-acl":         {"ClusterAction ACL", "Next: grant it", "kafka-acls.sh"},
		"changed-password":    {"changed password", "Next: correct sasl.jaas.config"},
		"expired-certificate": {"broker 2 presented an expired certificate", "NotAfter", "Next: find it with keytool", "keystore of broker 2"},
		"changed-topic-id":    {"another topic id", "Next: compare topic_id in /brokers/topics/orders"},
	} {
		says(t, name, summaryOf(realLogs(name)...), append([]string{"1 problem to act on", "To act on:"}, want...)...)
	}
}

func TestACertificateThatIsRefusedAfterTheHandshakeIsNoWrongPassword(t *testing.T) {
	const line = "ERROR [ReplicaFetcher replicaId=3, leaderId=2, fetcherId=0] Connection to node 2 (/127.0.0.1:25012) failed authentication " +
		"due to: Failed to process post-handshake messages (org.apache.kafka.clients.NetworkClient)"
	says(t, "the summary", summaryOf(during(0, 20, line)), "To act on", "broker 2 refused the TLS certificate of broker 3", "has expired", "!password")
}

func TestWhatGoesOnComesBeforeTheProblemsOfAnEarlierRun(t *testing.T) {
	const wrongPassword = "ERROR " + fetcher + "Connection to node 2 failed authentication due to: Invalid username or password"
	restarted := during(0, 5, noACL) + once(6, hasShutDown) + once(7, "INFO starting")
	says(t, "a login", summaryOf(restarted+once(9, hasStarted)+during(10, 20, wrongPassword)),
		"refused the login", "ClusterAction", "has not logged it since")
	says(t, "both go on", summaryOf(restarted+once(9, hasStarted)+during(10, 20, wrongPassword)+once(21, noACL)),
		"ClusterAction", "refused the login")
	says(t, "a recovery", summaryOf(restarted+once(8, "INFO Recovering unflushed segment 0")+once(9, hasStarted)),
		"ClusterAction", "Earlier:", "unclean shutdown")
}

func TestAFailedHandshakeIsOneProblem(t *testing.T) {
	const (
		failed   = "Connection to node 2 failed authentication due to: "
		thrown   = "\norg.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed\nCaused by: "
		alert    = "WARN " + fetcher + "Error in response for fetch request" + thrown + "javax.net.ssl.SSLHandshakeException: Received fatal alert: "
		early    = "ERROR " + fetcher + failed + "SSL handshake failed"
		late     = "ERROR " + fetcher + failed + "Failed to process post-handshake messages"
		closed   = "WARN " + fetcher + "Unexpected error from k2 (channelId=2); closing connection\njava.lang.IllegalStateException: handshake is not completed"
		toItself = "ERROR [Controller id=3, targetBrokerId=3] Connection to node 3 failed authentication due to: SSL handshake failed"
		expired  = thrown + "java.security.cert.CertificateExpiredException: NotAfter: Tue Mar 04"
		refused  = "- broker 2 refused the TLS certificate of broker 3"
	)
	for name, c := range map[string]struct{ log, want []string }{
		"TLS 1.2":                      {[]string{early, alert + "certificate_unknown"}, []string{refused, "keystore of broker 3"}},
		"TLS 1.3":                      {[]string{closed, late, alert + "certificate_unknown"}, []string{refused, "keystore of broker 3", "!Not explained"}},
		"another reason":               {[]string{early, alert + "protocol_version"}, []string{"TLS handshake", "protocol_version"}},
		"no reason":                    {[]string{toItself}, []string{"TLS handshake", "controller.log"}},
		"a controller":                 {[]string{late, toItself}, []string{refused}},
		"a controller with the reason": {[]string{late, toItself + expired}, []string{"- broker 3 presented an expired certificate", "NotAfter"}},
	} {
		says(t, name, summaryOf(logOf(c.log...)), append([]string{"1 problem to act on"}, c.want...)...)
	}
}

func TestAListenerThatRefusesConnectionsPointsToTheOtherEnd(t *testing.T) {
	const failed = "Failed authentication with /10.0.0.2 (SSL handshake failed)"
	log := once(0, hasStarted) + during(1, 5, "INFO [SocketServer listenerType=ZK_BROKER, nodeId=3] "+failed) + once(6, "INFO "+fetcher+failed)
	says(t, "the summary", summaryOf(log), "10.0.0.2 failed the TLS handshake with broker 3 (5 times", "the program at that address")
	const login = "INFO [SocketServer brokerId=3] Failed authentication with shop/10.0.0.%d (channelId=1-2) (Authentication failed: Invalid username or password)"
	log = during(1, 70, fmt.Sprintf(login, 7)) + once(71, fmt.Sprintf(login, 8))
	says(t, "an excerpt", summaryOf(log), "1 problem to act on", "10.0.0.7, 10.0.0.8 failed to log in to broker 3", "Invalid username or password")
}

func TestOnlyTheSilenceOfARunningBrokerEndsAProblem(t *testing.T) {
	const act, over = "1 problem to act on", "Earlier:"
	recovers := once(300, "INFO starting") + during(301, 500, "INFO Recovering unflushed segment 0")
	restarts := once(300, shuttingDown) + once(301, hasShutDown) + once(302, "INFO starting") + once(303, hasStarted)
	for name, c := range map[string]struct{ log, want string }{
		"killed":                         {during(1, 5, noACL) + recovers, act},
		"killed while a leader restarts": {during(1, 5, noConnection) + recovers, over},
		"over long before a restart":     {during(1, 5, noACL) + restarts, over},
		"back after the restart":         {during(1, 5, noACL) + restarts + once(304, noACL), act},
	} {
		says(t, name, summaryOf(once(0, hasStarted)+c.log), c.want)
	}
}
