package client

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"slices"
	"sync/atomic"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// readOnlyRequests are the only requests that a read-only connection sends. FindCoordinator is not
// among them, because it creates __consumer_offsets.
var readOnlyRequests = []kmsg.Key{
	kmsg.ApiVersions, kmsg.Metadata, kmsg.DescribeConfigs, kmsg.DescribeLogDirs, kmsg.ListOffsets,
	kmsg.ListGroups, kmsg.DescribeGroups, kmsg.OffsetFetch, kmsg.DescribeQuorum, kmsg.Fetch,
	kmsg.DescribeProducers, kmsg.ListTransactions, kmsg.DescribeTransactions, kmsg.DescribeCluster,
	kmsg.OffsetForLeaderEpoch,
}

// firstHarmlessMetadata is the first version of Metadata that can name a topic without creating it.
const firstHarmlessMetadata = 4

// A ReadOnlyError is returned when a read-only connection blocks a request that could change the cluster.
type ReadOnlyError struct{ Request kmsg.Key }

func (e *ReadOnlyError) Error() string {
	return fmt.Sprintf("%s was not sent: it could change the cluster, and this connection only reads", e.Request.Name())
}

type dialFunc func(ctx context.Context, address string) (net.Conn, error)

// readOnlyDialer returns a dialFunc whose connections are read-only. They add the bytes that they send and
// receive to traffic.
func readOnlyDialer(dial dialFunc, traffic *atomic.Int64) dialFunc {
	return func(ctx context.Context, address string) (net.Conn, error) {
		conn, err := dial(ctx, address)
		if err != nil {
			return nil, err
		}
		return readOnlyConn{conn, traffic}, nil
	}
}

// A readOnlyConn is a connection that allows only read-only requests. The check also covers requests
// that franz-go sends on its own.
type readOnlyConn struct {
	net.Conn
	traffic *atomic.Int64
}

// Write sends frame if it is a read-only request. The frame must be exactly one complete request,
// which is how franz-go writes them.
func (c readOnlyConn) Write(frame []byte) (int, error) {
	// A request begins with the length of the rest of the frame, followed by the API key.
	const lengthSize, keySize = 4, 2
	if len(frame) < lengthSize+keySize || int(binary.BigEndian.Uint32(frame)) != len(frame)-lengthSize {
		return 0, fmt.Errorf("%d bytes were not sent: they are not one request", len(frame))
	}
	key := kmsg.Key(binary.BigEndian.Uint16(frame[lengthSize:]))
	if !slices.Contains(readOnlyRequests, key) {
		return 0, &ReadOnlyError{Request: key}
	}

	c.traffic.Add(int64(len(frame)))
	return c.Conn.Write(frame)
}

func (c readOnlyConn) Read(p []byte) (int, error) {
	n, err := c.Conn.Read(p)
	c.traffic.Add(int64(n))
	return n, err
}
