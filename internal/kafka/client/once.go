package client

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/model"
)

// A request that has certainly not been carried out is sent again, because the controller may be
// moving.
const (
	maxSendTries = 20
	resendPause  = 250 * time.Millisecond
)

// An unsentError wraps an error that occurred before the request was sent to the controller.
type unsentError struct{ error }

func (e unsentError) Unwrap() error { return e.error }

// sendOnce sends a request that changes the cluster, so that it is carried out at most once.
// franz-go would repeat it after a broken connection, and the controller would then refuse what
// it has just done.
func (c *Client) sendOnce(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	// A connection of an earlier change may have outlived its login (connections.max.reauth.ms). The broker
	// would close it at this request, and so leave the outcome open.
	fresh, err := newClient(c.bootstrap, c.how, c.dial)
	if err != nil {
		return nil, err
	}
	defer fresh.Close()
	for try := 1; ; try++ {
		resp, err := fresh.sendToController(ctx, req)
		_, unsent := errors.AsType[unsentError](err)
		switch {
		case err == nil && !notController(resp):
			return resp, nil
		case errors.Is(err, errTooOld):
			return nil, err
		case err != nil && !unsent:
			return nil, fmt.Errorf("no answer came (%w), so it may have been carried out: check the cluster before you try again", err)
		}
		if try < maxSendTries {
			select {
			case <-time.After(resendPause):
				continue
			case <-ctx.Done():
			}
		}
		if unsent {
			return nil, fmt.Errorf("nothing was sent: %w", err)
		}
		return resp, nil
	}
}

// sendToController asks who the controller is, and sends it the request without repeating it.
func (c *Client) sendToController(ctx context.Context, req kmsg.Request) (kmsg.Response, error) {
	cluster, err := c.brokers(ctx)
	if err != nil {
		return nil, unsentError{err}
	}
	for _, b := range cluster.Brokers {
		if b.NodeID != cluster.ControllerID {
			continue
		}
		// A request that changes nothing goes first, so that a controller that can't be reached,
		// or is too old, doesn't leave the outcome open.
		controller := c.cl.Broker(int(b.NodeID))
		ask := kmsg.NewPtrApiVersionsRequest()
		ask.ClientSoftwareName, ask.ClientSoftwareVersion = "kstate", "unknown" // brokers refuse empty ones
		versions, err := ask.RequestWith(ctx, controller)
		if err != nil {
			return nil, unsentError{err}
		}
		if versions.ErrorCode == 0 && !supports(versions, req) {
			return nil, errTooOld
		}
		return controller.Request(ctx, req)
	}
	return nil, unsentError{errors.New("the brokers know no controller")}
}

var errTooOld = errors.New("nothing was sent: the controller is too old for this request, which needs Kafka 2.4")

// minElectLeaders is the first version of ElectLeaders with a type. Before, it means preferred.
const minElectLeaders = 1

func supports(versions *kmsg.ApiVersionsResponse, req kmsg.Request) bool {
	for _, api := range versions.ApiKeys {
		if api.ApiKey == req.Key() {
			return api.ApiKey != kmsg.ElectLeaders.Int16() || api.MaxVersion >= minElectLeaders
		}
	}
	return false
}

// notController reports whether the broker did nothing, because it is not the controller.
func notController(resp kmsg.Response) bool {
	is := func(code int16) bool { return model.KafkaError(code) == model.ErrNotController }
	switch r := resp.(type) {
	case *kmsg.AlterPartitionAssignmentsResponse:
		return is(r.ErrorCode)
	case *kmsg.ElectLeadersResponse:
		return is(r.ErrorCode) || len(r.Topics) > 0 && len(r.Topics[0].Partitions) > 0 && is(r.Topics[0].Partitions[0].ErrorCode)
	}
	return false
}
