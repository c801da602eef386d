package probe

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/kafka/client"
	"kstate/model/znode"
)

// ErrNoBootstrap is wrapped by the error that is returned if none of the bootstrap servers responds.
var ErrNoBootstrap = errors.New("no bootstrap server answers")

// listenerOfBootstrap queries the bootstrap servers and returns the listener whose addresses they
// advertise to clients. It fails if they belong to another cluster than the one in ZooKeeper.
func (r *round) listenerOfBootstrap(ctx context.Context) (string, error) {
	metadata, err := r.metadataOfBootstrap(ctx)
	if err != nil {
		return "", err
	}

	var advertised []string
	for _, b := range metadata.Brokers {
		advertised = append(advertised, addressOf(b.Host, b.Port))
	}
	if name := r.listenerAt(advertised); name != "" {
		return name, nil
	}

	// A proxy may have rewritten the addresses, so fall back on guessing.
	return r.listenerOfProtocol(noListener)
}

// metadataOfBootstrap returns a bootstrap server's metadata. It fails if that belongs to another cluster.
func (r *round) metadataOfBootstrap(ctx context.Context) (*kmsg.MetadataResponse, error) {
	servers := strings.Join(r.Bootstrap, ",")
	metadata, err := r.askAnyBootstrap(ctx)
	if err != nil {
		return nil, fmt.Errorf("%w (%s, %s): %s", ErrNoBootstrap, servers,
			r.Channel.Describe(err), describeNetworkError(err))
	}

	if why := r.clusterMismatch(metadata); why != "" {
		if foreign := r.foreignBrokersIn(metadata); foreign != nil {
			const advice = ". If that is this cluster's broker %d, " +
				"correct the servers and the chroot in its zookeeper.connect"
			why += fmt.Sprintf(advice, foreign[0].Broker)
		}
		return nil, fmt.Errorf("--bootstrap-server %s: %s", servers, why)
	}
	return metadata, nil
}

// askAnyBootstrap requests metadata from all bootstrap servers concurrently. It returns the first
// response, or the last error if none responds.
func (r *round) askAnyBootstrap(ctx context.Context) (*kmsg.MetadataResponse, error) {
	r.Channel.FetchTickets(ctx, r.Bootstrap...)

	// The channel is buffered so that the slower goroutines can finish after this function returns.
	results := make(chan bootstrapResult, len(r.Bootstrap))
	for _, address := range r.Bootstrap {
		go func() { results <- r.askBootstrap(ctx, address) }()
	}

	var last bootstrapResult
	var silent []string
	for range r.Bootstrap {
		last = <-results
		if last.err == nil {
			return last.metadata, nil
		}
		if last.isSilent {
			silent = append(silent, last.address)
		}
	}

	r.silentServers = silent
	return nil, last.err
}

// A bootstrapResult is the outcome of a request for metadata to one bootstrap server.
type bootstrapResult struct {
	address  string
	metadata *kmsg.MetadataResponse
	err      error
	isSilent bool // it accepted the connection, but didn't respond
}

// askBootstrap requests metadata from one bootstrap server. It waits for the response even if
// another server was faster, because a broker logs a warning if a client disconnects before the
// response is sent. Kafka: Processor.sendResponse.
func (p *Prober) askBootstrap(ctx context.Context, address string) bootstrapResult {
	ctx, cancel := p.Clock.WithTimeout(ctx, p.contactTimeout())
	defer cancel()

	node, err := client.NewNodeOn(p.Clock, address, p.Channel, p.contactTimeout())
	if err != nil {
		return bootstrapResult{address: address, err: err}
	}
	defer node.Close()

	metadata, err := metadataRequest(nil).RequestWith(ctx, node)
	return bootstrapResult{address: address, metadata: metadata, err: err, isSilent: isTimeout(err) && node.HasConnected()}
}

// clusterMismatch returns an error message if the cluster ID in metadata differs from the one in
// ZooKeeper. It returns "" if they match or either is unknown.
func (r *round) clusterMismatch(metadata *kmsg.MetadataResponse) string {
	z, _ := r.cluster.Znode(znode.ClusterIDPath)
	id, err := znode.DecodeClusterID(z.Path, z.Data)
	if err != nil || id == "" || metadata.ClusterID == nil || *metadata.ClusterID == id {
		return ""
	}
	return fmt.Sprintf("the broker there belongs to cluster %s, and ZooKeeper to cluster %s", *metadata.ClusterID, id)
}
