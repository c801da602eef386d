package triage_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestALayoutKeepsTheRootCause(t *testing.T) {
	const (
		message = "WARN " + fetcher + "Error in response for fetch request (kafka.server.ReplicaFetcherThread)"
		thrown  = "org.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed"
		root    = "java.security.cert.CertificateExpiredException: NotAfter: Tue Mar 04"
	)
	frames := strings.Repeat("\n\tat a.B.c(B.java:1)", 100)
	trace := "\n" + thrown + frames + "\nCaused by: javax.net.ssl.SSLHandshakeException: no" + frames + "\nCaused by: " + root + frames
	nested := `{"timeMillis":1741096800000,"level":"WARN","message":"` + fetcher + `Error in response for fetch request","thrown":{` +
		`"name":"org.apache.kafka.common.errors.SslAuthenticationException","message":"SSL handshake failed","cause":{` +
		`"name":"javax.net.ssl.SSLHandshakeException","message":"no","cause":{` +
		`"name":"java.security.cert.CertificateExpiredException","message":"NotAfter: Tue Mar 04"}}}}` + "\n"
	for name, log := range map[string]string{
		"plain":             logOf(message + trace),
		"rsyslog":           logOf(message + strings.NewReplacer("\n", "#012", "\t", "#011").Replace(trace)),
		"escaped":           logOf(message + strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(trace)),
		"newest line first": backwards(once(0, hasStarted) + during(1, 9, message+trace)),
		"Filebeat":          fmt.Sprintf(`{"@timestamp":"2025-03-04T14:00:00.000Z","log":{"level":"WARN"},"message":%q,"kafka":{"log":{"trace":{"full":%q}}}}`, message, trace),
		"from Windows":      logOf(message + strings.ReplaceAll(trace, "\n", `\r\n`)),
		"log4j 2":           nested,
	} {
		says(t, name, summaryOf(log), "broker 2 presented an expired certificate", "NotAfter")
	}
}

// backwards is a log as journalctl -r prints it.
func backwards(log string) string {
	lines := slices.Collect(strings.Lines(log))
	slices.Reverse(lines)
	return strings.Join(lines, "")
}

func TestThreadsThatDieWithoutATimeAreErrors(t *testing.T) {
	for line, want := range map[string]string{
		`Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "kafka-request-handler-2"`: "-Xmx",
		`Exception in thread "kafka-scheduler-1" java.lang.OutOfMemoryError: Java heap space`:                                "-Xmx",
		"java.lang.OutOfMemoryError: Java heap space":                                                                        "-Xmx",
		`Exception in thread "x" java.lang.StrangeError`:                                                                     "cannot explain 1 line",
	} {
		says(t, line, summaryOf(logOf(hasStarted, idleLine)+line+"\n"), want, "!stopped by an error")
	}
	const dies = "Terminating due to java.lang.OutOfMemoryError: Java heap space\n"
	says(t, "newest first", summaryOf(backwards(start(0)+during(6, 20, idleLine)+dies)), "stopped by an error at 14:00:20", "-Xmx")
	says(t, "newest first, and over", summaryOf(backwards(start(0)+dies+start(100)+during(106, 120, idleLine))), "nothing to act on", "Earlier", "heap")
	crash := "#\n# A fatal error has been detected by the Java Runtime Environment:\n#\n# It is saved as:\n# /var/log/hs_err_pid7.log\n"
	says(t, "a crash", summaryOf(logOf(hasStarted)+crash), "/var/log/hs_err_pid7.log")
}

func TestTheLastWordsOfTheJVMAreAnError(t *testing.T) {
	for line, want := range map[string]string{
		"Terminating due to java.lang.OutOfMemoryError: Java heap space":        "-Xmx",
		"kafka-1 | Aborting due to java.lang.OutOfMemoryError: Java heap space": "-Xmx",
		"# A fatal error has been detected by the Java Runtime Environment:":    "hs_err",
	} {
		says(t, line, summaryOf(once(0, hasStarted)+once(1, noConnection)+line+"\n"), "to act on", "stopped by an error at 14:00:01", want)
	}
}

func TestLogsThatWereJoinedHaveTheirOwnEnds(t *testing.T) {
	log := once(0, "INFO [KafkaServer id=1] started") + once(0, hasStarted) + once(500, idleLine)
	says(t, "cat", summaryOf(log), "broker 1 started at 14:00:00; its log ends at 14:00:00", "broker 3 started at 14:00:00; its log ends at 14:08:20")
}

