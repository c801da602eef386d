package integration_test

// The tests in this package probe the brokers of a lab, kstate's simulated cluster. To inject a
// network fault, a test changes a broker's port in the snapshot that the prober gets, so that the
// prober connects to a proxy instead:
//
//	cluster := startProbedLab(t).askWith(func(b *model.Broker) {
//		routeThroughProxy(t, b, always(ignore)) // no broker ever responds
//	})

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/source"
	"kstate/internal/cluster/state"
	"kstate/internal/kafka/security"
	"kstate/internal/lab"
	"kstate/internal/testkit/labtest"
	"kstate/model"
	"kstate/model/command"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// A probedLab is a running lab together with a prober for its brokers.
type probedLab struct {
	*labtest.Lab
	prober   probe.Prober
	previous state.BrokerAnswers // passed to the next round, as the dashboard does
}

// startProbedLab marks t as parallel, and starts brokers 1 and 2 with one partition, t-0. Broker 1
// is its leader, and broker 2 its follower.
func startProbedLab(t *testing.T) *probedLab { return startProbedLabWith(t, "t") }

// startProbedLabWith is like startProbedLab, with one such partition for each of the given topics.
func startProbedLabWith(t *testing.T, topics ...string) *probedLab {
	t.Parallel()
	options := lab.Options{Brokers: 2}
	for _, name := range topics {
		options.Topics = append(options.Topics, command.CreateTopic{Topic: name, Assignment: [][]int32{{1, 2}}})
	}
	running := labtest.Start(t, options)
	running.AwaitOnline(len(topics), 2*len(topics))
	running.AwaitSettled()

	return &probedLab{Lab: running, prober: probe.Prober{
		Channel:        security.Channel{Protocol: security.Plaintext},
		Pause:          time.Millisecond,
		RequestTimeout: 2 * time.Second,
	}}
}

// ask probes the brokers once, and returns the cluster together with their responses.
func (l *probedLab) ask() *state.Cluster { return l.askWith(func(*model.Broker) {}) }

// askWith is like ask, but first lets edit change the prober's copy of each broker's registration.
func (l *probedLab) askWith(edit func(*model.Broker)) *state.Cluster {
	ctx := l.T.Context()
	conn, err := source.Connect(ctx, zkwatch.Options{Servers: l.Cluster().Addr()})
	if err != nil {
		l.T.Fatal(err)
	}
	defer conn.Close()

	snap, err := source.ReadSnapshot(ctx, conn, source.ControllerZnodes)
	if err != nil {
		l.T.Fatal(err)
	}
	for _, b := range state.ClusterOf(snap).View().Brokers() {
		edit(&b)
		snap.Znodes.Edit(znode.BrokerIDPath(b.ID)).Data = znode.EncodeBroker(&b, 5, -1, 0)
	}
	snap.Brokers = l.previous

	answers, err := l.prober.Ask(ctx, snap, state.ClusterOf(snap), conn.Do)
	if err != nil {
		l.T.Fatal(err)
	}
	return state.ClusterOf(snap.WithAnswers(answers))
}

// produce appends a few records to t-0.
func (l *probedLab) produce() {
	l.Do(command.Produce{TopicPartition: model.TP("t", 0), Records: 5, Size: 10})
}

// A proxyAction is what a proxy does with a request.
type proxyAction int

const (
	forward    proxyAction = iota
	ignore                 // the client waits in vain for a response
	disconnect             // the proxy closes the connection
)

// A proxyRule chooses the action for each request, by its API key.
type proxyRule func(kmsg.Key) proxyAction

func always(action proxyAction) proxyRule { return func(kmsg.Key) proxyAction { return action } }

// routeThroughProxy starts a proxy for b's first listener, and makes b advertise the proxy's port.
func routeThroughProxy(t *testing.T, b *model.Broker, rule proxyRule) {
	b.Endpoints[0].Port = startProxy(t, b.Endpoints[0], rule)
}

func startProxy(t *testing.T, target model.Endpoint, rule proxyRule) (port int32) {
	return listen(t, func(client net.Conn) {
		serveProxy(client, net.JoinHostPort(target.Host, fmt.Sprint(target.Port)), rule)
	})
}

// listen calls serve for each connection to a new loopback port, until the test ends.
func listen(t *testing.T, serve func(client net.Conn)) (port int32) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })

	go func() {
		for {
			client, err := listener.Accept()
			if err != nil {
				return
			}
			go serve(client)
		}
	}()
	return int32(listener.Addr().(*net.TCPAddr).Port)
}

func serveProxy(client net.Conn, brokerAddress string, rule proxyRule) {
	defer client.Close()
	broker, err := net.Dial("tcp", brokerAddress)
	if err != nil {
		return
	}
	defer broker.Close()
	go io.Copy(client, broker) // responses pass unchanged

	for {
		// A request starts with its size and its API key. The size includes the key.
		const keyLength = 2
		var head [4 + keyLength]byte
		if _, err := io.ReadFull(client, head[:]); err != nil {
			return
		}
		size := binary.BigEndian.Uint32(head[:4])
		key := kmsg.Key(binary.BigEndian.Uint16(head[4:]))

		var destination io.Writer
		switch rule(key) {
		case forward:
			destination = broker
		case ignore:
			destination = io.Discard
		case disconnect:
			return
		}
		destination.Write(head[:])
		io.CopyN(destination, client, int64(size)-keyLength)
	}
}
