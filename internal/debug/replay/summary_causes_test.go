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
