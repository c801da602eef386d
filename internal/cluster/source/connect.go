package source

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"kstate/internal/util/progress"
	"kstate/internal/util/text"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// Dial connects to ZooKeeper, giving up after the session timeout. It returns an error if there is
// no Kafka cluster under the chroot.
func Dial(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	task := progress.Begin(ctx, "connecting to ZooKeeper", progress.Nothing)
	defer task.End()

	// Show each failed attempt. Otherwise a wrong port would look like a slow server until the
	// time is up.
	callerOnState := opt.OnState
	opt.OnState = func(s zkwatch.State) {
		if s.Err != nil {
			task.Rename("connecting to ZooKeeper; last attempt: " + text.Printable(rootCause(s.Err).Error()))
		}
		if callerOnState != nil {
			callerOnState(s)
		}
	}

	dialCtx, cancel := context.WithTimeout(ctx, cmp.Or(opt.SessionTimeout, zkwatch.DefaultSessionTimeout))
	defer cancel()
	conn, err := zkwatch.Dial(dialCtx, opt)
	if err != nil {
		return nil, DialError(err)
	}

	if err := conn.RequireKafka(ctx); err != nil {
		conn.Close()
		if _, noKafka := errors.AsType[*zkwatch.NoKafkaError](err); noKafka {
			return nil, err
		}
		return nil, Unknown(err)
	}
	return conn, nil
}

// Connect is like Dial but also checks for a wrong chroot, which would otherwise look like a
// healthy, empty cluster. It returns an error if the chroot has no brokers or topics and there is a
// Kafka cluster under another chroot.
func Connect(ctx context.Context, opt zkwatch.Options) (*zkwatch.Conn, error) {
	conn, err := Dial(ctx, opt)
	if err != nil {
		return nil, err
	}
	if err := CheckChroot(ctx, conn); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, nil
}

// CheckChroot checks that conn is using the right chroot. It returns an error matching
// ErrWrongChroot if the chroot has no brokers or topics and there is a Kafka cluster under another
// chroot.
func CheckChroot(ctx context.Context, conn *zkwatch.Conn) error {
	parents, err := readStats(conn, "look for a cluster", znode.BrokerIDsPath, znode.TopicsPath)
	if err != nil {
		return err
	}
	for i := range parents {
		if parents[i].Stat.NumChildren > 0 {
			return nil
		}
	}

	chroots, err := conn.FindChroots(ctx)
	if err != nil {
		return Unknown(err)
	}
	own := chrootPath(conn.Address().Chroot)
	others := slices.DeleteFunc(chroots, func(chroot string) bool { return chroot == own })
	if len(others) == 0 {
		return nil
	}
	return Tag(ErrWrongChroot, fmt.Errorf(
		"ZooKeeper %s has no brokers and no topics here, but there are Kafka trees under %s: is the chroot wrong?",
		conn.Address(), strings.Join(others, ", ")))
}

// chrootPath returns the path of a chroot's znode, which is "/" for the empty chroot.
func chrootPath(chroot string) string { return max(chroot, "/") }

// readStats returns the Stat of each path, with a code of OK, NONODE or NOAUTH. Any other code
// results in an UnknownError.
func readStats(conn *zkwatch.Conn, purpose string, paths ...string) ([]model.OpResult, error) {
	call := &model.Call{Purpose: purpose}
	for _, path := range paths {
		call.Ops = append(call.Ops, model.Op{Kind: model.OpExists, Path: path})
	}

	results := conn.Do(call).Ops
	for i := range results {
		code := results[i].Code
		if code == model.CodeOK || code == model.CodeNoNode || code == model.CodeNoAuth {
			continue
		}
		if err := conn.GaveUp(); err != nil {
			return nil, Unknown(err)
		}
		return nil, Unknown(fmt.Errorf("ZooKeeper %s: cannot read %s: %s", conn.Address(), paths[i], code))
	}
	return results, nil
}
