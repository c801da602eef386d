package triage

import (
	"regexp"
	"time"

	"kstate/model"
)

// This file is the part of the problem table that covers connections: to ZooKeeper, from clients and
// between brokers. See problemKind for the fields and placeholders. Within a list the first matching
// entry wins, so specific entries come before general ones.

// These problems of a ZooKeeper session have no phrases. Some releases log them at INFO, so they are
// recognized by the rules in read_rules.go.
// Kafka: ZooKeeperClient; ZooKeeper: ClientCnxn.
var (
	silentZooKeeper = &problemKind{
		title:    "{broker} heard nothing from ZooKeeper for a while",
		cause:    "the broker stalled (during garbage collection, for example), or ZooKeeper or the network did",
		next:     "check the ensemble (kstate audit) and the network to it",
		severity: model.SeverityWarning,
		course:   transient,
		end:      endSigns{line: zooKeeperConnected, check: reconnectedSince},
		links:    causalLinks{leadsTo: stalledBroker, followsFrom: failedSession},
	}
	expiredSession = &problemKind{
		title: "the ZooKeeper session of {broker} expired",
		cause: "ZooKeeper heard nothing for zookeeper.session.timeout.ms, so the cluster counted the broker as down and moved its leaders",
		next: "look for a pause at that time in the broker's GC log, then for slow fsyncs or an election in ZooKeeper's log; " +
			"raise zookeeper.session.timeout.ms if it is below 18000",
		severity: model.SeverityError,
		timing:   timing{ifFlapping: "it expires again and again"},
		end:      endSigns{line: brokerRegistered, check: registeredSince},
		links:    causalLinks{leadsTo: failedSession | stalledBroker},
	}
)

// zooKeeperProblems are the failures of a broker's ZooKeeper client.
var zooKeeperProblems = []*problemKind{
	{
		phrases:  []string{"Packet len*is out of range", "Unreasonable length"},
		title:    "{broker} got an answer from ZooKeeper that is too large",
		cause:    "a znode or a list of children is larger than jute.maxbuffer, so the connection is closed on every attempt",
		next:     "run kstate audit to find the znode; raise -Djute.maxbuffer on the brokers and on ZooKeeper",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases: []string{"KeeperErrorCode = NoAuth", "KeeperErrorCode = InvalidACL"},
		title:   "ZooKeeper denied {broker} access to a znode",
		cause:   "the znode's ACL does not include the broker's identity. A tool with another login may have created it, or the broker has no login",
		next: "run kstate audit with the brokers' login to find such znodes; compare the Client section of the JAAS file and zookeeper.set.acl with the other brokers'. " +
			"The log shows a repair only at the broker's next start",
		quoted:   true,
		severity: model.SeverityError,
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"SASL configuration failed"},
		title:    "{broker} connected to ZooKeeper without a login",
		cause:    "the JAAS file has no usable Client section. That is harmless unless ZooKeeper requires a login",
		severity: model.SeverityInfo,
		course:   transient,
		links:    causalLinks{leadsTo: failedLogin},
	},
	{
		phrases: []string{
			"ZooKeeperClient*Auth failed", "ZooKeeperClientAuthFailedException", "ZkAuthFailedException",
			"SASL authentication with Zookeeper Quorum member failed", "SASL authentication failed using login context",
		},
		title:    "{broker} could not log in to ZooKeeper",
		cause:    "the Client section of the JAAS file is missing, or has a wrong password, keytab or principal",
		next:     "correct that section; if ZooKeeper needs no login, set -Dzookeeper.sasl.client=false. The broker reads both only at startup",
		severity: model.SeverityError,
		links:    causalLinks{leadsTo: failedProcess, followsFrom: failedLogin},
	},
	{
		phrases: []string{"Timed out waiting for connection while in state", "Unable to connect to zookeeper server", "Could not establish session with zookeeper"},
		title:   "{broker} gave up connecting to ZooKeeper",
		cause:   "no server in zookeeper.connect answered within zookeeper.connection.timeout.ms: they are down, have no quorum, or cannot be reached",
		next: "check zookeeper.connect, and query each server from the broker's machine (echo srvr | nc HOST 2181); then " +
			"start the broker",
		severity: model.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess | failedSession},
	},
	{
		phrases: []string{
			"Session 0x*for server", "Session 0x*for sever", "Unable to read additional data from server", "Unable to resolve address: ",
			"KeeperErrorCode = ConnectionLoss", "Unable to canonicalize address", "Socket error occurred: ",
		},
		title:    "{broker} lost or could not open a connection to ZooKeeper",
		cause:    "a ZooKeeper server was down or restarting, had no quorum, or could not be reached; the broker tries the next one",
		next:     "check zookeeper.connect, and query each server from the broker's machine (echo srvr | nc HOST 2181)",
		quoted:   true,
		severity: model.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: 2 * retryInterval, gracePeriod: 30 * time.Second},
		end:      endSigns{line: zooKeeperConnected},
		links:    causalLinks{followsFrom: failedSession},
	},
	{
		phrases:  []string{"ZooKeeperClientExpiredException", "KeeperErrorCode = Session expired"},
		title:    "{broker} could not finish some work, because the ZooKeeper session had expired",
		cause:    "the broker opens a new session, and the next controller resumes the work",
		severity: model.SeverityInfo,
		course:   transient,
		links:    causalLinks{followsFrom: failedSession},
	},
}

