package broker

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kmsg"

	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
)

// A Shutdown describes the outcome of Broker.Stop.
type Shutdown struct {
	Controlled bool                   // the controller agreed to the shutdown
	Attempts   int                    // includes attempts that didn't reach the controller
	Remaining  []model.TopicPartition // the partitions still led, if the last attempt got a response
	Err        error                  // why the last attempt failed
}

// Stop performs a controlled shutdown. It asks the controller to move the broker's leaderships,
// retrying a few times, and then stops the broker whether or not that succeeded. It closes the
// ZooKeeper session, so the broker's registration disappears immediately. ctx applies only to the
// controlled shutdown requests.
//
// Kafka: KafkaServer.shutdown, controlledShutdown.
func (b *Broker) Stop(ctx context.Context) (Shutdown, error) {
	proc := b.beginShutdown()
	if proc == nil {
		return Shutdown{}, fmt.Errorf("broker %d does not stop: it is not up", b.id)
	}

	result := proc.controlledShutdown(ctx)

	// The request handlers stop first, then the session ends, and the sockets close last.
	if !proc.stopHandlers() {
		return result, fmt.Errorf("broker %d was killed while it stopped", b.id)
	}
	proc.session.close()
	proc.updateIfAlive(func() { b.terminate(Stopped, result.Err) })
	return result, nil
}

// beginShutdown moves the broker's process to phaseShuttingDown and returns it. It returns nil if
// the broker is not up or is already shutting down.
func (b *Broker) beginShutdown() (proc *process) {
	b.cluster.update(func() {
		if b.process != nil && b.process.phase == phaseServing {
			proc = b.process
			proc.phase = phaseShuttingDown
			proc.replicas.ShutDown()
		}
	})
	return proc
}

// stopHandlers moves the process to phaseClosing. It returns false if the process has been killed.
func (proc *process) stopHandlers() (ok bool) {
	proc.updateIfAlive(func() {
		proc.phase = phaseClosing
		proc.touchAll()
		ok = true
	})
	return ok
}

// controlledShutdown sends ControlledShutdown requests until the controller agrees or the attempts
// are used up.
func (proc *process) controlledShutdown(ctx context.Context) Shutdown {
	b := proc.broker
	if b.settings.NoControlledShutdown {
		return Shutdown{Err: errors.New("controlled shutdown is disabled")}
	}

	var result Shutdown
	for result.Attempts < b.settings.ControlledShutdownRetries {
		if result.Attempts > 0 && !proc.awaitShutdownRetry(ctx) {
			return result
		}

		result.Attempts++
		result.Remaining, result.Err = proc.requestShutdown(ctx)
		if result.Err != nil {
			continue
		}
		if len(result.Remaining) == 0 {
			result.Controlled = true
			return result
		}
		result.Err = fmt.Errorf("broker %d still leads %s", b.id, text.Plural(len(result.Remaining), "partition"))
	}
	return result
}

// awaitShutdownRetry waits for the retry backoff. It returns false if ctx or the process ends first.
func (proc *process) awaitShutdownRetry(ctx context.Context) bool {
	elapsed := make(chan struct{})
	stop := proc.cluster.clock.AfterFunc(proc.broker.settings.ControlledShutdownBackoff, func() { close(elapsed) })
	defer stop()

	select {
	case <-elapsed:
		return true
	case <-proc.ctx.Done():
		return false
	case <-ctx.Done():
		return false
	}
}

// requestShutdown sends one ControlledShutdown request, over a connection of its own. It returns
// the partitions that the broker still leads.
func (proc *process) requestShutdown(ctx context.Context) ([]model.TopicPartition, error) {
	to, err := proc.findController()
	if err != nil {
		return nil, err
	}
	l, err := proc.connect(to)
	if err != nil {
		return nil, err
	}
	defer proc.disconnect(l)
	stop := context.AfterFunc(ctx, func() { l.conn.Close() })
	defer stop()

	b := proc.broker
	req := kmsg.NewPtrControlledShutdownRequest()
	req.Version = shutdownVersion(b.settings.InterBrokerProtocol)
	req.BrokerID = b.id
	proc.cluster.withLock(func() { req.BrokerEpoch = proc.replicas.brokerEpoch })

	response, err := proc.callController(l, req, b.settings.ControllerSocketTimeout)
	if err != nil {
		return nil, fmt.Errorf("ControlledShutdown to %s: %w", to, err)
	}
	resp := response.(*kmsg.ControlledShutdownResponse)
	if resp.ErrorCode != codeNone {
		return nil, fmt.Errorf("ControlledShutdown to %s is answered with error %d", to, resp.ErrorCode)
	}

	var remaining []model.TopicPartition
	for _, p := range resp.PartitionsRemaining {
		remaining = append(remaining, model.TP(p.Topic, p.Partition))
	}
	return remaining, nil
}

// shutdownVersion returns the version of ControlledShutdown to send. The inter-broker protocol
// determines it, without negotiation.
func shutdownVersion(ibp model.InterBrokerProtocol) int16 {
	switch {
	case ibp.AtLeast(model.IBP_2_4_IV1):
		return 3
	case ibp.AtLeast(model.IBP_2_2_IV0):
		return 2
	case ibp.AtLeast(model.IBP_0_9_0):
		return 1
	}
	return 0
}

// findController returns the controller's endpoint. Releases from 3.0 on take it from the metadata
// cache, and older ones from ZooKeeper.
func (proc *process) findController() (model.Endpoint, error) {
	if !proc.broker.settings.Release.AtLeast(model.IBP_3_0_IV0) {
		return proc.findControllerInZooKeeper()
	}
	e, ok := proc.controllerEndpoint()
	if !ok {
		return model.Endpoint{}, errors.New("the metadata cache knows no controller with an address")
	}
	return e, nil
}

// findControllerInZooKeeper reads the controller's ID and then its broker registration. It
// therefore can't find a controller that is not a broker.
func (proc *process) findControllerInZooKeeper() (model.Endpoint, error) {
	path := proc.withChroot(znode.ControllerPath)
	data, _, err := proc.session.conn.Get(path)
	if err != nil {
		return model.Endpoint{}, fmt.Errorf("read %s: %w", path, err)
	}
	id, ok, err := znode.DecodeController(path, data)
	if err != nil || !ok {
		return model.Endpoint{}, fmt.Errorf("%s names no controller: %q", path, data)
	}

	path = proc.withChroot(znode.BrokerIDPath(id))
	data, _, err = proc.session.conn.Get(path)
	if err != nil {
		return model.Endpoint{}, fmt.Errorf("read the controller's registration %s: %w", path, err)
	}
	registration, err := znode.DecodeBroker(path, data)
	if err != nil {
		return model.Endpoint{}, err
	}

	listener := proc.broker.settings.Listener
	e, ok := registration.Endpoint(listener)
	if !ok {
		return e, fmt.Errorf("%s has no listener %s: %q", path, listener, data)
	}
	return e, nil
}
