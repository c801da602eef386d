package triage

import (
	"regexp"
	"time"

	"kstate/model/finding"
)

// This file is the part of the problem table that covers TLS, SASL and ACLs. See problemKind for the
// fields and placeholders. Within a list the first matching entry wins, so specific entries come
// before general ones.

// refusedClient finds the address in a line such as "Failed authentication with k1/10.0.0.1 (reason)".
var refusedClient = regexp.MustCompile(`Failed authentication with [^/\s]*/?(?P<client>[\w.:%\[\]-]+) `)

// refusedLogin is the common start of the phrases about a client's failed login.
const refusedLogin = "[SocketServer *Failed authentication with "

// listenerProblems are incoming connections that a broker has refused. Kafka: Selector.pollSelectionKeys.
var listenerProblems = []*problemKind{
	{
		// Kafka: RequestContext.parseRequest, Processor.parseRequestHeader.
		phrases: []string{
			"Error getting request for apiKey",
			"Received request api key * with version * which is not enabled",
		},
		details: regexp.MustCompile(`Closing socket for \S+?:\d+-(?P<client>\S+):\d+(?:-\d+)* because`),
		title:   "{broker} could not read the requests of {clients}",
		cause: "the sender uses a request version that is too new for this release: it is a broker that was upgraded without " +
			"a pinned inter.broker.protocol.version, or a client that is too new. Otherwise the request is damaged",
		next: "run kstate audit. If that address is a broker's, restart it with inter.broker.protocol.version at the oldest " +
			"release in the cluster before you upgrade another; if it is a client's, use a version that supports this release",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases: []string{"[SocketServer *Failed authentication with *(SSL handshake failed"},
		details: refusedClient,
		title:   "{clients} failed the TLS handshake with {broker}",
		cause: "that client or broker speaks plaintext to a TLS listener, does not trust the certificate, or has no acceptable " +
			"certificate of its own; it may also be a scanner",
		next:     "find the reason in the log of the program at that address, and check its security.protocol, truststore and keystore",
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
	},
	{
		phrases:  []string{refusedLogin + "*credentials with SASL mechanism GSSAPI", refusedLogin + "*GSS initiate failed", refusedLogin + "*(*Kerberos"},
		details:  refusedClient,
		title:    "{clients} failed to log in to {broker} with Kerberos",
		cause:    "this node's principal or keytab does not match the host name used to reach it, a keytab is outdated, or the clocks differ",
		next:     "compare this node's principal and keytab (klist -kt) with the host name and sasl.kerberos.service.name that the program at that address uses",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
	},
	{
		phrases:  []string{refusedLogin + "*credentials with SASL mechanism OAUTHBEARER", refusedLogin + "*invalid_token", refusedLogin + "*insufficient_scope"},
		details:  refusedClient,
		title:    "{clients} failed to log in to {broker} with an OAuth token",
		cause:    "the token has expired, or this node does not accept its issuer, audience, scope or signature",
		next:     "compare the sasl.oauthbearer.* settings and the clocks of this node and of the program at that address",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
	},
	{
		phrases:  []string{refusedLogin},
		details:  refusedClient,
		title:    "{clients} failed to log in to {broker}",
		cause:    "that client or broker has the wrong user name, password or SASL mechanism, or does not use SASL",
		next:     "check security.protocol, sasl.mechanism and sasl.jaas.config of the program at that address",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: timeoutInterval, gracePeriod: time.Minute},
	},
}

