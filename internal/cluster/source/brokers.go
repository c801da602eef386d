package source

import (
	"context"
	"errors"

	"kstate/internal/cluster/probe"
	"kstate/internal/cluster/state"
	"kstate/zkwatch"
)

// askBrokers adds what the brokers say to a snapshot of the whole cluster. If no bootstrap server answers, what
// ZooKeeper shows is still worth having.
func (l Live) askBrokers(ctx context.Context, conn *zkwatch.Conn, snap *state.Snapshot) (*state.Snapshot, error) {
	if l.Brokers == nil {
		return snap, nil
	}
	answers, err := l.Brokers.Ask(ctx, snap, state.Decode(ctx, snap), conn.Do)
	switch {
	case errors.Is(err, probe.ErrNoBootstrap):
		l.OnUnasked("the brokers could not be asked: " + err.Error())
		return snap, nil
	case errors.Is(err, probe.ErrNoSecondRead):
		return nil, Unknown(err)
	case err != nil:
		return nil, err
	}
	if why := answers.Unasked(); why != "" {
		l.OnUnasked(why)
	}
	return snap.WithAnswers(answers), nil
}