// refusedClient finds the address in a line such as "Failed authentication with k1/10.0.0.1 (reason)".
var refusedClient = regexp.MustCompile(`Failed authentication with [^/\s]*/?(?P<client>[\w.:%\[\]-]+) `)

// refusedLogin is the common start of the phrases about a client's failed login.
const refusedLogin = "[SocketServer *Failed authentication with "

// listenerProblems are incoming connections that a broker has refused. Kafka: Selector.pollSelectionKeys.
var listenerProblems = []*problemKind{
	{
		phrases: []string{"[SocketServer *Failed authentication with *(SSL handshake failed"},
		details: refusedClient,
		title:   "{clients} failed the TLS handshake with {broker}",
		cause: "that client or broker speaks plaintext to a TLS listener, does not trust the certificate, or has no acceptable " +
			"certificate of its own; it may also be a scanner",
		next:     "find the reason in the log of the program at that address, and check its security.protocol, truststore and keystore",
		severity: model.SeverityWarning,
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
		severity: model.SeverityWarning,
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
		severity: model.SeverityWarning,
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
		severity: model.SeverityWarning,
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
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"CertificateExpiredException", "certificate_expired", "validity check failed", "CertificateNotYetValidException"},
		title:    "{broker} met an expired certificate",
		cause:    "the certificate of {peer}, this broker's own certificate or the CA's has expired, or a clock is wrong",
		next:     "find it with keytool -list -v on the keystores of both ends, " + renewCertificate,
		quoted:   true,
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"No subject alternative", "No name matching"},
		title:    "{broker} met a certificate that does not name the broker's address",
		cause:    "the host in advertised.listeners is not among the certificate's subject alternative names",
		next:     "issue the certificate for that host, or advertise a name that it covers",
		quoted:   true,
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedHandshake | failedConnection | failedProcess},
	},
	{
		phrases:  []string{"unable to find valid certification path", "PKIX path", "unknown_ca", "trustAnchors parameter"},
		title:    "{broker} met a certificate that is not trusted",
		cause:    "a truststore is missing the certificate authority that signed the other end's certificate",
		next:     "add that authority to the truststore of every broker, and check that each keystore has its whole chain",
		severity: model.SeverityError,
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
		severity: model.SeverityError,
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
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection | failedProcess, followsFrom: failedHandshake},
	},
	{
		phrases:  []string{"UnsupportedSaslMechanismException", "mechanism*not enabled in the server", "IllegalSaslStateException", "Unexpected handshake request"},
		title:    "{peer} did not accept the SASL mechanism of {broker}",
		cause:    "sasl.mechanism.inter.broker.protocol is not among the other broker's sasl.enabled.mechanisms, or that listener has no SASL",
		next:     "compare these settings and listener.security.protocol.map on both brokers",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"GSS initiate failed", "KrbException"},
		title:    "the Kerberos login of {broker} failed",
		cause:    "the keytab is outdated, the principal does not match the host name, the clocks differ, or the KDC cannot be reached",
		next:     "try kinit -kt with the broker's keytab and principal, and compare the clocks",
		quoted:   true,
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection | failedProcess},
	},
	{
		phrases:  []string{"failed authentication due to*mechanism GSSAPI", "SaslAuthenticationException*mechanism GSSAPI"},
		title:    "{peer} refused the Kerberos login of {broker}",
		cause:    "the other node's principal or keytab does not match the host name used to reach it, or the clocks differ",
		next:     "compare its principal and keytab (klist -kt) with its host name in advertised.listeners or controller.quorum.voters",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"failed authentication due to*mechanism OAUTHBEARER", "SaslAuthenticationException*mechanism OAUTHBEARER", "uthentication*invalid_token"},
		title:    "{peer} refused the OAuth token of {broker}",
		cause:    "the token has expired, or the other node does not accept its issuer, audience or signature",
		next:     "read that node's log for the reason, and compare the sasl.oauthbearer.* settings and the clocks",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases: []string{"failed authentication due to", "SaslAuthenticationException", "failed due to authentication error with controller"},
		title:   "{peer} refused the login of {broker}",
		cause:   "authentication failed: the user name or password that this broker sends is not the one that the other knows, as after a changed password",
		next: "correct sasl.jaas.config of the listener for that node (inter-broker or controller), or the user's entry on the other " +
			"brokers (with SCRAM: in ZooKeeper); a changed file needs a restart (run kstate check --if-down {id} first)",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases: []string{"apiKey=VOTE*AuthorizerNotReadyException", "UNKNOWN_SERVER_ERROR in VOTE response"},
		title:   "the KRaft controllers refused each other's votes",
		cause: "until they have a leader, they accept only super users. Their own user is not one, or is User:ANONYMOUS because " +
			"ssl.client.auth is not set",
		next:     "put the controllers' users into super.users; kstate migrate check --properties FILE checks the rest",
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: retryInterval},
	},
	{
		phrases: []string{
			"ReplicaFetcher*AuthorizationException", "ReplicaFetcher*AUTHORIZATION_FAILED", "not authorized to send Alter",
		},
		title:    "{broker} lacked the ClusterAction ACL, and could not replicate",
		cause:    "the connection works, but authorization failed: the broker's principal is not in super.users and has no ClusterAction on the cluster",
		next:     grantClusterAction,
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"Received error *CLUSTER_AUTHORIZATION_FAILED", "Received error in LeaderAndIsr*ResponseData(errorCode=31,"},
		title:    "{peer} refused the controller's requests: {broker} lacked the ClusterAction ACL",
		cause:    "the controller's principal is not in super.users there, and has no ClusterAction on the cluster; it does not send a request twice",
		next:     grantClusterAction + "; then run kstate controller move to resend all state",
		severity: model.SeverityError,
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
		severity: model.SeverityError,
		end:      endSigns{line: requestAccepted},
	},
}

