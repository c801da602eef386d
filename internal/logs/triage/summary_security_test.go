package triage_test

import (
	"fmt"
	"testing"

	"kstate/internal/testkit/texttest"
)

// These tests check that a summary names the cause of failed logins, handshakes and authorizations.
// See helpers_test.go for summaryCase and the functions that build logs.

// Each case reads the log of a real follower from testdata. The log is named after its fault.
func TestRefusedFollowerNamesCause(t *testing.T) {
	tests := []struct {
		log  string
		want []string // phrases of the summary, in order
	}{
		{
			log:  "missing-acl",
			want: []string{"ClusterAction ACL", "Next: grant it", "kafka-acls.sh"},
		},
		{
			log:  "changed-password",
			want: []string{"changed password", "Next: correct sasl.jaas.config"},
		},
		{
			log: "expired-certificate",
			want: []string{
				"broker 2 presented an expired certificate",
				"NotAfter",
				"Next: find it with keytool",
				"keystore of broker 2",
			},
		},
		{
			log:  "changed-topic-id",
			want: []string{"another topic id", "Next: compare topic_id in /brokers/topics/orders"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.log, func(t *testing.T) {
			want := append([]string{"1 problem to act on", "To act on:"}, tt.want...)
			texttest.CheckInOrder(t, summaryOf(realLogs(tt.log)...), want...)
		})
	}
}

// With TLS 1.3, a refused certificate shows only after the handshake, as a failed authentication.
func TestPostHandshakeFailureIsNotWrongPassword(t *testing.T) {
	const line = "ERROR " + fetcherPrefix + "Connection to node 2 (/127.0.0.1:25012) failed authentication " +
		"due to: Failed to process post-handshake messages (org.apache.kafka.clients.NetworkClient)"

	summary := summaryOf(everySecond(0, 20, line))

	texttest.CheckInOrder(t, summary, "To act on", "broker 2 refused the TLS certificate of broker 3", "has expired")
	checkAbsent(t, summary, "password")
}

// Kafka logs a failed handshake in several lines, of which at most one has the reason.
func TestFailedHandshakeIsOneProblem(t *testing.T) {
	const (
		authFailed   = "Connection to node 2 failed authentication due to: "
		sslException = "\norg.apache.kafka.common.errors.SslAuthenticationException: SSL handshake failed\nCaused by: "

		handshakeFailed     = "ERROR " + fetcherPrefix + authFailed + "SSL handshake failed"
		postHandshakeFailed = "ERROR " + fetcherPrefix + authFailed + "Failed to process post-handshake messages"
		controllerFailed    = "ERROR [Controller id=3, targetBrokerId=3] Connection to node 3 failed authentication due to: SSL handshake failed"
		expiredException    = sslException + "java.security.cert.CertificateExpiredException: NotAfter: Tue Mar 04"

		receivedAlert = "WARN " + fetcherPrefix + "Error in response for fetch request" +
			sslException + "javax.net.ssl.SSLHandshakeException: Received fatal alert: "
		connectionClosed = "WARN " + fetcherPrefix + "Unexpected error from k2 (channelId=2); closing connection\n" +
			"java.lang.IllegalStateException: handshake is not completed"

		certificateRefused = "- broker 2 refused the TLS certificate of broker 3"
	)
	runSummaryCases(t, []summaryCase{
		{
			name: "certificate refused with TLS 1.2",
			log:  logOf(handshakeFailed, receivedAlert+"certificate_unknown"),
			want: []string{"1 problem to act on", certificateRefused, "keystore of broker 3"},
		},
		{
			name:       "certificate refused with TLS 1.3",
			log:        logOf(connectionClosed, postHandshakeFailed, receivedAlert+"certificate_unknown"),
			want:       []string{"1 problem to act on", certificateRefused, "keystore of broker 3"},
			wantAbsent: []string{"Not explained"},
		},
		{
			name: "different alert",
			log:  logOf(handshakeFailed, receivedAlert+"protocol_version"),
			want: []string{"1 problem to act on", "TLS handshake", "protocol_version"},
		},
		{
			name: "no reason is logged",
			log:  logOf(controllerFailed),
			want: []string{"1 problem to act on", "TLS handshake", "controller.log"},
		},
		{
			name: "controller fails too",
			log:  logOf(postHandshakeFailed, controllerFailed),
			want: []string{"1 problem to act on", certificateRefused},
		},
		{
			name: "controller logs the reason",
			log:  logOf(postHandshakeFailed, controllerFailed+expiredException),
			want: []string{"1 problem to act on", "- broker 3 presented an expired certificate", "NotAfter"},
		},
	})
}

func TestListenerThatRefusesConnectionsPointsToClient(t *testing.T) {
	const (
		handshakeFailed = "Failed authentication with /10.0.0.2 (SSL handshake failed)"
		loginFormat     = "INFO [SocketServer brokerId=3] Failed authentication with shop/10.0.0.%d (channelId=1-2) (Authentication failed: Invalid username or password)"
	)
	runSummaryCases(t, []summaryCase{
		{
			name: "failed handshakes, without the fetcher's own",
			log: lineAt(0, brokerStarted) +
				everySecond(1, 5, "INFO [SocketServer listenerType=ZK_BROKER, nodeId=3] "+handshakeFailed) +
				lineAt(6, "INFO "+fetcherPrefix+handshakeFailed),
			want: []string{"10.0.0.2 failed the TLS handshake with broker 3 (5 times", "the program at that address"},
		},
		{
			name: "failed logins from two addresses",
			log:  everySecond(1, 70, fmt.Sprintf(loginFormat, 7)) + lineAt(71, fmt.Sprintf(loginFormat, 8)),
			want: []string{
				"1 problem to act on",
				"10.0.0.7, 10.0.0.8 failed to log in to broker 3",
				"Invalid username or password",
			},
		},
	})
}

func TestRefusedLoginIsExplainedByItsMechanism(t *testing.T) {
	const invalidCredentials = "Authentication failed during authentication due to invalid credentials with SASL mechanism "
	tests := []struct {
		name       string
		reason     string
		want       []string // phrases of the summary, in order
		wantAbsent []string
	}{
		{
			name:       "Kerberos",
			reason:     invalidCredentials + "GSSAPI",
			want:       []string{"with Kerberos", "keytab"},
			wantAbsent: []string{"password"},
		},
		{
			name:       "OAuth",
			reason:     invalidCredentials + "OAUTHBEARER",
			want:       []string{"OAuth token"},
			wantAbsent: []string{"password"},
		},
		{
			name:       "OAuth error as JSON",
			reason:     `{"status":"invalid_token"}`,
			want:       []string{"OAuth token"},
			wantAbsent: []string{"password"},
		},
		{
			name:       "SCRAM",
			reason:     invalidCredentials + "SCRAM-SHA-256",
			want:       []string{"password"},
			wantAbsent: []string{"keytab"},
		},
		{
			name:       "unsupported mechanism",
			reason:     "Unsupported SASL mechanism GSSAPI",
			want:       []string{"sasl.mechanism"},
			wantAbsent: []string{"keytab"},
		},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			line := "INFO [SocketServer brokerId=3] Failed authentication with /10.0.0.7 (" + tt.reason + ")"

			summary := summaryOf(everySecond(1, 70, line))

			texttest.CheckInOrder(t, summary, tt.want...)
			checkAbsent(t, summary, tt.wantAbsent...)
		})
	}
}
