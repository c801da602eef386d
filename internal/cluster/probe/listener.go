package probe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/cluster/state"
	"kstate/internal/kafka/client"
	"kstate/model"
)

// ErrNoBootstrap is wrapped by the error that no bootstrap server has answered.
var ErrNoBootstrap = errors.New("no bootstrap server answers")

// chooseListener returns the name of the listener on which to query the brokers. bootstrapped is
// true if the name was found by querying a bootstrap server.
func (r *round) chooseListener(ctx context.Context) (name string, bootstrapped bool, err error) {
	switch {
	case r.Listener != "":
		name, err = r.namedListener()
	case r.guessesListener():
		name, err = r.listenerOfProtocol("")
	default:
		if name = r.listenerAt(r.Bootstrap); name == "" {
			name, err = r.listenerOfBootstrap(ctx)
			bootstrapped = err == nil
		}
	}
	return name, bootstrapped, err
}

func (p *Prober) guessesListener() bool { return p.Listener == "" && len(p.Bootstrap) == 0 }

// suggestListeners adds advice about other listeners to the brokers' errors after a round in which
// none responded. A guessed listener may be closed to clients, as REPLICATION is on Amazon MSK.
func (r *round) suggestListeners() {
	if !r.guessesListener() || len(r.listeners()) < 2 {
		return
	}
	for _, b := range r.brokers {
		if b.Contact == state.Unreachable || b.Contact == state.Rejected {
			b.Err += fmt.Sprintf(". kstate tried the brokers' listener %s; %s. Choose another with --listener-name, and give its client settings with --command-config", b.Listener, r.describeListeners())
		}
	}
}

// listeners returns one endpoint for each listener name, in the order in which the broker
// registrations list them.
func (r *round) listeners() (all []model.Endpoint) {
	for _, b := range r.view.Brokers() {
		for _, e := range b.Endpoints {
			if !slices.ContainsFunc(all, func(o model.Endpoint) bool { return o.Listener == e.Listener }) {
				all = append(all, e)
			}
		}
	}
	return all
}

func (r *round) describeListeners() string {
	var names []string
	for _, e := range r.listeners() {
		names = append(names, fmt.Sprintf("%s (%s)", e.Listener, e.Protocol))
	}
	if names == nil {
		return "their registrations show none"
	}
	return "they have " + strings.Join(names, ", ")
}

func (r *round) namedListener() (string, error) {
	for _, e := range r.listeners() {
		switch {
		case !strings.EqualFold(e.Listener, r.Listener):
		case e.Protocol != string(r.Channel.Protocol):
			return "", fmt.Errorf("listener %s uses %s, and kstate %s: give its settings with --command-config", e.Listener, e.Protocol, r.Channel.Protocol)
		default:
			return e.Listener, nil
		}
	}
	return "", fmt.Errorf("the brokers have no listener %s; %s", r.Listener, r.describeListeners())
}

// listenerOfProtocol returns a listener that uses the same security protocol as r.Channel. It prefers a
// client listener to the inter-broker listener and never returns the listener named in its argument.
func (r *round) listenerOfProtocol(except string) (name string, err error) {
	internal := r.cluster.Config().Settings.Listener()
	for _, e := range r.listeners() {
		if e.Protocol == string(r.Channel.Protocol) && e.Listener != except && (name == "" || name == internal) {
			name = e.Listener
		}
	}
	if name == "" {
		err = cmp.Or(r.NoChannel, fmt.Errorf("the brokers have no listener with %s; %s. Give the client settings with --command-config", r.Channel.Protocol, r.describeListeners()))
	}
	return name, err
}

// listenerAt returns the listener on which a registered broker advertises one of the addresses, or
// "" if there is none.
func (r *round) listenerAt(addresses []string) string {
	for _, b := range r.view.Brokers() {
		for _, e := range b.Endpoints {
			if slices.Contains(addresses, addressOf(e.Host, e.Port)) {
				return e.Listener
			}
		}
	}
	return ""
}

// listenerOfBootstrap queries the bootstrap servers concurrently and returns the listener whose
// addresses they advertise to clients.
func (r *round) listenerOfBootstrap(ctx context.Context) (string, error) {
	r.Channel.FetchTickets(ctx, r.Bootstrap...)
	type result struct {
		metadata *kmsg.MetadataResponse
		err      error
	}
	results := make(chan result, len(r.Bootstrap))
	for _, address := range r.Bootstrap {
		go func() {
			metadata, err := r.askBootstrap(ctx, address)
			results <- result{metadata, err}
		}()
	}
	var last result
	for range r.Bootstrap {
		if last = <-results; last.err == nil {
			break
		}
	}
	servers := strings.Join(r.Bootstrap, ",")
	if last.err != nil {
		return "", fmt.Errorf("%w (%s, %s): %s", ErrNoBootstrap, servers, r.Channel.Describe(last.err), describeNetworkError(last.err))
	}
	if other := r.clusterMismatch(last.metadata); other != "" {
		if strayed := r.foreignBrokersIn(last.metadata); strayed != nil {
			other += fmt.Sprintf(". If that is this cluster's broker %d, correct the servers and the chroot in its zookeeper.connect", strayed[0].Broker)
		}
		return "", fmt.Errorf("--bootstrap-server %s: %s", servers, other)
	}
	var advertised []string
	for _, b := range last.metadata.Brokers {
		advertised = append(advertised, addressOf(b.Host, b.Port))
	}
	if name := r.listenerAt(advertised); name != "" {
		return name, nil
	}
	return r.listenerOfProtocol("") // a proxy may have rewritten the addresses
}

// askBootstrap requests metadata from one bootstrap server. It waits for the response even if
// another server was faster, because a broker logs a warning if a client disconnects before the
// response is sent. Kafka: Processor.sendResponse.
func (p *Prober) askBootstrap(ctx context.Context, address string) (*kmsg.MetadataResponse, error) {
	ctx, cancel := p.Clock.WithTimeout(ctx, p.contactTimeout())
	defer cancel()
	node, err := client.NewNodeOn(p.Clock, address, p.Channel, p.contactTimeout())
	if err != nil {
		return nil, err
	}
	defer node.Close()
	return metadataRequest(nil).RequestWith(ctx, node)
}

// clusterMismatch returns an error message if m's cluster ID differs from the one in ZooKeeper. It
// returns "" if they match or either is unknown.
func (r *round) clusterMismatch(m *kmsg.MetadataResponse) string {
	z, _ := r.cluster.Znode(model.ClusterIDPath)
	id, err := model.DecodeClusterID(z.Path, z.Data)
	if err != nil || id == "" || m.ClusterID == nil || *m.ClusterID == id {
		return ""
	}
	return fmt.Sprintf("the broker there belongs to cluster %s, and ZooKeeper to cluster %s", *m.ClusterID, id)
}

// Addresses returns the addresses that Ask would use for the registered brokers.
func (p *Prober) Addresses(ctx context.Context, cluster *state.Cluster) (list []string, err error) {
	r := &round{Prober: p, cluster: cluster, view: cluster.View()}
	if r.listeners() == nil { // brokers in KRaft mode are known only from the ISRs
		return nil, nil
	}
	listener, _, err := r.chooseListener(ctx)
	for _, b := range r.view.Brokers() {
		for _, e := range b.Endpoints {
			if e.Listener == listener {
				list = append(list, net.JoinHostPort(e.Host, strconv.Itoa(int(e.Port))))
			}
		}
	}
	return list, err
}
