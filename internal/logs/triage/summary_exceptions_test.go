package triage_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check that a summary explains a failure by its exception, in whatever form that is
// logged. logOf puts lines one second apart; the numbers given to lineAt, everySecond and startAt
// are seconds after 14:00:00 (see helpers_test.go).

func TestExceptionExplainsFailedLogDirectory(t *testing.T) {
	tests := []struct {
		name       string
		exception  string
		wantAdvice string
	}{
		{
			name:       "out of file descriptors",
			exception:  "java.nio.file.FileSystemException: /d/a-1/0.log: Too many open files",
			wantAdvice: "ulimit -n",
		},
		{
			name:       "full disk",
			exception:  "java.io.IOException: No space left on device",
			wantAdvice: "df -h",
		},
		{
			name:       "out of memory maps",
			exception:  "java.io.IOException: Map failed\nCaused by: java.lang.OutOfMemoryError: Map failed",
			wantAdvice: "vm.max_map_count",
		},
		{
			name:       "out of heap",
			exception:  "java.lang.OutOfMemoryError: Java heap space",
			wantAdvice: "-Xmx",
		},
		{
			name:       "failing disk",
			exception:  "java.io.IOException: Input/output error",
			wantAdvice: "dmesg",
		},
		{
			name:       "wrong permissions",
			exception:  "java.nio.file.AccessDeniedException: /d/a-1/0.log",
			wantAdvice: "chown",
		},
		{
			name:       "rename on Windows",
			exception:  `java.nio.file.AccessDeniedException: C:\d\a-1 -> C:\d\a-1.x-delete`,
			wantAdvice: "Windows",
		},
		{
			name:       "missing file",
			exception:  "java.nio.file.NoSuchFileException: /d/a-1/0.log",
			wantAdvice: "/tmp",
		},
		{
			name:       "unknown exception is quoted",
			exception:  "java.io.IOException: something new",
			wantAdvice: "something new",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(logOf(
				brokerStarted,
				"ERROR Error while rolling log segment for a-1 in dir /d\n"+tt.exception,
				"WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d",
				"ERROR Shutdown broker because all log dirs in /d have failed",
			))

			texttest.CheckInOrder(t, summary, "1 problem to act on", "stopped by an error", tt.wantAdvice)
			texttest.CheckInOrder(t, summary, "Effects: broker 3 took /d offline; broker 3 shut down")
		})
	}
}

// The messages are those that Kafka 1.1 to 3.9 pass to LogDirFailureChannel.
func TestAnyIOExceptionExplainsFailedLogDirectory(t *testing.T) {
	messages := []string{
		"Error while appending records to a-1 in dir /d",
		"Error while creating log for a-1 in dir /d",
		"Error while deleting dir for a-1 in dir /d",
		"Error while deleting segments for a-1 in dir /d",
		"Error while fetching offset by timestamp for a-1 in dir /d",
		"Error while flushing log for a-1 in dir /d with offset 7",
		"Error while renaming dir for a-1 in log dir /d",
		"Error while truncating log to offset 7 for a-1 in dir /d",
		"Exception while reading from a-1 in dir /d",
		"Exception while increasing log start offset for a-1 to 7 in dir /d",
		"Failed to clean up log for a-1 in dir /d due to IOException",
		"Error while reading partition metadata file /d/a-1/partition.metadata",
		"Error while writing partition metadata file /d/a-1/partition.metadata",
		"Error while writing to partition metadata file /d/a-1/partition.metadata",
		"Error while writing to checkpoint file /d/a-1/leader-epoch-checkpoint",
		"Error while writing meta.properties to /d",
		"Error while loading log dir /d",
		"Disk error while locking directory /d",
		"Failed to create or validate data directory /d",
	}
	exceptions := []string{
		"java.io.EOFException: Failed to read `record batch` from file channel",
		"java.io.FileNotFoundException: /d/a-1/0.index (Is a directory)",
		"java.io.IOException: Connection timed out",
		"java.io.SyncFailedException: sync failed",
		"java.nio.channels.ClosedByInterruptException",
		"java.nio.channels.ClosedChannelException",
		"java.nio.file.DirectoryNotEmptyException: /d/a-1",
		"java.nio.file.FileAlreadyExistsException: /d/a-1",
		"java.nio.file.FileSystemException: /d/a-1: Device or resource busy",
		"java.nio.file.NoSuchFileException: /d/a-1",
	}
	for _, message := range messages {
		for _, exception := range exceptions {
			summary := summaryOf(logOf(
				brokerStarted,
				"ERROR "+message+"\n"+exception,
				"WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d",
			))

			class, _, _ := strings.Cut(exception, ":")
			unqualified := exception[strings.LastIndex(class, ".")+1:]
			texttest.CheckInOrder(t, summary, "1 problem to act on", unqualified, "Effects: broker 3 took /d offline")
			checkAbsent(t, summary, "Not explained")
		}
	}
}

