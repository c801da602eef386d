package triage

import (
	"regexp"
	"time"

	"kstate/model/finding"
)

// This file is the part of the problem table that covers connections: to ZooKeeper and between brokers.
// See problemKind for the fields and placeholders. Within a list the first matching entry wins, so
// specific entries come before general ones.

// These problems of a ZooKeeper session have no phrases. Some releases log them at INFO, so they are
// recognized by the rules in read_rules.go.
// Kafka: ZooKeeperClient; ZooKeeper: ClientCnxn.
var (
	silentZooKeeper = &problemKind{
		title:    "{broker} heard nothing from ZooKeeper for a while",
		cause:    "the broker stalled (during garbage collection, for example), or ZooKeeper or the network did",
		next:     "check the ensemble (kstate audit) and the network to it",
		severity: finding.SeverityWarning,
		course:   transient,
		end:      endSigns{line: zooKeeperConnected, check: reconnectedSince},
		links:    causalLinks{leadsTo: stalledBroker, followsFrom: failedSession},
	}
	expiredSession = &problemKind{
		title: "the ZooKeeper session of {broker} expired",
		cause: "ZooKeeper heard nothing for zookeeper.session.timeout.ms, so the cluster counted the broker as down and moved its leaders",
		next: "look for a pause at that time in the broker's GC log, then for slow fsyncs or an election in ZooKeeper's log; " +
			"raise zookeeper.session.timeout.ms if it is below 18000",
		severity: finding.SeverityError,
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
		severity: finding.SeverityError,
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
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedProcess},
	},
	{
		phrases:  []string{"SASL configuration failed"},
		title:    "{broker} connected to ZooKeeper without a login",
		cause:    "the JAAS file has no usable Client section. That is harmless unless ZooKeeper requires a login",
		severity: finding.SeverityInfo,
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
		severity: finding.SeverityError,
		links:    causalLinks{leadsTo: failedProcess, followsFrom: failedLogin},
	},
	{
		phrases: []string{"Timed out waiting for connection while in state", "Unable to connect to zookeeper server", "Could not establish session with zookeeper"},
		title:   "{broker} gave up connecting to ZooKeeper",
		cause:   "no server in zookeeper.connect answered within zookeeper.connection.timeout.ms: they are down, have no quorum, cannot be reached, allow this host no more connections (maxClientCnxns), or require TLS",
		next: "check zookeeper.connect, and query each server from the broker's machine (echo srvr | nc HOST 2181); then " +
			"start the broker",
		severity: finding.SeverityError,
		end:      endSigns{check: startedSince},
		links:    causalLinks{leadsTo: failedProcess | failedSession},
	},
	{
		phrases: []string{
			"Session 0x*for server", "Session 0x*for sever", "Unable to read additional data from server", "Unable to resolve address: ",
			"KeeperErrorCode = ConnectionLoss", "Unable to canonicalize address", "Socket error occurred: ",
		},
		title:    "{broker} lost or could not open a connection to ZooKeeper",
		cause:    "a ZooKeeper server was down or restarting, had no quorum, could not be reached, allowed this host no more connections (maxClientCnxns), or required TLS; the broker tries the next one",
		next:     "check zookeeper.connect, and query each server from the broker's machine (echo srvr | nc HOST 2181)",
		quoted:   true,
		severity: finding.SeverityWarning,
		course:   transient,
		timing:   timing{repeatsWithin: 2 * retryInterval, gracePeriod: 30 * time.Second},
		end:      endSigns{line: zooKeeperConnected},
		links:    causalLinks{followsFrom: failedSession},
	},
	{
		phrases:  []string{"ZooKeeperClientExpiredException", "KeeperErrorCode = Session expired"},
		title:    "{broker} could not finish some work, because the ZooKeeper session had expired",
		cause:    "the broker opens a new session, and the next controller resumes the work",
		severity: finding.SeverityInfo,
		course:   transient,
		links:    causalLinks{followsFrom: failedSession},
	},
}

// checkPeer is the advice for a broker that can't be reached.
const checkPeer = "run kstate audit to see whether that broker is down. If it is running, check its " +
	"advertised.listeners and the network path to that address"

var failedFetch = &problemKind{
	phrases: []string{
		"Error in response for fetch request", "Error in fetch", "Error when sending leader epoch request",
		"ReplicaFetcher*Connection to node", "ReplicaFetcher*Error connecting to node",
	},
	title: "{broker} could not fetch from {peer}",
	cause: "the leader was restarting, has died or is overloaded, or its advertised address cannot be reached; this also stops once " +
		"another broker becomes the leader",
	next:         checkPeer,
	severity:     finding.SeverityWarning,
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
	severity:     finding.SeverityError,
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
		severity: finding.SeverityError,
		course:   transient,
		timing:   timing{repeatsWithin: 2 * retryInterval},
		links:    causalLinks{leadsTo: failedConnection},
	},
	{
		phrases:  []string{"terminated during authentication"},
		title:    "{peer} closed the connection of {broker} during the login",
		cause:    "it was stopping, or the two disagree on the listener's security protocol, or an old release has refused the credentials",
		next:     "read that broker's server.log, and compare listener.security.protocol.map on both",
		severity: finding.SeverityWarning,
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
		severity: finding.SeverityError,
		timing:   timing{repeatsWithin: timeoutInterval},
	},
	{
		phrases:  []string{"BrokerEndPointNotAvailableException"},
		title:    "{broker} found a broker without the listener that it needs",
		cause:    "the brokers do not all advertise the same listener names",
		next:     "give every broker the listener in inter.broker.listener.name, and the same other listeners; kstate audit names those that differ",
		quoted:   true,
		severity: finding.SeverityError,
		end:      endSigns{line: controllerElected},
	},
	unreachedBroker,
	failedFetch,
	{
		phrases:      []string{"Connection to node *could not be established", "Error connecting to node", "(channelId=*handshake is not completed"},
		title:        "{broker} could not connect to {peer}",
		cause:        "that broker was restarting or is down, or its advertised address cannot be reached",
		next:         checkPeer,
		severity:     finding.SeverityWarning,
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
		severity: finding.SeverityWarning,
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
