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
	"kstate/model/command"
)

// A hosted lab keeps its znodes in a chroot on the user's own ZooKeeper instead of the embedded one.
// This file enforces its limits: it must stay small, and it can't make ZooKeeper lose requests.

// HostIn returns a lab.Host that uses an existing chroot on an external ZooKeeper. It mirrors the
// chroot's znodes in the background until ctx is done.
func HostIn(ctx context.Context, chroot *hosted.Chroot) *lab.Host {
	m := startMirror(ctx, chroot.Options(), []string{"/"}, nil)
	return &lab.Host{Chroot: chroot, Mirror: func() (znodes.Tree, error) {
		latest := *m.published.Load()
		return latest.tree.Fork(), latest.err
	}}
}

// CheckHosted returns an error if scenario s can't run on an external ZooKeeper (see lab.Host). A
// scenario is rejected if it has too many brokers or partitions, or if one of its commands needs
// the embedded ZooKeeper.
func CheckHosted(s *script.Scenario) error {
	// The brokers are numbered from 1, and an assignment may name further ones.
	brokers := map[int32]bool{}
	for i := range int32(s.Brokers) {
		brokers[i+1] = true
	}
	partitions := 0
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
		act, ok := line.Do.(*script.Act)
		if !ok {
			continue
		}
		if err := checkHostedCommand(act.Command); err != nil {
			return fmt.Errorf("scenario %s, line %d: %w", s.Name, line.Number, err)
		}
	}
	return nil
}

// checkHostedCommand returns an error if a command can't be carried out in a hosted lab.
func checkHostedCommand(c command.Command) error {
	switch c := c.(type) {
	case command.InjectFault:
		if kind := c.Fault.Effect.Kind; kind == command.LostBefore || kind == command.LostAfter {
			return errors.New("only the built-in ZooKeeper can lose a request; run the lab without --zookeeper")
		}
	case command.ResetLab:
		// An unknown scenario is left for the reset to report.
		if s, err := script.Shipped(c.Scenario); err == nil {
			return CheckHosted(s)
		}
	}
	return nil
}

// checkCommand returns an error if the lab can't carry out c. It serves as debugger.Options.Refuses.
func (l *Lab) checkCommand(c command.Command) error {
	if l.host == nil {
		return nil
	}
	switch c.(type) {
	case command.ResetLab, command.RestartController, command.ChangeSetting:
		// These stop the controller, which can't start again while ZooKeeper is unreachable.
		if err := l.host.Unreachable(); err != nil {
			return err
		}
	}
	return checkHostedCommand(c)
}
