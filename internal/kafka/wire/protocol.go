package wire

import (
	"bufio"
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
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
	if at, ok := ctx.Deadline(); ok {
		if err := c.SetDeadline(at); err != nil {
			return nil, err
		}
	}
	q := kmsg.NewPtrApiVersionsRequest() // version 0, which every broker supports
	frame := kmsg.NewRequestFormatter(kmsg.FormatterClientID("kstate")).AppendRequest(nil, q, 1)
	if _, err := c.Write(frame); err != nil {
		return nil, fmt.Errorf("ask %s for its versions: %w", e, err)
	}
	answer, err := readFrame(bufio.NewReader(c), 4, MaxFrameSize)
	if err != nil {
		return nil, fmt.Errorf("ask %s for its versions: %w", e, err)
	}
	if id := binary.BigEndian.Uint32(answer); id != 1 {
		return nil, fmt.Errorf("ask %s for its versions: it answered request %d", e, id)
	}
	a := q.ResponseKind().(*kmsg.ApiVersionsResponse)
	if err := a.ReadFrom(answer[4:]); err != nil {
		return nil, fmt.Errorf("ask %s for its versions: %w", e, err)
	}
	if a.ErrorCode != 0 {
		return nil, fmt.Errorf("ask %s for its versions: %s", e, model.KafkaError(a.ErrorCode))
	}
	out := map[int16]model.VersionRange{}
	for _, k := range a.ApiKeys {
		out[k.ApiKey] = model.VersionRange{Min: k.MinVersion, Max: k.MaxVersion}
	}
	return out, nil
}

// AskUntilAnswered retries AskVersions until it succeeds. If ctx is done first, it returns ctx.Err().
func AskUntilAnswered(ctx context.Context, dial Dialer, e model.Endpoint) (map[int16]model.VersionRange, error) {
	for {
		one, done := context.WithTimeout(ctx, DefaultRequestTimeout)
		versions, err := AskVersions(one, dial, e)
		done()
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

// AllTake returns the API version ranges that all the given brokers support, omitting APIs for
// which they have no version in common.
func AllTake(of []map[int16]model.VersionRange) map[int16]model.VersionRange {
	out := map[int16]model.VersionRange{}
	for i, versions := range of {
		if i == 0 {
			maps.Copy(out, versions)
			continue
		}
		for key, have := range out {
			r, ok := versions[key]
			have.Min, have.Max = max(have.Min, r.Min), min(have.Max, r.Max)
			if !ok || have.Min > have.Max {
				delete(out, key)
				continue
			}
			out[key] = have
		}
	}
	return out
}

// milestones are the requests by which a release differs from the one before, newest
// first: a broker with this version supports this inter-broker protocol.
var milestones = []struct {
	key, version int16
	ibp          model.InterBrokerProtocol
}{
	{1, 17, model.IBP_3_9_IV0},              // Fetch
	{1, 16, model.IBP_3_7_IV4},              // Fetch
	{1, 15, model.IBP_3_5_IV2},              // Fetch
	{leaderAndIsrKey, 7, model.IBP_3_4_IV0}, // it says whether the controller is a KRaft one
	{leaderAndIsrKey, 6, model.IBP_3_2_IV0},
	{1, 13, model.IBP_3_1_IV0}, // Fetch by topic id
	{67, 0, model.IBP_3_0_IV1}, // AllocateProducerIds
	{leaderAndIsrKey, 5, model.IBP_2_8_IV1},
	{56, 0, model.IBP_2_7_IV2}, // AlterPartition
	{stopReplicaKey, 3, model.IBP_2_6_IV0},
	{leaderAndIsrKey, 4, model.IBP_2_4_IV1},
	{leaderAndIsrKey, 3, model.IBP_2_4_IV0},
	{leaderAndIsrKey, 2, model.IBP_2_2_IV0},
	{leaderAndIsrKey, 1, model.IBP_1_0_IV0},
}

// Protocol infers from a broker's API versions the newest inter-broker protocol that the broker
// supports. It distinguishes only the protocol versions that matter to the controller.
func Protocol(versions map[int16]model.VersionRange) model.InterBrokerProtocol {
	for _, m := range milestones {
		if r, ok := versions[m.key]; ok && r.Max >= m.version {
			return m.ibp
		}
	}
	return model.IBP_0_11_0_IV2
}

// probePause and probeTimeout: a broker registers before it can answer, and one that is
// dead must not keep the others waiting for long.
const (
	probePause   = 100 * time.Millisecond
	probeTimeout = 15 * time.Second
)

// AskProtocol queries the brokers at endpoints concurrently and returns the newest inter-broker
// protocol that they all support. After probeTimeout, it ignores unresponsive brokers, provided
// that at least one has responded. It returns an error only if ctx is done first.
func AskProtocol(ctx context.Context, dial Dialer, endpoints []model.Endpoint) (model.InterBrokerProtocol, error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan map[int16]model.VersionRange, len(endpoints))
	for _, e := range endpoints {
		go func() {
			if versions, err := AskUntilAnswered(ctx, dial, e); err == nil {
				answers <- versions
			}
		}()
	}
	patience := time.NewTimer(probeTimeout)
	defer patience.Stop()
	over := false
	var got []map[int16]model.VersionRange
	for len(got) < len(endpoints) && !(over && len(got) > 0) {
		select {
		case versions := <-answers:
			got = append(got, versions)
		case <-patience.C:
			over = true
		case <-ctx.Done():
			return model.NoIBP, ctx.Err()
		}
	}
	lowest := model.LatestIBP
	for _, versions := range got {
		lowest = min(lowest, Protocol(versions))
	}
	return lowest, nil
}

// Missing returns the sorted names of the listeners that exist on at least one of brokers but not on self.
func Missing(brokers []model.Broker, self model.Broker) []string {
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