// Advice that several entries share.
const (
	renewCertificate   = "renew it, and load the new keystore with kafka-configs.sh or a restart (run kstate check --if-down first)"
	grantClusterAction = "grant it to the principal that the refusing broker's kafka-authorizer.log shows as denied " +
		"(kafka-acls.sh --add --allow-principal User:NAME --operation ClusterAction --cluster)"
	checkPeer = "run kstate audit --ask-brokers to see whether that broker is down. If it is running, check its " +
		"advertised.listeners and the network path to that address"
)

var failedFetch = &problemKind{
	phrases: []string{
		"Error in response for fetch request", "Error in fetch", "Error when sending leader epoch request",
		"ReplicaFetcher*Connection to node", "ReplicaFetcher*Error connecting to node",
	},
	title: "{broker} could not fetch from {peer}",
	cause: "the leader was restarting, has died or is overloaded, or its advertised address cannot be reached; this also stops once " +
		"another broker becomes the leader",
	next:         checkPeer,
	severity:     model.SeverityWarning,
	tailorAdvice: narrowConnectionCause,
	course:       transient,
	timing:       timing{repeatsWithin: retryInterval},
	end:          endSigns{line: fetcherStopped, check: fetchedSince},
	links:        causalLinks{followsFrom: failedConnection | stalledBroker},
}

// unreachedBroker is the controller's failure to send a request to a broker. Its details capture
// "k2:9092" from "connection to broker k2:9092" or "Connection to node 2 (k2:9092)".
var unreachedBroker = &problemKind{
	phrases: []string{"'s connection to broker *was unsuccessful", "fails to send request", "fails to send a request", "targetBrokerId=*Connection to node"},
	details: regexp.MustCompile(`(?:to node \d+ \(/?|to broker )(?P<address>[^\s()]+:\d+)`),
	title:   "the controller could not reach {peer}",
	cause: "that broker was stopping or starting, or has died and is still registered, or its advertised address cannot be reached. " +
		"In the meantime, it receives no updates",
	next:         checkPeer,
	severity:     model.SeverityError,
	tailorAdvice: narrowConnectionCause,
	course:       transient,
	timing:       timing{repeatsWithin: retryInterval},
	end:          endSigns{line: peerReached, check: reachedSince},
	links:        causalLinks{followsFrom: failedConnection | stalledBroker},
}

