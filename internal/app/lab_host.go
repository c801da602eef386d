package app

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"kstate/internal/lab"
	"kstate/internal/lab/hosted"
	"kstate/internal/lab/script"
	"kstate/internal/zk/znodes"
	"kstate/model"
)

// This file has what differs for a lab on the user's own ZooKeeper.

// HostIn returns a lab.Host that uses an existing chroot on an external ZooKeeper. It mirrors the
// chroot's znodes in the background until ctx is done.
func HostIn(ctx context.Context, chroot *hosted.Chroot) *lab.Host {
	m := startMirror(ctx, chroot.Options(), []string{"/"}, nil)
	return &lab.Host{Chroot: chroot, Mirror: func() (znodes.Tree, error) {
		p := *m.published.Load()
		return p.tree.Fork(), p.err
	}}
}

// CheckHosted returns an error if scenario s can't run on an external ZooKeeper (see lab.Host). A
// scenario is rejected if it has too many brokers or partitions, or if one of its commands needs
// the embedded ZooKeeper.
func CheckHosted(s *script.Scenario) error {
	partitions := 0
	brokers := map[int32]bool{}
	for id := range int32(s.Brokers) {
		brokers[id+1] = true
	}
	for _, t := range s.Topics {
		partitions += max(t.Partitions, len(t.Assignment))
		for _, id := range slices.Concat(t.Assignment...) {
			brokers[id] = true
		}
	}
	switch {
	case len(brokers) > hosted.MaxBrokers:
		return fmt.Errorf("scenario %s has %d brokers: %w", s.Name, len(brokers), lab.ErrTooManyBrokers)
	case partitions > hosted.MaxPartitions:
		return fmt.Errorf("scenario %s has %d partitions: %w", s.Name, partitions, lab.ErrTooManyPartitions)
	}
	for _, line := range slices.Concat(s.Start, s.Solution) {
		if act, ok := line.Do.(*script.Act); ok && checkHostedCommand(act.Command) != nil {
			return fmt.Errorf("scenario %s, line %d: %w", s.Name, line.Number, checkHostedCommand(act.Command))
		}
	}
	return nil
}

// checkHostedCommand returns why a command cannot be carried out on a lab.Host, or nil.
func checkHostedCommand(c model.Command) error {
	switch c := c.(type) {
	case model.InjectFault:
		if kind := c.Fault.Effect.Kind; kind == model.LostBefore || kind == model.LostAfter {
			return errors.New("only the built-in ZooKeeper can lose a request; run the lab without --zookeeper")
		}
	case model.ResetLab:
		if s, err := script.Shipped(c.Scenario); err == nil { // the reset reports any other
			return CheckHosted(s)
		}
	}
	return nil
}

// checkCommand is debugger.Options.Refuses.
func (l *Lab) checkCommand(c model.Command) error {
	if l.host == nil {
		return nil
	}
	switch c.(type) {
	case model.ResetLab, model.RestartController, model.ChangeSetting: // they would stop what cannot be started again
		if err := l.host.Unreachable(); err != nil {
			return err
		}
	}
	return checkHostedCommand(c)
}

// Perform implements debugger.Environment. If the lab uses an external ZooKeeper, Perform rejects
// controller writes that would exceed hosted.MaxPartitions. The check is needed because clients can
// create topics through the controller.
func (e *labEnvironment) Perform(s model.Step) model.Result {
	if call, ok := s.(*model.Call); ok && e.owner.host != nil {
		return e.owner.host.WithinLimit(call, func() model.Result { return e.Live.Perform(s) })
	}
	return e.Live.Perform(s)
}
