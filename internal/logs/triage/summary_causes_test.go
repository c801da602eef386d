package triage_test

import (
	"fmt"
	"strings"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check that a summary reports one problem for each fault, however many lines the fault
// causes, and none for routine events. logOf puts lines one second apart; the numbers given to
// lineAt and everySecond are seconds after 14:00:00. See helpers_test.go, also for summaryCase.

const (
	logPrefix          = "[UnifiedLog partition=a-1, dir=/d] "
	highWatermarkFalls = "WARN " + logPrefix + "Non-monotonic update of high watermark from (offset=100) to (offset=40)"
	behindLogStart     = "WARN " + fetcherPrefix + "Reset fetch offset for partition a-1 from 5 to current leader's start offset 9"
)

// leaderElected returns the line in which the controller elects a leader for a-1.
func leaderElected(leaderAndISR string) string {
	return "INFO [Controller id=3 epoch=6] Changed partition a-1 from OfflinePartition to OnlinePartition " +
		"with state LeaderAndIsr(" + leaderAndISR + ")"
}

// tooFewBrokers returns the line with which a topic is refused for its replication factor.
func tooFewBrokers(topic string, factor, brokers int) string {
	return fmt.Sprintf("INFO [Admin Manager on Broker 3]: Error processing create topic request CreatableTopic(name='%s')\n"+
		"org.apache.kafka.common.errors.InvalidReplicationFactorException: Replication factor: %d larger than available brokers: %d.",
		topic, factor, brokers)
}

// restartLoop returns the log of a broker that is started and stopped five times in five minutes.
func restartLoop() string {
	var log string
	for second := 0; second < 300; second += 60 {
		log += lineAt(second, "INFO starting") + lineAt(second+5, brokerStarted)
		log += lineAt(second+40, brokerStopping) + lineAt(second+43, brokerStopped)
	}
	return log
}

func TestOneFaultIsOneProblem(t *testing.T) {
	const (
		dirOffline    = "WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d"
		allDirsFailed = "ERROR Shutdown broker because all log dirs in /d have failed"
		memoryFault   = "\njava.lang.InternalError: a fault occurred in a recent unsafe memory access operation"
	)
	tests := []summaryCase{
		{
			name: "truncation below the high watermark",
			log:  logOf(brokerStarted, "INFO "+logPrefix+"Truncating to offset 40", highWatermarkFalls),
			want: []string{"dropped records of a-1", "DATA LOSS"},
		},
		{
			name: "truncation that takes a long time",
			log:  lineAt(0, "INFO "+logPrefix+"Truncating to offset 40") + lineAt(90, highWatermarkFalls),
			want: []string{"DATA LOSS"},
		},
		{
			name: "unclean election",
			log: logOf(
				leaderElected("leader=1, leaderEpoch=1, isr=List(1), zkVersion=1"),
				leaderElected("leader=2, leaderEpoch=2, isr=List(2), zkVersion=2"),
			),
			want: []string{"a-1 that was not in sync"},
		},
		{
			name: "too few brokers for the offsets topic",
			log:  everySecond(0, 100, tooFewBrokers("__consumer_offsets", 3, 1)),
			want: []string{"needs 3 brokers"},
		},
		{
			name: "no live broker",
			log:  everySecond(0, 100, tooFewBrokers("a", 1, 0)),
			want: []string{"knew of no live broker", "advertised"},
		},
		{
			name: "broker can't resolve its own name",
			log: logOf(
				"ERROR Processor got uncaught exception.\njava.lang.ExceptionInInitializerError\nCaused by: java.net.UnknownHostException: k3: not known",
				"ERROR Processor got uncaught exception.\njava.lang.NoClassDefFoundError: Could not initialize class kafka.network.RequestChannel$",
			),
			want: []string{"its own name, k3", "/etc/hosts"},
		},
		{
			name: "broker can't resolve its own name at startup",
			log: logOf(
				"ERROR Fatal error during KafkaServer startup.\njava.net.UnknownHostException: k3: k3: not known",
			),
			want: []string{"its own name, k3"},
		},
		{
			name: "stopped during startup",
			log: logOf(
				"INFO starting",
				"INFO Recovering 3 logs from /d since no clean shutdown file was found",
				brokerStopping,
				"ERROR Fatal error during KafkaServer shutdown.\njava.lang.IllegalStateException: Kafka server is still starting up, cannot shut down!",
				"ERROR Halting Kafka.",
			),
			want: []string{"stopped from outside", "probe"},
		},
		{
			name: "one exit is logged twice",
			log: logOf(
				"ERROR Fatal error during KafkaServer startup.\njava.lang.StrangeException: no",
				"ERROR Exiting Kafka.",
			),
			want: []string{"StrangeException"},
		},
		{
			name: "restart loop",
			log:  restartLoop(),
			want: []string{"started again and again (5 times, 14:00:00 to", "probe"},
		},
		{
			name: "follower falls behind retention",
			log:  logOf(behindLogStart, behindLogStart, behindLogStart),
			want: []string{"too slowly", "a restart won't help"},
		},
		{
			name: "client finds no leader",
			log:  everySecond(0, 100, "WARN [Producer clientId=x] Error while fetching metadata with correlation id 3 : {a=LEADER_NOT_AVAILABLE}"),
			want: []string{"kstate why topic a\n"},
		},
		{
			name: "directory fails with two exceptions",
			log: logOf(
				"ERROR Error while writing to checkpoint file /d/x\njava.io.FileNotFoundException: /d/x.tmp (Not a directory)",
				"ERROR Error while writing to highwatermark file in directory /d\norg.apache.kafka.common.errors.KafkaStorageException: Error",
			),
			want: []string{"read or write in /d", "Not a directory"},
		},
		{
			name: "directory fails without an exception",
			log:  logOf(dirOffline, allDirsFailed),
			want: []string{"took /d offline", "Effects: broker 3 shut down"},
		},
		{
			name: "full disk fails the next start too",
			log: logOf(
				"ERROR Error while appending records to a-1 in dir /d\njava.io.IOException: No space left on device",
				dirOffline,
				allDirsFailed,
				"INFO starting",
				"INFO Recovering 3 logs from /d since no clean shutdown file was found",
				"ERROR [KafkaServer id=3] Fatal error during KafkaServer startup."+memoryFault,
			),
			want:       []string{"out of disk space"},
			wantAbsent: []string{"remount"},
		},
		{
			name: "malformed checkpoint",
			log: logOf(
				"ERROR Error while reading checkpoint file /d/c\njava.io.IOException: Malformed line in checkpoint file [/d/c]",
				dirOffline,
				allDirsFailed,
			),
			want: []string{"/d/c is incomplete", "move that file"},
		},
		{
			name: "lost volume",
			log: logOf(
				"ERROR Error while writing to checkpoint file /d/c\njava.io.FileNotFoundException: /d/c.tmp (No such file or directory)",
				allDirsFailed,
			),
			want: []string{"mount the volume", "run kstate audit"},
		},
		{
			name:       "leader doesn't respond",
			log:        everySecond(0, 200, fetchUnanswered),
			want:       []string{"the connection was open"},
			wantAbsent: []string{"advertised"},
		},
		{
			name: "leader advertises a loopback address",
			log:  everySecond(0, 200, strings.Replace(cannotConnect, "k2/10.0.0.2", "/127.0.0.1", 1)),
			want: []string{"loopback"},
		},
		{
			name: "all followers drop out of the ISR",
			log:  lineAt(0, "INFO [Partition a-1 broker=3] Shrinking ISR from 3,1,2 to 3") + lineAt(600, idleLine),
			want: []string{"look at broker 3 first"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(tt.log)
			texttest.CheckInOrder(t, summary, append([]string{"1 problem to act on"}, tt.want...)...)
			checkAbsent(t, summary, tt.wantAbsent...)
		})
	}
}

func TestRoutineEventIsNoProblem(t *testing.T) {
	tests := []struct{ name, log string }{
		{
			name: "high watermark falls after the fetcher is removed",
			log: logOf(
				"INFO "+logPrefix+"Truncating to offset 40",
				"INFO [ReplicaFetcherManager on broker 3] Removed fetcher for partitions Set(a-1)",
				highWatermarkFalls,
			),
		},
		{
			name: "high watermark stays above the truncation",
			log:  logOf(brokerStarted, "INFO "+logPrefix+"Truncating to offset 30", highWatermarkFalls),
		},
		{
			name: "log misses an ISR change between two elections",
			log: logOf(
				leaderElected("leader=1, leaderEpoch=1, isr=List(1), zkVersion=1"),
				leaderElected("leader=2, leaderEpoch=2, isr=List(2), zkVersion=3"),
			),
		},
		{
			name: "topic deletion is disabled but not requested",
			log: logOf(
				brokerStarted,
				"INFO [Topic Deletion Manager 3] Removing Set() since delete topic is disabled",
			),
		},
		{
			name: "client asks for too many replicas",
			log:  lineAt(0, brokerStarted) + everySecond(0, 5, tooFewBrokers("a", 3, 1)),
		},
		{
			name: "new replica starts behind the leader's log",
			log:  logOf(brokerStarted, behindLogStart),
		},
		{
			name: "restart loop has ended",
			log:  restartLoop() + lineAt(300, "INFO starting") + lineAt(305, brokerStarted) + lineAt(2000, idleLine),
		},
		{
			// The former leader drops what wasn't committed, then takes the new leader's lower high watermark.
			name: "preferred election under load in 3.9.2",
			log: logOf(
				brokerStarted,
				"INFO "+logPrefix+"Truncating to offset 10725",
				"WARN "+logPrefix+"Non-monotonic update of high watermark from (offset=10725, segment=[0:1179720]) to (offset=10363, segment=[-1:-1])",
			),
		},
		{
			name: "offset request for a missing replica in 2.4.1",
			log: logOf(brokerStarted, "ERROR [KafkaApi-3] Error while responding to offset request\n"+
				"org.apache.kafka.common.errors.ReplicaNotAvailableException: no log of a-1"),
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			texttest.CheckInOrder(t, summaryOf(tt.log), "nothing to act on")
		})
	}
}