// securityProblems are the TLS, SASL and ACL failures between brokers. A leader responds to a follower
// that lacks the ClusterAction ACL as if it lacked a topic's ACL.
// Kafka: NetworkClient.processDisconnection, SslFactory, KafkaApis.handleFetchRequest.
var securityProblems = []*problemKind{
	{
		phrases:  []string{"SslAuthenticationException*CertificateExpiredException"}, // only the connecting side logs this
		title:    "{peer} presented an expired certificate",
		cause:    "that certificate, or one in its chain, has expired according to the clock on {broker}",
		next:     "find it with keytool -list -v in the keystore of {peer}, " + renewCertificate,
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"CertificateExpiredException", "certificate_expired", "validity check failed", "CertificateNotYetValidException"},
		title:    "{broker} met an expired certificate",
		cause:    "the certificate of {peer}, this broker's own certificate or the CA's has expired, or a clock is wrong",
		next:     "find it with keytool -list -v on the keystores of both ends, " + renewCertificate,
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"No subject alternative", "No name matching"},
		title:    "{broker} met a certificate that does not name the broker's address",
		cause:    "the host in advertised.listeners is not among the certificate's subject alternative names",
		next:     "issue the certificate for that host, or advertise a name that it covers",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"unable to find valid certification path", "PKIX path", "unknown_ca", "trustAnchors parameter"},
		title:    "{broker} met a certificate that is not trusted",
		cause:    "a truststore is missing the certificate authority that signed the other end's certificate",
		next:     "add that authority to the truststore of every broker, and check that each keystore has its whole chain",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases: []string{
			"Received fatal alert: certificate_", "Received fatal alert: bad_certificate",
			"Failed to process post-handshake messages", // TLS 1.3 rejects a client's certificate only after the handshake
		},
		title: "{peer} refused the TLS certificate of {broker}",
		cause: "that certificate has expired, is not trusted or is missing. Neither end of this connection logs which",
		next: "check its expiry date and issuer in the keystore of {broker} (keytool -list -v). A broker that fails to " +
			"fetch from {broker} logs the reason in its server.log",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess, followsFrom: failedHandshake},
	},
	{
		phrases: []string{"failed authentication due to: SSL handshake", "SslAuthenticationException", "SSLHandshakeException"},
		title:   "the TLS handshake of {broker} with {peer} failed",
		cause:   "a certificate has expired, is not trusted or is missing, or the two have no protocol in common",
		next: "check the dates and the issuers in both keystores (keytool -list -v). " +
			"For the controller's connections, the reason is in its controller.log",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection | failedProcess, followsFrom: failedHandshake},
	},
	{
		phrases:  []string{"UnsupportedSaslMechanismException", "mechanism*not enabled in the server", "IllegalSaslStateException", "Unexpected handshake request"},
		title:    "{peer} did not accept the SASL mechanism of {broker}",
		cause:    "sasl.mechanism.inter.broker.protocol is not among the other broker's sasl.enabled.mechanisms, or that listener has no SASL",
		next:     "compare these settings and listener.security.protocol.map on both brokers",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"GSS initiate failed", "KrbException"},
		title:    "the Kerberos login of {broker} failed",
		cause:    "the keytab is outdated, the principal does not match the host name, the clocks differ, or the KDC cannot be reached",
		next:     "try kinit -kt with the broker's keytab and principal, and compare the clocks",
		quoted:   true,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection | failedProcess},
	},
	{
		phrases:  []string{"failed authentication due to*mechanism GSSAPI", "SaslAuthenticationException*mechanism GSSAPI"},
		title:    "{peer} refused the Kerberos login of {broker}",
		cause:    "the other node's principal or keytab does not match the host name used to reach it, or the clocks differ",
		next:     "compare its principal and keytab (klist -kt) with its host name in advertised.listeners or controller.quorum.voters",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"failed authentication due to*mechanism OAUTHBEARER", "SaslAuthenticationException*mechanism OAUTHBEARER", "uthentication*invalid_token"},
		title:    "{peer} refused the OAuth token of {broker}",
		cause:    "the token has expired, or the other node does not accept its issuer, audience or signature",
		next:     "read that node's log for the reason, and compare the sasl.oauthbearer.* settings and the clocks",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases: []string{"failed authentication due to", "SaslAuthenticationException", "failed due to authentication error with controller"},
		title:   "{peer} refused the login of {broker}",
		cause:   "authentication failed: the user name or password that this broker sends is not the one that the other knows, as after a changed password",
		next: "correct sasl.jaas.config of the listener for that node (inter-broker or controller), or the user's entry on the other " +
			"brokers (with SCRAM: in ZooKeeper); a changed file needs a restart (run kstate check --if-down {id} first)",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases: []string{"apiKey=VOTE*AuthorizerNotReadyException", "UNKNOWN_SERVER_ERROR in VOTE response"},
		title:   "the KRaft controllers refused each other's votes",
		cause: "until they have a leader, they accept only super users. Their own user is not one, or is User:ANONYMOUS because " +
			"ssl.client.auth is not set",
		next:     "put the controllers' users into super.users; kstate migrate check --properties FILE checks the rest",
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: retryInterval},
	},
	{
		phrases: []string{
			"ReplicaFetcher*AuthorizationException", "ReplicaFetcher*AUTHORIZATION_FAILED", "not authorized to send Alter",
		},
		title:    "{broker} lacked the ClusterAction ACL, and could not replicate",
		cause:    "the connection works, but authorization failed: the broker's principal is not in super.users and has no ClusterAction on the cluster",
		next:     grantClusterAction,
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"Received error *CLUSTER_AUTHORIZATION_FAILED", "Received error in LeaderAndIsr*ResponseData(errorCode=31,"},
		title:    "{peer} refused the controller's requests: {broker} lacked the ClusterAction ACL",
		cause:    "the controller's principal is not in super.users there, and has no ClusterAction on the cluster; it does not send a request twice",
		next:     grantClusterAction + "; then run kstate controller move to resend all state",
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	{
		phrases: []string{
			"apiKey=LEADER_AND_ISR*ClusterAuthorizationException", "apiKey=UPDATE_METADATA*ClusterAuthorizationException",
			"apiKey=STOP_REPLICA*ClusterAuthorizationException", "apiKey=ALTER_PARTITION,*ClusterAuthorizationException",
			"apiKey=ALTER_ISR*ClusterAuthorizationException", "apiKey=CONTROLLED_SHUTDOWN*ClusterAuthorizationException",
			"apiKey=ALLOCATE_PRODUCER_IDS*ClusterAuthorizationException", "ontroller*ClusterAuthorizationException",
			"api=ALTER_ISR*ClusterAuthorizationException", "api=CONTROLLED_SHUTDOWN*ClusterAuthorizationException", // before 3.0
		},
		title:    "{broker} refused a request of another broker that lacks the ClusterAction ACL",
		cause:    "the sender's principal is not in super.users, and has no ClusterAction on the cluster; kafka-authorizer.log names it",
		next:     grantClusterAction + "; if the sender was the controller, run kstate controller move to resend all state",
		severity: finding.SeverityError,
		end:      endSigns{line: requestAccepted},
	},
}

// Advice that several entries share.
const (
	renewCertificate   = "renew it, and load the new keystore with kafka-configs.sh or a restart (run kstate check --if-down first)"
	grantClusterAction = "grant it to the principal that the refusing broker's kafka-authorizer.log shows as denied " +
		"(kafka-acls.sh --add --allow-principal User:NAME --operation ClusterAction --cluster)"
)