// A preferred election under load: the former leader drops what was not committed, and then takes the lower high
// watermark of the new one.
func TestATruncationToTheHighWatermarkLosesNothing(t *testing.T) {
	const ofLog = "[UnifiedLog partition=a-1, dir=/d] "
	log := logOf(hasStarted, "INFO "+ofLog+"Truncating to offset 10725",
		"WARN "+ofLog+"Non-monotonic update of high watermark from (offset=10725, segment=[0:1179720]) to (offset=10363, segment=[-1:-1])")
	says(t, "3.9.2", summaryOf(log), "nothing to act on")
}

func TestOffsetRequestForAMissingReplicaIsHarmless(t *testing.T) {
	log := logOf(hasStarted, "ERROR [KafkaApi-3] Error while responding to offset request\n"+
		"org.apache.kafka.common.errors.ReplicaNotAvailableException: no log of a-1")
	says(t, "2.4.1", summaryOf(log), "nothing to act on")
}

// Each of these logs has one fault, which is its only problem.
func TestOneFaultIsOneProblem(t *testing.T) {
	const (
		ofLog     = "[UnifiedLog partition=a-1, dir=/d] "
		falls     = "WARN " + ofLog + "Non-monotonic update of high watermark from (offset=100) to (offset=40)"
		led       = "INFO [Controller id=3 epoch=6] Changed partition a-1 from OfflinePartition to OnlinePartition with state LeaderAndIsr("
		offline   = "WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d"
		exits     = "ERROR Shutdown broker because all log dirs in /d have failed"
		unsafe    = "\njava.lang.InternalError: a fault occurred in a recent unsafe memory access operation"
		overtaken = "WARN " + fetcher + "Reset fetch offset for partition a-1 from 5 to current leader's start offset 9"
		noBroker  = "INFO [Admin Manager on Broker 3]: Error processing create topic request CreatableTopic(name='a')\n" +
			"org.apache.kafka.common.errors.InvalidReplicationFactorException: Replication factor: 1 larger than available brokers: 0."
		noOffsets = "INFO [Admin Manager on Broker 3]: Error processing create topic request CreatableTopic(name='__consumer_offsets')\n" +
			"org.apache.kafka.common.errors.InvalidReplicationFactorException: Replication factor: 3 larger than available brokers: 1."
	)
	var loop string
	for i := range 5 {
		loop += once(60*i, "INFO starting") + once(60*i+5, hasStarted) + once(60*i+40, shuttingDown) + once(60*i+43, hasShutDown)
	}
	for name, c := range map[string]struct {
		log  string
		want []string
	}{
		"a truncation":                {logOf(hasStarted, "INFO "+ofLog+"Truncating to offset 40", falls), []string{"dropped records of a-1", "DATA LOSS"}},
		"a truncation of a large log": {once(0, "INFO "+ofLog+"Truncating to offset 40") + once(90, falls), []string{"DATA LOSS"}},
		"an unclean election": {logOf(led+"leader=1, leaderEpoch=1, isr=List(1), zkVersion=1)", led+"leader=2, leaderEpoch=2, isr=List(2), zkVersion=2)"),
			[]string{"a-1 that was not in sync"}},
		"no offsets topic": {during(0, 100, noOffsets), []string{"needs 3 brokers"}},
		"no live broker":   {during(0, 100, noBroker), []string{"knew of no live broker", "advertised"}},
		"its own name": {logOf("ERROR Processor got uncaught exception.\njava.lang.ExceptionInInitializerError\nCaused by: java.net.UnknownHostException: k3: not known",
			"ERROR Processor got uncaught exception.\njava.lang.NoClassDefFoundError: Could not initialize class kafka.network.RequestChannel$"), []string{"its own name, k3", "/etc/hosts"}},
		"its own name, at the start": {logOf("ERROR Fatal error during KafkaServer startup.\njava.net.UnknownHostException: k3: k3: not known"), []string{"its own name, k3"}},
		"stopped while it starts": {logOf("INFO starting", "INFO Recovering 3 logs from /d since no clean shutdown file was found", shuttingDown,
			"ERROR Fatal error during KafkaServer shutdown.\njava.lang.IllegalStateException: Kafka server is still starting up, cannot shut down!", "ERROR Halting Kafka."),
			[]string{"stopped from outside", "probe"}},
		"one exit, logged twice": {logOf("ERROR Fatal error during KafkaServer startup.\njava.lang.StrangeException: no", "ERROR Exiting Kafka."), []string{"StrangeException"}},
		"a loop":                 {loop, []string{"started again and again (5 times, 14:00:00 to", "probe"}},
		"retention":              {logOf(overtaken, overtaken, overtaken), []string{"too slowly", "a restart won't help"}},
		"a client":               {during(0, 100, "WARN [Producer clientId=x] Error while fetching metadata with correlation id 3 : {a=LEADER_NOT_AVAILABLE}"), []string{"kstate why topic a "}},
		"a directory with two exceptions": {logOf("ERROR Error while writing to checkpoint file /d/x\njava.io.FileNotFoundException: /d/x.tmp (Not a directory)",
			"ERROR Error while writing to highwatermark file in directory /d\norg.apache.kafka.common.errors.KafkaStorageException: Error"), []string{"read or write in /d", "Not a directory"}},
		"a directory": {logOf(offline, exits), []string{"took /d offline", "Effects: broker 3 shut down"}},
		"a full disk": {logOf("ERROR Error while appending records to a-1 in dir /d\njava.io.IOException: No space left on device", offline, exits, "INFO starting",
			"INFO Recovering 3 logs from /d since no clean shutdown file was found", "ERROR [KafkaServer id=3] Fatal error during KafkaServer startup."+unsafe),
			[]string{"out of disk space", "!remount"}},
		"a checkpoint": {logOf("ERROR Error while reading checkpoint file /d/c\njava.io.IOException: Malformed line in checkpoint file [/d/c]", offline, exits),
			[]string{"/d/c is incomplete", "move that file"}},
		"a lost volume": {logOf("ERROR Error while writing to checkpoint file /d/c\njava.io.FileNotFoundException: /d/c.tmp (No such file or directory)", exits),
			[]string{"mount the volume", "run kstate audit"}},
		"no answer": {during(0, 200, "WARN "+fetcher+"Error in response for fetch request"+noAnswer), []string{"the connection was open", "!advertised"}},
		"loopback":  {during(0, 200, strings.Replace(noConnection, "k2/10.0.0.2", "/127.0.0.1", 1)), []string{"loopback"}},
		"a leader":  {once(0, "INFO [Partition a-1 broker=3] Shrinking ISR from 3,1,2 to 3") + once(600, idleLine), []string{"look at broker 3 first"}},
	} {
		says(t, name, summaryOf(c.log), append([]string{"1 problem to act on"}, c.want...)...)
	}
	for name, log := range map[string]string{
		"a high watermark falls after a new state": logOf("INFO "+ofLog+"Truncating to offset 40", "INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-1)", falls),
		"it stays above the last truncation":       logOf(hasStarted, "INFO "+ofLog+"Truncating to offset 30", falls),
		"a change of the ISR was missed":           logOf(led+"leader=1, leaderEpoch=1, isr=List(1), zkVersion=1)", led+"leader=2, leaderEpoch=2, isr=List(2), zkVersion=3)"),
		"deletion is off":                          logOf(hasStarted, "INFO [Topic Deletion Manager 3] Removing Set() since delete topic is disabled"),
		"a client asks for too many replicas":      once(0, hasStarted) + during(0, 5, strings.Replace(noOffsets, "__consumer_offsets", "a", 1)),
		"a new replica":                            logOf(hasStarted, overtaken),
		"a loop has ended":                         loop + once(300, "INFO starting") + once(305, hasStarted) + once(2000, idleLine),
	} {
		says(t, name, summaryOf(log), "nothing to act on")
	}
}

