package client

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// These limit the retries of a request that certainly wasn't executed. Retrying helps while the
// controller is moving to another broker.
const (
	maxSendTries = 20
	resendPause  = 250 * time.Millisecond
)

// ErrNoAnswer is wrapped by the error of a change that was sent, and may have been carried out.
var ErrNoAnswer = errors.New("no answer came")

// An unsentError wraps an error that occurred before the request was sent to the controller.
type unsentError struct{ error }

func (e unsentError) Unwrap() error { return e.error }

// sendOnce sends a request that changes the cluster, so that it is executed at most once. franz-go
// would resend it after a broken connection, and the controller would then reject what it has just
// done. sendOnce retries only if the request wasn't sent, or if the response is NOT_CONTROLLER.
func (c *Client) sendOnce(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	// An existing connection may have outlived its SASL session (connections.max.reauth.ms). The
	// broker would close it on receiving this request, which would leave the outcome unknown.
	fresh, err := newClient(c.bootstrap, c.channel, c.dial)
	if err != nil {
		return nil, err
	}
	defer fresh.Close()

	for try := 1; ; try++ {
		resp, err := fresh.sendToController(ctx, req)
		_, unsent := errors.AsType[unsentError](err)
		reachedController := err == nil && !isNotControllerError(resp)
		outcomeUnknown := err != nil && !unsent
		switch {
		case reachedController:
			return resp, nil
		case errors.Is(err, errTooOld):
			return nil, err
		case outcomeUnknown:
			return nil, fmt.Errorf("%w (%w), so it may have been carried out: check the cluster before you try again",
				ErrNoAnswer, err)
		}

		// The request had no effect, so it is safe to try again.
		if try < maxSendTries && pauseBeforeResend(ctx) {
			continue
		}
		if unsent {
			return nil, fmt.Errorf("nothing was sent: %w", err)
		}
		return resp, nil // the caller reports its NOT_CONTROLLER error
	}
}

// pauseBeforeResend waits for resendPause. It returns false if ctx is done first.
func pauseBeforeResend(ctx context.Context) bool {
	select {
	case <-time.After(resendPause):
		return true
	case <-ctx.Done():
		return false
	}
}

// sendToController finds the controller and sends it req, without retrying.
func (c *Client) sendToController(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	cluster, err := c.fetchBrokerMetadata(ctx)
	if err != nil {
		return nil, unsentError{err}
	}
	isController := func(b kmsg.MetadataResponseBroker) bool { return b.NodeID == cluster.ControllerID }
	if !slices.ContainsFunc(cluster.Brokers, isController) {
		return nil, unsentError{errors.New("the brokers know no controller")}
	}
	controller := c.kafka.Broker(int(cluster.ControllerID))

	// Send a harmless request first. If the controller is unreachable or too old, it is then certain
	// that req wasn't executed.
	probe := kmsg.NewPtrApiVersionsRequest()
	probe.ClientSoftwareName = "kstate" // Kafka rejects an empty name or version
	probe.ClientSoftwareVersion = "unknown"
	versions, err := probe.RequestWith(ctx, controller)
	if err != nil {
		return nil, unsentError{err}
	}
	if versions.ErrorCode == 0 && !supports(versions, req) {
		return nil, errTooOld
	}

	return controller.Request(ctx, req)
}

var errTooOld = errors.New("nothing was sent: the controller is too old for this request, which needs Kafka 2.4")

// firstTypedElectLeaders is the first version of ElectLeaders that has an election type. Version 0
// always means a preferred election.
const firstTypedElectLeaders = 1

// supports reports whether a broker with the given API versions can execute req.
func supports(versions *kmsg.ApiVersionsResponse, req kmsg.Request) bool {
	for _, api := range versions.ApiKeys {
		if api.ApiKey == req.Key() {
			return api.ApiKey != kmsg.ElectLeaders.Int16() || api.MaxVersion >= firstTypedElectLeaders
		}
	}
	return false
}

// isNotControllerError reports whether the broker did nothing, because it is not the controller.
func isNotControllerError(resp kmsg.Response) bool {
	const code = int16(model.ErrNotController)
	switch r := resp.(type) {
	case *kmsg.AlterPartitionAssignmentsResponse:
		return r.ErrorCode == code
	case *kmsg.ElectLeadersResponse:
		if r.ErrorCode == code {
			return true
		}
		// The error may also be reported for each partition instead.
		hasPartition := len(r.Topics) > 0 && len(r.Topics[0].Partitions) > 0
		return hasPartition && r.Topics[0].Partitions[0].ErrorCode == code
	}
	return false
}
