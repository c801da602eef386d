package zkwatch

import (
	"errors"
	"fmt"
	"io"
	"net"
	"strconv"

	"kstate/internal/util/oserr"
)

// A server that grants no session hangs up: it accepts the connection, and closes it without a word.
// Timing decides whether the client notices that while it connects, in the TLS handshake, when it
// writes the connect request, or when it reads. The explanation is the same for all of them.

// isHangUp reports whether err means that the server has closed the connection.
func isHangUp(err error) bool { return errors.Is(err, io.EOF) || oserr.IsReset(err) }

// hangUpError explains a server that has hung up. err is how the client noticed it.
func hangUpError(server string, err error) error {
	return fmt.Errorf("ZooKeeper %s closed the connection without an answer (%w). %s",
		server, err, closedCauses(server))
}

// closedCauses returns the usual reasons why a server closes a connection instead of granting a
// session, the most likely first.
func closedCauses(server string) string {
	const (
		ofZooKeeper = "no quorum, too many connections from this host (maxClientCnxns), or a port for TLS only"
		lastResort  = "Without a quorum, --zookeeper-data reads its files"
	)
	if hasBrokerPort(server) {
		return "This is probably a Kafka broker: pass the address in its zookeeper.connect, usually with port 2181. " +
			"If it is ZooKeeper, it may have " + ofZooKeeper + ". " + lastResort
	}
	return "It may have " + ofZooKeeper + ". It may also be a Kafka broker, not ZooKeeper. " + lastResort
}

// hasBrokerPort reports whether an address has one of the ports that brokers usually listen on.
func hasBrokerPort(server string) bool {
	const firstPort, lastPort = 9092, 9096

	_, text, _ := net.SplitHostPort(server)
	port, _ := strconv.Atoi(text)
	return port >= firstPort && port <= lastPort
}
