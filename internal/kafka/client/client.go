package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"kstate/internal/kafka/security"
)

// dialTimeout limits one connection attempt, including the handshake.
const dialTimeout = 10 * time.Second

// A Client sends requests to a cluster's controller. It finds the controller automatically, even
// after a failover.
type Client struct {
	Via     string        // the addresses and security protocol, for display
	Timeout time.Duration // how long the controller may take for a change

	kafka     *kgo.Client
	bootstrap []string
	channel   security.Channel
	dial      dialFunc
}

// New returns a client for the cluster with the given host:port bootstrap addresses. It doesn't
// connect until the first request.
func New(bootstrap []string, channel security.Channel) (*Client, error) {
	return newClient(bootstrap, channel, channel.Dial)
}

// NewReadOnly is like New, but the client's connections block any request that could change the
// cluster.
func NewReadOnly(bootstrap []string, channel security.Channel) (*Client, error) {
	var unreportedTraffic atomic.Int64 // only a Node reports its traffic
	return newClient(bootstrap, channel, readOnlyDialer(channel.Dial, &unreportedTraffic))
}

func newClient(bootstrap []string, channel security.Channel, dial dialFunc) (*Client, error) {
	// Without a minimum version, an old broker would take any election for a preferred one.
	oldest := new(kversion.Versions)
	oldest.SetMaxKeyVersion(kmsg.ElectLeaders.Int16(), firstTypedElectLeaders)

	kafka, err := kgo.NewClient(
		kgo.SeedBrokers(bootstrap...),
		kgo.ClientID("kstate"),
		kgo.MinVersions(oldest),
		kgo.DisableClientMetrics(),
		kgo.Dialer(func(ctx context.Context, _, address string) (net.Conn, error) {
			ctx, cancel := context.WithTimeout(ctx, dialTimeout)
			defer cancel()
			return dial(ctx, address)
		}),
	)
	if err != nil {
		return nil, fmt.Errorf("make a Kafka client for %v: %w", bootstrap, err)
	}

	via := strings.Join(bootstrap, ",") + ", " + channel.String()
	return &Client{Via: via, kafka: kafka, bootstrap: bootstrap, channel: channel, dial: dial}, nil
}

// Close closes the client's connections.
func (c *Client) Close() { c.kafka.Close() }

func (c *Client) wrapError(request string, err error) error {
	return fmt.Errorf("%s via %v (%s): %w", request, c.bootstrap, c.channel.Describe(err), err)
}

// WantsTLS reports whether err shows that a plaintext request reached a TLS listener. It matches
// the error text because franz-go has no error type for this case.
func WantsTLS(err error) bool { return strings.Contains(err.Error(), "tls alert record") }

// wrapErrorWithAdvice is wrapError for a client's first request. It gives advice if the failure
// suggests that the listener uses a different security protocol.
func (c *Client) wrapErrorWithAdvice(request string, err error) error {
	const advice = "Give a client's settings for it with --command-config"
	_, closed := errors.AsType[*kgo.ErrFirstReadEOF](err)
	switch {
	case WantsTLS(err):
		err = errors.New("this listener uses TLS. " + advice)
	case !c.channel.Protocol.SASL() && (closed || errors.Is(err, io.EOF)):
		err = errors.New("the broker closed the connection, so this listener may require authentication. " + advice)
	}
	return c.wrapError(request, err)
}

// fetchBrokerMetadata returns metadata that lists the brokers and the controller, but no topics.
func (c *Client) fetchBrokerMetadata(ctx context.Context) (*kmsg.MetadataResponse, error) {
	req := kmsg.NewPtrMetadataRequest()
	req.Topics = []kmsg.MetadataRequestTopic{}
	return req.RequestWith(ctx, c.kafka)
}

// ClusterID returns the cluster ID that the brokers report, or "" if they report none.
func (c *Client) ClusterID(ctx context.Context) (string, error) {
	resp, err := c.fetchBrokerMetadata(ctx)
	if err != nil {
		return "", c.wrapErrorWithAdvice("Metadata", err)
	}
	if resp.ClusterID == nil {
		return "", nil
	}
	return *resp.ClusterID, nil
}