// connectionProblems are the network and protocol failures between brokers.
// Kafka: RequestSendThread, AbstractFetcherThread, NetworkClient.
var connectionProblems = []*problemKind{
	{
		phrases:  []string{"Error connecting to node*UnknownHostException", "Can't resolve address", "UnresolvedAddressException"},
		title:    "{broker} could not resolve the host name of {peer}",
		cause:    "the name in that broker's advertised.listeners is not in DNS; in Kubernetes this happens while its pod restarts",
		next:     "correct DNS, or that broker's advertised.listeners",
		quoted:   true,
		severity: model.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: 2 * retryInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"terminated during authentication"},
		title:    "{peer} closed the connection of {broker} during the login",
		cause:    "it was stopping, or the two disagree on the listener's security protocol, or an old release has refused the credentials",
		next:     "read that broker's server.log, and compare listener.security.protocol.map on both",
		severity: model.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: retryInterval, gracePeriod: 30 * time.Second},
		links:    causalLinks{followsFrom: failedConnection},
	},
	{
		phrases:  []string{"ReplicaFetcher*UnsupportedVersionException", "fails to send*UnsupportedVersionException", "failed due to unsupported version error"},
		title:    "{peer} did not understand a request of {broker}",
		cause:    "the other broker runs a release that is older than this one's inter.broker.protocol.version",
		next:     "keep inter.broker.protocol.version at the oldest release in the cluster until all brokers are upgraded",
		quoted:   true,
		severity: model.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"BrokerEndPointNotAvailableException"},
		title:    "{broker} found a broker without the listener that it needs",
		cause:    "the brokers do not all advertise the same listener names",
		next:     "give every broker the listener in inter.broker.listener.name, and the same other listeners; kstate audit names those that differ",
		quoted:   true,
		severity: model.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	unreachedBroker,
	failedFetch,
	{
		phrases:      []string{"Connection to node *could not be established", "Error connecting to node", "(channelId=*handshake is not completed"},
		title:        "{broker} could not connect to {peer}",
		cause:        "that broker was restarting or is down, or its advertised address cannot be reached",
		next:         checkPeer,
		severity:     model.SeverityWarning,
		tailorAdvice: narrowConnectionCause,
		course:       transient,
		timing:       timing{repeatsWithin: retryInterval},
		end:          endSigns{check: peerStartedSince},
		links:        causalLinks{followsFrom: failedConnection},
	},
	{
		phrases:  []string{"InvalidReceiveException"},
		details:  regexp.MustCompile(`size = (?P<size>-?\d+)`),
		title:    "{broker} received something that is no request of Kafka's, or is too large",
		cause:    "a client, a scanner or a broker speaks TLS or HTTP to a plaintext listener, or exceeds socket.request.max.bytes (it announced {size} bytes)",
		next:     "find the sender by the address in the line, and correct its security.protocol",
		quoted:   true,
		severity: model.SeverityWarning,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
}

// narrowConnectionCause returns a more specific cause and next step for a failed connection if its
// lines give a clue. Otherwise it returns empty texts, which select the defaults.
func narrowConnectionCause(p *problem) (cause, next string) {
	alwaysConnected := p.unanswered == p.lines
	switch {
	case p.toOwnBroker && p.unanswered < p.lines:
		address := "its advertised address"
		if p.details["address"] != "" {
			address += " {address}"
		}
		cause = "that is the controller's own broker, so it is running. Unless it was still starting or stopping, " + address + " does not lead to it"
		next = "compare its advertised.listeners with its listeners, and try that address from its own host"
	case alwaysConnected:
		cause = "the connection was open, so the address is right: {peer} closed it, or did not answer within the timeout, which happens " +
			"when it stops, stalls, is overloaded or is cut off"
		next = "read the server.log of {peer}, and check its load and the network between the two; throttle any running reassignment"
	case p.loopback && p.status == needsAction:
		cause = "that broker is down, or its advertised address cannot be reached: it is a loopback address, which works only within the same machine or container"
		next = checkPeer
	}
	return cause, next
}
