package app

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"kstate/internal/cluster/source"
	"kstate/model"
	"kstate/model/znode"
	"kstate/zkwatch"
)

// kstate may be the first process of a new cluster, so it creates the znodes that a broker would
// create when it starts: the chroot, and the persistent paths under it.

// makeChroot creates the chroot if it is missing, as the first broker of a cluster does. For that,
// it opens a second connection, which has no chroot and may write nothing else.
func (c *Control) makeChroot(ctx context.Context, conn *zkwatch.Conn) error {
	address := conn.Address()
	chroot := address.Chroot
	if chroot == "" {
		return nil
	}

	// On conn, the path "/" is the chroot itself.
	result := conn.Do(&model.Call{Purpose: "look", Ops: []model.Op{{Kind: model.OpExists, Path: "/"}}})
	code := result.Ops[0].Code
	if code == model.CodeOK {
		return nil
	}
	if code != model.CodeNoNode {
		return source.Unknown(fmt.Errorf("exists %s: ZooKeeper returned %s", chroot, code))
	}

	opt := c.opt.ZooKeeper
	opt.Servers = strings.Join(address.Servers, ",")
	opt.Gate = zkwatch.Admin()
	rootConn, err := zkwatch.Dial(ctx, opt)
	if err != nil {
		return source.Unknown(err)
	}
	defer rootConn.Close()

	// For the chroot /a/b, create /a and then /a/b.
	path := ""
	for name := range strings.SplitSeq(strings.TrimPrefix(chroot, "/"), "/") {
		path += "/" + name
		if err := createIfMissing(ctx, rootConn, path); err != nil {
			return err
		}
	}
	return nil
}

// createIfMissing creates a znode without data, unless it exists.
func createIfMissing(ctx context.Context, conn *zkwatch.Conn, path string) error {
	op := model.Op{Kind: model.OpCreate, Path: path}
	for {
		if err := conn.Gate().Permit(op); err != nil {
			return err
		}
		result := conn.Do(&model.Call{Purpose: "create_chroot", Ops: []model.Op{op}})
		if len(result.Ops) != 1 {
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, result.Code))
		}

		code := result.Ops[0].Code
		if code == model.CodeOK || code == model.CodeNodeExists {
			return nil
		}
		// Retrying is safe even if the lost request has created the znode.
		retry := code == model.CodeConnectionLoss && ctx.Err() == nil
		if !retry {
			return source.Unknown(fmt.Errorf("create %s: ZooKeeper returned %s", path, code))
		}
	}
}

// makePersistentPaths creates the paths that every broker creates when it starts. They are at most
// two levels deep. Each level gets a call of its own, because the requests of one call may be
// repeated out of order after a broken connection.
func makePersistentPaths(conn *zkwatch.Conn) error {
	var topLevel, secondLevel []model.Op
	for _, path := range znode.PersistentPaths() {
		parent := znode.ParentPath(path)
		if parent == "/" {
			topLevel = append(topLevel, model.Op{Kind: model.OpCreate, Path: path})
			continue
		}
		topLevel = append(topLevel, model.Op{Kind: model.OpCreate, Path: parent})
		secondLevel = append(secondLevel, model.Op{Kind: model.OpCreate, Path: path})
	}

	var errs []error
	for _, ops := range [][]model.Op{topLevel, secondLevel} {
		result := conn.Do(&model.Call{Purpose: "create_persistent_paths", Ops: ops})
		if len(result.Ops) != len(ops) {
			return source.Unknown(fmt.Errorf("creating the paths of a cluster: ZooKeeper returned %s", result.Code))
		}
		for i, op := range ops {
			if code := result.Ops[i].Code; code != model.CodeOK && code != model.CodeNodeExists {
				errs = append(errs, fmt.Errorf("create %s: ZooKeeper returned %s", op.Path, code))
			}
		}
	}
	return errors.Join(errs...)
}
