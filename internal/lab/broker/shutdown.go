package broker

import (
	"context"
	"errors"
	"fmt"

	"kstate/model"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A Shutdown describes the outcome of Broker.Stop.
type Shutdown struct {
	Controlled bool                   // the controller agreed
	Attempts   int                    // requests that were made or could not be made
	Remaining  []model.TopicPartition // still led, by the last answer
	Err        error                  // why the last attempt failed
}

// Stop performs a controlled shutdown. It asks the controller to move the broker's leaderships,
// retrying a few times, and then stops the broker whether or not that succeeded. It closes the
// ZooKeeper session, so the broker's registration disappears immediately. ctx applies only to the
// controlled shutdown requests.
//
// Kafka: KafkaServer.shutdown, controlledShutdown.
func (b *Broker) Stop(ctx context.Context) (Shutdown, error) {
	var out Shutdown
	var r *process
	b.cluster.update(func() {
		if b.process != nil && b.process.phase == phaseServing {
			r = b.process
			r.phase = phaseShuttingDown
			r.replicas.ShutDown()
		}
	})
	if r == nil {
		return out, fmt.Errorf("broker %d does not stop: it is not up", b.id)
	}
	if b.settings.NoControlledShutdown {
		out.Err = errors.New("controlled shutdown is disabled")
	} else {
		out = r.controlledShutdown(ctx)
	}
	var s *session
	b.cluster.update(func() {
		if r.alive() {
			r.phase = phaseClosing // handlers stop; sockets close last
			s = r.session
			r.touchAll()
		}
	})
	if s == nil {
		return out, fmt.Errorf("broker %d was killed while it stopped", b.id)
	}
	s.close()
	b.cluster.update(func() {
		if r.alive() {
			b.terminate(Stopped, out.Err)
		}
	})
	return out, nil
}

// controlledShutdown asks until the controller agrees or the attempts are used up.
func (r *process) controlledShutdown(ctx context.Context) (out Shutdown) {
	for out.Attempts < r.broker.settings.ControlledShutdownRetries {
		if out.Attempts > 0 && !r.pause(ctx) {
			return out
		}
		out.Attempts++
		if out.Remaining, out.Err = r.askToStop(ctx); out.Err == nil && len(out.Remaining) == 0 {
			out.Controlled = true
			return out
		}
		if out.Err == nil {
			out.Err = fmt.Errorf("broker %d still leads %s", r.broker.id, model.Plural(len(out.Remaining), "partition"))
		}
	}
	return out
}

// pause waits for the retry backoff; false when the context or the process ends.
func (r *process) pause(ctx context.Context) bool {
	rung := make(chan struct{})
	stop := r.broker.cluster.clock.AfterFunc(r.broker.settings.ControlledShutdownBackoff, func() { close(rung) })
	defer stop()
	select {
	case <-rung:
		return true
	case <-r.ctx.Done():
	case <-ctx.Done():
	}
	return false
}

// askToStop is one attempt, over a connection of its own.
func (r *process) askToStop(ctx context.Context) ([]model.TopicPartition, error) {
	to, err := r.findController()
	if err != nil {
		return nil, err
	}
	l, err := r.connect(to)
	if err != nil {
		return nil, err
	}
	defer r.disconnect(l)
	stop := context.AfterFunc(ctx, func() { l.conn.Close() })
	defer stop()
	req := kmsg.NewPtrControlledShutdownRequest()
	req.Version = shutdownVersion(r.broker.settings.InterBrokerProtocol)
	req.BrokerID = r.broker.id
	r.broker.cluster.withLock(func() { req.BrokerEpoch = r.replicas.brokerEpoch })
	r.emit(Event{Kind: Sent, Request: req})
	resp, err := l.call(req, r.broker.settings.ControllerSocketTimeout)
	r.emit(Event{Kind: Returned, Request: req, Response: resp, Err: err})
	if err != nil {
		return nil, fmt.Errorf("ControlledShutdown to %s: %w", to, err)
	}
	x := resp.(*kmsg.ControlledShutdownResponse)
	if x.ErrorCode != codeNone {
		return nil, fmt.Errorf("ControlledShutdown to %s is answered with error %d", to, x.ErrorCode)
	}
	var remaining []model.TopicPartition
	for _, p := range x.PartitionsRemaining {
		remaining = append(remaining, model.TP(p.Topic, p.Partition))
	}
	return remaining, nil
}

// shutdownVersion is fixed by the protocol, not negotiated.
func shutdownVersion(v model.InterBrokerProtocol) int16 {
	switch {
	case v.AtLeast(model.IBP_2_4_IV1):
		return 3
	case v.AtLeast(model.IBP_2_2_IV0):
		return 2
	case v.AtLeast(model.IBP_0_9_0):
		return 1
	}
	return 0
}

// findController looks into the metadata cache; releases before 3.0 look into
// ZooKeeper, where a controller that is no broker is not found.
func (r *process) findController() (model.Endpoint, error) {
	if r.broker.settings.Release.AtLeast(model.IBP_3_0_IV0) {
		if e, ok := r.controllerEndpoint(); ok {
			return e, nil
		}
		return model.Endpoint{}, errors.New("the metadata cache knows no controller with an address")
	}
	path := r.path(model.ControllerPath)
	data, _, err := r.session.conn.Get(path)
	if err != nil {
		return model.Endpoint{}, fmt.Errorf("read %s: %w", path, err)
	}
	id, ok, err := model.DecodeController(path, data)
	if err != nil || !ok {
		return model.Endpoint{}, fmt.Errorf("%s names no controller: %q", path, data)
	}
	path = r.path(model.BrokerIDPath(id))
	if data, _, err = r.session.conn.Get(path); err != nil {
		return model.Endpoint{}, fmt.Errorf("read the controller's registration %s: %w", path, err)
	}
	reg, err := model.DecodeBroker(path, data)
	if err != nil {
		return model.Endpoint{}, err
	}
	e, ok := reg.Endpoint(r.broker.settings.Listener)
	if !ok {
		return e, fmt.Errorf("%s has no listener %s: %q", path, r.broker.settings.Listener, data)
	}
	return e, nil
}
