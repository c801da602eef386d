package broker

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Replicas has no network, clock or ZooKeeper client, and relies on its owner for these. The owner
// is usually a Broker in a Cluster, but a simulation that runs on virtual time brings its own. This
// file has what such an owner needs to pass requests to Replicas and to inspect it.

// HandleFrame handles an encoded controller request and returns the encoded response. Both include
// the length prefix. The request must be LeaderAndIsr, StopReplica or UpdateMetadata, in a version
// that the given release supports. Otherwise HandleFrame returns an error, where a real broker
// would close the connection.
func (r *Replicas) HandleFrame(now time.Time, release model.InterBrokerProtocol, frame []byte) ([]byte, error) {
	if len(frame) < lengthBytes {
		return nil, fmt.Errorf("a frame of %d bytes has no length", len(frame))
	}
	resp, correlation, err := r.decodeAndHandle(now, release, encodedRequest{frame: frame[lengthBytes:]})
	if err != nil {
		return nil, err
	}

	response := appendResponse(nil, resp, correlation)
	if response == nil {
		return nil, errors.New("a string of the response is too long")
	}
	return response, nil
}

// decodeAndHandle is like HandleFrame, but leaves the response unencoded.
func (r *Replicas) decodeAndHandle(
	now time.Time, release model.InterBrokerProtocol, encoded encodedRequest,
) (resp kmsg.Response, correlation int32, err error) {
	h, body, err := parseHeader(encoded.frame)
	if err != nil {
		return nil, 0, err
	}
	if err := checkVersion(release, h); err != nil {
		return nil, 0, err
	}
	req, shared, err := encoded.decode(h, body)
	if err != nil {
		return nil, 0, err
	}

	resp = r.handleShared(now, req, shared)
	if resp == nil {
		return nil, 0, fmt.Errorf("request key %d is not a controller's", h.key)
	}
	return resp, h.correlation, nil
}

// TakeTouched returns the sorted partitions whose replication may have started or stopped since the
// previous call. The caller should pass each one to Replication.Review.
func (r *Replicas) TakeTouched() []model.TopicPartition {
	touched := r.touched
	r.touched = nil
	slices.SortFunc(touched, model.TopicPartition.Compare)
	return slices.Compact(touched)
}

// Epochs returns the epoch of the broker's current registration and the highest controller epoch
// that it has seen since starting.
func (r *Replicas) Epochs() (broker int64, controller int32) { return r.brokerEpoch, r.controllerEpoch }

// Controller returns the controller ID in the broker's metadata cache, or model.NoLeader if there is none.
func (r *Replicas) Controller() int32 { return r.cache.controller }

// Cached describes one partition in a broker's metadata cache.
type Cached struct {
	model.TopicPartition
	Leader, LeaderEpoch, PartitionEpoch int32
	ISR                                 []int32
}

// Cached returns the partitions in the broker's metadata cache, in sorted order.
func (r *Replicas) Cached() []Cached {
	var cached []Cached
	for _, topic := range r.cache.topicNames() {
		for _, p := range r.cache.find(topic).allPartitions() {
			cached = append(cached, Cached{
				TopicPartition: model.TP(topic, p.Partition),
				Leader:         p.Leader,
				LeaderEpoch:    p.LeaderEpoch,
				PartitionEpoch: p.ZKVersion,
				ISR:            p.ISR,
			})
		}
	}
	return cached
}