func TestFailedLogDirectoryAdvice(t *testing.T) {
	runSummaryCases(t, []summaryCase{
		{
			name:       "the exception is in another file",
			log:        logOf(brokerStarted, "WARN [ReplicaManager broker=3] Stopping serving replicas in dir /d"),
			want:       []string{"recognized no I/O error", "server.log*"},
			wantAbsent: []string{"kstate replay"},
		},
		{
			name: "Kafka 0.11 logs the exception as it halts",
			log: logOf(brokerStarted, "FATAL [Replica Manager on Broker 3]: Error writing to highwatermark file: \n"+
				"java.io.SyncFailedException: sync failed"),
			want:       []string{"1 problem to act on", "Kafka logged: SyncFailedException: sync failed"},
			wantAbsent: []string{"recognized no I/O error"},
		},
	})
}

func TestReasonAfterLongNamesIsQuoted(t *testing.T) {
	const reason = ": File name too long"
	for _, length := range []int{249, 2000, 100_000} {
		name := strings.Repeat("a", length)
		exception := "\njava.nio.file.FileSystemException: /d/" + name + "-1 -> /d/" + name + "-1.x-delete" + reason

		runSummaryCases(t, []summaryCase{
			{
				name: fmt.Sprint("known message, ", length),
				log:  logOf(brokerStarted, "ERROR Error while renaming dir for a-1 in log dir /d"+exception),
				want: []string{"could not read or write in /d", "Kafka logged: FileSystemException", reason},
			},
			{
				name: fmt.Sprint("unknown message, ", length),
				log:  logOf(brokerStarted, "ERROR Something new"+exception),
				want: []string{"Not explained", reason},
			},
			{
				name: fmt.Sprint("no exception, ", length),
				log:  logOf(brokerStarted, "ERROR Cannot move "+name+" to "+name+reason),
				want: []string{"Not explained", reason},
			},
		})
	}
}

func TestRootCauseIsFoundInEachLogFormat(t *testing.T) {
	const (
		message      = "WARN " + fetcherPrefix + "Error in response for fetch request (kafka.server.ReplicaFetcherThread)"
		filebeatJSON = `{"@timestamp":"2025-03-04T14:00:00.000Z","log":{"level":"WARN"},"message":%q,"kafka":{"log":{"trace":{"full":%q}}}}`
		log4j2JSON   = `{"timeMillis":1741096800000,"level":"WARN","message":"` + fetcherPrefix + `Error in response for fetch request","thrown":{` +
			`"name":"org.apache.kafka.common.errors.SslAuthenticationException","message":"SSL handshake failed","cause":{` +
			`"name":"javax.net.ssl.SSLHandshakeException","message":"no","cause":{` +
			`"name":"java.security.cert.CertificateExpiredException","message":"NotAfter: Tue Mar 04"}}}}` + "\n"
	)
	frames := strings.Repeat("\n\tat a.B.c(B.java:1)", 100)
	trace := "\norg.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed" + frames +
		"\nCaused by: javax.net.ssl.SSLHandshakeException: no" + frames +
		"\nCaused by: java.security.cert.CertificateExpiredException: NotAfter: Tue Mar 04" + frames

	logs := map[string]string{
		"plain":             logOf(message + trace),
		"rsyslog":           logOf(message + strings.NewReplacer("\n", "#012", "\t", "#011").Replace(trace)),
		"escaped":           logOf(message + strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(trace)),
		"escaped CRLF":      logOf(message + strings.ReplaceAll(trace, "\n", `\r\n`)),
		"newest line first": newestFirst(lineAt(0, brokerStarted) + everySecond(1, 9, message+trace)),
		"Filebeat":          fmt.Sprintf(filebeatJSON, message, trace),
		"log4j 2":           log4j2JSON,
	}
	for name, log := range logs {
		t.Run(name, func(t *testing.T) {
			texttest.CheckInOrder(t, summaryOf(log), "broker 2 presented an expired certificate", "NotAfter")
		})
	}
}