func TestAnAllClearIsEarned(t *testing.T) {
	const never = "!nothing to act on"
	for name, c := range map[string]struct {
		log  string
		want []string
	}{
		"a clean stop":        {logOf(hasStarted, shuttingDown, hasShutDown), []string{"nothing to act on.", "!dmesg"}},
		"it just ends":        {logOf(hasStarted, idleLine), []string{"nothing to act on, unless a broker has died since.", "dmesg"}},
		"a rotated log ends":  {logOf(idleLine), []string{"unless a broker has died since", "dmesg"}},
		"an unknown warning":  {logOf(hasStarted, "WARN something new"), []string{never, "cannot explain 1 line", "something new", "Next: read"}},
		"it is still loading": {logOf("INFO Loading logs."), []string{never, "not serving"}},
		"it may go on":        {during(0, 5, noConnection), []string{never, "not known to be over"}},
		"after what is over":  {during(0, 5, noConnection) + once(60, "ERROR something new"), []string{never, "Not explained", "Earlier:"}},
	} {
		says(t, name, summaryOf(c.log), c.want...)
	}
}

func TestARecoveryIsNoEffectOfWhatFollowsIt(t *testing.T) {
	log := once(1, "INFO starting (kafka.server.KafkaServer)") +
		once(2, "INFO Recovering 2 logs from /data since no clean shutdown file was found (kafka.log.LogManager)") +
		once(3, hasStarted+" (kafka.server.KafkaServer)") +
		once(9, "ERROR [KafkaApi-3] Unexpected error handling request (kafka.server.KafkaApis)\njava.lang.OutOfMemoryError: Java heap space")
	says(t, "the summary", summaryOf(log), "ran out of heap", "unclean shutdown", "!Effects")
}
