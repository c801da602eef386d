package replay_test

import (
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
		"plain":        logOf(message + trace),
		"rsyslog":      logOf(message + strings.NewReplacer("\n", "#012", "\t", "#011").Replace(trace)),
		"escaped":      logOf(message + strings.NewReplacer("\n", `\n`, "\t", `\t`).Replace(trace)),
		"from Windows": logOf(message + strings.ReplaceAll(trace, "\n", `\r\n`)),
		"log4j 2":      nested,
	} {
		says(t, name, summaryOf(log), "broker 2 presented an expired certificate", "NotAfter")
	}
}

func TestTheLastWordsOfTheJVMAreAnError(t *testing.T) {
	for line, want := range map[string]string{
		"Terminating due to java.lang.OutOfMemoryError: Java heap space":        "-Xmx",
		"kafka-1 | Aborting due to java.lang.OutOfMemoryError: Java heap space": "-Xmx",
		"# A fatal error has been detected by the Java Runtime Environment:":    "exited with an error",
	} {
		says(t, line, summaryOf(once(0, hasStarted)+once(1, noConnection)+line+"\n"), "to act on", "stopped by an error at 14:00:01", want)
	}
}

func TestLogsThatWereJoinedHaveTheirOwnEnds(t *testing.T) {
	log := once(0, "INFO [KafkaServer id=1] started") + once(0, hasStarted) + once(500, idleLine)
	says(t, "cat", summaryOf(log), "broker 1 started at 14:00:00; its log ends at 14:00:00", "broker 3 started at 14:00:00; its log ends at 14:08:20")
}