// newestFirst reverses the lines of a log, as journalctl -r does.
func newestFirst(log string) string {
	lines := slices.Collect(strings.Lines(log))
	slices.Reverse(lines)
	return strings.Join(lines, "")
}

// The JVM prints a thread's uncaught exception without a timestamp or a level, and keeps running.
func TestUncaughtExceptionIsErrorButNotExit(t *testing.T) {
	tests := []struct{ name, line, want string }{
		{
			name: "exception handler runs out of memory",
			line: `Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "kafka-request-handler-2"`,
			want: "-Xmx",
		},
		{
			name: "thread runs out of memory",
			line: `Exception in thread "kafka-scheduler-1" java.lang.OutOfMemoryError: Java heap space`,
			want: "-Xmx",
		},
		{
			name: "exception without a thread name",
			line: "java.lang.OutOfMemoryError: Java heap space",
			want: "-Xmx",
		},
		{
			name: "unknown error",
			line: `Exception in thread "x" java.lang.StrangeError`,
			want: "cannot explain 1 line",
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			summary := summaryOf(logOf(brokerStarted, idleLine) + tt.line + "\n")
			texttest.CheckInOrder(t, summary, tt.want)
			checkAbsent(t, summary, "stopped by an error")
		})
	}
}

// The JVM's last message has no timestamp, so it counts as logged with the line before it.
func TestJVMExitIsError(t *testing.T) {
	const (
		outOfMemory = "Terminating due to java.lang.OutOfMemoryError: Java heap space\n"
		crash       = "# A fatal error has been detected by the Java Runtime Environment:\n"
	)
	running := logOf(brokerStarted, cannotConnect)
	runSummaryCases(t, []summaryCase{
		{
			name: "out of memory",
			log:  running + outOfMemory,
			want: []string{"to act on", "stopped by an error at 14:00:01", "-Xmx"},
		},
		{
			name: "out of memory in a container",
			log:  running + "kafka-1 | Aborting due to java.lang.OutOfMemoryError: Java heap space\n",
			want: []string{"to act on", "stopped by an error at 14:00:01", "-Xmx"},
		},
		{
			name: "crash",
			log:  running + crash,
			want: []string{"to act on", "stopped by an error at 14:00:01", "hs_err"},
		},
		{
			name: "crash with the path of its report",
			log:  logOf(brokerStarted) + "#\n" + crash + "#\n# It is saved as:\n# /var/log/hs_err_pid7.log\n",
			want: []string{"/var/log/hs_err_pid7.log"},
		},
		{
			name: "newest line first",
			log:  newestFirst(startAt(0) + everySecond(6, 20, idleLine) + outOfMemory),
			want: []string{"stopped by an error at 14:00:20", "-Xmx"},
		},
		{
			name: "newest line first, with a later start",
			log:  newestFirst(startAt(0) + outOfMemory + startAt(100) + everySecond(106, 120, idleLine)),
			want: []string{"nothing to act on", "Earlier", "heap"},
		},
	})
}
