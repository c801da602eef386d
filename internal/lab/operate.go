package lab

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"kstate/internal/config/throttle"
	"kstate/internal/util/text"
	"kstate/model/command"
)

// startTimeout limits how long a broker may take to start. A shutdown needs no limit
// here: the broker gives up after some attempts.
const startTimeout = 30 * time.Second

// Operate executes an operator command, such as killing a broker, and returns a description of what it did.
func (l *Lab) Operate(ctx context.Context, c command.Command) (string, error) {
	result, err := l.operate(ctx, c)

	// If the host is down, err may wrongly claim that something doesn't exist.
	if err != nil && l.isHosted() {
		err = cmp.Or(l.opt.Host.Unreachable(), err)
	}
	return result, err
}

func (l *Lab) operate(ctx context.Context, c command.Command) (string, error) {
	switch c := c.(type) {
	case command.KillBroker:
		b, err := l.broker(c.Broker)
		if err != nil {
			return "", err
		}
		b.Kill()
		return fmt.Sprintf("broker %d killed", c.Broker), nil
	case command.StartBroker:
		return l.startBroker(ctx, c.Broker)
	case command.ShutDownBroker:
		return l.shutDown(ctx, c.Broker)
	case command.RestartBroker:
		return l.restartBroker(ctx, c.Broker)
	case command.CreateTopic:
		return l.createTopic(c)
	case command.AddPartitions:
		return l.addPartitions(c)
	case command.DeleteTopic:
		return l.deleteTopic(c.Topic)
	case command.SetThrottle:
		return l.setThrottle(throttle.Rate(c.BytesPerSecond))
	case command.RemoveThrottle:
		return l.removeThrottle(c.Topic)
	case command.Produce:
		return l.produce(c)
	}
	return l.injectFailure(c)
}

// startBroker starts a broker, creating it if necessary. A negative ID selects a new broker.
func (l *Lab) startBroker(ctx context.Context, id int32) (string, error) {
	ctx, cancel := l.opt.Clock.WithTimeout(ctx, startTimeout)
	defer cancel()

	if id < 0 {
		var err error
		if id, err = l.nextBrokerID(); err != nil {
			return "", err
		}
	}
	if err := l.addBroker(id); err != nil {
		return "", err
	}
	if err := l.brokers.Start(ctx, id); err != nil {
		return "", err
	}
	return fmt.Sprintf("broker %d started", id), nil
}

// shutDown stops a broker with a controlled shutdown. If the controller doesn't agree, the broker
// stops anyway, and shutDown returns both a description and an error.
func (l *Lab) shutDown(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	result, err := b.Stop(ctx)
	if err != nil {
		return "", err
	}
	if !result.Controlled {
		err = fmt.Errorf("broker %d shut down, but the controller did not agree in %d attempts: %w", id, result.Attempts, result.Err)
	}
	return fmt.Sprintf("broker %d shut down", id), err
}

// restartBroker starts the broker even if the controller did not agree to its shutdown.
func (l *Lab) restartBroker(ctx context.Context, id int32) (string, error) {
	b, err := l.broker(id)
	if err != nil {
		return "", err
	}

	if b.Status().Up {
		if _, err := b.Stop(ctx); err != nil {
			return "", err
		}
	}
	if _, err := l.startBroker(ctx, id); err != nil {
		return "", err
	}
	return fmt.Sprintf("broker %d restarted", id), nil
}

func (l *Lab) produce(c command.Produce) (string, error) {
	leader, end, err := l.brokers.Produce(c.TopicPartition, int64(c.Records), int64(c.Size))
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("%s written to %s; the log of broker %d ends at %d",
		text.Plural(c.Records, "record"), c.TopicPartition, leader, end), nil
}