func TestRollingRestartLeavesNothingToActOn(t *testing.T) {
	for _, release := range []string{"0.11.0.3", "2.4.1", "3.9.2"} {
		t.Run(release, func(t *testing.T) {
			logs := realLogs("rolling-restart-" + release + "-?")
			if len(logs) != 3 {
				t.Fatalf("got %d logs, want 3", len(logs))
			}
			for _, log := range logs {
				summary := summaryOf(log)
				texttest.CheckInOrder(t, summary, "nothing to act on", " started at ")
				checkAbsent(t, summary, "Not explained")
			}
		})
	}
}

func TestRecoveryIsNotEffectOfLaterError(t *testing.T) {
	log := lineAt(1, "INFO starting (kafka.server.KafkaServer)") +
		lineAt(2, "INFO Recovering 2 logs from /data since no clean shutdown file was found (kafka.log.LogManager)") +
		lineAt(3, brokerStarted+" (kafka.server.KafkaServer)") +
		lineAt(9, "ERROR [KafkaApi-3] Unexpected error handling request (kafka.server.KafkaApis)\n"+
			"java.lang.OutOfMemoryError: Java heap space")

	summary := summaryOf(log)

	texttest.CheckInOrder(t, summary, "ran out of heap", "unclean shutdown")
	checkAbsent(t, summary, "Effects")
}

// After a long pause, a broker logs that everything has timed out at once.
func TestPauseIsOneProblem(t *testing.T) {
	pause := lineAt(10, fetchUnanswered) +
		lineAt(10, "INFO [Partition a-1 broker=3] Shrinking ISR from 3,1,2 to 3") +
		lineAt(10, "WARN Client session timed out, have not heard from server in 38949ms") +
		lineAt(11, sessionExpired) +
		lineAt(11, brokerRegistered) +
		lineAt(12, "INFO [Partition a-2 broker=3] Cached zkVersion 13 not equal to that in zookeeper, skip updating ISR")

	runSummaryCases(t, []summaryCase{
		{
			name:       "timeouts are effects of the expired session",
			log:        pause,
			want:       []string{"1 problem to act on", "expired", "Effects"},
			wantAbsent: []string{"Not known to be over", "server.log of broker 2", "controller move"},
		},
		{
			name: "later ISR shrink is not an effect",
			log:  pause + lineAt(40, "INFO [Partition b-1 broker=3] Shrinking ISR from 3,4 to 3") + lineAt(600, idleLine),
			want: []string{"1 problem to act on", "broker 4 dropped out"},
		},
	})
}
