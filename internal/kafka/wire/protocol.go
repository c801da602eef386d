package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"net"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// This file queries brokers for the API versions that they support, and infers from those which
// inter-broker protocol the controller may use.

const (
	// probePause is the pause between two queries. Retries are needed because a broker registers
	// before it can respond.
	probePause = 100 * time.Millisecond
	// probeTimeout keeps a dead broker from delaying AskProtocol for long.
	probeTimeout = 15 * time.Second
)

// AskVersions queries a broker for the version range that it supports for each API key.
func AskVersions(ctx context.Context, dial Dialer, e model.Endpoint) (map[int16]model.VersionRange, error) {
	c, err := dial(ctx, e)
	if err != nil {
		return nil, fmt.Errorf("ask %s for its versions: %w", e, err)
	}
	defer c.Close()
	stop := context.AfterFunc(ctx, func() { c.Close() })
	defer stop()
	if deadline, ok := ctx.Deadline(); ok {
		if err := c.SetDeadline(deadline); err != nil {
			return nil, err
		}
	}

	response, err := exchangeAPIVersions(c)
	if err != nil {
		return nil, fmt.Errorf("ask %s for its versions: %w", e, err)
	}

	versions := map[int16]model.VersionRange{}
	for _, k := range response.ApiKeys {
		versions[k.ApiKey] = model.VersionRange{Min: k.MinVersion, Max: k.MaxVersion}
	}
	return versions, nil
}

// exchangeAPIVersions sends ApiVersions version 0, which every broker supports, and returns the
// response if it reports success.
func exchangeAPIVersions(c net.Conn) (*kmsg.ApiVersionsResponse, error) {
	const correlationID = 1
	request := kmsg.NewPtrApiVersionsRequest()
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate"))
	if _, err := c.Write(formatter.AppendRequest(nil, request, correlationID)); err != nil {
		return nil, err
	}

	frame, err := readFrame(bufio.NewReader(c), minResponseFrame, MaxFrameSize)
	if err != nil {
		return nil, err
	}
	if id := binary.BigEndian.Uint32(frame); id != correlationID {
		return nil, fmt.Errorf("it answered request %d", id)
	}

	response := request.ResponseKind().(*kmsg.ApiVersionsResponse)
	if err := response.ReadFrom(frame[correlationIDSize:]); err != nil {
		return nil, err
	}
	if code := model.KafkaError(response.ErrorCode); code != model.ErrNone {
		return nil, fmt.Errorf("%s", code)
	}
	return response, nil
}

// AskUntilAnswered retries AskVersions until it succeeds. If ctx is done first, it returns ctx.Err().
func AskUntilAnswered(ctx context.Context, dial Dialer, e model.Endpoint) (map[int16]model.VersionRange, error) {
	for {
		attemptCtx, cancel := context.WithTimeout(ctx, DefaultRequestTimeout)
		versions, err := AskVersions(attemptCtx, dial, e)
		cancel()
		if err == nil {
			return versions, nil
		}

		select {
		case <-time.After(probePause):
		case <-ctx.Done():
			return nil, ctx.Err()
		}
	}
}

// CommonVersions returns the API version ranges that all the given brokers support, omitting APIs for
// which they have no version in common.
func CommonVersions(brokers []map[int16]model.VersionRange) map[int16]model.VersionRange {
	common := map[int16]model.VersionRange{}
	if len(brokers) == 0 {
		return common
	}

	maps.Copy(common, brokers[0])
	for _, versions := range brokers[1:] {
		for key, r := range common {
			other, ok := versions[key]
			overlap := model.VersionRange{Min: max(r.Min, other.Min), Max: min(r.Max, other.Max)}
			if ok && overlap.Min <= overlap.Max {
				common[key] = overlap
			} else {
				delete(common, key)
			}
		}
	}
	return common
}

// releaseMarkers lists the API versions that tell a Kafka release from the one before, newest first. A
// broker that supports the API in that version also supports the inter-broker protocol ibp.
var releaseMarkers = []struct {
	key     kmsg.Key
	version int16
	ibp     model.InterBrokerProtocol
}{
	{kmsg.Fetch, 17, model.IBP_3_9_IV0},
	{kmsg.Fetch, 16, model.IBP_3_7_IV4},
	{kmsg.Fetch, 15, model.IBP_3_5_IV2},
	{kmsg.LeaderAndISR, 7, model.IBP_3_4_IV0}, // adds isKRaftController
	{kmsg.LeaderAndISR, 6, model.IBP_3_2_IV0},
	{kmsg.Fetch, 13, model.IBP_3_1_IV0}, // adds topic IDs
	{kmsg.AllocateProducerIDs, 0, model.IBP_3_0_IV1},
	{kmsg.LeaderAndISR, 5, model.IBP_2_8_IV1},
	{kmsg.AlterPartition, 0, model.IBP_2_7_IV2},
	{kmsg.StopReplica, 3, model.IBP_2_6_IV0},
	{kmsg.LeaderAndISR, 4, model.IBP_2_4_IV1},
	{kmsg.LeaderAndISR, 3, model.IBP_2_4_IV0},
	{kmsg.LeaderAndISR, 2, model.IBP_2_2_IV0},
	{kmsg.LeaderAndISR, 1, model.IBP_1_0_IV0},
}

// InferProtocol infers from a broker's API versions the newest inter-broker protocol that the broker
// supports. It distinguishes only the protocol versions that matter to the controller.
func InferProtocol(versions map[int16]model.VersionRange) model.InterBrokerProtocol {
	for _, m := range releaseMarkers {
		if r, ok := versions[m.key.Int16()]; ok && r.Max >= m.version {
			return m.ibp
		}
	}
	return model.IBP_0_11_0_IV2
}

// AskProtocol queries the brokers at endpoints concurrently and returns the newest inter-broker
// protocol that they all support. After probeTimeout, it ignores unresponsive brokers, provided
// that at least one has responded. It returns an error only if ctx is done first.
func AskProtocol(ctx context.Context, dial Dialer, endpoints []model.Endpoint) (model.InterBrokerProtocol, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	responses := make(chan map[int16]model.VersionRange, len(endpoints))
	for _, e := range endpoints {
		go func() {
			if versions, err := AskUntilAnswered(ctx, dial, e); err == nil {
				responses <- versions
			}
		}()
	}

	timeout := time.NewTimer(probeTimeout)
	defer timeout.Stop()
	lowest := model.LatestIBP
	awaited := len(endpoints) // how many responses to wait for
	for received := 0; received < awaited; {
		select {
		case versions := <-responses:
			lowest = min(lowest, InferProtocol(versions))
			received++
		case <-timeout.C:
			awaited = 1 // from now on, any one response is enough
		case <-ctx.Done():
			return model.NoIBP, ctx.Err()
		}
	}
	return lowest, nil
}

// MissingListeners returns the sorted names of the listeners that exist on at least one of brokers but not
// on self.
func MissingListeners(brokers []model.Broker, self model.Broker) []string {
	var out []string
	for _, b := range brokers {
		for _, e := range b.Endpoints {
			if _, ok := self.Endpoint(e.Listener); !ok && !slices.Contains(out, e.Listener) {
				out = append(out, e.Listener)
			}
		}
	}
	slices.Sort(out)
	return out
}
